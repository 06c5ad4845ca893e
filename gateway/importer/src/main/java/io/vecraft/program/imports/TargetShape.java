package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the collection of an import takes, as far as that decides how a file is read.
 *
 * @param hasVector whether records may have a default vector
 * @param embeds whether it has an embedding
 * @param indexesOnly whether texts are searched by their words and not embedded
 * @param textFields the outermost keys of its text fields
 * @param vectors the names of its named vectors
 * @param schema the types of its declared fields, as a definition has them
 */
public record TargetShape(
    boolean hasVector,
    boolean embeds,
    boolean indexesOnly,
    Set<String> textFields,
    Set<String> vectors,
    Map<String, String> schema) {
  /** A collection in which each record has a vector, or a text to make one of. */
  public static final TargetShape PLAIN =
      new TargetShape(true, true, false, Set.of(), Set.of(), Map.of());

  /** The field of a record with its named vectors; with a dot and a name, one of them. */
  static final String VECTORS = "vectors";

  private static final String TEXT = "text";
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The shape of a collection's description or definition.
   *
   * @param open whether the first record may still give it a dimension
   */
  public static TargetShape of(JsonNode definition, boolean open) {
    boolean embeds = definition.hasNonNull("embedding");
    boolean hasVector = open || embeds || definition.path("dimension").asInt() > 0;
    Set<String> texts =
        names(definition.path("text_fields")).stream()
            .map(path -> path.split("(?<!\\\\)\\.", -1)[0].replace("\\.", "."))
            .collect(Collectors.toSet());
    Set<String> vectors = names(definition.path(VECTORS));
    boolean withoutVectors = !hasVector || !texts.isEmpty() || (open && !vectors.isEmpty());
    Map<String, String> schema = new HashMap<>();
    definition.path("schema").forEachEntry((field, type) -> schema.put(field, type.asText()));
    return new TargetShape(hasVector, embeds, !embeds && withoutVectors, texts, vectors, schema);
  }

  /** The shape of the collection once its schema has these fields too. */
  public TargetShape declaring(Map<String, String> fields) {
    Map<String, String> all = new HashMap<>(schema);
    all.putAll(fields);
    return new TargetShape(hasVector, embeds, indexesOnly, textFields, vectors, all);
  }

  private static Set<String> names(JsonNode object) {
    return Set.copyOf(FieldNames.of(object));
  }

  /** The text field or named vector that a field stands for in another letter case, or itself. */
  String spelled(String field, Collection<String> fields) {
    Stream<String> named =
        vectors.stream()
            .filter(n -> !fields.contains(VECTORS) && !fields.contains(VECTORS + "." + n));
    return textFields.contains(field) || vectors.contains(field)
        ? field
        : Stream.concat(textFields.stream(), named)
            .filter(name -> name.equalsIgnoreCase(field) && !fields.contains(name))
            .min(Comparator.naturalOrder())
            .orElse(field);
  }

  /** Whether a field that looks like a vector may be taken for the default one. */
  boolean mayBeDefault(String field) {
    return hasVector && vectorOf(field).isEmpty() && !(field.equals(VECTORS) && !vectors.isEmpty());
  }

  private Optional<String> vectorOf(String field) {
    String name = field.startsWith(VECTORS + ".") ? field.substring(VECTORS.length() + 1) : field;
    boolean isOwn = field.equals(TEXT) || textFields.contains(field);
    return Optional.of(name).filter(n -> vectors.contains(n) && !isOwn);
  }

  /** Whether a field makes a record that has neither a default vector nor a text to embed. */
  boolean isContent(String field) {
    return (indexesOnly && textFields.contains(field))
        || vectorOf(field).isPresent()
        || (field.equals(VECTORS) && !vectors.isEmpty());
  }

  /** Whether a record with these fields is written although it has no vector and no text. */
  boolean takes(Collection<String> fields, boolean skipEmpty) {
    return fields.stream().anyMatch(this::isContent) || (!hasVector && !skipEmpty);
  }

  /** The text of a record as it is sent; what is only searched is in the metadata already. */
  Optional<String> sent(Optional<String> text, ObjectNode metadata) {
    return text.filter(_ -> !indexesOnly || (textFields.contains(TEXT) && !metadata.has(TEXT)));
  }

  /** Takes the named vectors out of a record's fields; returns them as JSON, if it has any. */
  Optional<String> takeVectors(ObjectNode fields, String where) {
    if (vectors.isEmpty()) {
      return Optional.empty();
    }
    ObjectNode named = JSON.createObjectNode();
    boolean stated = fields.has(VECTORS) && !vectors.contains(VECTORS);
    if (stated) {
      if (!(parsed(fields.remove(VECTORS), VECTORS, where) instanceof ObjectNode all)) {
        throw new ImportException(where + ": field vectors is not an object of named vectors");
      }
      named.setAll(all);
    }
    for (String field : names(fields).stream().sorted().toList()) {
      vectorOf(field)
          .ifPresent(name -> named.set(name, parsed(fields.remove(field), field, where)));
    }
    named.properties().forEach(vector -> vector.setValue(withIndices(vector.getValue())));
    return stated || !named.isEmpty() ? Optional.of(named.toString()) : Optional.empty();
  }

  /** Encoders of sparse vectors write an object from index to value; other values stay. */
  private static JsonNode withIndices(JsonNode value) {
    if (!value.isObject() || !names(value).stream().allMatch(key -> key.matches("[0-9]{1,18}"))) {
      return value;
    }
    ObjectNode sparse = JSON.createObjectNode();
    ArrayNode indices = sparse.putArray("indices");
    ArrayNode values = sparse.putArray("values");
    value.forEachEntry((index, number) -> {
      indices.add(Long.parseLong(index));
      values.add(number);
    });
    return sparse;
  }

  /** The cell of a table has a vector as JSON, or a dense one as bare numbers. */
  private static JsonNode parsed(JsonNode value, String field, String where) {
    if (!value.isTextual()) {
      return value;
    }
    String text = value.textValue().strip();
    if (!text.matches("(?s)(\\{\\s*[\"}]|\\[\\s*\\[).*")) {
      return JSON.valueToTree(Vectors.parse(text, where + ", field " + field));
    }
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw new ImportException(
          where + ": field " + field + " is not JSON: " + e.getOriginalMessage(), e);
    }
  }
}
