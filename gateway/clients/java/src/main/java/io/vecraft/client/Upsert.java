package io.vecraft.client;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record to write. It replaces all vectors and the metadata of a record with its id.
 *
 * <pre>{@code
 * Upsert.of("dune", 0.9f, 0.1f, 0.3f).with("title", "Dune").with("year", 1965)
 * }</pre>
 *
 * <p>Metadata may be texts, numbers, booleans, null, lists, arrays, maps, records, trees of
 * Jackson, enums and times of {@code java.time}. Times become RFC 3339 text, in UTC where they have
 * no zone.
 */
public final class Upsert {
  /** Instead of an id: the server makes one, for {@link Operations#insert} alone. */
  public static final String NEW_ID = "";

  private final String id;
  private final Map<String, @Nullable Object> fields;
  private final Map<String, @Nullable Object> metadata;

  private Upsert(
      String id, Map<String, @Nullable Object> fields, Map<String, @Nullable Object> metadata) {
    this.id = id;
    this.fields = fields;
    this.metadata = metadata;
  }

  private static Upsert of(String id, String content, Object value) {
    return new Upsert(id, Fields.copy(Map.of(content, value)), Map.of());
  }

  /** A record with a vector; the array must not change any more. */
  public static Upsert of(String id, float... vector) {
    return of(id, "vector", vector);
  }

  /** A record with a vector, which is rounded to 32-bit floats. */
  public static Upsert of(String id, double... vector) {
    return of(id, Fields.floats(vector));
  }

  /**
   * A record with a text, in a collection with text fields or with an embedding, which computes its
   * vector. The text is kept as {@code text} in the metadata, unless that has such a field.
   */
  public static Upsert ofText(String id, String text) {
    return of(id, "text", text);
  }

  /** A record without a default vector. */
  public static Upsert withoutVector(String id) {
    return of(id, "vectors", Map.of());
  }

  /**
   * A record as it was read with its vectors, for example to copy it. One that was read without any
   * is refused, so that it loses none: use {@link #withoutVector} for a record that has none.
   */
  public static Upsert of(StoredRecord record) {
    boolean onlyNamed = record.vector().length == 0 && !record.vectors().isEmpty();
    Upsert copy = onlyNamed ? withoutVector(record.id()) : of(record.id(), record.vector());
    for (Map.Entry<String, VectorValue> named : record.vectors().entrySet()) {
      copy = copy.vector(named.getKey(), named.getValue());
    }
    return copy.metadata(record.metadata());
  }

  /** Adds a named vector. */
  public Upsert vector(String name, VectorValue value) {
    return new Upsert(id, Fields.within(fields, "vectors", name, value.json()), metadata);
  }

  /**
   * Gives it the {@link StoredRecord#passages passages} of a record with the same text and model. A
   * copy in another collection needs them, or it has only the vector of the first.
   */
  public Upsert passages(List<PassageVector> passages) {
    List<?> json = passages.stream().map(PassageVector::json).toList();
    return json.isEmpty() ? this : new Upsert(id, Fields.with(fields, "passages", json), metadata);
  }

  /** A collection with passages then stores its text at once, and embeds it afterwards. */
  public Upsert embedLater() {
    return new Upsert(id, Fields.with(fields, "embed_later", true), metadata);
  }

  /** Adds a field to the metadata. */
  public Upsert with(String name, @Nullable Object value) {
    return new Upsert(id, fields, Fields.with(metadata, name, value));
  }

  /** Sets the whole metadata. */
  public Upsert metadata(Map<String, ?> all) {
    return new Upsert(id, fields, Fields.copy(all));
  }

  /** Sets the whole metadata to the components of a record; see {@link StoredRecord#as}. */
  public Upsert metadata(Record all) {
    return metadata(JavaRecords.fields(all));
  }

  /** Writes only if no record has the id. */
  public Upsert ifAbsent() {
    return new Upsert(id, Fields.with(fields, "if_absent", true), metadata);
  }

  /** Writes only if a record has the id. */
  public Upsert ifPresent() {
    return new Upsert(id, Fields.with(fields, "if_present", true), metadata);
  }

  /** Writes only over this version of the record. */
  public Upsert ifVersion(long version) {
    return new Upsert(id, Fields.with(fields, "if_version", Long.toString(version)), metadata);
  }

  /** The id of the record, or {@link #NEW_ID}. */
  public String id() {
    return id;
  }

  /** The size of its text. That of a record which was read is in the metadata. */
  int textBytes() {
    return fields.getOrDefault("text", metadata.get("text")) instanceof String text
        ? text.getBytes(StandardCharsets.UTF_8).length
        : 0;
  }

  /** The record as the API has it. */
  Map<String, @Nullable Object> body() {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    if (!id.isEmpty()) {
      body.put("id", id);
    }
    body.putAll(fields);
    if (!metadata.isEmpty()) {
      body.put("metadata", metadata);
    }
    return body;
  }

  @Override
  public String toString() {
    return "Upsert[" + id + ", metadata=" + metadata + "]";
  }
}
