package io.vecraft.index.metadata;

import io.vecraft.index.filter.FieldPath;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a patch writes or removes: {@code a.b}, {@code a[0].b}, {@code a[].b}. In a key, a dot, a
 * backslash and an opening bracket have a backslash before them, and {@code \e} is the empty key.
 * The journal has the text form, so what a text means never changes.
 *
 * @param steps 1 to {@value FieldPath#KEYS_MAX}; the first is a key
 */
public record MetadataPath(List<Step> steps) {
  private static final Pattern ELEMENT = Pattern.compile("\\[([0-9]{0,9})]");
  private static final int INDEX_MAX = 999_999_999;

  /** A step from a value to what it contains. */
  public sealed interface Step {}

  /** The value of a key of an object. */
  public record Key(String name) implements Step {}

  /** One element of an array, from 0. */
  public record Index(int position) implements Step {
    public Index {
      if (position < 0 || position > INDEX_MAX) {
        throw new IllegalArgumentException(
            "an index is 0 to %d, not %d".formatted(INDEX_MAX, position));
      }
    }
  }

  /** Each element of an array. */
  public record Each() implements Step {}

  public MetadataPath {
    steps = List.copyOf(steps);
    if (steps.isEmpty() || steps.size() > FieldPath.KEYS_MAX) {
      throw new IllegalArgumentException(
          "a path has 1 to %d steps, not %d".formatted(FieldPath.KEYS_MAX, steps.size()));
    }
    if (!(steps.getFirst() instanceof Key)) {
      throw new IllegalArgumentException("a path begins with a key");
    }
  }

  /**
   * Reads the text form.
   *
   * @throws IllegalArgumentException says what is wrong with it
   */
  public static MetadataPath parse(String text) {
    var steps = new ArrayList<Step>();
    Matcher element = ELEMENT.matcher(text);
    for (int at = 0; ; at++) {
      at = key(text, at, steps);
      while (element.region(at, text.length()).lookingAt()) {
        String digits = element.group(1);
        steps.add(digits.isEmpty() ? new Each() : new Index(Integer.parseInt(digits)));
        at = element.end();
      }
      if (at == text.length()) {
        return new MetadataPath(steps);
      }
      if (text.charAt(at) != '.') {
        throw new IllegalArgumentException(
            "elements in a path are written as a[0].b or a[].b, a bracket in a key as \\[");
      }
    }
  }

  /** Adds the key that begins at {@code from}; returns where it ends. */
  private static int key(String text, int from, List<Step> steps) {
    if (text.startsWith("\\e", from)) {
      steps.add(new Key(""));
      return from + 2;
    }
    var key = new StringBuilder();
    int at = from;
    for (; at < text.length() && ".[".indexOf(text.charAt(at)) < 0; at++) {
      if (text.charAt(at) == '\\') {
        at++;
        if (at == text.length() || ".[\\".indexOf(text.charAt(at)) < 0) {
          throw new IllegalArgumentException(
              "a backslash in a path is written as two, a literal dot as \\.");
        }
      }
      key.append(text.charAt(at));
    }
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the path has an empty key; write that as \\e");
    }
    steps.add(new Key(key.toString()));
    return at;
  }

  /** Whether it may lead to several values. */
  public boolean hasEach() {
    return steps.contains(new Each());
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    for (Step step : steps) {
      switch (step) {
        case Key(String name) ->
            text.append(text.isEmpty() ? "" : ".")
                .append(name.isEmpty() ? "\\e" : name.replaceAll("[.\\[\\\\]", "\\\\$0"));
        case Index(int position) -> text.append('[').append(position).append(']');
        case Each() -> text.append("[]");
      }
    }
    return text.toString();
  }
}
