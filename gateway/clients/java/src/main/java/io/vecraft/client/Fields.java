package io.vecraft.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Immutable maps whose values may be null.
 *
 * <p>The server compares a repeated request with the first one byte by byte, and {@link Map#of} has
 * another order in each process. So what has no order of its own is sorted.
 */
final class Fields {
  private static final Class<?> UNMODIFIABLE = Collections.unmodifiableMap(Map.of()).getClass();

  private Fields() {}

  static Map<String, @Nullable Object> copy(Map<String, ?> fields) {
    return Collections.unmodifiableMap(new LinkedHashMap<>(inOrder(fields)));
  }

  /** The map, or a sorted copy if its order is not its own. */
  static <K, V> Map<K, V> inOrder(Map<K, V> map) {
    if (map instanceof LinkedHashMap
        || map instanceof SortedMap
        || map.getClass() == UNMODIFIABLE
        || map.size() < 2) {
      return map;
    }
    Map<K, V> sorted = new LinkedHashMap<>();
    map.entrySet().stream()
        .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
        .forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
    return sorted;
  }

  /** The items, or a sorted copy if they are a set without an order. */
  static Iterable<?> inOrder(Iterable<?> items) {
    if (!(items instanceof Set<?> set)
        || set instanceof LinkedHashSet
        || set instanceof SortedSet) {
      return items;
    }
    return set.stream().sorted(Comparator.comparing(String::valueOf)).toList();
  }

  /** The fields with one more, or with another value of it. */
  static Map<String, @Nullable Object> with(
      Map<String, ?> fields, String name, @Nullable Object value) {
    Map<String, @Nullable Object> more = new LinkedHashMap<>(fields);
    more.put(name, value);
    return Collections.unmodifiableMap(more);
  }

  /** The fields, where the object in one of them has one more, or another value of it. */
  static Map<String, @Nullable Object> within(
      Map<String, ?> fields, String name, String key, @Nullable Object value) {
    return with(fields, name, with(object(fields, name), key, value));
  }

  /** The object in a field; empty if there is none. */
  static Map<String, @Nullable Object> object(Map<String, ?> fields, String name) {
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    if (fields.get(name) instanceof Map<?, ?> present) {
      present.forEach((key, value) -> object.put(String.valueOf(key), value));
    }
    return object;
  }

  /** A copy, in the order of the items or sorted. */
  static List<?> list(Collection<?> items) {
    List<@Nullable Object> copy = new ArrayList<>(items.size());
    inOrder(items).forEach(copy::add);
    return Collections.unmodifiableList(copy);
  }

  /** Refuses numbers that no 32-bit float holds. */
  static float[] floats(double[] vector) {
    float[] floats = new float[vector.length];
    for (int i = 0; i < vector.length; i++) {
      floats[i] = (float) vector[i];
      if (!Float.isFinite(floats[i])) {
        throw Failure.invalid("vector[" + i + "]", vector[i] + " is not a finite 32-bit number");
      }
    }
    return floats;
  }
}
