package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static io.vecraft.edge.response.ErasureResponses.ERASURE;
import static io.vecraft.edge.response.ErasureResponses.ERASURES;
import static io.vecraft.edge.response.ErasureResponses.PREVIEW;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.ErasureBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ErasureService;
import java.util.List;

/** Erasures. */
record ErasureRoutes(ErasureService erasures, Bodies bodies, Checks checks) {

  private static final String PATH = "/v1/erasures";

  List<Route> routes() {
    return List.of(
        Route.of(POST, PATH, Endpoint.ERASE, this::erase),
        Route.of(POST, PATH + "/preview", Endpoint.ERASE, this::preview),
        Route.of(GET, PATH, Endpoint.LIST_ERASURES, this::list, "limit", "cursor"),
        Route.of(GET, PATH + "/{erasure}", Endpoint.GET_ERASURE, this::get),
        Route.of(GET, PATH + "/{erasure}/verify", Endpoint.GET_ERASURE, this::verify));
  }

  private Answer erase(Exchange x, byte[] body) {
    return Answer.json(201, ERASURE, erasures.erase(x.call(), ErasureBody.read(bodies, body)));
  }

  private Answer preview(Exchange x, byte[] body) {
    return Answer.json(200, PREVIEW, erasures.preview(x.call(), ErasureBody.read(bodies, body)));
  }

  private Answer list(Exchange x, byte[] body) {
    return Answer.json(
        200, ERASURES, erasures.list(x.call(), x.limit(checks), x.queryText("cursor")));
  }

  private Answer get(Exchange x, byte[] body) {
    return Answer.json(200, ERASURE, erasures.get(x.call(), x.parameter(0)));
  }

  private Answer verify(Exchange x, byte[] body) {
    return Answer.json(200, ERASURE, erasures.verify(x.call(), x.parameter(0)));
  }
}
