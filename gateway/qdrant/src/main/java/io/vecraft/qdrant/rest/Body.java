package io.vecraft.qdrant.rest;

import com.google.protobuf.Message;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.qdrant.QdrantErrors;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One JSON body while it is read. Every reader begins on the first token of its value and ends on
 * the last one. For one thread.
 */
final class Body {
  static final long UINT32_MAX = 0xffff_ffffL;

  /** A value of two bytes becomes objects of a hundred, so the body's limit bounds no memory. */
  static final int VALUES_MAX = 2_000_000;

  /** What the message of a value adds to it; reserved for so many at a time. */
  private static final long VALUE_BYTES = 64;

  private static final int VALUES_RESERVED = 1_024;
  private static final int UNKNOWN_NAMES_MAX = 100;

  private final JsonIn json;
  private final Bodies bodies;
  private final Forms forms;
  private final BiConsumer<String, String> ignored;
  private final Set<String> unknown = new HashSet<>();
  private @Nullable Bound bound;
  private int values;

  /** A limit on the bytes of the value that is being read. */
  private record Bound(Limit limit, int end, String path) {}

  private Body(JsonIn json, Bodies bodies, Forms forms, BiConsumer<String, String> ignored) {
    this.ignored = ignored;
    this.json = json;
    this.bodies = bodies;
    this.forms = forms;
  }

  /** Reads a whole body. */
  static <T> T read(
      byte[] bytes,
      Bodies bodies,
      Forms forms,
      BiConsumer<String, String> ignored,
      Function<Body, T> reader) {
    try (JsonIn json = bodies.open(bytes)) {
      T value = reader.apply(new Body(json, bodies, forms, ignored));
      json.end();
      return value;
    }
  }

  /** Reads a value again that was taken from this body at that path. */
  <T> T again(byte[] value, String path, Function<Body, T> reader) {
    try {
      return read(
          value,
          bodies,
          forms,
          (field, why) -> ignored.accept(Checks.under(path, field), why),
          reader);
    } catch (VecraftException e) {
      throw e.under(path);
    }
  }

  JsonIn json() {
    return json;
  }

  Forms forms() {
    return forms;
  }

  /** A message of the same type as the prototype. */
  @SuppressWarnings("unchecked") // Forms has a reader for each type under that type's descriptor.
  <M extends Message> M message(M prototype) {
    return (M) forms.reader(prototype).apply(this);
  }

  /** Enters an object and goes to the value of its first key; false if it is empty. */
  boolean firstKey() {
    json.openObject();
    return nextKey();
  }

  /** Goes to the value of the next key; false at the end of the object. */
  boolean nextKey() {
    checkBound();
    if (!json.name()) {
      return false;
    }
    json.value();
    return true;
  }

  /** As {@link #firstKey}, but a field that is null counts as absent. */
  boolean firstField() {
    json.openObject();
    return nextField();
  }

  boolean nextField() {
    while (nextKey()) {
      if (!json.isNull()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Skips the value of an unknown field, as Qdrant does, and warns once of each name. A filter
   * refuses it, because it would select other points without that field.
   */
  void skipUnknown(Collection<String> known) {
    String names = "known are " + String.join(", ", known);
    if (bound != null && bound.limit == Limit.FILTER_BYTES) {
      throw json.error(
          ErrorCode.UNKNOWN_FIELD,
          "unknown or unsupported field \"%s\"; %s".formatted(JsonIn.shown(name()), names));
    }
    if (unknown.size() < UNKNOWN_NAMES_MAX && unknown.add(name())) {
      ignored.accept(json.path(), "the field is unknown and was ignored; " + names);
    }
    json.raw();
  }

  /** As {@link #firstField}, but goes to the first field that has one of these names. */
  boolean firstField(Collection<String> known) {
    boolean any = firstField();
    while (any && !known.contains(name())) {
      skipUnknown(known);
      any = nextField();
    }
    return any;
  }

  /** The name of the field whose value is read. */
  String name() {
    return json.currentName();
  }

  /** Runs the reader for each element of an array. */
  void each(Runnable reader) {
    json.array();
    while (json.element()) {
      checkBound();
      reader.run();
    }
  }

  /** The same for the numbers of a vector, which become no objects. */
  void eachNumber(Runnable reader) {
    json.array();
    while (json.element()) {
      reader.run();
    }
  }

  /** The items of a request; too many are refused before they fill the memory. */
  <T> List<T> items(Supplier<T> reader) {
    String path = json.path();
    var items = new ArrayList<T>();
    each(() -> {
      items.add(reader.get());
      bodies.bounded(json, Limit.BATCH_ITEMS, items.size(), path);
    });
    return items;
  }

  /** Reads a value whose JSON is within a limit of bytes. An enclosing limit holds instead. */
  <T> T within(Limit limit, Supplier<T> reader) {
    if (bound != null) {
      return reader.get();
    }
    bound = new Bound(limit, json.offset() + limits().getInt(limit), json.path());
    T value = reader.get();
    bound = null;
    return value;
  }

  private void checkBound() {
    if (++values % VALUES_RESERVED == 0) {
      CurrentRequest.reserve(VALUE_BYTES * VALUES_RESERVED);
    }
    if (values > VALUES_MAX) {
      throw json.error(
          ErrorCode.LIMIT_EXCEEDED,
          "a body has at most %d values apart from the numbers of vectors; send smaller batches"
              .formatted(VALUES_MAX));
    }
    Bound now = bound;
    if (now != null && json.offset() > now.end) {
      throw limits().exceeded(now.limit, "more than " + limits().get(now.limit), now.path);
    }
  }

  float[] dense() {
    return json.floats(
        limits().getInt(Limit.DIMENSION),
        (n, path) -> limits().exceeded(Limit.DIMENSION, Integer.toString(n), path));
  }

  /** A whole number up to 2^64 - 1, as the bits of a long. */
  long unsigned() {
    if (json.isNumber()) {
      Number number = json.anyNumber();
      boolean fits =
          number instanceof BigInteger big
              ? big.signum() > 0 && big.bitLength() == Long.SIZE
              : !(number instanceof Double) && number.longValue() >= 0;
      if (fits) {
        return number.longValue();
      }
    }
    throw json.wrongType("a whole number from 0 to 2^64 - 1");
  }

  private Limits limits() {
    return bodies.checks().limits();
  }

  /** An error about the value that is read. */
  VecraftException invalid(String message) {
    return json.error(ErrorCode.INVALID_ARGUMENT, message);
  }

  /** Refuses the field whose value is read. */
  VecraftException unsupported() {
    return QdrantErrors.unsupported(json.path());
  }
}
