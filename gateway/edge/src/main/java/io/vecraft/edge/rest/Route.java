package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import io.vecraft.edge.auth.Endpoint;
import java.util.List;
import java.util.function.Function;

/**
 * One call of the REST interface.
 *
 * @param method of HTTP
 * @param template of the path; {@code {name}} stands for one segment
 * @param endpoint the permission and the scope that a caller needs
 * @param query names of the query parameters that it knows
 * @param handler what answers
 */
public record Route(
    HttpMethod method, String template, Endpoint endpoint, List<String> query, Handler handler) {

  /** A route whose handler may block. */
  public static Route of(
      HttpMethod method,
      String template,
      Endpoint endpoint,
      Handler.Blocking handler,
      String... query) {
    return new Route(method, template, endpoint, List.of(query), handler);
  }

  /** A probe, which is answered on the thread of its connection whatever the load. */
  public static Route probe(String template, Function<Exchange, Answer> handler) {
    Handler.Staged staged =
        (exchange, _) ->
            new Prepared() {
              @Override
              public boolean atOnce() {
                return true;
              }

              @Override
              public Answer run() {
                return handler.apply(exchange);
              }
            };
    return new Route(HttpMethod.GET, template, Endpoint.HEALTH, List.of(), staged);
  }

  /** Answers a call. */
  public sealed interface Handler {
    /** Runs on a thread of its own and may block. */
    @FunctionalInterface
    non-sealed interface Blocking extends Handler {
      Answer answer(Exchange exchange, byte[] body);
    }

    /**
     * Prepares on the thread that serves the connection; what is prepared says whether it may be
     * run there too.
     */
    @FunctionalInterface
    non-sealed interface Staged extends Handler {
      Prepared prepare(Exchange exchange, byte[] body);
    }

    /** Writes its answer bit by bit. */
    @FunctionalInterface
    non-sealed interface Streaming extends Handler {
      HttpResponse open(Exchange exchange);
    }
  }

  /** A prepared call. */
  public interface Prepared {
    boolean atOnce();

    Answer run();
  }

  /** Whether the call changes something, so that an unexpected failure has an unknown outcome. */
  boolean writes() {
    return endpoint.permission().writes() && method != HttpMethod.GET;
  }

  /** Whether the call has a body. */
  boolean hasBody() {
    return switch (method.name()) {
      case "POST", "PUT", "PATCH" -> true;
      default -> false;
    };
  }
}
