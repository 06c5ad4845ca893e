package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.coordinator.read.SearchInfo;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SearchBody;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.edge.search.Searches;
import java.util.List;

/** Searches. */
final class SearchRoutes {

  private final SearchBody bodies;
  private final Searches searches;
  private final Checks checks;
  private final Writers writers;

  SearchRoutes(SearchBody bodies, Searches searches, Checks checks, Writers writers) {
    this.bodies = bodies;
    this.searches = searches;
    this.checks = checks;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        new Route(
            HttpMethod.POST,
            "/v1/vectors/search",
            Endpoint.SEARCH,
            List.of(),
            (Route.Handler.Staged) (x, body) -> prepare(x, bodies.read(body))),
        new Route(
            HttpMethod.POST,
            "/v1/collections/{collection}/search",
            Endpoint.SEARCH,
            List.of(),
            (Route.Handler.Staged) this::inCollection));
  }

  private Route.Prepared inCollection(Exchange x, byte[] body) {
    String collection = checks.collection(x.parameter(0), "collection");
    SearchParams params = bodies.read(body);
    if (params.names() && !params.collection().equals(collection)) {
      throw Checks.invalid(
          "the body names collection %s, the path %s".formatted(params.collection(), collection),
          "collection");
    }
    return prepare(x, params.collection(collection));
  }

  private Route.Prepared prepare(Exchange x, SearchParams params) {
    x.read(params.read);
    Searches.Prepared prepared = searches.prepare(x.call(), params);
    return new Route.Prepared() {
      @Override
      public boolean atOnce() {
        return prepared.atOnce();
      }

      @Override
      public Answer run() {
        Pages answer = prepared.run();
        JsonOut out = PageJson.buffer(answer.pages()).object();
        PageJson.page(out, answer.pages().getFirst(), params.include(), answer.shape());
        return end(writers, out, x.call(), answer);
      }
    };
  }

  /** Ends the body with the fields that all searches and queries have. */
  static Answer end(Writers writers, JsonOut out, Call call, Pages answer) {
    SearchInfo info = answer.info();
    Writers.consistency(out, answer.consistency());
    out.object("search_info")
        .bool("exact", info.exact())
        .text("strategy", info.strategy())
        .number("visited", info.visited())
        .number("took_us", info.tookMicros())
        .endObject();
    Writers.warnings(out, call.warnings().and(answer.warnings()));
    return writers.read(out.endObject(), answer.consistency());
  }
}
