package io.vecraft.program.parity;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one form of the API says about a field. A form is a map from paths, such as {@code
 * CollectionRequest.index.m}, to these.
 *
 * @param types of JSON
 * @param values of an enumeration; empty where any text is possible
 * @param limits minimum, maximum and default, as far as the form has them
 */
record Field(Set<String> types, Set<String> values, Map<String, String> limits) {
  static Field at(Map<String, Field> form, String path) {
    return form.computeIfAbsent(
        path, absent -> new Field(new TreeSet<>(), new TreeSet<>(), new TreeMap<>()));
  }

  /** Adds what a JSON schema says, without following its references. */
  void read(JsonNode schema) {
    if (schema.has("type")) {
      types.add(schema.get("type").asText());
    }
    for (String within : new String[] {"", "/items", "/additionalProperties"}) {
      schema.at(within + "/enum").forEach(value -> values.add(value.asText()));
    }
    for (String limit : new String[] {"minimum", "maximum", "default"}) {
      JsonNode value = schema.path(limit);
      if (value.isValueNode()) {
        limits.put(
            limit,
            value.isNumber()
                ? value.decimalValue().stripTrailingZeros().toPlainString()
                : value.asText());
      }
    }
  }

  void add(Field other) {
    types.addAll(other.types);
    values.addAll(other.values);
    limits.putAll(other.limits);
  }
}
