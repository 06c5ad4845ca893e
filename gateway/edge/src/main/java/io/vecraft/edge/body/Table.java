package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.Fields;
import io.vecraft.edge.json.JsonIn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The fields of one object of a request, each defined once. A table reads the object into
 * parameters of type {@code P}, checks gRPC messages through {@link MessageFields}, and is the
 * source of the object's schema in the OpenAPI document and of its part of docs/reference/rest.md.
 *
 * <p>Immutable: the methods that define a table return a new one. A table in the class of its
 * parameters is built by the first request that needs it, not while the server starts.
 */
public final class Table<P> {
  private final String name;
  private final List<Field<P>> fields;
  private final List<Need> needs;
  private final Map<String, Object> keywords;
  private final Fields names;
  private final List<Field.Value<P, ?>> defaults = new ArrayList<>();

  /**
   * A required field.
   *
   * @param message the error without it; empty if a later check refuses that
   */
  private record Need(int position, Optional<String> message) {}

  /** A table without fields, for the schema of that name. */
  Table(String name) {
    this(name, List.of(), List.of(), Map.of());
  }

  private Table(
      String name, List<Field<P>> fields, List<Need> needs, Map<String, Object> keywords) {
    this.name = name;
    this.fields = fields;
    this.needs = needs;
    this.keywords = keywords;
    var all = new String[fields.size()];
    for (int i = 0; i < all.length; i++) {
      Field<P> field = fields.get(i);
      all[i] = field.name();
      if (field.binding() instanceof Field.Value<P, ?> value && value.type().absent().isPresent()) {
        defaults.add(value);
      } else if (field.binding() instanceof Field.Nested<P> nested) {
        defaults.addAll(nested.table().defaults);
      }
    }
    this.names = Fields.of(all);
  }

  /** Adds a field. Its setter gets checked values, and first the type's default if there is one. */
  <V> Table<P> field(String field, Type<V> type, BiConsumer<P, V> setter, String description) {
    return add(new Field<>(field, description, false, new Field.Value<>(type, setter)));
  }

  /** Adds an object whose fields fill the same parameters; it can change if one of them can. */
  Table<P> object(String field, Table<P> table, String description) {
    boolean changeable = table.fields.stream().anyMatch(Field::changeable);
    return add(new Field<>(field, description, changeable, new Field.Nested<>(table)));
  }

  /** Adds an object of that table, whose reading depends on the fields before it. */
  Table<P> custom(String field, Table<?> table, Field.Reader<P> reader, String description) {
    return custom(field, Schemas.ref(table), reader, description);
  }

  /** Adds a value of that schema, whose reading depends on the parameters. */
  Table<P> custom(
      String field, Map<String, Object> schema, Field.Reader<P> reader, String description) {
    return add(new Field<>(field, description, false, new Field.Custom<>(schema, reader)));
  }

  /**
   * Adds fields of a table that fills a part of the parameters.
   *
   * @param wanted their names; none for all that this table does not have yet
   */
  <Q> Table<P> take(Table<Q> other, Function<P, Q> part, String... wanted) {
    Table<P> table = this;
    for (String field : wanted.length == 0 ? other.names.names() : List.of(wanted)) {
      if (!names.names().contains(field)) {
        Field<Q> row = other.fields.get(other.position(field));
        Field.Binding<P> binding = ((Field.Value<Q, ?>) row.binding()).within(part);
        table = table.add(new Field<>(field, row.description(), row.changeable(), binding));
      }
    }
    return table;
  }

  /** Adds all fields but some of a table that fills a part of the parameters. */
  <Q> Table<P> takeAllBut(Table<Q> other, Function<P, Q> part, String... unwanted) {
    var wanted = new ArrayList<>(other.names.names());
    wanted.removeAll(List.of(unwanted));
    return take(other, part, wanted.toArray(String[]::new));
  }

  private Table<P> add(Field<P> field) {
    if (names.names().contains(field.name())) {
      throw new IllegalArgumentException(name + " has " + field.name() + " twice");
    }
    return new Table<>(name, appended(fields, field), needs, keywords);
  }

  /** The same without a field, which can then be added in another form. It must have no needs. */
  Table<P> without(String field) {
    assert needs.isEmpty() : name + " names fields by their positions";
    return new Table<>(
        name, fields.stream().filter(row -> !row.name().equals(field)).toList(), needs, keywords);
  }

