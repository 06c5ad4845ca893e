package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which fields of a file's objects hold the default vector. The first value of each field decides,
 * in whichever row it is.
 *
 * @param fields that are vectors wherever they have a value, besides that of the option
 * @param others what becomes of lists of floats under other names
 * @param isPresent whether any object has a vector
 * @param nested the path of a list of floats that only {@code --vector-field} would reach
 */
record VectorColumns(
    Set<String> fields,
    OtherVectors others,
    boolean isPresent,
    Optional<String> nested,
    List<String> notices) {
  static final VectorColumns UNKNOWN =
      new VectorColumns(Set.of(), OtherVectors.NONE, true, Optional.empty(), List.of());

  private static final int FIELDS_MAX = 10_000;

  /** The first object of a file, and the first value of each field of all objects. */
  static final class Sample {
    private final ObjectNode values = JsonNodeFactory.instance.objectNode();
    private final NestedField vector;
    private Optional<ObjectNode> first = Optional.empty();
    private boolean hasVector;

    Sample(ImportOptions options) {
      vector = new NestedField(options.vectorField());
    }

    void add(ObjectNode object) {
      first = first.or(() -> Optional.of(object));
      hasVector = hasVector || vector.get(object).isPresent();
      object.forEachEntry((name, value) -> {
        JsonNode known = values.path(name);
        boolean isBetter =
            isBlank(known)
                ? !isBlank(value)
                : known.isArray() && !isFloats(known) && isFloats(value);
        if (isBetter && values.size() < FIELDS_MAX) {
          values.set(name, value);
        }
      });
    }

    private static boolean isBlank(JsonNode value) {
      return value.isContainerNode()
          ? value.isEmpty()
          : value.isNull()
              || value.isMissingNode()
              || (value.isTextual() && value.textValue().isBlank());
    }

    Optional<ObjectNode> first() {
      return first;
    }

    /** Whether further objects with these fields would change nothing. */
    boolean isComplete(List<String> names) {
      return hasVector || names.stream().allMatch(values::has);
    }
  }

  static VectorColumns of(Sample sample, ImportOptions options) {
    ObjectNode values = sample.values;
    List<String> notices = new ArrayList<>();
    Set<String> usual = new LinkedHashSet<>();
    for (String name : FieldNames.of(values)) {
      if (FieldNames.usualVectorOfObject(List.of(name), options).isPresent()) {
        JsonNode value = values.path(name);
        boolean isEncoded = value.isTextual() && Vectors.isEncoded(value.textValue());
        if (isVector(value)
            || (isEncoded && !OtherVectors.prefersText(fields(values, options), options))) {
          usual.add(name);
        }
      }
    }
    if (sample.hasVector || !usual.isEmpty()) {
      if (!sample.hasVector) {
        notices.add("The vectors are in field %s.".formatted(usual.iterator().next()));
      }
      return new VectorColumns(usual, OtherVectors.NONE, true, Optional.empty(), notices);
    }
    OtherVectors others =
        sample
            .first
            .map(first -> others(first, options))
            .filter(ofFirst -> ofFirst.taken().isPresent())
            .orElseGet(() -> others(values, options));
    others.notice().ifPresent(notices::add);
    List<String> paths = NestedField.paths(values, VectorColumns::isFloats).toList();
    if (others.taken().isPresent()) {
      String taken = others.taken().get();
      notices.add("The vectors are in field %s.".formatted(taken));
      lists(values, options).stream()
          .filter(name -> !name.equals(taken))
          .forEach(name -> notices.add(OtherVectors.notTaken(name)));
    } else if (others.notice().isEmpty()) {
      unread(values, paths, options).forEach(notices::add);
    }
    return new VectorColumns(
        others.taken().map(Set::of).orElse(Set.of()),
        others,
        others.taken().isPresent(),
        paths.stream().filter(path -> !values.has(path)).findFirst(),
        notices);
  }

  private static OtherVectors others(ObjectNode object, ImportOptions options) {
    return OtherVectors.of(lists(object, options), fields(object, options), options);
  }

  private static List<String> lists(ObjectNode object, ImportOptions options) {
    return FieldNames.of(object).stream()
        .filter(options.shape()::mayBeDefault)
        .filter(name -> {
          JsonNode value = object.path(name);
          String text = value.isTextual() ? value.textValue() : "";
          return isFloats(value) || (text.contains(".") && Vectors.isArrayText(text));
        })
        .toList();
  }

  /** The warnings about what has a name of vectors and still becomes metadata. */
  private static Stream<String> unread(
      ObjectNode values, List<String> paths, ImportOptions options) {
    Stream<String> inner =
        paths.stream()
            .filter(path -> {
              List<String> steps = List.of(path.split("[.\\[]", -1));
              return options.shape().mayBeDefault(steps.getFirst())
                  && (FieldNames.usualVector(steps, options).isPresent()
                      || steps.contains("vector"));
            });
    Stream<String> texts =
        FieldNames.usualVector(FieldNames.of(values), options).stream()
            .filter(name -> Vectors.mayBeEncoded(values.path(name).asText()));
    return Stream.concat(inner, texts).limit(1).map(OtherVectors::notTaken);
  }

  /** The names of the fields; the text may be among those of the metadata. */
  static List<String> fields(ObjectNode object, ImportOptions options) {
    List<String> fields = new ArrayList<>(FieldNames.of(object));
    Metadata.OBJECTS.forEach(name -> fields.addAll(FieldNames.of(object.path(name))));
    options
        .metadataField()
        .flatMap(path -> new NestedField(path).get(object))
        .ifPresent(inner -> fields.addAll(FieldNames.of(inner)));
    options
        .textField()
        .filter(path -> path.contains(".") && new NestedField(path).get(object).isPresent())
        .ifPresent(fields::add);
    return fields;
  }

  static boolean isVector(JsonNode json) {
    return json.isArray() && json.size() > 1 && json.get(0).isNumber();
  }

  private static boolean isFloats(JsonNode json) {
    return isVector(json) && json.valueStream().anyMatch(JsonNode::isFloatingPointNumber);
  }
}
