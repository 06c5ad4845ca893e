package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.index.filter.FieldType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes records of objects. An object in the field {@code metadata}, as {@code vecraft export}
 * writes it, or {@code payload}, as Qdrant does, gives its fields to the metadata.
 */
final class JsonRecords {
  private static final List<String> METADATA = List.of("metadata", "payload");
  private static final Set<String> EXPORTED =
      Set.of("id", "version", "vector", TargetShape.VECTORS, "passages", "embed_later", "metadata");

  private final ImportOptions options;
  private final Times times;
  private final List<String> notices = new ArrayList<>();
  private final boolean isJson;
  private OtherVectors others = OtherVectors.NONE;
  private long row;

  /** For the objects of a JSON file, which may be arranged in ways that are no records. */
  static JsonRecords ofJson(ImportOptions options) {
    return new JsonRecords(options, true);
  }

  /** For the rows of a table or of arrays. */
  static JsonRecords ofRows(ImportOptions options) {
    return new JsonRecords(options, false);
  }

  private JsonRecords(ImportOptions options, boolean isJson) {
    this.isJson = isJson;
    this.options = options;
    this.times = new Times(options.dateFormat());
  }

  /** Takes notice of the form of the first object. */
  void note(ObjectNode first) {
    Collection<String> names = names(first);
    noteMissingTexts(first);
    if (FieldNames.find(names, options.vectorField()).filter(first::hasNonNull).isPresent()) {
      return;
    }
    if (usualVector(first).isEmpty()) {
      List<String> lists = names.stream().filter(name -> isFloats(first.path(name))).toList();
      // The text may be among the fields of the metadata.
      List<String> fields = new ArrayList<>(names);
      METADATA.forEach(name -> first.path(name).fieldNames().forEachRemaining(fields::add));
      others = OtherVectors.of(lists, fields, options);
      others.notice().ifPresent(notices::add);
    }
    usualVector(first)
        .ifPresent(name -> notices.add("The vectors are in field %s.".formatted(name)));
  }

  /**
   * In a collection without a default vector no record is refused, so a wrong name needs a word.
   */
  private void noteMissingTexts(ObjectNode first) {
    List<String> fields = new ArrayList<>(names(first));
    METADATA.forEach(name -> first.path(name).fieldNames().forEachRemaining(fields::add));
    TargetShape shape = options.shape();
    for (String field : isExported(first) ? List.<String>of() : fields) {
      String defined = shape.spelled(field, fields);
      if (!defined.equals(field) && options.textField().filter(defined::equals).isEmpty()) {
        notices.add(
            "warning: field %s is not searched, because the collection spells it %s"
                .formatted(field, defined));
      }
    }
    if (!shape.hasVector()
        && !shape.textFields().isEmpty()
        && !isExported(first)
        && fields.stream().noneMatch(shape::isContent)
        && options.textField().flatMap(name -> FieldNames.find(fields, name)).isEmpty()) {
      notices.add(
          "warning: the first record has none of the text fields %s; its fields are %s"
              .formatted(
                  FieldNames.list(new TreeSet<>(shape.textFields())), FieldNames.list(fields)));
    }
  }

  private static boolean isFloats(JsonNode json) {
    return isVector(json) && json.valueStream().anyMatch(JsonNode::isFloatingPointNumber);
  }

  /** See {@link RecordSource#passedOver}. */
  Optional<String> passedOver() {
    return others.passedOver();
  }

  List<String> notices() {
    return notices;
  }

