package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SearchManyBody;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.SearchManyParams;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.query.QueryPage;
import java.util.List;

/**
 * Several searches in one request. The hits of a query are columns, not objects: the answer is half
 * as long, and a client makes one list where it would make a map for each hit.
 */
final class SearchManyRoutes {

  private final SearchManyBody bodies;
  private final Services services;
  private final Writers writers;

  SearchManyRoutes(SearchManyBody bodies, Services services, Writers writers) {
    this.bodies = bodies;
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(
            HttpMethod.POST,
            "/v1/collections/{collection}/search/batch",
            Endpoint.SEARCH,
            this::search));
  }

  private Answer search(Exchange x, byte[] body) {
    String collection = services.checks().collection(x.parameter(0), "collection");
    SearchManyParams params = bodies.read(body);
    x.read(params.search.collection(collection).read);
    Pages answer = services.records().batchSearches().search(x.call(), params);
    JsonOut out = PageJson.buffer(answer.pages()).object().array("results");
    for (QueryPage page : answer.pages()) {
      PageJson.columns(out, page, params.search.include(), answer.shape());
    }
    return SearchRoutes.end(writers, out.endArray(), x.call(), answer);
  }
}
