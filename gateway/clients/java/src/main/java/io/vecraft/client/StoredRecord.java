package io.vecraft.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record as it is or was at a moment.
 *
 * @param id names the record in its collection
 * @param version the timestamp of its last write
 * @param metadata texts, {@link Long}, {@link Double}, {@link Boolean}, null, lists and maps; whole
 *     numbers of more than 64 bits are {@link java.math.BigInteger}
 * @param vector not a copy; empty if the record has none or the call asked for none
 */
@SuppressWarnings("ArrayRecordComponent")
public record StoredRecord(
    String id, long version, Map<String, @Nullable Object> metadata, float[] vector) {
  /** A record with named vectors. */
  public StoredRecord(
      String id,
      long version,
      Map<String, @Nullable Object> metadata,
      float[] vector,
      Map<String, VectorValue> vectors) {
    this(id, version, LaterParts.with(metadata, vectors, LaterParts.OfHit.NONE), vector);
  }

  /** The named vectors, which come with the vector. */
  @JsonProperty(value = "vectors", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public Map<String, VectorValue> vectors() {
    return LaterParts.vectors(this);
  }

  /** The vectors of its passages, if it was read by id or in a scroll, and with its vector. */
  @JsonProperty(value = "passages", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<PassageVector> passages() {
    return LaterParts.passages(this);
  }

  /**
   * The metadata as a record of Java, or as a bean. Fields that the class lacks are left out.
   *
   * @throws InvalidArgumentException if a value does not fit, or a primitive component has none
   */
  public <T> T as(Class<T> type) {
    return JavaRecords.of(metadata, type);
  }

  static StoredRecord of(JsonNode record) {
    var read =
        new StoredRecord(
            Answer.text(record, "id"),
            record.path("version").asLong(),
            Json.map(record.path("metadata")),
            Json.vector(record.path("vector")),
            VectorValue.byName(record.path("vectors")));
    return LaterParts.with(read, PassageVector.listOf(record.path("passages")));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StoredRecord record
        && id.equals(record.id)
        && version == record.version
        && metadata.equals(record.metadata)
        && Arrays.equals(vector, record.vector)
        && vectors().equals(record.vectors());
  }

  @Override
  public int hashCode() {
    return id.hashCode() * 31 + Long.hashCode(version);
  }

  /** Without the numbers of the vector. */
  @Override
  public String toString() {
    return "StoredRecord[id=%s, version=%d, metadata=%s, vector of %d numbers]"
        .formatted(id, version, metadata, vector.length);
  }
}
