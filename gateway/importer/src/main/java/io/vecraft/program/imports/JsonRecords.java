package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.program.failure.ShellWords;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Makes records of the objects of a file. */
final class JsonRecords {
  static final Set<String> EXPORTED =
      Set.of("id", "version", "vector", TargetShape.VECTORS, "passages", "embed_later", "metadata");

  private final Path file;
  private final ImportOptions options;
  private final VectorColumns columns;
  private final boolean isJson;
  private final NestedField idField;
  private final NestedField vectorField;
  private final Optional<NestedField> textField;
  private final Metadata metadata;

  /** For the objects of a JSON file, which may be arranged in ways that are no records. */
  static JsonRecords ofJson(Path file, ImportOptions options, VectorColumns columns) {
    return new JsonRecords(file, options, columns, true);
  }

  /** For the rows of a table or of arrays. */
  static JsonRecords ofRows(Path file, ImportOptions options, VectorColumns columns) {
    return new JsonRecords(file, options, columns, false);
  }

  private JsonRecords(Path file, ImportOptions options, VectorColumns columns, boolean isJson) {
    this.file = file;
    this.options = options;
    this.columns = columns;
    this.isJson = isJson;
    this.idField = new NestedField(options.idField());
    this.vectorField = new NestedField(options.vectorField());
    this.textField = options.textField().map(NestedField::new);
    this.metadata = new Metadata(options);
  }

  /**
   * In a collection without a default vector no record is refused, so a wrong name needs a word.
   */
  static List<String> missingTexts(ObjectNode first, ImportOptions options) {
    List<String> notices = new ArrayList<>();
    List<String> fields = VectorColumns.fields(first, options);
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
    return notices;
  }

  /**
   * The row of an object.
   *
   * @param object is changed
   * @param beside the vector, when it is not in the object; not copied
   */
  RecordReader.Row row(ObjectNode object, Optional<float[]> beside, Place place) {
    String where = file + ": " + place;
    return new RecordReader.Row(
        place,
        idField.get(object).flatMap(JsonRecords::id),
        () ->
            toRecord(object, beside.map(numbers -> Vectors.checked(numbers, where)), place, where));
  }

  private ImportRecord toRecord(
      ObjectNode object, Optional<float[]> beside, Place place, String where) {
    if (isExported(object)) {
      if (beside.isPresent()
          || object.path("vector").isArray()
          || object.path(TargetShape.VECTORS).isObject()
          || options.shape().indexesOnly()) {
        return exported(object, beside, place, where);
      }
      object.remove(List.of("version", "embed_later"));
    }
    Optional<String> id = takeId(object, where);
    TargetShape shape = options.shape();
    if (beside.isEmpty()) {
      moveNamedVectors(object, where);
    }
    Optional<String> named = shape.takeVectors(object, where);
    Optional<float[]> vector = beside.or(() -> takeVector(object, where));
    Optional<JsonNode> outerText = textField.flatMap(field -> field.get(object));
    List<String> warnings = metadata.unpack(object, where);
    Optional<String> text =
        vector.isPresent()
            ? Optional.empty()
            : outerText
                .or(() -> textField.flatMap(field -> field.get(object)))
                .flatMap(json -> text(json, where));
    if (vector.isEmpty()
        && text.isEmpty()
        && named.isEmpty()
        && !shape.takes(filled(object), options.skipEmpty())) {
      throw new EmptyRecordException(
          where
              + " has no vector in field "
              + options.vectorField()
              + options.textField().map(field -> " and no text in field " + field).orElse("")
              + hint(object));
    }
    metadata.clean(object, where);
    return new ImportRecord(
        place,
        id.orElse(""),
        id.isEmpty(),
        vector,
        shape.sent(text, object),
        Metadata.bytes(object),
        named,
        Optional.empty(),
        warnings);
  }

  private static List<String> filled(ObjectNode metadata) {
    return FieldNames.of(metadata).stream()
        .filter(name ->
            metadata.get(name).isContainerNode() || !metadata.get(name).asText("").isBlank())
        .toList();
  }

