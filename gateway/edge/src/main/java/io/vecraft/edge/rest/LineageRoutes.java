package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import com.linecorp.armeria.common.HttpResponse;
import io.vecraft.coordinator.write.Lineage;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.JournalBody;
import io.vecraft.edge.body.PartitionBody;
import io.vecraft.edge.call.AuditService;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.Journals;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.response.JournalResponses;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.PullResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Who wrote what, and the journal itself. */
final class LineageRoutes {
  private final AuditService audit;
  private final Journals journals;
  private final JournalBody bodies;
  private final PartitionBody places;
  private final Supplier<Catalog> catalog;
  private final TailStream tails;
  private final Writers writers;
  private final Checks checks;

  LineageRoutes(
      AuditService audit,
      Journals journals,
      JournalBody bodies,
      PartitionBody places,
      Supplier<Catalog> catalog,
      TailStream tails,
      Writers writers,
      Checks checks) {
    this.audit = audit;
    this.journals = journals;
    this.bodies = bodies;
    this.places = places;
    this.catalog = catalog;
    this.tails = tails;
    this.writers = writers;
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
        Route.of(GET, "/v1/journal", Endpoint.LIST_PARTITIONS, this::partitions),
        Route.of(PUT, "/v1/journal", Endpoint.GROW_JOURNAL, this::grow),
        Route.of(PUT, "/v1/journal/{partition}", Endpoint.PLACE_PARTITION, this::move),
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

  private Answer partitions(Exchange x, byte[] body) {
    var all = new JournalResponses.Partitions(journals.status(x.call()), catalog.get());
    return Answer.json(200, JournalResponses.PARTITIONS, all);
  }

  private Answer grow(Exchange x, byte[] body) {
    long stamp = journals.grow(x.call(), bodies.dataPartitions(body));
    return writers.written(200, x, JournalResponses.GROWN, catalog.get(), stamp);
  }

  private Answer move(Exchange x, byte[] body) {
    int partition = partition(x.parameter(0));
    long stamp = journals.move(x.call(), partition, places.params(body));
    var place = new JournalResponses.Place(partition, catalog.get());
    return writers.written(200, x, JournalResponses.PLACED, place, stamp);
  }

  private Answer records(Exchange x, byte[] body) {
    int partition = partition(x.parameter(0));
    long from = x.queryNumber("from").orElse(1L);
    PullResponse pulled = journals.records(x.call(), partition, Math.max(1, from), x.limit(checks));
    var page = new JournalResponses.Page(partition, pulled, journals, x.call().warnings().all());
    return Answer.json(200, JournalResponses.RECORDS, page);
  }

  private static int partition(String text) {
    boolean number =
        !text.isEmpty() && text.length() <= 4 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    if (!number) {
      throw Checks.invalid("a partition is a number", "partition");
    }
    return Integer.parseInt(text);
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
