package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The values of a field: how they are read, checked and described. {@link Types} has the common
 * ones.
 *
 * @param schema its JSON Schema
 * @param json reads and checks a value of a body
 * @param plain checks a value of a gRPC message; empty where messages have another form of it
 * @param absent what the setter gets when a request lacks the field
 */
record Type<V>(
    Map<String, Object> schema, Reader<V> json, Optional<Plain<?, V>> plain, Optional<V> absent) {

  /** Reads the value that the reader stands on. */
  @FunctionalInterface
  interface Reader<V> {
    V read(JsonIn in, Bodies bodies);
  }

  /** Returns a good value; its errors are about {@code path}. */
  @FunctionalInterface
  interface Check<T, V> {
    V check(T value, Checks checks, String path);
  }

  /** The check of values of one class. */
  record Plain<T, V>(Class<T> kind, Check<T, V> check) {
    V checked(Object value, Checks checks, String path) {
      return check.check(kind.cast(value), checks, path);
    }
  }

  static <V> Type<V> of(Map<String, Object> schema, Reader<V> json) {
    return new Type<>(schema, json, Optional.empty(), Optional.empty());
  }

  /** A text with the same check in bodies and messages. */
  static <V> Type<V> ofText(Map<String, Object> schema, Check<String, V> check) {
    Type<V> type = of(schema, (in, bodies) -> check.check(in.text(), bodies.checks(), in.path()));
    return type.inMessages(String.class, check);
  }

  <T> Type<V> inMessages(Class<T> kind, Check<T, V> check) {
    Plain<?, V> checked = new Plain<>(kind, check);
    return new Type<>(schema, json, Optional.of(checked), absent);
  }

  /** With a default that the setter gets. */
  Type<V> orElse(V value) {
    return orElse(value, value);
  }

  /** With a default that the setter gets, and that a body spells as {@code written}. */
  Type<V> orElse(V value, Object written) {
    return new Type<>(documentedDefault(written).schema, json, plain, Optional.of(value));
  }

  /** With a default that a lower layer applies; the setter is not called for it. */
  Type<V> documentedDefault(Object written) {
    return describedAs(Schemas.with(schema, "default", written));
  }

  Type<V> withoutDefault() {
    var rest = new LinkedHashMap<>(schema);
    rest.remove("default");
    return new Type<>(rest, json, plain, Optional.empty());
  }

  /** With its schema under a name in the OpenAPI document. */
  Type<V> named(String name) {
    return describedAs(Schemas.ref(new Schemas.Named(name, schema)));
  }

  /** With another schema, for values that are checked further after the body is read. */
  Type<V> describedAs(Map<String, Object> other) {
    return new Type<>(other, json, plain, absent);
  }
}
