package io.vecraft.qdrant;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.index.metadata.MetadataPath.Each;
import io.vecraft.index.metadata.MetadataPath.Index;
import io.vecraft.index.metadata.MetadataPath.Key;
import io.vecraft.index.metadata.MetadataPath.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A place in a payload, in Qdrant's syntax: {@code a.b}, {@code a[].b}, {@code a[0]}, {@code
 * "a.b"}.
 *
 * @param steps the first is a key
 */
record PayloadPath(List<Step> steps) {
  private static final Pattern KEY = Pattern.compile("\"([^\"]*)\"|([^.\\[\\]\"]+)");
  private static final Pattern BRACKETS = Pattern.compile("\\[([0-9]{0,9})]");
  private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_-]+");

  static PayloadPath parse(String text, String field) {
    var steps = new ArrayList<Step>();
    Matcher key = KEY.matcher(text);
    Matcher brackets = BRACKETS.matcher(text);
    int at = 0;
    while (key.region(at, text.length()).lookingAt()) {
      steps.add(new Key(key.group(1) == null ? key.group(2) : key.group(1)));
      at = key.end();
      while (brackets.region(at, text.length()).lookingAt()) {
        String index = brackets.group(1);
        steps.add(index.isEmpty() ? new Each() : new Index(Integer.parseInt(index)));
        at = brackets.end();
      }
      // A nested condition adds a step.
      if (steps.size() >= FieldPath.KEYS_MAX) {
        throw Checks.invalid("a path has fewer than " + FieldPath.KEYS_MAX + " steps", field);
      }
      if (at == text.length()) {
        return new PayloadPath(List.copyOf(steps));
      }
      if (text.charAt(at++) != '.') {
        break;
      }
    }
    throw invalid(text, field);
  }

  private static VecraftException invalid(String text, String field) {
    return Checks.invalid(
        "Invalid json path: '%s'; valid are a.b, a[].b, a[0] and \"a.b\""
            .formatted(JsonIn.shown(text)),
        field);
  }

  /** The path of a field as the engine has it, which must have keys only. */
  static PayloadPath of(String stored) {
    return new PayloadPath(FieldPath.parse(stored).keys().stream().<Step>map(Key::new).toList());
  }

  /** For conditions, order, groups and facets. */
  FieldPath field() {
    var path = new FieldPath(List.of(((Key) steps.getFirst()).name()));
    for (Step step : steps.subList(1, steps.size())) {
      path =
          switch (step) {
            case Key(String name) -> path.key(name);
            case Index(int index) -> path.element(index);
            case Each() -> path.each();
          };
    }
    return path;
  }

  /** For patches. */
  MetadataPath edited() {
    return new MetadataPath(steps);
  }

  /** Whether the engine can index it: it has only keys, none of them empty. */
  boolean isIndexable() {
    return steps.stream().allMatch(step -> step instanceof Key(String name) && !name.isEmpty());
  }

  /** The elements of the array at this path; {@code a} and {@code a[]} mean the same. */
  PayloadPath elements() {
    return steps.getLast() instanceof Each ? this : below(List.of(new Each()));
  }

  PayloadPath below(List<Step> more) {
    return new PayloadPath(Stream.concat(steps.stream(), more.stream()).toList());
  }

  /** One text for all spellings of a path. */
  @Override
  public String toString() {
    var text = new StringBuilder();
    for (Step step : steps) {
      text.append(
          switch (step) {
            case Key(String name) ->
                (text.isEmpty() ? "" : ".")
                    + (PLAIN.matcher(name).matches() ? name : '"' + name + '"');
            case Index(int index) -> "[" + index + "]";
            case Each() -> "[]";
          });
    }
    return text.toString();
  }
}
