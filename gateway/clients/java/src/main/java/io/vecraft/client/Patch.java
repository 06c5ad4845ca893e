package io.vecraft.client;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A change to single fields or vectors of a record that exists; the others stay. */
public final class Patch {
  private final String id;
  private final Map<String, @Nullable Object> metadata;
  private final Map<String, @Nullable Object> others;

  private Patch(
      String id, Map<String, @Nullable Object> metadata, Map<String, @Nullable Object> others) {
    this.id = id;
    this.metadata = metadata;
    this.others = others;
  }

  /** A change of this record; say which by {@link #set} and {@link #remove}. */
  public static Patch of(String id) {
    return new Patch(id, Map.of(), Map.of());
  }

  /** Sets a field. */
  public Patch set(String name, Object value) {
    return new Patch(id, Fields.with(metadata, name, value), others);
  }

  /** Removes a field. */
  public Patch remove(String name) {
    return new Patch(id, Fields.with(metadata, name, null), others);
  }

  /** Replaces the default vector. */
  public Patch vector(float... vector) {
    return new Patch(id, metadata, Fields.with(others, "vector", vector));
  }

  /** Sets or replaces a named vector. */
  public Patch vector(String name, VectorValue value) {
    return new Patch(id, metadata, Fields.within(others, "vectors", name, value.json()));
  }

  /** Removes the default vector. */
  public Patch removeVector() {
    return new Patch(id, metadata, Fields.with(others, "vector", null));
  }

  /** Removes a named vector. */
  public Patch removeVector(String name) {
    return new Patch(id, metadata, Fields.within(others, "vectors", name, null));
  }

  /** Applies only to this version of the record. */
  public Patch ifVersion(long version) {
    return new Patch(id, metadata, Fields.with(others, "if_version", Long.toString(version)));
  }

  /** The id of the record. */
  public String id() {
    return id;
  }

  /** Everything but the id, as the API has it. */
  Map<String, @Nullable Object> parameters() {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.put("metadata", metadata);
    body.putAll(others);
    return body;
  }

  @Override
  public String toString() {
    return "Patch[" + id + ", " + metadata + "]";
  }
}
