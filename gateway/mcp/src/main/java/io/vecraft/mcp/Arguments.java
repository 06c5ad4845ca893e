package io.vecraft.mcp;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks the arguments of a tool against its schema; the routes of REST check what they mean.
 *
 * <p>Models fill optional arguments with null or an empty value, which counts as absent. They also
 * write an id as a number, and a number, list or object as a text, which has only one meaning.
 */
final class Arguments {
  private static final int SHOWN_CHARS = 64;

  /** A longer text is not read as JSON: the memory of its tree would not be accounted for. */
  private static final int ENCODED_CHARS = 65_536;

  private Arguments() {}

  /**
   * The arguments that are present, with the types of the schema.
   *
   * @throws VecraftException about the first one that is wrong
   */
  static ObjectNode checked(JsonNode given, JsonNode schema) {
    return object(given, schema, "");
  }

  private static ObjectNode object(JsonNode given, JsonNode schema, String path) {
    JsonNode known = schema.path("properties");
    ObjectNode checked = Json.object();
    for (Map.Entry<String, JsonNode> field : given.properties()) {
      String name = field.getKey();
      if (!known.has(name)) {
        throw new VecraftException(
            ErrorCode.UNKNOWN_FIELD,
            "unknown name; known are "
                + known.propertyStream().map(Map.Entry::getKey).collect(Collectors.joining(", "))
                + (known.has("metadata") ? ". Your own fields belong in metadata" : ""),
            Checks.under(path, shown(name)));
      }
      if (!isEmpty(field.getValue())) {
        JsonNode value = value(field.getValue(), known.get(name), Checks.under(path, name));
        if (!isEmpty(value)) {
          checked.set(name, value);
        }
      }
    }
    for (JsonNode name : schema.path("required")) {
      if (!checked.has(name.asText())) {
        throw Checks.invalid("it is needed, and not empty", Checks.under(path, name.asText()));
      }
    }
    return checked;
  }

  private static boolean isEmpty(JsonNode value) {
    return value.isNull()
        || (value.isContainerNode() && value.isEmpty())
        || (value.isTextual() && value.asText().isBlank());
  }

  private static JsonNode value(JsonNode given, JsonNode schema, String path) {
    String type = schema.path("type").asText();
    if (type.equals("string")) {
      return text(given, schema, path);
    }
    JsonNode value = decoded(given);
    return switch (type) {
      case "integer" -> whole(value, schema, path);
      case "number" -> typed(value, value.isNumber(), "a number", path);
      case "boolean" -> typed(value, value.isBoolean(), "true or false", path);
      case "array" -> array(typed(value, value.isArray(), "a list", path), schema, path);
      case "object" -> {
        JsonNode object = typed(value, value.isObject(), "an object", path);
        yield schema.has("properties") ? object(object, schema, path) : object;
      }
      default ->
          value.isObject() ? value : typed(given, given.isTextual(), "a text or an object", path);
    };
  }

  private static JsonNode decoded(JsonNode given) {
    if (!given.isTextual() || given.asText().length() > ENCODED_CHARS) {
      return given;
    }
    try {
      JsonNode value =
          Json.MAPPER
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
              .readTree(given.asText());
      return value.isMissingNode() ? given : value;
    } catch (IOException e) {
      return given;
    }
  }

  private static JsonNode text(JsonNode given, JsonNode schema, String path) {
    // A version has more digits than many programs keep in a number.
    boolean digits = given.isIntegralNumber() && given.canConvertToInt();
    String text = typed(given, given.isTextual() || digits, "a text", path).asText();
    List<String> choices = schema.path("enum").valueStream().map(JsonNode::asText).toList();
    if (!choices.isEmpty() && !choices.contains(text)) {
      throw wrong(given, "one of " + String.join(", ", choices), path);
    }
    return TextNode.valueOf(text);
  }

  private static JsonNode whole(JsonNode value, JsonNode schema, String path) {
    int min = schema.path("minimum").asInt();
    int max = schema.path("maximum").asInt();
    double number = value.asDouble();
    if (!value.isNumber() || number != Math.rint(number) || number < min || number > max) {
      throw wrong(value, "a whole number from %d to %d".formatted(min, max), path);
    }
    return Json.MAPPER.getNodeFactory().numberNode((int) number);
  }

  private static JsonNode array(JsonNode given, JsonNode schema, String path) {
    int most = schema.path("maxItems").asInt(Integer.MAX_VALUE);
    if (given.size() > most) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "%d items are over the limit of %d; make several calls".formatted(given.size(), most),
          path);
    }
    ArrayNode checked = Json.MAPPER.createArrayNode();
    for (JsonNode item : given) {
      checked.add(value(item, schema.path("items"), path + "[" + checked.size() + "]"));
    }
    return checked;
  }

  private static JsonNode typed(JsonNode value, boolean fits, String needed, String path) {
    if (!fits) {
      throw wrong(value, needed, path);
    }
    return value;
  }

  private static VecraftException wrong(JsonNode value, String needed, String path) {
    return Checks.invalid(needed + " is needed, not " + shown(value.toString()), path);
  }

  /** The beginning of a text that a client has sent, for a message. */
  static String shown(String text) {
    return text.codePointCount(0, text.length()) <= SHOWN_CHARS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARS)) + "...";
  }
}
