package io.vecraft.client;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a new collection, or changes to an existing one.
 *
 * <pre>{@code
 * CollectionSpec.ofDimension(384).metric(Metric.L2).field("year", FieldType.INTEGER)
 * CollectionSpec.changes().field("price", FieldType.FLOAT)
 * }</pre>
 */
public final class CollectionSpec {
  private final Map<String, @Nullable Object> body;

  private CollectionSpec(Map<String, @Nullable Object> body) {
    this.body = body;
  }

  /** A collection of vectors with this many numbers. */
  public static CollectionSpec ofDimension(int dimension) {
    return changes().set("dimension", dimension);
  }

  /** A collection whose vectors the server computes from texts, without a model or a service. */
  public static CollectionSpec ofTexts() {
    return ofTexts(Map.of("provider", "hashing"));
  }

  /**
   * A collection whose vectors the server computes from texts.
   *
   * @param embedding such as {@code {"provider": "openai", "url": ..., "model": ..., "dimension":
   *     ..., "api_key_ref": "env:NAME"}}
   */
  public static CollectionSpec ofTexts(Map<String, ?> embedding) {
    return changes().set("embedding", Fields.copy(embedding));
  }

  /**
   * A collection without a default vector. Unless it gets a {@link #textField}, its records are
   * searched by the words of their field {@code text}.
   */
  public static CollectionSpec withoutDimension() {
    return changes();
  }

  /**
   * A collection whose texts the server embeds with a local model.
   *
   * @param model a name that the server's {@code --model} allows, such as {@code
   *     Xenova/all-MiniLM-L6-v2}, or the absolute path of such a folder
   */
  public static CollectionSpec ofModel(String model) {
    return ofTexts(Map.of("provider", "onnx", "model", model));
  }

  /** Changes to an existing collection. The server refuses settings that cannot change. */
  public static CollectionSpec changes() {
    return new CollectionSpec(Map.of());
  }

  /** Whether long texts are embedded in passages, as a new collection with a local model does. */
  public CollectionSpec passages(boolean areWanted) {
    return inner("embedding", "passages", areWanted);
  }

  /** Embeds long texts in passages of at most so many tokens. */
  public CollectionSpec passageTokens(int tokens) {
    return inner("embedding", "passages", Map.of("tokens", tokens));
  }

  /** Whether passages are the default. A definition with a digest is a copy, and stays as it is. */
  boolean getsPassages() {
    Map<String, @Nullable Object> embedding = Fields.object(body, "embedding");
    return "onnx".equals(embedding.get("provider"))
        && !embedding.containsKey("passages")
        && !embedding.containsKey("digest");
  }

  /** In a change: a new {@code url} or {@code api_key_ref} of the embedding's service. */
  public CollectionSpec embedding(Map<String, ?> settings) {
    return set("embedding", Fields.copy(settings));
  }

  /** The change that makes this embedding the standby of a collection, whose passages it keeps. */
  CollectionSpec asStandbyOf(CollectionInfo collection) {
    Map<String, @Nullable Object> settings = Fields.object(body, "embedding");
    Object present = Fields.object(collection.details(), "embedding").get("passages");
    boolean adds =
        settings.containsKey("provider")
            && !settings.containsKey("passages")
            && (present != null
                || !collection.details().containsKey("embedding")
                || getsPassages());
    return changes()
        .set(
            "standby_embedding",
            adds ? Fields.with(settings, "passages", present == null ? true : present) : settings);
  }

  static CollectionSpec withoutStandby() {
    return changes().set("standby_embedding", null);
  }

  /** How vectors are compared; cosine without it. */
  public CollectionSpec metric(Metric metric) {
    return set("metric", WireNames.known(metric, Metric.UNKNOWN, "metric"));
  }

  /** The number of shards; a change to more splits them. */
  public CollectionSpec shards(int shards) {
    return set("shards", shards);
  }

  /** Whether each record belongs to a {@linkplain Operations#tenant tenant}; cannot change. */
  public CollectionSpec tenancy(boolean isWanted) {
    return set("tenancy", isWanted);
  }

  /** A local cross-encoder that the server's {@code --model} allows, for searches that rerank. */
  public CollectionSpec reranker(String model) {
    return reranker(Map.of("provider", "onnx", "model", model));
  }

  /** A reranker by its {@code provider}, {@code url}, {@code model} and {@code api_key_ref}. */
  public CollectionSpec reranker(Map<String, ?> settings) {
    return set("reranker", Fields.copy(settings));
  }

  /** Removes the reranker. */
  public CollectionSpec withoutReranker() {
    return set("reranker", null);
  }

  /**
   * Limits a tenant, or with {@code *} each one that has no entry. A limit of 0 is none.
   *
   * @param bytes of the ids, metadata and vectors of its records
   */
  public CollectionSpec tenantQuota(
      String tenant, long records, long bytes, int requestsPerSecond) {
    Map<String, Long> quota =
        new TreeMap<>(
            Map.of(
                "records",
                records,
                "bytes",
                bytes,
                "requests_per_second",
                (long) requestsPerSecond));
    quota.values().removeIf(limit -> limit == 0);
    return inner("tenant_quotas", tenant, quota);
  }

  /** Removes an entry of {@link #tenantQuota}. */
  public CollectionSpec withoutTenantQuota(String tenant) {
    return inner("tenant_quotas", tenant, null);
  }

  /** The number of storage nodes that have each shard. */
  public CollectionSpec replicas(int replicas) {
    return set("replicas", replicas);
  }

