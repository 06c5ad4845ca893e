package io.vecraft.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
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

  /** A change for {@link WriteBatch#patchMatching}, where a filter chooses the records. */
  public static Patch withoutId() {
    return of("");
  }

  /** Sets a field. */
  public Patch set(String name, Object value) {
    return new Patch(id, Fields.with(metadata, name, value), others);
  }

  /** Removes a field. */
  public Patch remove(String name) {
    return new Patch(id, Fields.with(metadata, name, null), others);
  }

  /** Keeps no other fields than those that are {@link #set}; one that is removed is null. */
  public Patch replacing() {
    return new Patch(id, metadata, Fields.with(others, "replace", true));
  }

  /** Changes the object at a path, such as {@code a.b}, {@code a[0]} or {@code a[]}. */
  public Patch at(String path) {
    return new Patch(id, metadata, Fields.with(others, "at", path));
  }

  /** Removes a path such as {@code a.b} or {@code a[].b}, before any field is set. */
  public Patch removePath(String path) {
    List<@Nullable Object> paths = new ArrayList<>();
    if (others.get("remove") instanceof List<?> earlier) {
      paths.addAll(earlier);
    }
    paths.add(path);
    return new Patch(id, metadata, Fields.with(others, "remove", paths));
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
