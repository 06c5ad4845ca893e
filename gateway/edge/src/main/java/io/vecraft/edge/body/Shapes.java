package io.vecraft.edge.body;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists with a fixed bound, and values that have several forms. */
final class Shapes {
  private Shapes() {}

  /**
   * A list that is refused at its first element beyond the bound.
   *
   * @param noun what an error calls the elements
   */
  static <V> Type<List<V>> list(Type<V> item, int most, String noun) {
    return Type.of(
        array(item.schema(), most),
        (in, bodies) -> {
          var items = new ArrayList<V>();
          each(in, most, noun, () -> items.add(item.json().read(in, bodies)));
          return items;
        });
  }

  /** Refuses an entry of {@link #textsByName}. */
  @FunctionalInterface
  interface EntryCheck {
    void check(String name, String text, Checks checks, String path);
  }

  /** An object of texts in which null, or in a message the empty text, asks to remove an entry. */
  static Type<Map<String, String>> textsByName(
      Map<String, Object> text, int most, EntryCheck entry) {
    Type.Check<Map<?, ?>, Map<String, String>> checked =
        (given, checks, path) -> {
          var entries = new LinkedHashMap<String, String>();
          given.forEach((name, value) -> {
            if (!value.equals("")) {
              entry.check((String) name, (String) value, checks, path + "." + name);
            }
            entries.put((String) name, (String) value);
          });
          return entries;
        };
    Type.Reader<Map<String, String>> json =
        (in, bodies) -> {
          String path = in.path();
          var given = new LinkedHashMap<String, String>();
          Runnable one =
              () -> {
                if (given.put(in.currentName(), in.isNull() ? "" : in.text()) != null) {
                  throw Checks.invalid("the name appears more than once", in.path());
                }
              };
          eachMember(in, most, "entries", one);
          return checked.check(given, bodies.checks(), path);
        };
    return Type.of(byName(anyForm(text, Schemas.of("type", "null")), most), json)
        .inMessages(Map.class, checked::check);
  }

  /** Runs {@code element} on each element of the array that the reader stands on. */
  static void each(JsonIn in, int most, String noun, Runnable element) {
    String path = in.path();
    in.array();
    for (int read = 0; in.element(); read++) {
      if (read == most) {
        throw tooMany(most, noun, path);
      }
      element.run();
    }
  }

  /** Runs {@code member} on each value of the object that the reader stands on. */
  static void eachMember(JsonIn in, int most, String noun, Runnable member) {
    String path = in.path();
    in.openObject();
    for (int read = 0; in.name(); read++) {
      if (read == most) {
        throw tooMany(most, noun, path);
      }
      in.value();
      member.run();
    }
  }

  static VecraftException tooMany(int most, String noun, String path) {
    return new VecraftException(
        ErrorCode.LIMIT_EXCEEDED, "there are more than %d %s".formatted(most, noun), path);
  }

  static Map<String, Object> array(Map<String, Object> items, int most) {
    return Schemas.of("type", "array", "items", items, "maxItems", most);
  }

  /** An object whose names the caller chooses. */
  static Map<String, Object> byName(Map<String, Object> values, int most) {
    return Schemas.of("type", "object", "additionalProperties", values, "maxProperties", most);
  }

  static Map<String, Object> anyForm(Map<?, ?>... forms) {
    return Schemas.of("oneOf", Arrays.asList(forms));
  }
}
