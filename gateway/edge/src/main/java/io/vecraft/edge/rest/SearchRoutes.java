package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.coordinator.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.SearchAnswer;
import io.vecraft.coordinator.read.SearchInfo;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SearchBody;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.Pages;
import io.vecraft.edge.call.SearchParams;
import io.vecraft.edge.call.Searches;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.storage.read.Include;
import java.util.List;

/** Searches. */
final class SearchRoutes {
  private static final int ANSWER_BYTES = 768;
  private static final int HIT_BYTES = 160;
  private static final int FLOAT_CHARS = 12;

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
        return prepared.run(
            plain -> plain(x.call(), plain, params.include()),
            paged -> paged(x.call(), paged, params.include()));
      }
    };
  }

  private Answer paged(Call call, Pages answer, Include include) {
    JsonOut out = PageJson.buffer(answer.pages()).object();
    PageJson.page(out, answer.pages().getFirst(), include, true);
    return end(writers, out, call, answer.consistency(), answer.info(), answer.warnings());
  }

  private Answer plain(Call call, SearchAnswer answer, Include include) {
    int vectorBytes =
        include.vector() && !answer.hits().isEmpty()
            ? FLOAT_CHARS * answer.hits().getFirst().record().vector().length
            : 0;
    var out = new JsonOut(ANSWER_BYTES + answer.hits().size() * (HIT_BYTES + vectorBytes));
    out.object().array("results");
    for (SearchAnswer.ScoredHit hit : answer.hits()) {
      out.object().text("id", hit.record().id()).number("score", hit.score());
      out.number("distance", hit.distance()).stamp("version", hit.record().version());
      if (include.metadata()) {
        out.raw("metadata", hit.record().metadata());
      }
      if (include.vector()) {
        out.floats("vector", hit.record().vector());
        Writers.vectors(out, hit.record().vectors());
      }
      out.endObject();
    }
    out.endArray();
    return end(writers, out, call, answer.consistency(), answer.info(), answer.warnings());
  }

  /** Ends the body with the fields that all searches and queries have. */
  static Answer end(
      Writers writers,
      JsonOut out,
      Call call,
      ConsistencyInfo consistency,
      SearchInfo info,
      List<Warning> warnings) {
    Writers.consistency(out, consistency);
    out.object("search_info")
        .bool("exact", info.exact())
        .text("strategy", info.strategy())
        .number("visited", info.visited())
        .number("took_us", info.tookMicros())
        .endObject();
    Writers.warnings(out, call.warnings().and(warnings));
    return writers.read(out.endObject(), consistency);
  }
}
