package io.vecraft.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** What a model reads about the tools, from {@code tools.json}. */
final class ToolTexts {
  private final String instructions;
  private final Map<Tool, ObjectNode> definitions = new EnumMap<>(Tool.class);

  ToolTexts() {
    JsonNode file;
    try (InputStream in = ToolTexts.class.getResourceAsStream("tools.json")) {
      file = Json.MAPPER.readTree(Objects.requireNonNull(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    instructions = file.path("instructions").asText();
    for (JsonNode entry : file.path("tools")) {
      Tool tool = Tool.of(entry.path("name").asText()).orElseThrow();
      definitions.put(tool, definition((ObjectNode) entry, file.path("shared")));
    }
  }

  /** Shared arguments are written out, because many models do not follow references. */
  private static ObjectNode definition(ObjectNode entry, JsonNode shared) {
    ObjectNode schema = entry.putObject("inputSchema").put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    entry
        .remove("arguments")
        .forEachEntry((name, own) -> properties.set(name, own.isObject() ? own : shared.get(name)));
    if (entry.has("required")) {
      schema.set("required", entry.remove("required"));
    }
    schema.put("additionalProperties", false);
    entry.withObjectProperty("annotations").put("openWorldHint", false);
    return entry;
  }

  String instructions() {
    return instructions;
  }

  /** The tool as {@code tools/list} has it. */
  JsonNode definition(Tool tool) {
    return Objects.requireNonNull(definitions.get(tool));
  }

  JsonNode schema(Tool tool) {
    return definition(tool).path("inputSchema");
  }
}
