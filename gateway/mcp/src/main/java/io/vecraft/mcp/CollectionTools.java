package io.vecraft.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.journal.api.Manhattan;
import java.util.ArrayList;
import java.util.List;

/** The tools about collections. They leave out how a collection is stored. */
final class CollectionTools {
  private static final String LIST = "collections";
  private static final List<String> SUMMARY =
      List.of("name", "aliases", "records", "dimension", "tenancy");
  private static final List<String> DETAILS =
      List.of(
          "metric",
          "embedding",
          "text_fields",
          "vectors",
          "schema",
          "indexes",
          "ttl",
          "time_travel_window_s");

  private CollectionTools() {}

  static ToolAnswer list(ToolCall call) {
    int offset = call.argument("offset").asInt(0);
    ObjectNode answer = Json.object();
    ArrayNode shown = answer.putArray(LIST);
    call.get(ToolCall.COLLECTIONS, LIST)
        .path(LIST)
        .valueStream()
        .skip(offset)
        .forEach(description -> shown.add(shown(description, List.of())));
    return ToolAnswer.of(answer, LIST, n -> "repeat with offset " + (offset + n));
  }

  static ToolAnswer describe(ToolCall call) {
    return described(call.get(call.collection(), ""));
  }

  static ToolAnswer create(ToolCall call) {
    ObjectNode body = call.body("embedding", "dimension", "metric", "schema", "tenancy");
    if (call.argument("embedding").isTextual()) {
      body.putObject("embedding").put("provider", "onnx").set("model", call.argument("embedding"));
    }
    ObjectNode textFields = body.putObject("text_fields");
    call.argument("text_fields").forEach(field -> textFields.putObject(field.asText()));
    if (textFields.isEmpty()) {
      // Without a text field, a collection with a dimension refuses documents with a text.
      textFields.putObject("text");
    }
    if (call.fixedTenant().isPresent() && !call.has("tenancy")) {
      body.put("tenancy", true);
    }
    return described(call.send(HttpMethod.PUT, call.collection(), Json.bytes(body), ""));
  }

  private static ToolAnswer described(ObjectNode description) {
    ObjectNode shown = shown(description, DETAILS);
    if (description.has("warnings")) {
      shown.set("warnings", description.get("warnings"));
    }
    return ToolAnswer.of(shown);
  }

  private static ObjectNode shown(JsonNode description, List<String> details) {
    var names = new ArrayList<>(SUMMARY);
    names.addAll(details);
    boolean hasVector = description.path("dimension").asInt() > 0;
    if (!hasVector) {
      names.removeAll(List.of("dimension", "metric"));
    }
    if (RawValue.tree(description.path("warnings"))
        .findValuesAsText("code")
        .contains("counts_hidden")) {
      // A model would take its 0 for an empty collection.
      names.remove("records");
    }
    ObjectNode shown = Json.object();
    names.stream().filter(description::has).forEach(name -> shown.set(name, description.get(name)));
    if (shown.has("metric") && description.has(Manhattan.FIELD)) {
      shown.set("metric", description.get(Manhattan.FIELD));
    }
    ArrayNode ways = shown.putArray("search_by");
    if (!RawValue.tree(description.path("text_fields")).isEmpty()) {
      ways.add("words");
    }
    if (description.has("embedding")) {
      ways.add("meaning");
    }
    // The tool has no argument for a sparse vector or a multivector.
    if (hasVector
        || RawValue.tree(description.path("vectors"))
            .valueStream()
            .anyMatch(named -> named.path("kind").asText("dense").equals("dense"))) {
      ways.add("vector");
    }
    return shown;
  }
}