  /** Lets the field that was added last be changed. */
  Table<P> changeable() {
    Field<P> last = fields.getLast();
    var marked = new Field<>(last.name(), last.description(), true, last.binding());
    return new Table<>(
        name, appended(fields.subList(0, fields.size() - 1), marked), needs, keywords);
  }

  /** Refuses an object without the field. Fields are missed in the order of these calls. */
  Table<P> needs(String field, String message) {
    return need(field, Optional.of(message));
  }

  Table<P> needs(String field) {
    return needs(field, "needed");
  }

  /** Says that the field is required, where the check of its value also refuses its absence. */
  Table<P> needsByLaterCheck(String field) {
    return need(field, Optional.empty());
  }

  private Table<P> need(String field, Optional<String> message) {
    return new Table<>(name, fields, appended(needs, new Need(position(field), message)), keywords);
  }

  /** Describes the object as a whole. */
  Table<P> about(String description) {
    return keyword("description", description);
  }

  Table<P> example(String json) {
    return rule("example", json);
  }

  /** Documents that exactly one of these fields is needed; whoever uses the values checks it. */
  Table<P> oneOf(String... alternatives) {
    return keyword(
        "oneOf", Arrays.stream(alternatives).map(a -> Schemas.of("required", List.of(a))).toList());
  }

  /** Documents another rule about several fields, as a keyword of JSON Schema. */
  Table<P> rule(String keyword, String json) {
    return keyword(keyword, new Schemas.Json(json));
  }

  private Table<P> keyword(String keyword, Object value) {
    return new Table<>(name, fields, needs, Schemas.with(keywords, keyword, value));
  }

  /** The same under another name, for an object with further fields. */
  Table<P> extended(String schema) {
    return new Table<>(schema, fields, needs, keywords);
  }

  /** The table of a change: without defaults and needs, and refusing what is not changeable. */
  Table<P> changes(String schema) {
    var table = new Table<P>(schema);
    for (Field<P> field : fields) {
      Field.Binding<P> binding = field.binding();
      if (!field.changeable()) {
        binding = new Field.Fixed<>();
      } else if (binding instanceof Field.Value<P, ?> value) {
        binding = value.withoutDefault();
      } else if (binding instanceof Field.Nested<P> nested) {
        binding = new Field.Nested<>(nested.table().changes(nested.table().name + "Change"));
      }
      table =
          table.add(new Field<>(field.name(), field.description(), field.changeable(), binding));
    }
    return table;
  }

  /** The name of its schema in the OpenAPI document. */
  public String name() {
    return name;
  }

  public List<Field<P>> fields() {
    return fields;
  }

  /** The names of the fields that must be there. */
  List<String> required() {
    return needs.stream().map(need -> fields.get(need.position()).name()).toList();
  }

  /** What its schema has beside the fields. */
  Map<String, Object> keywords() {
    return keywords;
  }

  /** Checks a number, text or boolean that did not come as JSON, and sets it. */
  public void set(String field, Object value, Checks checks, P params) {
    ((Field.Value<P, ?>) fields.get(position(field)).binding()).set(value, checks, field, params);
  }

  /** Reads the object that the reader stands on; returns {@code params}. */
  P read(JsonIn in, Bodies bodies, P params) {
    setDefaults(params);
    readFields(in, bodies, params);
    return params;
  }

  void setDefaults(P params) {
    for (int i = 0; i < defaults.size(); i++) {
      defaults.get(i).setDefault(params);
    }
  }

  void readFields(JsonIn in, Bodies bodies, P params) {
    long seen = 0;
    in.object(names);
    for (int position = in.field(); position >= 0; position = in.field()) {
      seen |= 1L << position;
      fields.get(position).binding().read(in, bodies, params);
    }
    for (int i = 0; i < needs.size(); i++) {
      Need need = needs.get(i);
      if ((seen & (1L << need.position())) == 0 && need.message().isPresent()) {
        String path = Checks.under(in.path(), fields.get(need.position()).name());
        throw Checks.invalid(need.message().get(), path);
      }
    }
  }

  private int position(String field) {
    int position = names.indexOf(field);
    if (position < 0) {
      throw new IllegalArgumentException(name + " has no field " + field);
    }
    return position;
  }

  private static <T> List<T> appended(List<T> list, T last) {
    var all = new ArrayList<>(list);
    all.add(last);
    return List.copyOf(all);
  }
}
