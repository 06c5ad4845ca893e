package io.vecraft.edge.body;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Puts the OpenAPI document into a form that means the same, and that code generators handle. */
final class GeneratorHints {
  private GeneratorHints() {}

  static JsonNode added(JsonNode document) {
    JsonNode copy = document.deepCopy();
    visit(copy);
    // In Go, parameters and schemas share one namespace.
    for (var shared : copy.at("/components/parameters").properties()) {
      if (copy.at("/components/schemas").has(shared.getKey())) {
        var parameter = (ObjectNode) shared.getValue();
        String name = parameter.get("name").asText();
        parameter.put(
            "x-go-name",
            name.startsWith("X-") ? name.replace("-", "") : shared.getKey() + "Parameter");
      }
    }
    return copy;
  }

  private static void visit(JsonNode node) {
    node.forEach(GeneratorHints::visit);
    if (node instanceof ObjectNode schema) {
      addFormat(schema);
      moveRulesAboutFields(schema);
      // Only as anyOf do all generators take this for a nullable value.
      if (schema.at("/oneOf/1/type").asText().equals("null")) {
        schema.set("anyOf", schema.remove("oneOf"));
      }
    }
  }

  /** Without a format, generators choose 32 bits. */
  private static void addFormat(ObjectNode schema) {
    String type = schema.path("type").asText();
    boolean small =
        schema.has("maximum")
            && type.equals("integer")
            && ApiDocument.bound(schema.get("maximum")) <= Integer.MAX_VALUE;
    if (!schema.has("format") && !small && List.of("integer", "number").contains(type)) {
      schema.put("format", type.equals("integer") ? "int64" : "double");
    }
  }

  /** Generators would make a union of them. Under a condition, only validators see them. */
  private static void moveRulesAboutFields(ObjectNode schema) {
    for (String keyword : List.of("oneOf", "anyOf")) {
      JsonNode first = schema.path(keyword).path(0);
      if (first.size() == 1 && first.has("required")) {
        schema.putObject("if").put("type", "object");
        schema.withObjectProperty("then").set(keyword, schema.remove(keyword));
      }
    }
  }
}
