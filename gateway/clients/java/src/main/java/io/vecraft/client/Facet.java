package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The most frequent values of a field.
 *
 * @param counts records by value, the most frequent first; values have the types of {@link
 *     StoredRecord#metadata}
 * @param scope the records that were counted: {@code matches}, {@code candidates} or {@code filter}
 * @param isExact false if a shard had too many values to report all
 */
public record Facet(Map<Object, Long> counts, String scope, boolean isExact) {
  /** The facets of a page, by field. */
  static Map<String, Facet> of(JsonNode page) {
    Map<String, Facet> facets = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : page.path("facets").properties()) {
      JsonNode facet = field.getValue();
      Map<Object, Long> counts = new LinkedHashMap<>();
      for (JsonNode entry : facet.path("values")) {
        Object value = Objects.requireNonNull(Json.plain(entry.path("value")));
        counts.merge(value, entry.path("count").asLong(), Long::sum);
      }
      facets.put(
          field.getKey(),
          new Facet(
              Collections.unmodifiableMap(counts),
              facet.path("scope").asText(),
              facet.path("exact").asBoolean()));
    }
    return Collections.unmodifiableMap(facets);
  }
}
