package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.TreeBody;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.Queries;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.edge.service.Services;
import java.util.List;
import java.util.Optional;

/** Query trees. */
final class QueryRoutes {
  private final Bodies bodies;
  private final Services services;
  private final Writers writers;

  QueryRoutes(Bodies bodies, Services services, Writers writers) {
    this.bodies = bodies;
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        new Route(
            HttpMethod.POST,
            "/v1/collections/{collection}/query",
            Endpoint.SEARCH,
            List.of(),
            (Route.Handler.Staged) this::query));
  }

  private Route.Prepared query(Exchange x, byte[] body) {
    String collection = services.checks().collection(x.parameter(0), "collection");
    QueryParams params = new TreeBody(bodies).read(body);
    ReadParams read = x.read(params.read);
    Queries queries = services.records().queries();
    return new Route.Prepared() {
      private Optional<Pages> answered = Optional.empty();

      @Override
      public boolean atOnce() {
        answered = queries.atOnce(x.call(), collection, params, read);
        return answered.isPresent();
      }

      @Override
      public Answer run() {
        return pages(
            x, params, answered.orElseGet(() -> queries.run(x.call(), collection, params, read)));
      }
    };
  }

  private Answer pages(Exchange x, QueryParams params, Pages answer) {
    JsonOut out = PageJson.buffer(answer.pages()).object();
    if (params.isList()) {
      out.array("queries");
      for (int i = 0; i < answer.pages().size(); i++) {
        PageJson.page(out.object(), answer.pages().get(i), params.include(i), answer.shape());
        out.endObject();
      }
      out.endArray();
    } else {
      PageJson.page(out, answer.pages().getFirst(), params.include(0), answer.shape());
    }
    return SearchRoutes.end(writers, out, x.call(), answer);
  }
}