  /** The record as it was: whatever its metadata holds, it is taken for nothing else. */
  private ImportRecord exported(
      ObjectNode object, Optional<float[]> beside, Place place, String where) {
    return new ImportRecord(
        place,
        id(object.path("id")).orElseThrow(() -> noId(where)),
        false,
        beside.or(() ->
            Optional.ofNullable(object.get("vector")).map(json -> vector(json, "vector", where))),
        object.has("embed_later")
            ? options
                .shape()
                .sent(
                    Optional.ofNullable(object.at("/metadata/text").textValue()),
                    (ObjectNode) object.get("metadata"))
            : Optional.empty(),
        object.path("metadata").toString().getBytes(StandardCharsets.UTF_8),
        Optional.ofNullable(object.get(TargetShape.VECTORS)).map(JsonNode::toString),
        Optional.ofNullable(object.get("passages")).map(JsonNode::toString),
        List.of());
  }

  /** Whether {@code vecraft export} wrote the object: its version is not metadata then. */
  private static boolean isExported(ObjectNode object) {
    return object.path("metadata").isObject()
        && object.path("version").asText().matches("[0-9]{15,19}")
        && object.path("version").isTextual()
        && EXPORTED.containsAll(FieldNames.of(object));
  }

  private Optional<String> takeId(ObjectNode object, String where) {
    if (isJson
        && object.path(options.idField()).isObject()
        && id(object.path(options.idField())).isEmpty()) {
      throw new ImportException(where + " is not a record" + hint(object));
    }
    Optional<JsonNode> given = idField.take(object);
    if (given.isPresent()
        && options.textField().filter(options.idField()::equalsIgnoreCase).isPresent()) {
      // In a list of words, the id is the text too.
      object.set(options.textField().get(), given.get());
    }
    return given.map(json -> id(json).orElseThrow(() -> noId(where)));
  }

  /** MongoDB wraps its ids in an object. */
  private static Optional<String> id(JsonNode json) {
    JsonNode id = json.size() == 1 && json.has("$oid") ? json.path("$oid") : json;
    return id.isTextual() || id.isIntegralNumber() ? Optional.of(id.asText()) : Optional.empty();
  }

  private ImportException noId(String where) {
    return new ImportException(
        where + ": the id in field " + options.idField() + " is neither a text nor an integer");
  }

  /** Qdrant has the named vectors in place of the default one, which has the empty name there. */
  private void moveNamedVectors(ObjectNode object, String where) {
    if (!(vectorField.get(object).orElse(object.missingNode()) instanceof ObjectNode named)
        || isOfSpark(named)
        || (isJson && named.has("0"))
        || isSparseVector(named)) {
      return;
    }
    vectorField.take(object);
    named.forEachEntry((name, value) -> {
      if (name.isEmpty()) {
        object.set(options.vectorField(), value);
      } else if (options.shape().vectors().contains(name)) {
        object.set(TargetShape.VECTORS + "." + name, value);
      } else {
        throw undefined(name, value, where);
      }
    });
  }

  /** The field of the default vector may have the name of a sparse one. */
  private boolean isSparseVector(ObjectNode value) {
    Set<String> defined = options.shape().vectors();
    return FieldNames.find(defined, options.vectorField()).isPresent()
        && FieldNames.of(value).stream()
            .noneMatch(name -> name.isEmpty() || defined.contains(name));
  }

  private ImportException undefined(String name, JsonNode value, String where) {
    ObjectNode vectors = JsonNodeFactory.instance.objectNode();
    ObjectNode definition = vectors.putObject(name);
    if (value.isObject()) {
      definition.put("kind", "sparse");
    } else if (value.path(0).isArray()) {
      definition.put("kind", "multi").put("dimension", value.path(0).size());
    } else {
      definition.put("dimension", value.size());
    }
    return new ImportException(
        "%s: field %s has the named vector %s, which the collection lacks; define each with --vectors %s, or make one the default vector with --vector-field %s"
            .formatted(
                where,
                options.vectorField(),
                Vectors.shortened(name),
                ShellWords.quoted(vectors.toString()),
                ShellWords.quoted(options.vectorField() + "." + name)));
  }

