package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which field of a file's objects holds the default vector. The first value of each field decides,
 * in whichever row it is.
 *
 * @param field that is the vector wherever it has a value, besides that of the option
 * @param others what becomes of lists of floats under other names
 * @param isPresent whether any object has a vector
 * @param nested the path of a list of floats that only {@code --vector-field} would reach
 */
record VectorColumns(
    Optional<String> field,
    OtherVectors others,
    boolean isPresent,
    Optional<String> nested,
    List<String> notices) {
  static final VectorColumns UNKNOWN =
      new VectorColumns(Optional.empty(), OtherVectors.NONE, true, Optional.empty(), List.of());

  private static final int FIELDS_MAX = 10_000;

  /** The first object of a file, and the first value of each field of all objects. */
  static final class Sample {
    private final ObjectNode values = JsonNodeFactory.instance.objectNode();
    private final Set<String> settled = new HashSet<>();
    private final ImportOptions options;
    private final NestedField vector;
    private Optional<ObjectNode> first = Optional.empty();
    private boolean hasVector;

    Sample(ImportOptions options) {
      this.options = options;
      vector = new NestedField(options.vectorField());
    }

    void add(ObjectNode object) {
      first = first.or(() -> Optional.of(object));
      hasVector = hasVector || vector.get(object).isPresent();
      object.forEachEntry((name, value) -> {
        if (!settled.contains(name) && !isBlank(value) && values.size() < FIELDS_MAX) {
          offer(name, value);
        }
      });
    }

    /** A bad vector, or a list of whole numbers, gives way to a later value of its field. */
    private void offer(String name, JsonNode value) {
      boolean isVector = isFloats(value) || Vectors.isEncoded(value.asText());
      if (!values.has(name) || isVector || (isVector(value) && !isVector(values.path(name)))) {
        values.set(name, value);
      }
      JsonNode known = values.path(name);
      if (isVector
          || !(known.isArray() || Vectors.mayPrecedeVectors(name, known.asText(), options))) {
        settled.add(name);
      }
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
    Optional<String> usual = usual(sample, options);
    if (sample.hasVector || usual.isPresent()) {
      if (!sample.hasVector) {
        notices.add("The vectors are in field %s.".formatted(usual.get()));
      }
      return new VectorColumns(usual, OtherVectors.NONE, true, Optional.empty(), notices);
    }
    List<String> lists = names(values, VectorColumns::isFloats, options);
    List<String> texts = names(values, VectorColumns::isTextOfFloats, options);
    OtherVectors others =
        sample
            .first
            .map(first ->
                OtherVectors.of(
                    names(first, VectorColumns::isFloats, options),
                    fields(first, options),
                    options))
            .filter(ofFirst -> ofFirst.taken().isPresent())
            .orElseGet(() ->
                OtherVectors.ofDoubtful(
                    lists.isEmpty() ? texts : lists, fields(values, options), options));
    others.notice().ifPresent(notices::add);
    List<String> paths = NestedField.paths(values, VectorColumns::isFloats).toList();
    if (others.taken().isPresent()) {
      String taken = others.taken().get();
      notices.add("The vectors are in field %s.".formatted(taken));
      lists.stream()
          .filter(name -> !name.equals(taken))
          .forEach(name -> notices.add(OtherVectors.notTaken(name)));
    } else if (others.notice().isEmpty()) {
      unread(values, paths, options).forEach(notices::add);
    }
    return new VectorColumns(
        others.taken(),
        others,
        others.taken().isPresent(),
        paths.stream().filter(path -> !values.has(path)).findFirst(),
        notices);
  }

  /** The order of the usual names decides between several of them, not that of the fields. */
  private static Optional<String> usual(Sample sample, ImportOptions options) {
    List<String> names = new ArrayList<>(FieldNames.of(sample.values));
    sample.first.map(FieldNames::of).ifPresent(names::addAll);
    return FieldNames.usualVectorOfObject(names, options)
        .filter(name -> isVector(sample.values.path(name)))
        .or(() ->
            FieldNames.usualVector(names, options)
                .filter(name -> Vectors.isEncoded(sample.values.path(name).asText()))
                .filter(_ -> !OtherVectors.prefersText(fields(sample.values, options), options)));
  }

  private static List<String> names(
      ObjectNode object, Predicate<JsonNode> wanted, ImportOptions options) {
    return FieldNames.of(object).stream()
        .filter(name -> options.shape().mayBeDefault(name) && wanted.test(object.path(name)))
        .toList();
  }

  private static boolean isTextOfFloats(JsonNode json) {
    return json.asText().contains(".") && Vectors.isArrayText(json.asText());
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
