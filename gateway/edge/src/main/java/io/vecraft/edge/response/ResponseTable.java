package io.vecraft.edge.response;

import com.fasterxml.jackson.core.io.SerializedString;
import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.json.JsonOut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one object of a response, each defined once. A table writes a {@code T} as JSON in
 * the order of its rows, supplies the values of a gRPC message, and is the source of the object's
 * schema.
 *
 * <p>The methods that define a table change it, and are called only while its class is initialized.
 * That happens for the first response that needs the table, not while the server starts. After that
 * a table is safe for concurrent use.
 */
public final class ResponseTable<T> {
  private final String name;
  private final List<Row<T, ?>> rows = new ArrayList<>();
  private final Map<String, Function<T, Object>> messageFields = new HashMap<>();
  private final Set<String> alwaysPresent = new LinkedHashSet<>();
  private Map<String, Object> keywords = Map.of();
  private Function<T, JsonOut> buffer = _ -> JsonOut.ofAnswer();

  /** When a row is written. */
  private enum Presence {
    ALWAYS,
    /** JSON omits an empty value. */
    UNLESS_EMPTY,
    /** JSON has the value if the condition holds. */
    SHOWN_IF,
    /** There is a value only if the condition holds. */
    EXISTS_IF
  }

  /** A field, or a part whose fields stand in the same object. */
  private static final class Row<T, V> {
    /** Empty for a part. */
    private final SerializedString name;

    private final Format<V> format;
    private final Function<T, V> value;
    private @Nullable ResponseTable<V> part;
    private String inMessage;
    private Presence presence = Presence.ALWAYS;
    private Predicate<T> condition = _ -> true;

    Row(String name, Format<V> format, Function<T, V> value) {
      this.name = new SerializedString(name);
      this.inMessage = name;
      this.format = format;
      this.value = value;
    }

    void write(JsonOut out, T source) {
      if ((presence == Presence.SHOWN_IF || presence == Presence.EXISTS_IF)
          && !condition.test(source)) {
        return;
      }
      V found = value.apply(source);
      if (part != null) {
        part.writeFields(out, found);
      } else if (presence != Presence.UNLESS_EMPTY || !isEmpty(found)) {
        format.write(out.name(name), found);
      }
    }

    void addPlain(Map<String, Object> values, T source) {
      if (presence == Presence.EXISTS_IF && !condition.test(source)) {
        values.put(inMessage, Optional.empty());
      } else if (part != null) {
        Map<String, Object> fields = part.plain(value.apply(source));
        fields.forEach(values::putIfAbsent);
        values.put(inMessage, fields);
      } else {
        values.put(inMessage, format.plain().apply(value.apply(source)));
      }
    }
  }

  /** A table for the schema of that name. */
  ResponseTable(String name) {
    this.name = name;
  }

  /** A table whose schema stands where it is used. */
  ResponseTable() {
    this("");
  }

  /** Adds a field that is always present. A message has it under the same name, or not at all. */
  <V> ResponseTable<T> field(String field, Format<V> format, Function<T, V> value) {
    rows.add(new Row<>(field, format, value));
    return this;
  }

  /** Adds a field that JSON omits while it is 0, false or empty. */
  <V> ResponseTable<T> ifAny(String field, Format<V> format, Function<T, V> value) {
    field(field, format, value).rows.getLast().presence = Presence.UNLESS_EMPTY;
    return this;
  }

  /** Adds a field that may have no value. */
  <V> ResponseTable<T> optional(String field, Format<V> format, Function<T, Optional<V>> value) {
    return field(field, format, source -> value.apply(source).orElseThrow()).ifPresent(value);
  }

  /** Adds a field that always has this text. */
  ResponseTable<T> constant(String field, String text) {
    return field(field, Formats.TEXT.describedAs(Schemas.of("const", text)), _ -> text);
  }

  /** Adds a timestamp, and as {@code time} the moment that it stands for. */
  ResponseTable<T> moment(String field, Function<T, Long> stamp) {
    return field(field, Formats.STAMP, stamp).field("time", Formats.TIME_OF_STAMP, stamp);
  }

