package io.vecraft.edge.body;

import static io.vecraft.coordinator.query.QueryLimits.EXAMPLES_MAX;
import static io.vecraft.edge.body.Types.ID;

import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.proto.query.Recommend;
import java.util.List;
import java.util.Locale;

/**
 * A recommendation of a query tree, while it is read.
 *
 * @param message gets the fields
 * @param lookup where the records of its ids are
 */
record RecommendFields(Recommend.Builder message, LookupFields lookup) {
  private static final Type<List<Recommend.Example>> EXAMPLES =
      Shapes.list(
          Type.of(
              Schemas.of("description", "An id, or a vector as numbers"), RecommendFields::example),
          EXAMPLES_MAX,
          "examples");

  static final Table<RecommendFields> TABLE =
      new Table<RecommendFields>("Recommend")
          .about("At least one example; with the strategy average a positive one")
          .field(
              "positive", EXAMPLES, (r, v) -> r.message.addAllPositive(v), "Results are like these")
          .field(
              "negative",
              EXAMPLES,
              (r, v) -> r.message.addAllNegative(v),
              "Results are unlike these")
          .field("using", Types.STRING, (r, v) -> r.message.setUsing(v), NodeFields.ABOUT_USING)
          .field(
              "strategy",
              Types.choice("average", "best_score", "sum_scores").documentedDefault("average"),
              (r, v) ->
                  r.message.setStrategy(Recommend.Strategy.valueOf(v.toUpperCase(Locale.ROOT))),
              "Searches for one vector made of the examples, or compares each record with all of them")
          .field(
              "ef",
              Types.upTo(Limit.EF),
              (r, v) -> r.message.setEf(v),
              "Candidates kept in the graph")
          .field("exact", Types.BOOL, (r, v) -> r.message.setExact(v), "Compares all vectors")
          .custom(
              "lookup", LookupFields.TABLE, (in, b, r) -> r.lookup.read(in, b), LookupFields.ABOUT);

  /** Reads the object that the reader stands on. */
  static void read(JsonIn in, Bodies bodies, Recommend.Builder message, QueryParams params) {
    var lookup = new LookupFields(params, in.path());
    TABLE.read(in, bodies, new RecommendFields(message, lookup));
    lookup.applyTo(message);
  }

  /** A text is an id here, so a vector cannot be in base64. */
  private static Recommend.Example example(JsonIn in, Bodies bodies) {
    var example = Recommend.Example.newBuilder();
    if (in.isText() || in.isNumber()) {
      return example.setId(ID.json().read(in, bodies)).build();
    }
    return example.setVector(VectorValues.ONE.json().read(in, bodies)).build();
  }
}