  /**
   * @param beside the vector, when it is not in the object; not copied
   * @param object is changed
   */
  ImportRecord toRecord(ObjectNode object, Optional<float[]> beside, Place place, String where) {
    if (isExported(object)) {
      if (object.path("vector").isArray()
          || object.path(TargetShape.VECTORS).isObject()
          || options.shape().indexesOnly()) {
        return exported(object, place, where);
      }
      object.remove(List.of("version", "embed_later"));
    }
    if (isJson && object.path(options.idField()).isObject()) {
      throw new ImportException(where + " is not a record" + hint(object));
    }
    Optional<JsonNode> given = take(object, options.idField());
    String id = id(given, where);
    row++;
    if (given.isPresent()
        && options.textField().filter(options.idField()::equalsIgnoreCase).isPresent()) {
      // In a list of words, the id is the text too.
      object.set(options.textField().get(), given.get());
    }
    TargetShape shape = options.shape();
    Optional<String> named = shape.takeVectors(object, where);
    Optional<float[]> vector =
        beside.or(() -> take(object, options.vectorField()).map(json -> vector(json, where)));
    if (vector.isEmpty()) {
      vector =
          usualVector(object).flatMap(name -> take(object, name)).map(json -> vector(json, where));
    }
    ObjectNode metadata = metadata(object, where);
    Optional<String> text = vector.isPresent() ? Optional.empty() : text(metadata, where);
    if (vector.isEmpty()
        && text.isEmpty()
        && named.isEmpty()
        && !shape.takes(filled(metadata), options.skipEmpty())) {
      throw new EmptyRecordException(
          place,
          where
              + " has no vector in field "
              + options.vectorField()
              + options.textField().map(field -> " and no text in field " + field).orElse("")
              + hint(metadata));
    }
    clean(metadata, where);
    return new ImportRecord(
        place,
        id,
        given.isEmpty(),
        vector,
        shape.sent(text, metadata),
        metadata.toString().getBytes(StandardCharsets.UTF_8),
        named);
  }

  private static List<String> filled(ObjectNode metadata) {
    return names(metadata).stream()
        .filter(name ->
            metadata.get(name).isContainerNode() || !metadata.get(name).asText("").isBlank())
        .toList();
  }

  /** The record as it was: whatever its metadata holds, it is taken for nothing else. */
  private ImportRecord exported(ObjectNode object, Place place, String where) {
    row++;
    return new ImportRecord(
        place,
        id(Optional.of(object.path("id")), where),
        false,
        Optional.ofNullable(object.get("vector")).map(json -> vector(json, where)),
        object.has("embed_later")
            ? options
                .shape()
                .sent(
                    Optional.ofNullable(object.at("/metadata/text").textValue()),
                    (ObjectNode) object.get("metadata"))
            : Optional.empty(),
        object.path("metadata").toString().getBytes(StandardCharsets.UTF_8),
        Optional.ofNullable(object.get(TargetShape.VECTORS)).map(JsonNode::toString),
        Optional.ofNullable(object.get("passages")).map(JsonNode::toString));
  }

  /** Whether {@code vecraft export} wrote the object: its version is not metadata then. */
  private static boolean isExported(ObjectNode object) {
    return object.path("metadata").isObject()
        && object.path("version").asText().matches("[0-9]{15,19}")
        && object.path("version").isTextual()
        && EXPORTED.containsAll(names(object));
  }

  private static Collection<String> names(ObjectNode object) {
    return object.properties().stream().map(Map.Entry::getKey).toList();
  }

  /** Removes a field, whatever the letter case of its name; empty when it is missing or null. */
  private static Optional<JsonNode> take(ObjectNode object, String name) {
    JsonNode value = object.remove(name);
    if (value == null) {
      Optional<String> other = FieldNames.find(names(object), name);
      value = other.map(object::remove).orElse(NullNode.getInstance());
    }
    return value.isNull() ? Optional.empty() : Optional.of(value);
  }

  private Optional<String> usualVector(ObjectNode object) {
    return FieldNames.usualVectorOfObject(names(object), options)
        .or(others::taken)
        .filter(name -> isVector(object.get(name)));
  }

  private static boolean isVector(@org.jspecify.annotations.Nullable JsonNode json) {
    return json != null && json.isArray() && json.size() > 1 && json.get(0).isNumber();
  }