  /** What the audit log records of the collection. */
  public CollectionSpec audit(AuditLevel level) {
    return set("audit", level.name().toLowerCase(Locale.ROOT));
  }

  /** The storage nodes that have the shards. */
  public CollectionSpec pool(String name) {
    return set("pool", name);
  }

  /** Indexes a field of the metadata, which makes filters on it faster. */
  public CollectionSpec field(String path, FieldType type) {
    return inner("schema", path, WireNames.known(type, FieldType.UNKNOWN, "schema." + path));
  }

  /** Indexes a field as a type, but lets it take any value. A change may give it another type. */
  public CollectionSpec indexField(String path, FieldType type) {
    return inner("indexes", path, WireNames.known(type, FieldType.UNKNOWN, "indexes." + path));
  }

  /** Removes what {@link #indexField} has added. */
  public CollectionSpec withoutIndex(String path) {
    return inner("indexes", path, null);
  }

  /** Keeps a text with the collection, which has no effect; the empty text removes it. */
  public CollectionSpec annotation(String key, String text) {
    return inner("annotations", key, text);
  }

  /** Whether vectors of zeros are taken with cosine; their score is 0. */
  public CollectionSpec allowZeroVectors(boolean isAllowed) {
    return set("allow_zero_vectors", isAllowed);
  }

  /** How far reads of the past go back. */
  public CollectionSpec timeTravelWindow(Duration window) {
    return set("time_travel_window_s", window.toSeconds());
  }

  /**
   * A setting of the vector index: {@code m}, {@code ef_construction}, {@code quantization} or
   * {@code layout}. Without the last two a new collection gets the layout {@code auto}.
   */
  public CollectionSpec index(String setting, Object value) {
    return inner("index", setting, value);
  }

  /** Makes a field of the metadata searchable by its words. */
  public CollectionSpec textField(String path) {
    return inner("text_fields", path, textSettings(path));
  }

  /** A text field whose part of a score is multiplied; 1 without it. */
  public CollectionSpec textWeight(String path, double weight) {
    return inner("text_fields", path, Fields.with(textSettings(path), "weight", weight));
  }

  /** A text field with the stems and stop words of a language; {@code english} without it. */
  public CollectionSpec textLanguage(String path, String language) {
    return inner("text_fields", path, Fields.with(textSettings(path), "language", language));
  }

  /** Whether a text field keeps what typos and prefixes need; a new one does. */
  public CollectionSpec textSpellings(String path, boolean kept) {
    return inner("text_fields", path, Fields.with(textSettings(path), "spellings", kept));
  }

  /** Lists of words or phrases that find each other; a change replaces them all. */
  public CollectionSpec synonyms(List<List<String>> rules) {
    return set("synonyms", rules.stream().map(List::copyOf).toList());
  }

  /** A text field that scores as its best run of so many words; 0 scores it whole. */
  public CollectionSpec textWindow(String path, int words) {
    return inner("text_fields", path, Fields.with(textSettings(path), "window", words));
  }

  /** The rules by which texts are split into terms; a new collection gets the newest, 2. */
  public CollectionSpec textRevision(int revision) {
    return set("text_revision", revision);
  }

  private Map<String, @Nullable Object> textSettings(String path) {
    return Fields.object(Fields.object(body, "text_fields"), path);
  }

  /** Defines a named vector with a number for each dimension. */
  public CollectionSpec denseVector(String name, int dimension, Metric metric) {
    return vector(name, "dense", dimension, metric);
  }

  /** Defines a named vector of several rows, each with this dimension. */
  public CollectionSpec multiVector(String name, int dimension, Metric metric) {
    return vector(name, "multi", dimension, metric);
  }

  private CollectionSpec vector(String name, String kind, int dimension, Metric metric) {
    String known = WireNames.known(metric, Metric.UNKNOWN, "vectors." + name + ".metric");
    return inner("vectors", name, Map.of("kind", kind, "dimension", dimension, "metric", known));
  }

  /**
   * Defines a named sparse vector.
   *
   * @param idf whether rare indices count more
   */
  public CollectionSpec sparseVector(String name, boolean idf) {
    return inner("vectors", name, Map.of("kind", "sparse", "weighting", idf ? "idf" : "none"));
  }

  /** Drops a named vector with its values, also those of the past. */
  public CollectionSpec withoutVector(String name) {
    return inner("vectors", name, null);
  }

  /** Deletes each record once the time in this field of its metadata has passed. */
  public CollectionSpec ttl(String field) {
    return inner("ttl", "field", field);
  }

  /** The lifetime of a record that is written without the field of {@link #ttl}; zero for ever. */
  public CollectionSpec ttlDefault(Duration lifetime) {
    // Rounded up, because a part of a second must not become "for ever".
    return inner("ttl", "default_s", lifetime.plusNanos(999_999_999).toSeconds());
  }

  /** Whether expiry is paused, as it is after a restore. */
  public CollectionSpec ttlPaused(boolean paused) {
    return inner("ttl", "paused", paused);
  }

  /** Ends the expiry of records. */
  public CollectionSpec withoutTtl() {
    return set("ttl", null);
  }

  private CollectionSpec set(String name, @Nullable Object value) {
    return new CollectionSpec(Fields.with(body, name, value));
  }

  private CollectionSpec inner(String name, String key, @Nullable Object value) {
    return new CollectionSpec(Fields.within(body, name, key, value));
  }

  Map<String, @Nullable Object> body() {
    return body;
  }

  @Override
  public String toString() {
    return "CollectionSpec" + body;
  }
}
