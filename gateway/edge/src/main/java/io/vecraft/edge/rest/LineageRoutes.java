package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;

import com.linecorp.armeria.common.HttpResponse;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.JournalBody;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.lineage.AuditService;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.edge.response.JournalResponses;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.proto.journal.PullResponse;
import java.util.List;
import java.util.Optional;

/** Who wrote what, and the journal itself. */
final class LineageRoutes {
  private final AuditService audit;
  private final Journals journals;
  private final JournalBody bodies;
  private final TailStream tails;
  private final Checks checks;

  LineageRoutes(
      AuditService audit, Journals journals, JournalBody bodies, TailStream tails, Checks checks) {
    this.audit = audit;
    this.journals = journals;
    this.bodies = bodies;
    this.tails = tails;
    this.checks = checks;
  }

  List<Route> routes() {
    return List.of(
        Route.of(
            GET,
            "/v1/operations/{request_id}",
            Endpoint.GET_OPERATION,
            this::operation,
            "limit",
            "cursor"),
        Route.of(
            POST,
            "/v1/operations/get",
            Endpoint.GET_OPERATION,
            this::operationOfBody,
            "limit",
            "cursor"),
        Route.of(
            GET,
            "/v1/journal/{partition}/records",
            Endpoint.READ_PARTITION,
            this::records,
            "from",
            "limit"),
        new Route(
            GET,
            "/v1/journal/tail",
            Endpoint.TAIL,
            List.of("collection", "from"),
            (Route.Handler.Streaming) this::tail));
  }

  private Answer operation(Exchange x, byte[] body) {
    return operation(x, x.parameter(0));
  }

  /** For request ids such as {@code ..}, which a path does not carry. */
  private Answer operationOfBody(Exchange x, byte[] body) {
    return operation(x, bodies.requestId(body));
  }

  private Answer operation(Exchange x, String requestId) {
    Optional<String> cursor = x.queryText("cursor");
    Optional<Lineage.Page> page =
        x.queryText("limit")
            .or(() -> cursor)
            .map(asked -> new Lineage.Page(x.limit(checks), cursor));
    AuditService.Operation found =
        audit.operation(
            x.call(),
            requestId,
            cursor.isEmpty(),
            () -> journals.operation(x.call(), requestId, page));
    return Answer.json(200, LineageResponses.TRACE, found);
  }

  private Answer records(Exchange x, byte[] body) {
    int partition = Checks.partition(x.parameter(0));
    long from = x.queryNumber("from").orElse(1L);
    PullResponse pulled = journals.records(x.call(), partition, Math.max(1, from), x.limit(checks));
    var page = new JournalResponses.Page(partition, pulled, journals, x.call().warnings().all());
    return Answer.json(200, JournalResponses.RECORDS, page);
  }

  private HttpResponse tail(Exchange x) {
    Optional<String> collection =
        x.queryText("collection").map(c -> checks.collection(c, "collection"));
    long from = x.queryText("from").map(text -> StampText.before(text, "from")).orElse(0L);
    long after = CallFactory.lastEventId(x.headers()).orElse(from);
    Lineage.Tail tail = journals.tail(x.call(), collection, after);
    return tails.open(tail, x.call(), TailStream.end(x));
  }
}