  private String id(Optional<JsonNode> json, String where) {
    if (json.isEmpty()) {
      return options.idPrefix() + row;
    }
    if (!json.get().isTextual() && !json.get().isIntegralNumber()) {
      throw new ImportException(
          where + ": the id in field " + options.idField() + " is neither a text nor an integer");
    }
    return json.get().asText();
  }

  private float[] vector(JsonNode json, String where) {
    if (!json.isArray() || json.isEmpty()) {
      throw new ImportException(
          where + ": field " + options.vectorField() + " is not an array of numbers");
    }
    float[] vector = new float[json.size()];
    for (int i = 0; i < vector.length; i++) {
      if (!json.get(i).isNumber()) {
        throw new ImportException(where + ": number " + i + " of the vector is not a number");
      }
      vector[i] = json.get(i).floatValue();
    }
    return Vectors.checked(vector, where);
  }

  /** The text, which stays in the metadata. */
  private Optional<String> text(ObjectNode metadata, String where) {
    Optional<String> name =
        options.textField().flatMap(field -> FieldNames.find(names(metadata), field));
    Optional<JsonNode> json =
        name.map(field -> metadata.path(field)).filter(value -> !value.isNull());
    if (json.isPresent() && !json.get().isTextual()) {
      throw new ImportException(
          where + ": field " + options.textField().orElse("") + " is not a text");
    }
    // The server takes no blank text.
    return json.map(JsonNode::textValue).filter(value -> !value.isBlank());
  }

  private static ObjectNode metadata(ObjectNode object, String where) {
    for (String name : METADATA) {
      if (object.get(name) instanceof ObjectNode inner) {
        object.remove(name);
        for (String field : names(inner)) {
          if (object.has(field)) {
            throw new ImportException(
                where + ": field " + field + " appears next to " + name + " and in it");
          }
        }
        object.setAll(inner);
        return object;
      }
    }
    return object;
  }

  /** Leaves out missing numbers, and writes declared times as the server takes them. */
  private void clean(ObjectNode metadata, String where) {
    for (String name : names(metadata)) {
      JsonNode value = metadata.path(name);
      if (isNaN(value, name, where)) {
        metadata.remove(name);
      } else if (value.isContainerNode()) {
        cleanInner(value, name, where);
      } else if (value.isTextual() && options.types().get(name) == FieldType.DATETIME) {
        String time =
            times
                .read(value.textValue())
                .orElseThrow(() ->
                    new ImportException(
                        "%s: %s is '%s', declared datetime; expected %s"
                            .formatted(
                                where,
                                name,
                                Vectors.shortened(value.textValue()),
                                Cells.expected(FieldType.DATETIME))));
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
      for (String field : names(object)) {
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

  /** What may help when an object is not a record. */
  private String hint(ObjectNode object) {
    return isJson ? arrangement(object).orElseGet(() -> fields(object)) : fields(object);
  }

  private static Optional<String> arrangement(ObjectNode object) {
    List<JsonNode> values = object.properties().stream().map(Map.Entry::getValue).toList();
    boolean columns = !values.isEmpty() && values.stream().allMatch(JsonNode::isObject);
    if (columns || (object.has("columns") && object.has("data"))) {
      return Optional.of(
          ": it holds columns, not records; pandas writes records with"
              + " df.to_json(FILE, orient='records', lines=True)");
    }
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      if (field.getValue().isArray() && field.getValue().path(0).isObject()) {
        return Optional.of(
            ": the records seem to be in its field %s; take them out with jq -c '.%s[]'"
                .formatted(Vectors.shortened(field.getKey()), Vectors.shortened(field.getKey())));
      }
    }
    return Optional.empty();
  }

  private static String fields(ObjectNode object) {
    return object.isEmpty()
        ? ""
        : "; its fields are "
            + FieldNames.list(names(object))
            + ". Name one with --vector-field or --text-field";
  }
}
