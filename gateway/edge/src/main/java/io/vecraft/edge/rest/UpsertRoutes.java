package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.RecordBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.response.WriteResponses;
import io.vecraft.edge.write.Writes;
import java.util.List;

/** Inserts and upserts. */
record UpsertRoutes(RecordBody bodies, Writes writes, Checks checks, Writers writers) {
  List<Route> routes() {
    return List.of(
        Route.of(POST, "/v1/vectors", Endpoint.UPSERT, this::insert),
        Route.of(POST, "/v1/collections/{collection}/vectors", Endpoint.UPSERT, this::upsert));
  }

  private Answer insert(Exchange x, byte[] body) {
    RecordBody.Single params = bodies.single(body);
    Writes.Single done = writes.one(x.call(), params.collection(), params.record(), params.ack());
    var result = writers.result(x, done.result(), done.stamp(), done.sessionStamp());
    return Writers.written(201, WriteResponses.ONE, result);
  }

  private Answer upsert(Exchange x, byte[] body) {
    String collection = checks.collection(x.parameter(0), "collection");
    RecordBody.Batch params = bodies.batch(body);
    WriteAnswer answer =
        writes.batch(x.call(), collection, params.records(), "vectors", params.ack());
    var result = writers.result(x, answer.results(), answer.stamp(), answer.sessionStamp());
    return Writers.written(200, WriteResponses.UPSERTED, result);
  }
}
