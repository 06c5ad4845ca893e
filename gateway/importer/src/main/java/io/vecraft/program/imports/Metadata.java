package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.index.metadata.SchemaValidator;
import io.vecraft.program.failure.ShellWords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Makes the metadata of the fields that are neither id nor vector. An object in the field {@code
 * metadata}, as {@code vecraft export} writes it, or {@code payload}, as Qdrant does, gives its
 * fields to the record. So does JSON text, which stays as a field too.
 */
final class Metadata {
  static final List<String> OBJECTS = List.of("metadata", "payload");
  private static final List<String> TEXTS = List.of("metadata", "payload", "$meta");

  /** With its fields, a text must leave the metadata below the 1 MiB that a server takes. */
  private static final int BYTES_MAX = 1_000_000;

  private static final Pattern OBJECT = Pattern.compile("\\s*\\{\\s*[\"']");

  private final ImportOptions options;
  private final Optional<NestedField> named;
  private final Times times;
  private final SchemaValidator schema;

  Metadata(ImportOptions options) {
    this.options = options;
    this.named = options.metadataField().map(NestedField::new);
    this.times = new Times(options.dateFormat());
    this.schema = SchemaValidator.of(schema(options.shape().schema()));
  }

  private static MetadataSchema schema(Map<String, String> definition) {
    try {
      return MetadataSchema.of(definition);
    } catch (IllegalArgumentException e) {
      // The server refuses such a schema before a record is sent.
      return MetadataSchema.of(Map.of());
    }
  }

  static byte[] bytes(ObjectNode metadata) {
    return metadata.isEmpty()
        ? Vectors.noMetadata()
        : metadata.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Moves the inner fields up; returns the warnings about the record. */
  List<String> unpack(ObjectNode fields, String where) {
    List<String> warnings = new ArrayList<>();
    Map<String, String> texts = new LinkedHashMap<>();
    for (String name : FieldNames.of(fields)) {
      JsonNode value = fields.path(name);
      if (value.isNull() && TEXTS.contains(name)) {
        fields.remove(name);
      } else if (isObjectText(value) && TEXTS.contains(name)) {
        texts.put(name, value.asText());
      } else if (isObjectText(value) && named.isEmpty() && !isText(name)) {
        warnings.add(
            "field %s holds JSON as text, whose fields no filter finds; --metadata-field %s unpacks it"
                .formatted(Vectors.shortened(name), ShellWords.quoted(name)));
      }
    }
    if (named.isPresent()) {
      String path = options.metadataField().orElseThrow();
      JsonNode value = named.get().get(fields).orElse(NullNode.getInstance());
      if (value instanceof ObjectNode inner) {
        named.get().take(fields);
        merge(fields, inner, path, where);
      } else if (isObjectText(value)) {
        texts.put(path, value.asText());
      } else if (!value.asText().strip().equals("{}")) {
        warnings.add("there is no object in the field %s of --metadata-field".formatted(path));
      }
    } else {
      OBJECTS.stream()
          .filter(name -> fields.path(name).isObject())
          .findFirst()
          .ifPresent(name -> merge(fields, (ObjectNode) fields.remove(name), name, where));
    }
    texts.forEach((name, text) -> mergeText(fields, text, name).ifPresent(warnings::add));
    return warnings;
  }

  private boolean isText(String name) {
    return options.textField().filter(name::equalsIgnoreCase).isPresent()
        || options.shape().textFields().contains(name);
  }

  private static boolean isObjectText(JsonNode value) {
    return value.isTextual() && OBJECT.matcher(value.textValue()).lookingAt();
  }

  private static void merge(ObjectNode fields, ObjectNode inner, String name, String where) {
    for (String field : FieldNames.of(inner)) {
      if (fields.has(field)) {
        throw new ImportException(
            where + ": field " + field + " appears next to " + name + " and in it");
      }
    }
    fields.setAll(inner);
  }

  /** Returns a warning if a field stays in the text alone. */
  private Optional<String> mergeText(ObjectNode fields, String text, String name) {
    if (bytes(fields).length + text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      return Optional.of(
          "field %s is not unpacked, because the record would have more than %d bytes; write it as an object"
              .formatted(name, BYTES_MAX));
    }
    JsonNode inner;
    try {
      inner = JsonReader.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      return Optional.of(
          "field %s is not unpacked, because it is not JSON; in Python, write it with json.dumps"
              .formatted(name));
    }
    Optional<String> warning = Optional.empty();
    boolean allFit = fits(((ObjectNode) inner).deepCopy());
    for (Map.Entry<String, JsonNode> field : inner.properties()) {
      JsonNode outer = fields.path(field.getKey());
      if (!allFit && !fits(fields.objectNode().set(field.getKey(), field.getValue()))) {
        warning =
            Optional.of(
                "field %s of %s is not unpacked, because the collection would refuse its value"
                    .formatted(Vectors.shortened(field.getKey()), name));
      } else if (outer.isMissingNode() || outer.isNull()) {
        fields.set(field.getKey(), field.getValue());
      } else if (!outer.toString().equals(field.getValue().toString())) {
        warning =
            Optional.of(
                "field %s has another value in %s, which is not unpacked; rename one of them"
                    .formatted(Vectors.shortened(field.getKey()), name));
      }
    }
    return warning;
  }

  /** Whether a record may have these fields, which are changed. */
  private boolean fits(ObjectNode fields) {
    try {
      clean(fields, "");
      schema.check(MetadataJson.canonical(bytes(fields), Integer.MAX_VALUE));
    } catch (ImportException | MetadataException e) {
      return false;
    }
    return options.textField().flatMap(name -> new NestedField(name).get(fields)).stream()
        .allMatch(JsonNode::isTextual);
  }

  /** Leaves out missing numbers, and writes declared times as the server takes them. */
  void clean(ObjectNode metadata, String where) {
    for (String name : FieldNames.of(metadata)) {
      JsonNode value = metadata.path(name);
      if (isNaN(value, name, where)) {
        metadata.remove(name);
      } else if (value.isContainerNode()) {
        cleanInner(value, name, where);
      } else if (value.isTextual() && options.types().get(name) == FieldType.DATETIME) {
        String time =
            times
                .read(value.textValue())
                .orElseThrow(
                    () -> Cells.refused(where, name, value.textValue(), FieldType.DATETIME));
        metadata.set(name, TextNode.valueOf(time));
      }
    }
  }

  private static void cleanInner(JsonNode container, String name, String where) {
    if (container instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        if (isNaN(array.get(i), name, where)) {
          array.setNull(i);
        } else {
          cleanInner(array.get(i), name, where);
        }
      }
    } else if (container instanceof ObjectNode object) {
      for (String field : FieldNames.of(object)) {
        if (isNaN(object.path(field), name, where)) {
          object.remove(field);
        } else {
          cleanInner(object.path(field), name, where);
        }
      }
    }
  }

  private static boolean isNaN(JsonNode value, String name, String where) {
    if (!value.isDouble() && !value.isFloat()) {
      return false;
    }
    double number = value.doubleValue();
    if (Double.isInfinite(number)) {
      throw new ImportException(where + ": field " + name + " is infinite; write a number or null");
    }
    return Double.isNaN(number);
  }
}
