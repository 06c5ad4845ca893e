package io.vecraft.edge.response;

import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.json.JsonOut;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The values of a field of a response: how they are written and described. {@link Formats} has the
 * common ones.
 *
 * @param schema its JSON Schema
 * @param json writes a value
 * @param plain the value for a gRPC message: a number, a text, a flag, the bytes of a JSON object,
 *     a list of plain values, or a map of them for an object
 */
public record Format<V>(
    Map<String, Object> schema, BiConsumer<JsonOut, V> json, Function<V, Object> plain) {

  /** A format whose values are plain. */
  static <V> Format<V> of(Map<String, Object> schema, BiConsumer<JsonOut, V> json) {
    return new Format<>(schema, json, value -> value);
  }

  public void write(JsonOut out, V value) {
    json.accept(out, value);
  }

  Format<V> about(String description) {
    return with("description", description);
  }

  /** With further keywords of JSON Schema, each followed by its value. */
  Format<V> with(Object... keywords) {
    return describedAs(Schemas.with(schema, keywords));
  }

  /** With its schema under a name in the OpenAPI document. */
  Format<V> named(String name) {
    return describedAs(Schemas.ref(new Schemas.Named(name, schema)));
  }

  /** With the schema of that name in openapi-source.json. */
  Format<V> as(String name) {
    return describedAs(Schemas.ref(name));
  }

  Format<V> describedAs(Map<String, Object> other) {
    return new Format<>(other, json, plain);
  }

  /** With another plain value, which gRPC converts by hand because there may be many of them. */
  Format<V> plainAs(Function<V, Object> value) {
    return new Format<>(schema, json, value);
  }

  /** The format of values that are converted first. */
  <W> Format<W> from(Function<W, V> converted) {
    return new Format<>(
        schema, (out, value) -> write(out, converted.apply(value)), plain.compose(converted));
  }
}
