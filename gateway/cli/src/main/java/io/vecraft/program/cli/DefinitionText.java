package io.vecraft.program.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;

/** The values of options that are objects in a collection's definition. */
final class DefinitionText {
  static final String TEXT_FIELDS =
      "Metadata fields that are searched by their words, such as title,text; or with settings, as"
          + " JSON: {\"title\":{\"weight\":2},\"text\":{\"language\":\"german\"}}.";
  static final String VECTORS =
      "Named vectors, as JSON: {\"image\":{\"dimension\":512},\"terms\":{\"kind\":\"sparse\"}};"
          + " null drops one.";

  private DefinitionText() {}

  /** Of {@code --text-fields}: names with commas between them, or JSON. */
  static ObjectNode textFields(String text) {
    if (isJson(text)) {
      return object("--text-fields", text);
    }
    ObjectNode fields = RestClient.object();
    for (String path : text.split(",", -1)) {
      fields.putObject(path.strip());
    }
    return fields;
  }

  /** Of {@code --reranker}: {@code none}, JSON, or a local model. */
  static JsonNode reranker(String text) {
    if (text.equals("none")) {
      return NullNode.getInstance();
    }
    return isJson(text)
        ? object("--reranker", text)
        : RestClient.object().put("provider", "onnx").put("model", ModelSource.parse(text).text());
  }

  /** Of {@code --vectors}. */
  static ObjectNode vectors(String text) {
    return object("--vectors", text);
  }

  /** JSON, or {@code NAME=TEXT} with commas between them; an empty text is null. */
  static ObjectNode entries(String option, String text) {
    if (isJson(text)) {
      return object(option, text);
    }
    ObjectNode entries = RestClient.object();
    for (String entry : text.split(",", -1)) {
      String[] parts = entry.strip().split("=", 2);
      if (parts.length < 2) {
        throw new UsageException(
            "%s %s: it needs NAME=VALUE with commas between them, or JSON".formatted(option, text));
      }
      entries.put(parts[0], parts[1].isEmpty() ? null : parts[1]);
    }
    return entries;
  }

  /** Of {@code --ttl}: {@code none}, JSON, or settings with commas between them. */
  static JsonNode ttl(String text) {
    if (text.equals("none")) {
      return NullNode.getInstance();
    }
    if (isJson(text)) {
      return object("--ttl", text);
    }
    ObjectNode ttl = RestClient.object();
    for (String setting : text.split(",", -1)) {
      String[] parts = setting.strip().split("=", 2);
      if (parts.length < 2) {
        throw new UsageException(
            "--ttl %s: it needs settings such as field=expires_at,default_s=3600, or none"
                .formatted(text));
      }
      if (parts[0].equals("default_s") && parts[1].matches("[0-9]{1,18}")) {
        ttl.put(parts[0], Long.parseLong(parts[1]));
      } else if (parts[0].equals("paused") && parts[1].matches("true|false")) {
        ttl.put(parts[0], Boolean.parseBoolean(parts[1]));
      } else {
        ttl.put(parts[0], parts[1]);
      }
    }
    return ttl;
  }

  private static boolean isJson(String text) {
    return text.strip().startsWith("{");
  }

  static ObjectNode object(String option, String text) {
    try {
      if (isJson(text)) {
        return (ObjectNode) RestClient.JSON.readTree(text);
      }
    } catch (JsonProcessingException e) {
      throw new UsageException(option + " is not JSON: " + e.getOriginalMessage());
    }
    throw new UsageException(option + " " + text + ": it needs a JSON object; see --help");
  }
}
