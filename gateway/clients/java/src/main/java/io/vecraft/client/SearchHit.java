package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record that a search found.
 *
 * @param record with metadata, unless the search asked for ids only
 * @param score the larger, the better; NaN in a {@link Query#all query without a node}
 * @param distance to the vector of a search, by the metric of the collection; NaN if the search or
 *     the record has no vector, and in a {@link Query}
 * @param scores in each source that found it, such as {@code text} and {@code vector}; none in a
 *     plain search by vector
 * @param highlights by field
 * @param group its value of the field that the results are grouped by
 */
public record SearchHit(
    StoredRecord record,
    double score,
    double distance,
    Map<String, Double> scores,
    Map<String, List<Passage>> highlights,
    Optional<Object> group) {
  /** A hit of a plain search by vector. */
  public SearchHit(StoredRecord record, double score, double distance) {
    this(record, score, distance, Map.of(), Map.of(), Optional.empty());
  }

  static SearchHit of(JsonNode hit) {
    return of(
        StoredRecord.of(hit),
        hit.path("score"),
        hit.path("distance"),
        hit.path("scores"),
        hit.path("highlights"),
        hit.path("group"));
  }

  static SearchHit of(
      StoredRecord record,
      JsonNode score,
      JsonNode distance,
      JsonNode scores,
      JsonNode highlights,
      JsonNode group) {
    return new SearchHit(
        record,
        number(score),
        number(distance),
        bySource(scores),
        Passage.byField(highlights),
        Optional.ofNullable(Json.plain(group)));
  }

  private static double number(JsonNode value) {
    return value.isNumber() ? value.doubleValue() : Double.NaN;
  }

  private static Map<String, Double> bySource(JsonNode scores) {
    if (scores.isEmpty()) {
      return Map.of();
    }
    Map<String, Double> all = new LinkedHashMap<>();
    scores.properties().forEach(source -> all.put(source.getKey(), source.getValue().asDouble()));
    return Collections.unmodifiableMap(all);
  }

  /** The id of the record. */
  public String id() {
    return record.id();
  }

  /** The metadata of the record. */
  public Map<String, @Nullable Object> metadata() {
    return record.metadata();
  }
}
