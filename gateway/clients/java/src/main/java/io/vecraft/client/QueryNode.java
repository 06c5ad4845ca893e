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

  /**
   * The first records by fields, each with the score 1. A minus before a field sorts descending;
   * without fields they come by id, numbers first.
   */
  public static QueryNode sorted(String... fields) {
    return of("sorted", Map.of("order_by", List.of(fields)));
  }

  // --- steps ---

  /** The candidates of this node in the order of {@link #sorted}. */
  public QueryNode sortedBy(String... fields) {
    return sorted(fields).within("from", json);
  }

  /** One list of the candidates of some nodes, by the mean of their scores scaled to 0..1. */
  public static QueryNode fuse(QueryNode... nodes) {
    return of("fuse", Stream.of(nodes).map(QueryNode::json).toList());
  }

  /**
   * The candidates of this node with the exact scores of a {@code nearest} or {@code recommend}
   * node.
   */
  public QueryNode rescore(QueryNode nearest) {
    if (!nearest.kind.matches("nearest|recommend") || nearest.json.size() > 1) {
      throw Failure.invalid(
          "nearest", "a nearest or recommend node with no other option than using is needed");
    }
    return of("rescore", Fields.with(nearest.json, "from", json));
  }

  /** The candidates of this node with their scores multiplied by the factors of the boosts. */
  public QueryNode boost(Boost... boosts) {
    return of("boost", Map.of("from", json, "by", Boost.json(boosts)));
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

  /** Whether missing or rare words are corrected; without it, they are not. */
  public QueryNode typos(boolean corrected) {
    return with("typos", corrected);
  }

  /** The last word may be incomplete, as while it is typed. */
  public QueryNode prefix() {
    return with("prefix", true);
  }

  /** Lists of words or phrases that find each other, in place of those of the collection. */
  public QueryNode synonyms(List<List<String>> rules) {
    return with("synonyms", rules.stream().map(List::copyOf).toList());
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

  /** Reads the vectors of the node's ids from that collection; those records are not left out. */
  public QueryNode lookup(String collection) {
    return within("lookup", Map.of("collection", collection));
  }

  /** The same from the vector of that name, which is empty for the default one. */
  public QueryNode lookup(String collection, String vector) {
    return within("lookup", Map.of("collection", collection, "using", vector));
  }

  /** Of a recommendation: the most similar example decides the score. It compares every record. */
  public QueryNode bestScore() {
    return within("strategy", "best_score");
  }

  /** Of a recommendation: adds up the similarities to all examples. It compares every record. */
  public QueryNode sumScores() {
    return within("strategy", "sum_scores");
  }

  /** Of a rescore by one sparse vector: drops candidates that share no index with it. */
  public QueryNode overlapping() {
    return within("overlapping", true);
  }

  /** Of an mmr node: compares similarities without scaling, and hits keep their scores. */
  public QueryNode raw() {
    return within("raw", true);
  }

  /** Of a source or a rescore with one dense vector: leaves out records that are further away. */
  public QueryNode maxDistance(double distance) {
    return with("max_distance", distance);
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

  /** Fuses by the sum of {@code 1 / (k + rank / weight)}. */
  public QueryNode rrfScaled(int k) {
    return with("method", "rrf_scaled").with("rrf_k", k);
  }

  /** As {@link #dbsf}, but the scaled scores are added up. */
  public QueryNode dbsfSum() {
    return with("method", "dbsf_sum");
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
