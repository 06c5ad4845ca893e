package io.vecraft.client;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The value of a named vector: dense, sparse or of several rows. Its arrays are not copied. */
public final class VectorValue {
  private static final int[] NO_INDICES = {};

  /** What a collection defines a vector to be. */
  public enum Kind {
    DENSE,
    SPARSE,
    MULTI
  }

  private final Kind kind;
  private final int[] indices;
  private final List<float[]> rows;

  private VectorValue(Kind kind, int[] indices, List<float[]> rows) {
    this.kind = kind;
    this.indices = indices;
    this.rows = rows;
  }

  /** A vector with a number for each dimension. */
  public static VectorValue dense(float... values) {
    return new VectorValue(Kind.DENSE, NO_INDICES, List.of(values));
  }

  /** A vector with numbers at some indices, which are unsigned. */
  public static VectorValue sparse(int[] indices, float[] values) {
    return new VectorValue(Kind.SPARSE, indices, List.of(values));
  }

  /** A vector of rows with the same dimension. */
  public static VectorValue multi(List<float[]> rows) {
    return new VectorValue(Kind.MULTI, NO_INDICES, List.copyOf(rows));
  }

  /** Which of the three it is. */
  public Kind kind() {
    return kind;
  }

  /** The indices of a sparse vector; empty for the other kinds. */
  public int[] indices() {
    return indices;
  }

  /**
   * The numbers of a dense or a sparse vector.
   *
   * @throws IllegalStateException for a multivector, which has {@link #rows}
   */
  public float[] values() {
    if (kind == Kind.MULTI) {
      throw new IllegalStateException("a multivector has rows()");
    }
    return rows.get(0);
  }

  /** The rows of a multivector; for the other kinds one row, their {@link #values}. */
  public List<float[]> rows() {
    return rows;
  }

  /** The value as the API has it. */
  @JsonValue
  Object json() {
    return switch (kind) {
      case DENSE -> values();
      case MULTI -> rows;
      case SPARSE ->
          Map.of(
              "indices",
              Arrays.stream(indices).mapToLong(Integer::toUnsignedLong).toArray(),
              "values",
              values());
    };
  }

  /** The field {@code vectors} of a record in an answer; empty when it is missing. */
  static Map<String, VectorValue> byName(JsonNode vectors) {
    if (vectors.isEmpty()) {
      return Map.of();
    }
    Map<String, VectorValue> values = new LinkedHashMap<>();
    vectors.properties().forEach(field -> values.put(field.getKey(), read(field.getValue())));
    return Collections.unmodifiableMap(values);
  }

  private static VectorValue read(JsonNode value) {
    if (value.isObject()) {
      JsonNode given = value.path("indices");
      int[] indices = new int[given.size()];
      Arrays.setAll(indices, i -> (int) given.get(i).longValue());
      return sparse(indices, Json.vector(value.path("values")));
    }
    if (!value.path(0).isArray()) {
      return dense(Json.vector(value));
    }
    List<float[]> rows = new ArrayList<>();
    value.forEach(row -> rows.add(Json.vector(row)));
    return multi(rows);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VectorValue value
        && kind == value.kind
        && Arrays.equals(indices, value.indices)
        && Arrays.deepEquals(rows.toArray(), value.rows.toArray());
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(indices) * 31 + Arrays.deepHashCode(rows.toArray());
  }

  /** Without the numbers. */
  @Override
  public String toString() {
    return kind == Kind.MULTI
        ? "VectorValue[MULTI, " + rows.size() + " rows]"
        : "VectorValue[" + kind + ", " + values().length + " numbers]";
  }
}
