package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A field of a record by its name, or by a path such as {@code body.data[0].embedding}. A field
 * whose name has the dots itself comes first, and names may be in any letter case.
 */
public final class NestedField {
  private static final Pattern STEP = Pattern.compile("[^.\\[\\]]+");
  private static final Pattern INDEX = Pattern.compile("[0-9]{1,9}");

  private final String path;
  private final List<String> steps;

  public NestedField(String path) {
    this.path = path;
    this.steps = STEP.matcher(path).results().map(found -> found.group()).toList();
  }

  /** The column of a table in which the value is. */
  Optional<String> column(Collection<String> columns) {
    return FieldNames.find(columns, path)
        .or(() -> steps.size() > 1 ? FieldNames.find(columns, steps.getFirst()) : Optional.empty());
  }

  /** The field above it, if it is nested. */
  Optional<NestedField> parent() {
    return Optional.of(steps)
        .filter(all -> all.size() > 1)
        .map(all -> new NestedField(String.join(".", all.subList(0, all.size() - 1))));
  }

  /** Empty when it is missing or null. */
  public Optional<JsonNode> get(ObjectNode record) {
    JsonNode value = record;
    for (String step : stepsIn(record)) {
      value = child(value, step);
    }
    return present(value);
  }

  /** Removes it, and the objects that hold nothing else; empty when it is missing or null. */
  public Optional<JsonNode> take(ObjectNode record) {
    return present(take(record, stepsIn(record)));
  }

  private static JsonNode take(JsonNode holder, List<String> steps) {
    JsonNode child = child(holder, steps.getFirst());
    JsonNode value = steps.size() == 1 ? child : take(child, steps.subList(1, steps.size()));
    if (!value.isMissingNode() && (steps.size() == 1 || child.isEmpty())) {
      if (holder instanceof ObjectNode object) {
        key(object, steps.getFirst()).ifPresent(object::remove);
      } else if (holder instanceof ArrayNode array && array.size() == 1) {
        array.removeAll();
      } else if (holder instanceof ArrayNode array) {
        // The other items keep their positions.
        array.setNull(Integer.parseInt(steps.getFirst()));
      }
    }
    return value;
  }

  private List<String> stepsIn(ObjectNode record) {
    return steps.size() < 2 || key(record, path).isPresent() ? List.of(path) : steps;
  }

  private static JsonNode child(JsonNode holder, String step) {
    if (holder.isArray() && INDEX.matcher(step).matches()) {
      return holder.path(Integer.parseInt(step));
    }
    return holder.path(key(holder, step).orElse(step));
  }

  private static Optional<String> key(JsonNode object, String name) {
    return object.has(name) ? Optional.of(name) : FieldNames.find(FieldNames.of(object), name);
  }

  private static Optional<JsonNode> present(JsonNode value) {
    return value.isNull() || value.isMissingNode() ? Optional.empty() : Optional.of(value);
  }

  /** The paths of the values in an object that pass a test, for messages. */
  public static Stream<String> paths(JsonNode object, Predicate<JsonNode> wanted) {
    return object
        .propertyStream()
        .filter(field -> !INDEX.matcher(field.getKey()).matches())
        .flatMap(field -> paths(field.getKey(), field.getValue(), wanted));
  }

  private static Stream<String> paths(String path, JsonNode value, Predicate<JsonNode> wanted) {
    if (wanted.test(value)) {
      return Stream.of(path);
    }
    return value.isArray() && value.size() == 1
        ? paths(path + "[0]", value.get(0), wanted)
        : paths(value, wanted).map(inner -> path + "." + inner);
  }
}
