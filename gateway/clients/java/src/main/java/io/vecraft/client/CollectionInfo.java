package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A collection.
 *
 * @param name names it in every call
 * @param dimension the length of its default vectors; 0 if it has none
 * @param metric how they are compared
 * @param schema the indexed fields of the metadata
 * @param records the number of records
 * @param details everything that the server reports, the state of the shards, {@code text_fields},
 *     {@code vectors}, {@code indexes}, {@code annotations} and {@code ttl} included; it has the
 *     text of a metric or a field type that is {@code UNKNOWN}
 */
public record CollectionInfo(
    String name,
    int dimension,
    Metric metric,
    Map<String, FieldType> schema,
    long records,
    Map<String, @Nullable Object> details) {
  /** Whether each record belongs to a {@linkplain Operations#tenant tenant}. */
  public boolean hasTenancy() {
    return Boolean.TRUE.equals(details.get("tenancy"));
  }

  /** The state of its second embedding, if it has one. */
  public Optional<Standby> standby() {
    Map<String, @Nullable Object> state = Fields.object(details, "standby");
    return state.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Standby(
                Boolean.TRUE.equals(state.get("ready")),
                state.get("missing") instanceof Number count
                    ? OptionalLong.of(count.longValue())
                    : OptionalLong.empty(),
                Optional.ofNullable(state.get("error")).map(String::valueOf),
                Boolean.TRUE.equals(state.get("blocked"))));
  }

  /**
   * How far a standby embedding is filled.
   *
   * @param missing records that lack its vectors, once they are counted
   * @param blocked whether waiting does not help; the error says what does
   */
  public record Standby(
      boolean ready, OptionalLong missing, Optional<String> error, boolean blocked) {}

  /** Its further names. */
  public List<String> aliases() {
    return details.get("aliases") instanceof List<?> names
        ? names.stream().map(String::valueOf).toList()
        : List.of();
  }

  static CollectionInfo of(JsonNode body) {
    Map<String, FieldType> schema = new TreeMap<>();
    body.path("schema")
        .properties()
        .forEach(field ->
            schema.put(
                field.getKey(), WireNames.read(field.getValue().asText(), FieldType.UNKNOWN)));
    return new CollectionInfo(
        Answer.text(body, "name"),
        body.path("dimension").asInt(),
        WireNames.read(
            body.path("actual_metric").asText(body.path("metric").asText("cosine")),
            Metric.UNKNOWN),
        Map.copyOf(schema),
        body.path("records").asLong(),
        Json.map(body));
  }
}
