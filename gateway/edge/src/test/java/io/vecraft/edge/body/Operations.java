package io.vecraft.edge.body;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.operation.DeclaredOperations;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.edge.response.ResponseTable;
import io.vecraft.edge.response.StatusResponses;
import io.vecraft.edge.response.WriteResponses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the OpenAPI document says of each hand-written route beyond what the route itself knows: its
 * id, its summary, and the tables of its bodies. In a path, {@code ...} stands for the
 * collection's.
 */
final class Operations {
  private static final Schemas.Named DELETED =
      new Schemas.Named(
          "DeleteAnswer",
          Shapes.anyForm(
              Schemas.ref(WriteResponses.DELETED_BY_IDS),
              Schemas.ref(WriteResponses.DELETED_BY_FILTER)));

  private final List<Operation> all = new ArrayList<>();

  /** One route. */
  static final class Operation {
    final String route;
    final String id;
    final String summary;
    final Map<Integer, List<Object>> responses = new LinkedHashMap<>();
    Optional<String> description = Optional.empty();
    Optional<Table<?>> request = Optional.empty();
    boolean needsBody;

    private Operation(String route, String id, String summary) {
      this.route = route.replace("...", "/v1/collections/{collection}");
      this.id = id;
      this.summary = summary;
    }

    private Operation about(String text) {
      description = Optional.of(text);
      return this;
    }

    private Operation takes(Table<?> body) {
      needsBody = true;
      return mayTake(body);
    }

    private Operation mayTake(Table<?> body) {
      request = Optional.of(body);
      return this;
    }

    /**
     * Adds a response.
     *
     * @param forms of its body, as {@link Schemas#ref} takes them; none if it is not JSON of a
     *     table
     */
    private Operation returns(int status, Object... forms) {
      responses.put(status, List.of(forms));
      return this;
    }
  }

  private Operations() {}

  /** In the order of the document. */
  static List<Operation> all() {
    var operations = new Operations();
    operations.records();
    operations.declared();
    operations.journal();
    operations.cluster();

    return operations.all;
  }

  private Operation add(String route, String id, String summary) {
    all.add(new Operation(route, id, summary));
    return all.getLast();
  }

  private void records() {
    add("POST /v1/vectors", "insert", "Write one record")
        .takes(RecordBody.Parts.SINGLE)
        .returns(201, WriteResponses.ONE);
    add("POST /v1/vectors/search", "search", "Search a collection")
        .takes(SearchBody.TABLE)
        .returns(200, "SearchAnswer");
    add("POST .../search", "searchCollection", "Search the collection of the path")
        .takes(SearchBody.TABLE)
        .returns(200, "SearchAnswer");
    add("POST .../search/batch", "searchMany", "Search for several queries at one timestamp")
        .takes(SearchManyBody.Parts.TABLE)
        .returns(200, "SearchManyAnswer");
    add("POST .../query", "query", "Run a query tree, or several at one timestamp")
        .takes(TreeBody.Parts.TABLE)
        .returns(200, "QueryAnswer");
    declared("analyze", "evaluate");
    add("POST .../vectors", "upsert", "Write records")
        .takes(RecordBody.Parts.BATCH)
        .returns(200, WriteResponses.UPSERTED);
  }

  private void journal() {
    add(
            "GET /v1/audit",
            "audit",
            "A page of the audit log; with Accept: application/x-ndjson all events and an end"
                + " line")
        .returns(200, LineageResponses.AUDIT_PAGE);
    add(
            "GET /v1/audit/tail",
            "auditTail",
            "The events of the audit log as server-sent events; without X-Timeout-Ms without"
                + " end")
        .returns(200);
    add(
            "GET /v1/journal/tail",
            "tail",
            "Decided records in timestamp order as server-sent events; without X-Timeout-Ms"
                + " without end")
        .returns(200);
  }

  private void cluster() {
    add("GET /healthz", "healthz", "Whether the process lives")
        .returns(200, StatusResponses.HEALTH);
    add("GET /readyz", "readyz", "Whether the process is ready; the failing checks by name")
        .returns(200, StatusResponses.READINESS);
    add("GET /metrics", "metrics", "Metrics for Prometheus").returns(200);
    add("GET /openapi.json", "openapi", "The OpenAPI document").returns(200);
  }

  /** Adds the declared operations with these ids; without ids, all that are still missing. */
  private void declared(String... ids) {
    for (var row : DeclaredOperations.ALL) {
      if (ids.length == 0
          ? all.stream().noneMatch(added -> added.route.equals(row.route()))
          : List.of(ids).contains(row.id())) {
        Operation one = add(row.route(), row.id(), row.summary());
        one.description = row.description();
        one.request = row.request();
        one.needsBody = row.needsBody();
        Object[] forms =
            row.work().tables().get().stream()
                .map(table -> form(row.endpoint(), table))
                .distinct()
                .toArray();
        row.work().statuses().forEach(status -> one.returns(status, forms));
      }
    }
  }

  private static Object form(Endpoint endpoint, ResponseTable<?> table) {
    // An exported document is described by the table that reads it.
    if (endpoint == Endpoint.EXPORT_ACCESS) {
      return IdentityBody.Parts.DOCUMENT;
    }
    return table.equals(WriteResponses.DELETED_BY_IDS)
            || table.equals(WriteResponses.DELETED_BY_FILTER)
        ? DELETED
        : table;
  }
}
