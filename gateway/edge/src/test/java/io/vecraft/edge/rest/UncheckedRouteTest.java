package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import io.vecraft.edge.BareServices;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.service.Services;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A handler that does not check serves no caller, not even one with all grants. */
class UncheckedRouteTest {
  private final List<Object> handedOut = new CopyOnWriteArrayList<>();

  private static Answer secret() {
    return Answer.json(200, new JsonOut().object().text("secret", "yes").endObject());
  }

  private Answer after(Object needed) {
    handedOut.add(needed);
    return secret();
  }

  private List<Route> routes() {
    Route.Handler.Streaming stream = x -> HttpResponse.of("secret");
    Route.Handler.Staged staged =
        (x, body) ->
            new Route.Prepared() {
              @Override
              public boolean atOnce() {
                return true;
              }

              @Override
              public Answer run() {
                return secret();
              }
            };
    return List.of(
        Route.of(GET, "/list", Endpoint.LIST_COLLECTIONS, (x, body) -> secret()),
        Route.of(GET, "/read", Endpoint.COUNT, (x, body) -> after(x.call().deadline())),
        Route.of(GET, "/write", Endpoint.TRANSACTION, (x, body) -> after(x.call().writeContext())),
        new Route(GET, "/stream", Endpoint.TAIL, List.of(), stream),
        new Route(GET, "/staged", Endpoint.SEARCH, List.of(), staged));
  }

  @Test
  void itNeitherAnswersNorReachesTheEngine() {
    Services services = BareServices.create();
    var rest =
        new RestService(
            routes(),
            services.common().calls(),
            services.common().traffic(),
            services.checks().limits(),
            Thread::startVirtualThread);
    try (Server server =
        Server.builder()
            .http(new InetSocketAddress("127.0.0.1", 0))
            .serviceUnder("/", rest)
            .build()) {
      server.start().join();
      var client = WebClient.of("http://127.0.0.1:" + server.activeLocalPort()).blocking();
      for (Route route : routes()) {
        AggregatedHttpResponse answer = client.get(route.template());
        assertThat(answer.status().code()).as(route.template()).isEqualTo(403);
        assertThat(answer.contentUtf8())
            .contains(route.endpoint() + " has not checked")
            .doesNotContain("secret");
      }
    }
    assertThat(handedOut).isEmpty();
    assertThat(services.common().traffic().inFlight().requests().taken()).isZero();
  }
}
