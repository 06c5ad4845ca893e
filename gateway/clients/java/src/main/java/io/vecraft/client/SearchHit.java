package io.vecraft.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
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
 */
public record SearchHit(StoredRecord record, double score, double distance) {
  /** A hit with {@link #scores}, {@link #highlights} and a {@link #group}. */
  public SearchHit(
      StoredRecord record,
      double score,
      double distance,
      Map<String, Double> scores,
      Map<String, List<Passage>> highlights,
      Optional<Object> group) {
    this(
        with(record, new LaterParts.OfHit(scores, highlights, group, Optional.empty(), List.of())),
        score,
        distance);
  }

  private static StoredRecord with(StoredRecord record, LaterParts.OfHit parts) {
    return new StoredRecord(
        record.id(),
        record.version(),
        LaterParts.with(record.metadata(), record.vectors(), parts),
        record.vector());
  }

  static SearchHit of(JsonNode hit) {
    return of(
        StoredRecord.of(hit),
        hit.path("score"),
        hit.path("distance"),
        hit.path("scores"),
        hit.path("highlights"),
        hit.path("group"),
        hit.path("order_value"),
        hit.path("passages"));
  }

  static SearchHit of(
      StoredRecord record,
      JsonNode score,
      JsonNode distance,
      JsonNode scores,
      JsonNode highlights,
      JsonNode group,
      JsonNode orderValue,
      JsonNode passages) {
    var parts =
        new LaterParts.OfHit(
            bySource(scores),
            Passage.byField(highlights),
            Optional.ofNullable(Json.plain(group)),
            Optional.of(orderValue).filter(JsonNode::isNumber).map(JsonNode::decimalValue),
            HitPassage.listOf(passages));
    return new SearchHit(with(record, parts), number(score), number(distance));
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

  /** The metadata as a record of Java; see {@link StoredRecord#as}. */
  public <T> T as(Class<T> type) {
    return record.as(type);
  }

  /**
   * The score in each source that found it, such as {@code text} and {@code vector}; none in a
   * plain search by vector.
   */
  @JsonProperty(value = "scores", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public Map<String, Double> scores() {
    return LaterParts.of(this).scores();
  }

  /** The passages in which the words occur, by field. */
  @JsonProperty(value = "highlights", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public Map<String, List<Passage>> highlights() {
    return LaterParts.of(this).highlights();
  }

  /** The best parts of its text, the best first, in a collection with passages. */
  @JsonProperty(value = "passages", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<HitPassage> passages() {
    return LaterParts.of(this).passages();
  }

  /** Its value of the field that the results are grouped by. */
  public Optional<Object> group() {
    return LaterParts.of(this).group();
  }

  /** Its number in an {@link PageOptions#orderByEachValue order by each value}. */
  public Optional<BigDecimal> orderValue() {
    return LaterParts.of(this).orderValue();
  }

  // Jackson reads an Optional only with a further module.
  @JsonProperty(value = "group", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private @Nullable Object groupOrNull() {
    return group().orElse(null);
  }

  @JsonProperty(value = "orderValue", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private @Nullable BigDecimal orderValueOrNull() {
    return orderValue().orElse(null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SearchHit hit
        && record.equals(hit.record)
        && Double.compare(score, hit.score) == 0
        && Double.compare(distance, hit.distance) == 0
        && LaterParts.of(this).equals(LaterParts.of(hit));
  }

  @Override
  public int hashCode() {
    return record.hashCode() * 31 + Double.hashCode(score);
  }
}
