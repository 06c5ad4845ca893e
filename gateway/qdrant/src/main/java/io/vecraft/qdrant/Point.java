package io.vecraft.qdrant;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A point in an answer.
 *
 * @param id of its record
 * @param score as Qdrant has it: with Euclid and Manhattan the distance
 * @param payload a JSON object in UTF-8; null if it was not asked for
 * @param vectors by name; null if they were not asked for
 * @param orderValue a Long or a Double, in an answer that is ordered by a field
 */
public record Point(
    String id,
    float score,
    long version,
    byte @Nullable [] payload,
    @Nullable Map<String, PointVector> vectors,
    @Nullable Number orderValue) {

  /** Whether its vector is shown alone, not in a map. */
  public boolean hasOnlyUnnamedVector() {
    return vectors != null && vectors.size() == 1 && vectors.containsKey("");
  }
}
