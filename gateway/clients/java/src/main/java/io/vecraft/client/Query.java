package io.vecraft.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A tree of {@link QueryNode nodes}, and the page of results that it gives.
 *
 * <pre>{@code
 * Query.of(fuse(text("red shoes"), nearestToText("red shoes").minScore(0.3)))
 *     .filter("price < 100").facet("tag").highlight()
 * }</pre>
 */
public final class Query extends PageOptions<Query> {
  private static final List<String> OF_THE_READ =
      List.of("min_required_offset", "allow_partial", "standby");

  private final Map<String, @Nullable Object> body;
  private final Consistency consistency;

  private Query(Map<String, @Nullable Object> body, Consistency consistency) {
    this.body = body;
    this.consistency = consistency;
  }

  /** The records that a node finds, the best first. */
  public static Query of(QueryNode node) {
    return all().with("query", node.json());
  }

  /** All records that pass the filter, by id or by {@link #orderBy}. Their scores are NaN. */
  public static Query all() {
    return new Query(Map.of(), Consistency.DEFAULT);
  }

  /** The number of results, 0 to 10,000; 10 without it. */
  public Query k(int results) {
    return with("k", results);
  }

  /** Only records that match. */
  public Query filter(Filter filter) {
    return with("filters", filter);
  }

  /** Only records that match; see {@link Filter#of(String)}. */
  public Query filter(String filter) {
    return filter(Filter.of(filter));
  }

  /** Of {@link #all} by id: begins at this id, such as a {@link SearchResponse#nextId}. */
  public Query fromId(String id) {
    return with("from_id", id);
  }

  /** Of {@link #all} by id: ids that are numbers come first, by value. */
  public Query numericIds() {
    return with("numeric_ids", true);
  }

  /** Which state of the collection to read. */
  public Query consistency(Consistency level) {
    return new Query(body, level);
  }

  /** Results have their vectors too. */
  public Query withVectors() {
    return with("include", List.of("metadata", "vector"));
  }

  /** Results have neither metadata nor vectors. */
  public Query idsOnly() {
    return with("include", List.of());
  }

  /** Waits until the write with this version is visible. */
  public Query including(long version) {
    return with("min_required_offset", Long.toString(version));
  }

  /** Uses the standby embedding in place of the serving one. */
  public Query standby() {
    return with("standby", true);
  }

  /** Answers from the shards that can be reached, where not all can. */
  public Query allowPartial() {
    return with("allow_partial", true);
  }

  /** The queries as one request, which reads as each of them does. */
  static Query joined(List<Query> queries) {
    if (queries.isEmpty()) {
      throw Failure.invalid("queries", "at least one query is needed");
    }
    Query first = queries.get(0);
    List<Object> trees = new ArrayList<>();
    for (Query query : queries) {
      if (!query.read().equals(first.read())
          || !query.consistency.toString().equals(first.consistency.toString())) {
        throw Failure.invalid(
            "queries[" + trees.size() + "]",
            "all queries see one state, so they need the same consistency, including, standby and"
                + " allowPartial");
      }
      Map<String, @Nullable Object> tree = new LinkedHashMap<>(query.body);
      OF_THE_READ.forEach(tree::remove);
      trees.add(tree);
    }
    return new Query(first.read(), first.consistency).with("queries", trees);
  }

  private Map<String, @Nullable Object> read() {
    Map<String, @Nullable Object> read = new LinkedHashMap<>(body);
    read.keySet().retainAll(OF_THE_READ);
    return read;
  }

  @Override
  Query with(String name, Object value) {
    return new Query(Fields.with(body, name, value), consistency);
  }

  @Override
  Map<String, @Nullable Object> body() {
    return body;
  }

  Consistency consistency() {
    return consistency;
  }
}
