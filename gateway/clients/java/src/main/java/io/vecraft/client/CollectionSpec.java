package io.vecraft.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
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

  /** Changes to an existing collection. The server refuses settings that cannot change. */
  public static CollectionSpec changes() {
    return new CollectionSpec(Map.of());
  }

  /** How vectors are compared; cosine without it. */
  public CollectionSpec metric(Metric metric) {
    return set("metric", WireNames.known(metric, Metric.UNKNOWN, "metric"));
  }

  /** The number of shards, 1 to 64. */
  public CollectionSpec shards(int shards) {
    return set("shards", shards);
  }

  /** The number of storage nodes that have each shard. */
  public CollectionSpec replicas(int replicas) {
    return set("replicas", replicas);
  }

  /** The storage nodes that have the shards. */
  public CollectionSpec pool(String name) {
    return set("pool", name);
  }

  /** Indexes a field of the metadata, which makes filters on it faster. */
  public CollectionSpec field(String path, FieldType type) {
    return inner("schema", path, WireNames.known(type, FieldType.UNKNOWN, "schema." + path));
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

  private CollectionSpec set(String name, Object value) {
    return new CollectionSpec(Fields.with(body, name, value));
  }

  private CollectionSpec inner(String name, String key, Object value) {
    Map<Object, @Nullable Object> object = new LinkedHashMap<>();
    if (body.get(name) instanceof Map<?, ?> before) {
      object.putAll(before);
    }
    object.put(key, value);
    return set(name, object);
  }

  Map<String, @Nullable Object> body() {
    return body;
  }

  @Override
  public String toString() {
    return "CollectionSpec" + body;
  }
}
