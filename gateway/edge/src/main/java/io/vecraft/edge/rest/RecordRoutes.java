package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.PATCH;
import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.BatchBody;
import io.vecraft.edge.body.DeleteBody;
import io.vecraft.edge.body.RecordBody;
import io.vecraft.edge.body.TransactionBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.response.ResponseTable;
import io.vecraft.edge.response.WriteResponses;
import io.vecraft.edge.response.Written;
import io.vecraft.edge.service.Services;
import io.vecraft.edge.write.Writes;
import io.vecraft.index.filter.Filter;
import java.util.List;
import java.util.stream.IntStream;

/** Records: written and deleted; and transactions. */
final class RecordRoutes {
  private static final String VECTORS = "/v1/collections/{collection}/vectors";
  private static final String VECTOR = VECTORS + "/{id}";

  private final Bodies bodies;
  private final Writes writes;
  private final Checks checks;
  private final Writers writers;

  /** The readers of the bodies. */
  record Bodies(
      RecordBody record, DeleteBody delete, BatchBody batch, TransactionBody transaction) {}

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
        Route.of(PATCH, VECTOR, Endpoint.PATCH_RECORD, this::patch),
        Route.of(DELETE, VECTOR, Endpoint.DELETE_RECORDS, this::deleteOne, "if_version", "ack"),
        Route.of(POST, VECTORS + "/patch", Endpoint.PATCH_RECORD, this::patchOne),
        Route.of(POST, VECTORS + "/delete", Endpoint.DELETE_RECORDS, this::delete),
        Route.of(POST, VECTORS + "/batch", Endpoint.WRITE_BATCH, this::batch),
        Route.of(POST, "/v1/transactions", Endpoint.TRANSACTION, this::transaction));
  }

  private String collection(Exchange x) {
    return checks.collection(x.parameter(0), "collection");
  }

  private String id(Exchange x) {
    return checks.id(x.parameter(1), "id");
  }

  private Answer insert(Exchange x, byte[] body) {
    RecordBody.Single params = bodies.record().single(body);
    return single(201, x, writes.one(x.call(), params.collection(), params.record(), params.ack()));
  }

  private Answer upsert(Exchange x, byte[] body) {
    String collection = collection(x);
    RecordBody.Batch params = bodies.record().batch(body);
    WriteAnswer answer =
        writes.batch(x.call(), collection, params.records(), "vectors", params.ack());
    return results(x, WriteResponses.UPSERTED, answer);
  }

  private Answer results(
      Exchange x, ResponseTable<Written<List<ItemResult>>> table, WriteAnswer answer) {
    var result = writers.result(x, answer.results(), answer.stamp(), answer.sessionStamp());
    return Writers.written(200, new JsonOut(128 + 80 * answer.results().size()), table, result);
  }

  private Answer patch(Exchange x, byte[] body) {
    String collection = collection(x);
    RecordBody.Patch params = bodies.record().patch(body, id(x));
    return single(200, x, writes.patch(x.call(), collection, params.item(), params.ack()));
  }

  private Answer patchOne(Exchange x, byte[] body) {
    String collection = collection(x);
    RecordBody.Patch params = bodies.record().patchOne(body);
    if (params.filter().isEmpty()) {
      return single(200, x, writes.patch(x.call(), collection, params.item(), params.ack()));
    }
    Filter filter = params.filter().get();
    return writers.filtered(
        x,
        WriteResponses.PATCHED_BY_FILTER,
        writes.patchByFilter(x.call(), collection, filter, params.item(), params.ack()));
  }

  private Answer deleteOne(Exchange x, byte[] body) {
    String collection = collection(x);
    long version =
        x.queryText("if_version").map(v -> StampText.decimal(v, "if_version")).orElse(0L);
    var item = new WriteItem.Delete(id(x), checks.condition(false, version, ""));
    Ack ack =
        switch (x.queryText("ack").orElse("journal")) {
          case "journal" -> Ack.JOURNAL;
          case "applied" -> Ack.APPLIED;
          default -> throw Checks.invalid("ack is journal or applied", "ack");
        };
    return single(200, x, writes.delete(x.call(), collection, item, ack));
  }

  private Answer single(int status, Exchange x, Writes.Single done) {
    var result = writers.result(x, done.result(), done.stamp(), done.sessionStamp());
    return Writers.written(status, new JsonOut(), WriteResponses.ONE, result);
  }

  private Answer delete(Exchange x, byte[] body) {
    String collection = collection(x);
    return switch (bodies.delete().read(body)) {
      case DeleteBody.Delete.One(var item, var ack) ->
          single(200, x, writes.delete(x.call(), collection, item, ack));
      case DeleteBody.Delete.Ids(var items, var ack) ->
          results(
              x, WriteResponses.DELETED_BY_IDS, writes.deleteAll(x.call(), collection, items, ack));
      case DeleteBody.Delete.Matching(var filter, var ack) ->
          writers.filtered(
              x,
              WriteResponses.DELETED_BY_FILTER,
              writes.deleteByFilter(x.call(), collection, filter, ack));
    };
  }

  private Answer batch(Exchange x, byte[] body) {
    String collection = collection(x);
    BatchBody.Request params = bodies.batch().read(body);
    BatchAnswer answer =
        writes.apply(
            x.call(), collection, params.changes(), params.ack(), /* stopAtMissing= */ false);
    answer.warnings().forEach(x.call().warnings()::add);
    var result = writers.result(x, answer.results(), answer.stamp(), answer.sessionStamp());
    return Writers.written(200, new JsonOut(), WriteResponses.BATCH, result);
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
    return Writers.written(200, new JsonOut(), WriteResponses.COMMITTED, result);
  }
}
