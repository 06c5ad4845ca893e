package io.vecraft.edge.operation;

import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.JournalBody;
import io.vecraft.edge.lineage.AuditService;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.edge.response.JournalResponses;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.proto.journal.PullResponse;
import java.util.List;
import java.util.Optional;

/** What a request wrote, and the records of the journal. */
final class LineageOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "POST /v1/operations/get",
                  Endpoint.GET_OPERATION,
                  "operationOf",
                  "What a request did; for request ids that a path cannot carry")
              .onlyRest()
              .knows("limit", "cursor")
              .takes(() -> JournalBody.Parts.OPERATION)
              .returns(
                  200,
                  () -> LineageResponses.TRACE,
                  a -> trace(a, a.body((bodies, json) -> new JournalBody(bodies).requestId(json)))),
          new Operation(
                  "GET /v1/operations/{request_id}",
                  Endpoint.GET_OPERATION,
                  "operation",
                  "What a request did")
              .knows("limit", "cursor")
              .returns(200, () -> LineageResponses.TRACE, a -> trace(a, a.path(0, "request_id"))),
          new Operation(
                  "GET /v1/journal/{partition}/records",
                  Endpoint.READ_PARTITION,
                  "records",
                  "Records of a partition")
              .knows("from", "limit")
              .returns(200, () -> JournalResponses.RECORDS, LineageOperations::records));

  private LineageOperations() {}

  private static AuditService.Operation trace(Arguments a, String requestId) {
    Optional<String> cursor = a.text("cursor");
    Optional<Lineage.Page> page =
        a.has("limit") || cursor.isPresent()
            ? Optional.of(new Lineage.Page(a.limit(), cursor))
            : Optional.empty();
    return a.services()
        .lineage()
        .audit()
        .operation(
            a.call(),
            requestId,
            cursor.isEmpty(),
            () -> a.services().lineage().journals().operation(a.call(), requestId, page));
  }

  private static JournalResponses.Page records(Arguments a) {
    Journals journals = a.services().lineage().journals();
    int partition = a.partition();
    PullResponse pulled =
        journals.records(a.call(), partition, Math.max(1, a.number("from")), a.limit());
    return new JournalResponses.Page(partition, pulled, journals, a.call().warnings().all());
  }
}
