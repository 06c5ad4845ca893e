package io.vecraft.client;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A part of a {@link Query}: a source of records, or a step over other nodes. Each method returns a
 * changed copy. The server refuses an option that the kind of the node does not have.
 */
public final class QueryNode {
  private final String kind;
  private final Map<String, @Nullable Object> json;

  private QueryNode(String kind, Map<String, @Nullable Object> json) {
    this.kind = kind;
    this.json = json;
  }

  private static QueryNode of(String kind, Object value) {
    return new QueryNode(kind, Fields.with(Map.of(), kind, value));
  }

  // --- sources ---

  /** The records that have some of the words in their text fields, ranked by BM25. */
  public static QueryNode text(String words) {
    return of("text", words);
  }

  /** The records nearest to a vector; the array must not change any more. */
  public static QueryNode nearest(float... vector) {
    return of("nearest", Map.of("vector", vector));
  }

  /** The records nearest to a vector of any kind; {@link #using} names it. */
  public static QueryNode nearest(VectorValue vector) {
    return of("nearest", Map.of("vector", vector.json()));
  }

  /** The records nearest to a text, in a collection with an embedding. */
  public static QueryNode nearestToText(String text) {
    return of("nearest", Map.of("text", text));
  }

  /** The records nearest to a record, which is left out. */
  public static QueryNode nearestToRecord(String id) {
    return of("nearest", Map.of("id", id));
  }

  /** The records that are like some records and unlike others, by their ids. */
  public static QueryNode recommend(List<String> positive, List<String> negative) {
    return examples(positive, negative);
  }

  /** The records that are like some vectors and unlike others. */
  public static QueryNode recommendByVectors(List<float[]> positive, List<float[]> negative) {
    return examples(positive, negative);
  }

  private static QueryNode examples(List<?> positive, List<?> negative) {
    return of(
        "recommend", Map.of("positive", List.copyOf(positive), "negative", List.copyOf(negative)));
  }

  // --- steps ---

  /** One list of the candidates of some nodes, by the mean of their scores scaled to 0..1. */
  public static QueryNode fuse(QueryNode... nodes) {
    return of("fuse", Stream.of(nodes).map(QueryNode::json).toList());
  }

  /** The candidates of this node with the exact scores of a {@code nearest} node. */
  public QueryNode rescore(QueryNode nearest) {
    if (!nearest.kind.equals("nearest") || nearest.json.size() > 1) {
      throw Failure.invalid("nearest", "a nearest node with no other option than using is needed");
    }
    return of("rescore", Fields.with(nearest.json, "from", json));
  }

  /** The candidates of this node in an order in which they differ, by a diversity of 0 to 1. */
  public QueryNode mmr(double diversity) {
    return of("mmr", Map.of("from", json, "diversity", diversity));
  }

  // --- options of a text ---

  /** Searches only these text fields. */
  public QueryNode inFields(String... fields) {
    return with("fields", List.of(fields));
  }

  /** Searches only these text fields, with these weights. */
  public QueryNode inFields(Map<String, ? extends Number> weights) {
    return with("fields", Fields.copy(weights));
  }

  /** A record must have all of the words. */
  public QueryNode matchAll() {
    return with("match", "all");
  }

  // --- options of a vector ---

  /** Compares with the vector of this name: in a nearest, recommend or mmr node. */
  public QueryNode using(String vector) {
    return within("using", vector);
  }

  /** The number of candidates in the graph: more find more of the nearest and take longer. */
  public QueryNode ef(int candidates) {
    return within("ef", candidates);
  }

  /** Compares all vectors. */
  public QueryNode exact() {
    return within("exact", true);
  }

  // --- options of a fusion ---

  /** One weight for each node. */
  public QueryNode weights(double... weights) {
    return with("weights", Arrays.stream(weights).boxed().toList());
  }

  /** Fuses by the sum of {@code weight / (k + rank)}; the usual {@code k} is 60. */
  public QueryNode rrf(int k) {
    return with("method", "rrf").with("rrf_k", k);
  }

  /** Fuses by scores that are scaled by their mean and standard deviation. */
  public QueryNode dbsf() {
    return with("method", "dbsf");
  }

  // --- options of every node ---

  /** Only records that match, for this node and those in it. */
  public QueryNode filter(Filter filter) {
    return with("filters", filter);
  }

  /** How many records the node considers. */
  public QueryNode candidates(int records) {
    return with("candidates", records);
  }

  /** Its key in {@link SearchHit#scores}. */
  public QueryNode name(String name) {
    return with("name", name);
  }

  /** Of a source: leaves out records with a lower score. */
  public QueryNode minScore(double score) {
    return with("min_score", score);
  }

  private QueryNode with(String name, Object value) {
    return new QueryNode(kind, Fields.with(json, name, value));
  }

  private QueryNode within(String name, Object value) {
    if (!(json.get(kind) instanceof Map)) {
      throw Failure.invalid(name, "a " + kind + " node does not have this option");
    }
    return new QueryNode(kind, Fields.within(json, kind, name, value));
  }

  Map<String, @Nullable Object> json() {
    return json;
  }
}
