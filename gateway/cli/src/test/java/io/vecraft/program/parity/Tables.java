package io.vecraft.program.parity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The fields of all request bodies, from the OpenAPI document that the field tables generate. */
final class Tables {
  private final JsonNode document;
  private final SortedMap<String, Field> fields = new TreeMap<>();
  private final Set<String> refused = new TreeSet<>();
  private final Map<String, String> bodies = new HashMap<>();

  Tables() {
    try (InputStream in = Tables.class.getResourceAsStream("/io/vecraft/edge/openapi.json")) {
      document = new ObjectMapper().readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (var route : document.path("paths").properties()) {
      for (var method : route.getValue().properties()) {
        JsonNode schema = method.getValue().at("/requestBody/content/application~1json/schema");
        if (!schema.isMissingNode()) {
          String body = schema.get("$ref").asText().replaceAll(".*/", "");
          bodies.put(method.getKey() + " " + route.getKey(), body);
          add(body, schema);
        }
      }
    }
  }

  private void add(String path, JsonNode schema) {
    Field.at(fields, path).read(schema);
    String target = schema.path(schema.has("items") ? "items" : "$ref").toString();
    boolean isNode = target.contains("/QueryNode\"");
    if (isNode && path.contains(".query.")) {
      // A node in a node has the fields of the outer one.
      Field.at(fields, path).read(schema.has("items") ? schema : referenced(schema));
      return;
    }
    if (schema.has("$ref")) {
      add(path, referenced(schema));
    }
    schema.path("oneOf").forEach(variant -> add(path, variant));
    schema.path("anyOf").forEach(variant -> add(path, variant));
    JsonNode object = schema.has("items") ? referenced(schema.get("items")) : schema;
    // The names in an open object, such as a schema or an embedding, are not fields.
    if (!object.path("additionalProperties").asBoolean(true)) {
      for (var property : object.path("properties").properties()) {
        if (property.getValue().isBoolean()) {
          refused.add(path + "." + property.getKey());
        } else {
          add(path + "." + property.getKey(), property.getValue());
        }
      }
    }
  }

  private JsonNode referenced(JsonNode schema) {
    return schema.has("$ref") ? document.at(schema.get("$ref").asText().substring(1)) : schema;
  }

  /** The names of the bodies by their routes, such as {@code post /v1/vectors}. */
  Map<String, String> bodies() {
    return bodies;
  }

  Map<String, Field> fields() {
    return fields;
  }

  /** The fields within an object, or within the objects of an array. */
  SortedMap<String, Field> below(String path) {
    return fields.subMap(path + ".", path + "/");
  }

  /** How a form differs in the bodies that it covers, in the words of the list of differences. */
  Set<String> differences(Map<String, Field> form, Predicate<String> coversBody) {
    Set<String> found = new TreeSet<>();
    fields.forEach((path, field) -> {
      if (form.containsKey(path)) {
        compare(path, field, form.get(path), found);
      } else if (path.contains(".") ? form.containsKey(parent(path)) : coversBody.test(path)) {
        found.add("lacks " + path);
      }
    });
    for (String path : form.keySet()) {
      if (!fields.containsKey(path) && (!path.contains(".") || fields.containsKey(parent(path)))) {
        found.add((refused.contains(path) ? "offers " : "adds ") + path);
      }
    }
    return found;
  }

  private static void compare(String path, Field table, Field form, Set<String> found) {
    form.types().stream()
        .filter(type -> !table.types().contains(type))
        .forEach(type -> found.add("type " + path + "=" + type));
    if (!form.values().isEmpty()) {
      table.values().stream()
          .filter(value -> !form.values().contains(value))
          .forEach(value -> found.add("lacks " + path + "=" + value));
      form.values().stream()
          .filter(value -> !table.values().contains(value))
          .forEach(value -> found.add("adds " + path + "=" + value));
    }
    form.limits()
        .forEach((limit, value) -> {
          if (!table.limits().getOrDefault(limit, value).equals(value)) {
            found.add(limit + " " + path + "=" + value);
          }
        });
  }

  private static String parent(String path) {
    return path.substring(0, path.lastIndexOf('.'));
  }
}
