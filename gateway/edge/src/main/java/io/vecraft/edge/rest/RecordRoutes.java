package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.BatchBody;
import io.vecraft.edge.body.RecordBody;
import io.vecraft.edge.body.TransactionBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.response.WriteResponses;
import io.vecraft.edge.service.Services;
import io.vecraft.edge.write.Writes;
import java.util.List;
import java.util.stream.IntStream;

/** Records: written and deleted; and transactions. */
final class RecordRoutes {
  private static final String VECTORS = "/v1/collections/{collection}/vectors";

  private final Bodies bodies;
  private final Writes writes;
  private final Checks checks;
  private final Writers writers;

  /** The readers of the bodies. */
  record Bodies(RecordBody record, BatchBody batch, TransactionBody transaction) {}

  RecordRoutes(Bodies bodies, Services services, Writers writers) {
    this.bodies = bodies;
    this.writes = services.writes();
    this.checks = services.checks();
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(POST, "/v1/vectors", Endpoint.UPSERT, this::insert),
        Route.of(POST, VECTORS, Endpoint.UPSERT, this::upsert),
        Route.of(POST, VECTORS + "/batch", Endpoint.WRITE_BATCH, this::batch),
        Route.of(POST, "/v1/transactions", Endpoint.TRANSACTION, this::transaction));
  }

  private String collection(Exchange x) {
    return checks.collection(x.parameter(0), "collection");
  }

  private Answer insert(Exchange x, byte[] body) {
    RecordBody.Single params = bodies.record().single(body);
    Writes.Single done = writes.one(x.call(), params.collection(), params.record(), params.ack());
    var result = writers.result(x, done.result(), done.stamp(), done.sessionStamp());
    return Writers.written(201, WriteResponses.ONE, result);
  }

  private Answer upsert(Exchange x, byte[] body) {
    String collection = collection(x);
    RecordBody.Batch params = bodies.record().batch(body);
    WriteAnswer answer =
        writes.batch(x.call(), collection, params.records(), "vectors", params.ack());
    var result = writers.result(x, answer.results(), answer.stamp(), answer.sessionStamp());
    return Writers.written(200, WriteResponses.UPSERTED, result);
  }

  private Answer batch(Exchange x, byte[] body) {
    String collection = collection(x);
    BatchBody.Request params = bodies.batch().read(body);
    BatchAnswer answer =
        writes.apply(
            x.call(), collection, params.changes(), params.ack(), /* stopAtMissing= */ false);
    answer.warnings().forEach(x.call().warnings()::add);
    var result = writers.result(x, answer.results(), answer.stamp(), answer.sessionStamp());
    return Writers.written(200, WriteResponses.BATCH, result);
  }

  private Answer transaction(Exchange x, byte[] body) {
    TransactionBody.Transaction params = bodies.transaction().read(body);
    WriteAnswer answer = writes.transaction(x.call(), params.steps(), params.ack());
    List<WriteResponses.Item> items =
        IntStream.range(0, answer.results().size())
            .mapToObj(i ->
                new WriteResponses.Item(
                    params.steps().get(i).collection(), answer.results().get(i)))
            .toList();
    var result = writers.result(x, items, answer.stamp(), answer.sessionStamp());
    return Writers.written(200, WriteResponses.COMMITTED, result);
  }
}
