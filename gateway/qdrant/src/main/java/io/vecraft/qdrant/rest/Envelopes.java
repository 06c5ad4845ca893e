package io.vecraft.qdrant.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.rest.Answer;
import io.vecraft.edge.rest.Exchange;
import io.vecraft.edge.rest.Route;
import io.vecraft.edge.rest.Writers;
import io.vecraft.edge.service.Services;
import io.vecraft.qdrant.QdrantCall;
import io.vecraft.qdrant.Staged;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Makes routes that read Qdrant's requests and put each result into Qdrant's envelope. */
final class Envelopes {
  static final String COLLECTION = "/collections/{collection}";

  private static final double NANOS_PER_SECOND = 1e9;

  private final Forms forms;
  private final SessionTokens tokens;
  private final Writers writers;

  /** A method and a path, and what a caller needs for them. */
  record At(HttpMethod method, String path, Endpoint endpoint) {}

  /** Runs a call, and writes its result. */
  @FunctionalInterface
  interface Action<R> {
    void run(QdrantCall call, R request, JsonOut result);
  }

  Envelopes(Services services) {
    forms = Forms.of(new Bodies(services.checks()));
    tokens = services.common().tokens();
    writers = new Writers(tokens);
  }

  /** A route whose request is its path. */
  Route plain(At at, Action<Exchange> action, String... query) {
    return route(
        at,
        List.of(query),
        (Route.Handler.Blocking)
            (x, _) -> {
              var reply = new Reply(x, List.of(query));
              return reply.of(out -> action.run(reply.call, x, out));
            });
  }

  /** A route whose request is its body and its URL. */
  <B extends Message.Builder> Route withBody(At at, Form<B> form, Action<B> action) {
    return withBody(at, form, (_, _) -> {}, action);
  }

  /**
   * The same with further fields in the path.
   *
   * @param fromPath sets them
   */
  <B extends Message.Builder> Route withBody(
      At at, Form<B> form, BiConsumer<B, Exchange> fromPath, Action<B> action) {
    var url = new UrlFields(form.newBuilder().getDescriptorForType());
    return route(
        at,
        url.parameters(),
        (Route.Handler.Blocking)
            (x, body) -> {
              var reply = new Reply(x, url.parameters());
              boolean hasBody = at.method != HttpMethod.GET && at.method != HttpMethod.DELETE;
              B request =
                  url.fill(
                      hasBody ? forms.read(body, form, reply.call::ignores) : form.newBuilder(), x);
              fromPath.accept(request, x);
              return reply.of(out -> action.run(reply.call, request, out));
            });
  }

  /** A GET or DELETE, whose request is its URL. */
  <B extends Message.Builder> Route ofUrl(
      At at, Supplier<B> builders, BiConsumer<B, Exchange> fromPath, Action<B> action) {
    return withBody(at, new Form<>(builders), fromPath, action);
  }

  /** A route that may be answered on the thread of its connection, and on the direct path. */
  <B extends Message.Builder, A> Route staged(
      At at,
      Form<B> form,
      BiFunction<QdrantCall, B, Staged<A>> prepare,
      BiConsumer<JsonOut, A> result) {
    var url = new UrlFields(form.newBuilder().getDescriptorForType());
    return route(
        at,
        url.parameters(),
        (Route.Handler.Staged)
            (x, body) -> {
              var reply = new Reply(x, url.parameters());
              Staged<A> staged =
                  prepare.apply(
                      reply.call, url.fill(forms.read(body, form, reply.call::ignores), x));
              return new Route.Prepared() {
                @Override
                public boolean atOnce() {
                  return staged.atOnce();
                }

                @Override
                public Answer run() {
                  return reply.of(out -> result.accept(out, staged.run()));
                }
              };
            });
  }

  private static Route route(At at, List<String> query, Route.Handler handler) {
    return new Route(at.method, at.path, at.endpoint, query, handler);
  }

  /** Ends an envelope with the time that its request has taken. */
  static JsonOut end(JsonOut out, long nanos) {
    return out.name("time").number(nanos / NANOS_PER_SECOND).endObject();
  }

  /** The answer to one request. */
  private final class Reply {
    private final long start = System.nanoTime();
    private final Exchange exchange;
    private final QdrantCall call;

    Reply(Exchange exchange, List<String> parameters) {
      this.exchange = exchange;
      this.call = new QdrantCall(exchange.call(), exchange.headers());
      for (String name : exchange.query().names()) {
        if (!parameters.contains(name)) {
          call.ignores(JsonIn.shown(name), "this call has no such query parameter; it was ignored");
        }
      }
    }

    /** Always status 200: the JavaScript client takes 202 for an error. */
    Answer of(Consumer<JsonOut> result) {
      JsonOut out = JsonOut.ofAnswer().object().name("result");
      result.accept(out);
      Writers.warnings(out, exchange.call().warnings().all());
      end(out.text("status", "ok"), System.nanoTime() - start);
      Optional<ConsistencyInfo> read = call.consistency();
      if (read.isPresent() && !exchange.call().permit().endpoint().permission().writes()) {
        return writers.read(out, read.get());
      }
      return Answer.json(200, out)
          .header(HeaderNames.SESSION_TOKEN, tokens.encode(call.sessionStamp()));
    }
  }
}