  private Optional<float[]> takeVector(ObjectNode object, String where) {
    // The values of a sparse vector mean nothing without its indices.
    NestedField field =
        vectorField
            .parent()
            .filter(parent -> parent.get(object).filter(JsonRecords::isOfSpark).isPresent())
            .orElse(vectorField);
    Optional<JsonNode> given = field.take(object);
    if (given.isPresent()) {
      return Optional.of(vector(given.get(), options.vectorField(), where));
    }
    Optional<String> column = columns.field().filter(object::has);
    if (column.isPresent()) {
      JsonNode value = object.path(column.get());
      if (value.isNull()) {
        object.remove(column.get());
      }
      boolean isText =
          value.isTextual()
              && !value.textValue().isBlank()
              && !OtherVectors.prefersText(VectorColumns.fields(object, options), options);
      return column
          .filter(_ -> isText || value.size() > 1)
          .map(name -> vector(object.remove(name), name, where));
    }
    // The rows of a table lack their null fields, so its column values must not fill a gap.
    List<String> names = FieldNames.of(object);
    return (isJson
            ? FieldNames.usualVectorOfObject(names, options)
            : FieldNames.usualVector(names, options))
        .filter(name -> VectorColumns.isVector(object.path(name)))
        .map(name -> vector(object.remove(name), name, where));
  }

  /** Spark ML writes a vector as an object whose type is 1 if it is dense, and 0 if sparse. */
  private static boolean isOfSpark(JsonNode json) {
    return json.path("type").isIntegralNumber() && json.path("values").isArray();
  }

  private static float[] vector(JsonNode json, String field, String where) {
    if (json.isTextual()) {
      String text = json.textValue().strip();
      if (text.startsWith("[") || Vectors.isEncoded(text)) {
        return Vectors.parse(text, where);
      }
    } else if (isOfSpark(json)) {
      return json.path("type").asInt() == 0
          ? dense(json, where)
          : vector(json.path("values"), field, where);
    }
    if (!json.isArray() || json.isEmpty()) {
      throw new ImportException(
          where
              + ": field "
              + field
              + " is not an array of numbers"
              + (json.isTextual() ? ", nor base64 of little-endian 32-bit floats" : ""));
    }
    return numbers(json, where);
  }

  private static float[] numbers(JsonNode array, String where) {
    float[] vector = new float[array.size()];
    for (int i = 0; i < vector.length; i++) {
      if (!array.get(i).isNumber()) {
        throw new ImportException(where + ": number " + i + " of the vector is not a number");
      }
      vector[i] = array.get(i).floatValue();
    }
    return Vectors.checked(vector, where);
  }

  private static float[] dense(JsonNode sparse, String where) {
    JsonNode indices = sparse.path("indices");
    int size = sparse.path("size").asInt();
    if (size < 1
        || size > Vectors.DIMENSION_MAX
        || indices.size() != sparse.path("values").size()
        || indices.valueStream().anyMatch(index -> index.asInt(-1) < 0 || index.asInt() >= size)) {
      throw new ImportException(
          where + ": the size, indices and values of the sparse vector disagree");
    }
    float[] vector = new float[size];
    float[] values = indices.isEmpty() ? new float[0] : numbers(sparse.path("values"), where);
    for (int i = 0; i < values.length; i++) {
      vector[indices.path(i).asInt()] = values[i];
    }
    return vector;
  }

  /** The text, which stays in the metadata. */
  private Optional<String> text(JsonNode json, String where) {
    if (!json.isTextual()) {
      throw new ImportException(
          where + ": field " + options.textField().orElse("") + " is not a text");
    }
    // The server takes no blank text.
    return Optional.of(json.textValue()).filter(value -> !value.isBlank());
  }

  /** What may help when an object is not a record. */
  private String hint(ObjectNode object) {
    if (columns.nested().isPresent()) {
      return "; if the vectors are in %s, use --vector-field %s"
          .formatted(columns.nested().get(), ShellWords.quoted(columns.nested().get()));
    }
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
            ": the records seem to be in its field %s; take them out with jq -c %s"
                .formatted(
                    Vectors.shortened(field.getKey()), ShellWords.quoted(jqItems(field.getKey()))));
      }
    }
    return Optional.empty();
  }

  private static String jqItems(String field) {
    return "."
        + (field.matches("[A-Za-z_]\\w*") ? field : TextNode.valueOf(field).toString())
        + "[]";
  }

  private static String fields(ObjectNode object) {
    return object.isEmpty()
        ? ""
        : "; its fields are "
            + FieldNames.list(FieldNames.of(object))
            + ". Name one with --vector-field or --text-field";
  }
}