  /** Adds the fields of another table. A message may have them in the field {@link #inMessage}. */
  <Q> ResponseTable<T> include(ResponseTable<Q> part, Function<T, Q> value) {
    var row = new Row<>("", Formats.object(part), value);
    row.part = part;
    rows.add(row);
    return this;
  }

  <Q> ResponseTable<T> includeIfAny(ResponseTable<Q> part, Function<T, Optional<Q>> value) {
    return include(part, source -> value.apply(source).orElseThrow()).ifPresent(value);
  }

  /** Adds a field that only messages have; its value is {@link Format#plain plain}. */
  ResponseTable<T> messageField(String field, Function<T, Object> value) {
    messageFields.put(field, value);
    return this;
  }

  /** Omits the last row from JSON unless the condition holds. A message always gets its value. */
  ResponseTable<T> when(Predicate<T> condition) {
    rows.getLast().presence = Presence.SHOWN_IF;
    rows.getLast().condition = condition;
    return this;
  }

  private <V> ResponseTable<T> ifPresent(Function<T, Optional<V>> value) {
    when(source -> value.apply(source).isPresent()).rows.getLast().presence = Presence.EXISTS_IF;
    return this;
  }

  /** Gives the last row another name in messages. */
  ResponseTable<T> inMessage(String field) {
    rows.getLast().inMessage = field;
    return this;
  }

  /** Documents that the conditions of these fields always hold in this object. */
  ResponseTable<T> always(String... fields) {
    alwaysPresent.addAll(List.of(fields));
    return this;
  }

  /** Describes the object as a whole. */
  ResponseTable<T> about(String description) {
    return keyword("description", description);
  }

  ResponseTable<T> keyword(String keyword, Object value) {
    keywords = Schemas.with(keywords, keyword, value);
    return this;
  }

  /** Chooses the buffer into which {@link #json} writes. */
  ResponseTable<T> buffer(Function<T, JsonOut> chosen) {
    buffer = chosen;
    return this;
  }

  /** The name of its schema in the OpenAPI document; empty if it has none. */
  public String name() {
    return name;
  }

  /** Writes the object; returns {@code out}. */
  public JsonOut write(JsonOut out, T source) {
    writeFields(out.object(), source);
    return out.endObject();
  }

  public JsonOut json(T source) {
    return write(buffer.apply(source), source);
  }

  private void writeFields(JsonOut out, T source) {
    for (int i = 0; i < rows.size(); i++) {
      rows.get(i).write(out, source);
    }
  }

  /**
   * The {@link Format#plain plain} values by their names in messages. A field without a value is an
   * empty {@code Optional}.
   */
  public Map<String, Object> plain(T source) {
    var values = new HashMap<String, Object>();
    rows.forEach(row -> row.addPlain(values, source));
    messageFields.forEach((field, value) -> values.put(field, value.apply(source)));
    return values;
  }

  /** Its JSON Schema. Of several rows with one name, the first describes the field. */
  public Map<String, Object> schema() {
    var properties = new LinkedHashMap<String, Object>();
    var required = new LinkedHashSet<String>();
    describe(properties, required);
    Map<String, Object> schema = Schemas.with(keywords, "type", "object", "properties", properties);
    return Schemas.with(schema, "required", List.copyOf(required), "additionalProperties", false);
  }

  private void describe(Map<String, Object> properties, Set<String> required) {
    for (Row<T, ?> row : rows) {
      Set<String> present = row.presence == Presence.ALWAYS ? required : new HashSet<>();
      if (row.part != null) {
        row.part.describe(properties, present);
      } else {
        properties.putIfAbsent(row.name.getValue(), row.format.schema());
        present.add(row.name.getValue());
      }
    }
    required.addAll(alwaysPresent);
  }

  private static boolean isEmpty(Object value) {
    return switch (value) {
      case String text -> text.isEmpty();
      case Collection<?> list -> list.isEmpty();
      case Map<?, ?> map -> map.isEmpty();
      case Number number -> number.longValue() == 0;
      default -> value.equals(false);
    };
  }
}
