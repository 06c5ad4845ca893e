package io.vecraft.program.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Checks JSON against those keywords of JSON Schema that the responses in openapi.json have. */
record SchemaCheck(JsonNode document) {
  /** The target of a reference, or the node itself. */
  JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? document.requiredAt(node.get("$ref").asText().substring(1)) : node;
  }

  /** What is wrong with a value, each with its place; empty if it matches. */
  List<String> problems(JsonNode schema, JsonNode value, String path) {
    var problems = new ArrayList<String>();
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      if (!holds(keyword.getKey(), keyword.getValue(), value)) {
        problems.add("%s breaks %s: %s".formatted(path, keyword.getKey(), keyword.getValue()));
      }
    }
    if (schema.has("$ref")) {
      problems.addAll(problems(resolved(schema), value, path));
    }
    for (JsonNode name : schema.path("required")) {
      if (value.isObject() && !value.has(name.asText())) {
        problems.add(path + " lacks " + name.asText());
      }
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      String name = field.getKey();
      JsonNode own = schema.path("properties").path(name);
      JsonNode described = own.isMissingNode() ? schema.path("additionalProperties") : own;
      if (described.isBoolean() && !described.asBoolean()) {
        problems.add(path + " has the unknown field " + name);
      }
      problems.addAll(problems(described, field.getValue(), path + "." + name));
    }
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      problems.addAll(problems(schema.path("items"), value.get(i), path + "[" + i + "]"));
    }
    return problems;
  }

  private boolean holds(String keyword, JsonNode rule, JsonNode value) {
    return switch (keyword) {
      case "type" ->
          rule.isArray() ? rule.valueStream().anyMatch(one -> is(one, value)) : is(rule, value);
      case "const" -> rule.equals(value);
      case "enum" -> rule.valueStream().anyMatch(value::equals);
      case "oneOf" -> matching(rule, value) == 1;
      // The only condition of the document is that the value is an object.
      case "then" -> problems(rule, value, "").isEmpty();
      case "anyOf" -> matching(rule, value) > 0;
      case "pattern" -> Pattern.compile(rule.asText()).matcher(value.asText()).find();
      case "minimum" -> value.asDouble() >= rule.asDouble();
      case "maximum" -> value.asDouble() <= rule.asDouble();
      case "minLength" -> value.asText().length() >= rule.asInt();
      case "minItems" -> value.size() >= rule.asInt();
      default -> true;
    };
  }

  private long matching(JsonNode forms, JsonNode value) {
    return forms.valueStream().filter(form -> problems(form, value, "").isEmpty()).count();
  }

  private static boolean is(JsonNode type, JsonNode value) {
    return type.asText().equals("integer")
        ? value.isIntegralNumber()
        : type.asText().equalsIgnoreCase(value.getNodeType().name());
  }
}
