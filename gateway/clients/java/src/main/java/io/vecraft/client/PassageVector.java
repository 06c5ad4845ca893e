package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The vector of a part of a record's text; the array is not a copy. */
@SuppressWarnings("ArrayRecordComponent")
public record PassageVector(int startCodePoint, int endCodePoint, float[] vector) {
  static List<PassageVector> listOf(JsonNode passages) {
    // The passages of a hit have texts in place of vectors.
    if (!passages.path(0).has("vector")) {
      return List.of();
    }
    List<PassageVector> all = new ArrayList<>();
    for (JsonNode one : passages) {
      all.add(
          new PassageVector(
              one.path("start").asInt(), one.path("end").asInt(), Json.vector(one.path("vector"))));
    }
    return List.copyOf(all);
  }

  Map<String, Object> json() {
    return Map.of("start", startCodePoint, "end", endCodePoint, "vector", vector);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PassageVector passage
        && startCodePoint == passage.startCodePoint
        && endCodePoint == passage.endCodePoint
        && Arrays.equals(vector, passage.vector);
  }

  @Override
  public int hashCode() {
    return startCodePoint * 31 + endCodePoint;
  }
}
