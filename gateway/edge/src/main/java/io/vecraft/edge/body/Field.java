package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One row of a {@link Table}.
 *
 * @param description for the OpenAPI document and the reference page
 * @param changeable whether a change may have it
 * @param binding how its value gets into the parameters
 */
public record Field<P>(String name, String description, boolean changeable, Binding<P> binding) {

  /** The table of its fields, if it is an object that fills the same parameters. */
  public Optional<Table<P>> nested() {
    return binding instanceof Nested<P> nested ? Optional.of(nested.table()) : Optional.empty();
  }

  /** Its default as a body would have it, whichever layer applies it. */
  public Optional<Object> byDefault() {
    return binding instanceof Value<P, ?> value
        ? Optional.ofNullable(value.type().schema().get("default"))
        : Optional.empty();
  }

  /** Its JSON Schema, with its description; empty where a change refuses the field. */
  public Map<String, Object> schema() {
    return switch (binding) {
      case Value<P, ?> value -> described(value.type().schema());
      case Nested<P> nested -> described(Schemas.ref(nested.table()));
      case Custom<P> custom -> described(custom.schema());
      case Fixed<P> _ -> Map.of();
    };
  }

  private Map<String, Object> described(Map<String, Object> schema) {
    return Schemas.with(schema, "description", description);
  }

  /** Reads the value that the reader stands on into the parameters. */
  @FunctionalInterface
  interface Reader<P> {
    void read(JsonIn in, Bodies bodies, P params);
  }

  /** The kinds of rows. */
  sealed interface Binding<P> extends Reader<P> {}

  /** A value that is checked by its type and given to a setter. */
  record Value<P, V>(Type<V> type, BiConsumer<P, V> setter) implements Binding<P> {
    @Override
    public void read(JsonIn in, Bodies bodies, P params) {
      setter.accept(params, type.json().read(in, bodies));
    }

    /** Sets a value of a gRPC message. */
    void set(Object value, Checks checks, String path, P params) {
      setter.accept(params, type.plain().orElseThrow().checked(value, checks, path));
    }

    void setDefault(P params) {
      setter.accept(params, type.absent().orElseThrow());
    }

    Value<P, V> withoutDefault() {
      return new Value<>(type.withoutDefault(), setter);
    }

    <Q> Value<Q, V> within(Function<Q, P> part) {
      return new Value<>(type, (whole, value) -> setter.accept(part.apply(whole), value));
    }
  }

  /** An object whose fields fill the same parameters. */
  record Nested<P>(Table<P> table) implements Binding<P> {
    @Override
    public void read(JsonIn in, Bodies bodies, P params) {
      table.readFields(in, bodies, params);
    }
  }

  /** A value whose reading depends on the fields before it. */
  record Custom<P>(Map<String, Object> schema, Reader<P> reader) implements Binding<P> {
    @Override
    public void read(JsonIn in, Bodies bodies, P params) {
      reader.read(in, bodies, params);
    }
  }

  /** In a change, what cannot change: it is refused as such, not as an unknown field. */
  record Fixed<P>() implements Binding<P> {
    @Override
    public void read(JsonIn in, Bodies bodies, P params) {
      throw Checks.invalid("cannot be changed after the collection was made", in.path());
    }
  }
}
