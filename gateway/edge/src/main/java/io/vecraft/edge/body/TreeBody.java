package io.vecraft.edge.body;

import static io.vecraft.coordinator.query.QueryLimits.QUERIES_MAX;
import static io.vecraft.edge.body.Schemas.ref;
import static io.vecraft.edge.body.Types.FILTER;
import static io.vecraft.edge.body.Types.INCLUDE;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.WireFilters;
import java.util.List;

/** The body of a query: one tree with the options of its page, or several of them. */
public final class TreeBody {
  private final Bodies bodies;

  public TreeBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and one tree while it is read. */
  static final class Parts {
    private static final QueryTree DEFAULTS =
        QueryTree.newBuilder()
            .setK(Checks.DEFAULT_K)
            .setInclude(Include.METADATA.message())
            .build();

    private static final Type<Integer> K =
        Type.of(Types.range(0, Limit.K), Parts::results).documentedDefault(Checks.DEFAULT_K);

    private static final Table<Parts> QUERY =
        new Table<Parts>("Query")
            .custom(
                "query",
                NodeFields.TABLE,
                (in, bodies, p) -> NodeFields.read(in, bodies, p.tree().getQueryBuilder(), p.all),
                "What to find and how to rank it; when absent, all matching records by id")
            .field(
                "filters",
                FILTER,
                (p, v) -> p.tree().setFilter(WireFilters.toWire(v)),
                "Only records that match are found")
            .field(
                "k",
                K,
                (p, v) -> p.tree().setK(v),
                "Number of results; 0 for facets or total alone")
            .field(
                "include",
                INCLUDE.documentedDefault(List.of("metadata")),
                (p, v) -> p.tree().setInclude(v.message()),
                "What each result carries")
            .take(PageFields.TABLE, Parts::tree)
            .field(
                "from_id",
                Types.ID,
                (p, v) -> p.tree().setFromId(v),
                "Without query and order_by: the id at which the page begins, such as a next_id")
            .field(
                "numeric_ids",
                Types.BOOL,
                (p, v) -> p.tree().setNumericIds(v),
                "Without query and order_by: ids that are numbers come first, by value");

    static final Table<Parts> TABLE =
        QUERY
            .extended("QueryRequest")
            .about("The fields of one query, or queries")
            .example(
                """
                {"query": {"fuse": [{"text": "red shoes"}, {"nearest": {"text": "red shoes"}}]},
                 "filters": "price < 100", "k": 10, "facets": ["tag"], "highlight": true}
                """)
            .custom(
                "queries",
                Schemas.list(ref(QUERY), QUERIES_MAX),
                Parts::queries,
                "Several queries that see one timestamp")
            .take(ReadFields.TABLE, p -> p.all.read)
            .take(ReadFields.STANDBY, p -> p.all.read);

    private final QueryParams all;
    private final QueryTree.Builder tree = DEFAULTS.toBuilder();

    private Parts(QueryParams all) {
      this.all = all;
    }

    private QueryTree.Builder tree() {
      return tree;
    }

    /** Generated clients send the defaults in every request. */
    private boolean hasOnlyDefaults() {
      QueryTree given = tree.build();
      return given.equals(DEFAULTS) || given.equals(DEFAULTS.toBuilder().setPassages(1).build());
    }

    private static int results(JsonIn in, Bodies bodies) {
      long k = in.integer(0, Integer.MAX_VALUE);
      bodies.checks().limits().check(Limit.K, k, in.path());
      return (int) k;
    }

    private static void queries(JsonIn in, Bodies bodies, Parts request) {
      QueryParams all = request.all;
      Shapes.each(
          in, QUERIES_MAX, "queries", () -> all.add(QUERY.read(in, bodies, new Parts(all)).tree));
      if (!all.isList()) {
        throw in.error(ErrorCode.INVALID_ARGUMENT, "at least one query is needed");
      }
    }
  }

  public QueryParams read(byte[] body) {
    Parts request = bodies.read(body, Parts.TABLE, new Parts(new QueryParams()));
    if (!request.all.isList()) {
      request.all.only(request.tree);
    } else if (!request.hasOnlyDefaults()) {
      throw Checks.invalid(
          "only the options of the read stand beside queries; move the others into each query",
          "queries");
    }
    return request.all;
  }
}
