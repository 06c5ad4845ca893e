package io.vecraft.edge.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.common.error.Warning;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.operation.Arguments;
import io.vecraft.edge.operation.Operation;
import io.vecraft.edge.operation.Operation.Reply;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.Written;
import io.vecraft.edge.service.Services;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Serves the declared operations over REST. */
record DeclaredRoutes(Services services, Bodies bodies, OperationIds ids) {
  Route of(Operation operation) {
    String[] route = operation.route().split(" ", 2);
    List<String> names =
        Stream.of(route[1].split("/", -1))
            .filter(part -> part.startsWith("{"))
            .map(part -> part.substring(1, part.length() - 1))
            .toList();
    return Route.of(
        HttpMethod.valueOf(route[0]),
        route[1],
        operation.endpoint(),
        (x, json) ->
            answer(
                operation.work().run().apply(new Request(x, names, json, bodies, services, ids))),
        operation.query().toArray(String[]::new));
  }

  private static <T> Answer answer(Reply<T> reply) {
    Answer answer = Answer.json(reply.status(), reply.table(), reply.value());
    return switch (reply.value()) {
      case Written<?> written -> answer.header(HeaderNames.SESSION_TOKEN, written.sessionToken());
      case Found<?> found ->
          Writers.withFreshness(answer, found.consistency(), found.sessionToken());
      default -> answer;
    };
  }

  private record Request(
      Exchange exchange,
      List<String> names,
      byte[] bytes,
      Bodies bodies,
      Services services,
      OperationIds ids)
      implements Arguments {
    @Override
    public Call call() {
      return exchange.call();
    }

    @Override
    public String path(int position, String field, BinaryOperator<String> check) {
      return check.apply(exchange.parameter(position), names.get(position));
    }

    @Override
    public Optional<String> text(String name) {
      return exchange.queryText(name);
    }

    @Override
    public String collectionOrDefault() {
      return path(0, "collection", services.checks()::collection);
    }

    @Override
    public int partition() {
      return Checks.partition(exchange.parameter(0));
    }

    @Override
    public boolean has(String name) {
      return text(name).isPresent();
    }

    @Override
    public long number(String name) {
      return exchange.queryNumber(name).orElse(0L);
    }

    @Override
    public ReadParams read(ReadParams ofBody) {
      return exchange.read(ofBody);
    }

    @Override
    public void warn(List<Warning> warnings) {
      warnings.forEach(call().warnings()::add);
    }

    @Override
    public Optional<Endpoint> endpointNamed(String name) {
      return ids.endpoint(name);
    }

    @Override
    public boolean flag(String name) {
      return exchange.queryFlag(name);
    }

    @Override
    public int limit() {
      return exchange.limit(services.checks());
    }

    @Override
    public <T> T body(BiFunction<Bodies, byte[], T> json) {
      return json.apply(bodies, bytes);
    }

    @Override
    public <M extends Message, T> T body(
        BiFunction<Bodies, byte[], T> json, Class<M> type, BiFunction<M, Checks, T> message) {
      return json.apply(bodies, bytes);
    }
  }
}
