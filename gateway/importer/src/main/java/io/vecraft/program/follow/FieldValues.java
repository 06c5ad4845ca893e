package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.vecraft.program.rest.RestClient;
import java.math.BigDecimal;
import java.util.stream.Stream;

/**
 * Values on their way from a column to the metadata and the text.
 *
 * @param schema of the collection
 * @param unpacksJson whether the text has the values in a JSON column or an array, and not its JSON
 */
record FieldValues(JsonNode schema, boolean unpacksJson) {
  private static final JsonNodeFactory NODES = RestClient.JSON.getNodeFactory();
  private static final BigDecimal LARGEST = BigDecimal.valueOf(Double.MAX_VALUE);

  /** A position of cf59bfd4 lacks the field, so its texts stay, and are not embedded again. */
  static FieldValues of(JsonNode description, Position position) {
    return new FieldValues(
        description.path("schema"), position.fields().path("unpacks_json").asBoolean());
  }

  /** A declared field takes no infinite value, so it gets the one that filters and sorts alike. */
  JsonNode field(String name, JsonNode value) {
    if (!schema.has(name)) {
      return value;
    }
    if (value.isArray()) {
      return NODES.arrayNode().addAll(value.valueStream().map(one -> field(name, one)).toList());
    }
    return switch (schema.path(name).asText() + " " + value.textValue()) {
      case "datetime infinity" -> NODES.textNode("9999-12-31T23:59:59Z");
      case "datetime -infinity" -> NODES.textNode("0001-01-01T00:00:00Z");
      case "float Infinity" -> NODES.numberNode(LARGEST);
      case "float -Infinity" -> NODES.numberNode(LARGEST.negate());
      case "integer Infinity" -> NODES.numberNode(Long.MAX_VALUE);
      case "integer -Infinity" -> NODES.numberNode(Long.MIN_VALUE);
      case "float NaN", "integer NaN" -> NODES.nullNode();
      default -> value;
    };
  }

  /** The lines that a value adds to the text. */
  Stream<String> lines(JsonNode value) {
    if (unpacksJson && value.isContainerNode()) {
      return value.valueStream().filter(one -> !one.isBoolean()).flatMap(this::lines);
    }
    return value.isNull()
        ? Stream.of()
        : Stream.of(value.isTextual() ? value.asText() : value.toString());
  }
}
