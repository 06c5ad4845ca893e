package io.vecraft.client;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What to search for, and how.
 *
 * <pre>{@code
 * Search.nearest(0.9f, 0.1f, 0.2f).k(5).filter("year < 1970").consistency(Consistency.STRONG)
 * }</pre>
 */
public final class Search extends PageOptions<Search> {
  private final Optional<String> like;
  private final Map<String, @Nullable Object> body;
  private final Consistency consistency;

  private Search(
      Optional<String> like, Map<String, @Nullable Object> body, Consistency consistency) {
    this.like = like;
    this.body = body;
    this.consistency = consistency;
  }

  private static Search of(Map<String, ?> body) {
    return new Search(Optional.empty(), Fields.copy(body), Consistency.DEFAULT);
  }

  /** The records whose vectors are nearest to this one; the array must not change any more. */
  public static Search nearest(float... vector) {
    return of(Map.of("vector", vector));
  }

  /** The records whose vectors are nearest to this one, which is rounded to 32-bit floats. */
  public static Search nearest(double... vector) {
    return nearest(Fields.floats(vector));
  }

  /** The records nearest to a dense, a sparse or a multi vector; {@link #using} names it. */
  public static Search nearest(VectorValue vector) {
    return of(Map.of("vector", vector.json()));
  }

  /** The best records for a text, by what the collection has: words, an embedding, or both. */
  public static Search text(String text) {
    return of(Map.of("text", text));
  }

  /** The best records by words and by a vector of the caller's own model. */
  public static Search hybrid(String words, float... vector) {
    return of(Map.of("text", words, "vector", vector));
  }

  /** The nearest records to each of these vectors, for {@link Operations#searchMany}. */
  public static Search nearestToEach(List<float[]> vectors) {
    return of(Map.of("vectors", vectors.stream().map(BatchSearch::packed).toList()));
  }

  /** The nearest records to each row, for {@link Operations#searchMany}. */
  public static Search nearestToEach(float[][] matrix) {
    return nearestToEach(List.of(matrix));
  }

  /** The nearest records to each of these texts, for {@link Operations#searchMany}. */
  public static Search texts(List<String> texts) {
    return of(Map.of("texts", List.copyOf(texts)));
  }

  /** The records nearest to a record of the same collection, which is the first result itself. */
  public static Search like(String id) {
    return new Search(Optional.of(id), Map.of(), Consistency.DEFAULT);
  }

  /** Options without a query, for {@link Evaluation#variant}. */
  public static Search options() {
    return of(Map.of());
  }

  /** The number of results, 1 to 10,000; 10 without it. */
  public Search k(int results) {
    return with("k", results);
  }

  /** Only records that match. */
  public Search filter(Filter filter) {
    return with("filters", filter);
  }

  /** Only records that match; see {@link Filter#of(String)}. */
  public Search filter(String filter) {
    return filter(Filter.of(filter));
  }

  /** Which state of the collection to search. */
  public Search consistency(Consistency level) {
    return new Search(like, body, level);
  }

  /** Chooses what to rank by; without it, all that the search and the collection have. */
  public Search mode(SearchMode mode) {
    return with("mode", mode.name().toLowerCase(Locale.ROOT));
  }

  /** The share of the words in the score of a hybrid search, 0 to 1; 0.5 without it. */
  public Search textWeight(double share) {
    return with("text_weight", share);
  }

  /** The words find only records that have all of them. */
  public Search matchAll() {
    return with("match", "all");
  }

  /** Whether missing or rare words are corrected; without it, in a search by words alone. */
  public Search typos(boolean corrected) {
    return with("typos", corrected);
  }

  /** The last word may be incomplete, as while it is typed. */
  public Search prefix() {
    return with("prefix", true);
  }

  /** Lists of words or phrases that find each other, in place of those of the collection. */
  public Search synonyms(List<List<String>> rules) {
    return with("synonyms", rules.stream().map(List::copyOf).toList());
  }

  /** How many records the words and the vector each pass on; 100 without it. */
  public Search candidates(int count) {
    return with("candidates", count);
  }

  /** Prefers records by their fields. */
  public Search boost(Boost... boosts) {
    return with("boost", Boost.json(boosts));
  }

  /** Compares with the vector of this name. */
  public Search using(String vector) {
    return with("using", vector);
  }

  /** Compares all vectors, instead of walking a graph that may miss some of the nearest. */
  public Search exact() {
    return with("exact", true);
  }

  /** The number of candidates, up to 20,000: more find more of the nearest and take longer. */
  public Search ef(int candidates) {
    return with("ef", candidates);
  }

  /** The vector finds no records with a smaller score. */
  public Search scoreThreshold(double score) {
    return with("score_threshold", score);
  }

  /** Results have their vectors too. */
  public Search withVectors() {
    return with("include", List.of("metadata", "vector"));
  }

  /** Results have neither metadata nor vectors. */
  public Search idsOnly() {
    return with("include", List.of());
  }

  /** Waits until the write with this version is visible. */
  public Search including(long version) {
    return with("min_required_offset", Long.toString(version));
  }

  /** Each hit is one passage, and its metadata lacks the whole text. */
  public Search byPassage() {
    return with("by_passage", true);
  }

  /** With {@link #byPassage}: drops less similar passages, unless they have all the words. */
  public Search passageCutoff(double score) {
    return with("passage_cutoff", score);
  }

  /** Uses the standby embedding in place of the serving one. */
  public Search standby() {
    return with("standby", true);
  }

  /** Answers from the shards that can be reached, where not all can. */
  public Search allowPartial() {
    return with("allow_partial", true);
  }

  @Override
  Search with(String name, Object value) {
    return new Search(like, Fields.with(body, name, value), consistency);
  }

  /** Whether it has a list of queries. */
  boolean isBatch() {
    return body.containsKey("vectors") || body.containsKey("texts");
  }

  /** The record whose vector is searched for, if it is not given. */
  Optional<String> like() {
    return like;
  }

  /** The same search for the vector of a record that was read. */
  Search vectorOf(StoredRecord record) {
    String name = String.valueOf(body.getOrDefault("using", ""));
    VectorValue vector =
        name.isEmpty() ? VectorValue.dense(record.vector()) : record.vectors().get(name);
    if (vector == null || (name.isEmpty() && record.vector().length == 0)) {
      throw Failure.invalid("like", ("record " + record.id() + " has no vector " + name).strip());
    }
    return new Search(Optional.empty(), Fields.with(body, "vector", vector.json()), consistency);
  }

  @Override
  Map<String, @Nullable Object> body() {
    return body;
  }

  Consistency consistency() {
    return consistency;
  }
}
