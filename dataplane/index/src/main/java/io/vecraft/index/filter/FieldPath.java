package io.vecraft.index.filter;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keys from the outside in; {@code a.b} walks objects. In text a dot separates keys, {@code \.} is
 * a literal dot and {@code \\} a literal backslash. Filters have two escapes more, see {@link
 * #inFilter}.
 *
 * @param keys 1 to {@value #KEYS_MAX} keys
 * @param steps into arrays, in their order. Only conditions, facets, order and groups take them; no
 *     declared field has any
 */
public record FieldPath(List<String> keys, List<Step> steps) {
  /** The longest path; metadata nests no deeper. */
  public static final int KEYS_MAX = 32;

  private static final Pattern STEP = Pattern.compile("\\[([0-9]{0,9})]");

  /**
   * A step into an array; any other value ends the path.
   *
   * @param after so many keys precede it
   * @param index of the element, or {@link #EACH}
   */
  public record Step(int after, int index) {
    public static final int EACH = -1;

    /** Reads {@code []} or {@code [0]}. */
    static Step parse(int after, String text) {
      Matcher step = STEP.matcher(text);
      if (!step.matches()) {
        throw new IllegalArgumentException(
            "a step into an array has nothing or up to 9 digits between its brackets");
      }
      return new Step(after, step.group(1).isEmpty() ? EACH : Integer.parseInt(step.group(1)));
    }
  }

  /** A path through objects only. */
  public FieldPath(List<String> keys) {
    this(keys, List.of());
  }

  public FieldPath {
    keys = List.copyOf(keys);
    steps = List.copyOf(steps);
    if (keys.isEmpty() || keys.size() > KEYS_MAX) {
      throw new IllegalArgumentException(
          "a field path has 1 to " + KEYS_MAX + " keys, not " + keys.size());
    }
    if (steps.size() > KEYS_MAX) {
      throw new IllegalArgumentException(
          "a field path has at most " + KEYS_MAX + " steps into arrays, not " + steps.size());
    }
    int after = 1;
    for (Step step : steps) {
      if (step.after < after || step.after > keys.size() || step.index < Step.EACH) {
        throw new IllegalArgumentException("a step into an array does not fit its path");
      }
      after = step.after;
    }
  }

  /**
   * The paths that a text field of this name reads: itself, and then, if it has keys that end in
   * {@code []}, the path through the elements of those arrays.
   */
  public List<FieldPath> asTextField() {
    var plain = new ArrayList<String>();
    var each = new ArrayList<Step>();
    for (String key : keys) {
      int end = key.length();
      for (; key.startsWith("[]", end - 2) && each.size() < KEYS_MAX; end -= 2) {
        each.add(new Step(plain.size() + 1, Step.EACH));
      }
      plain.add(key.substring(0, end));
    }
    return each.isEmpty() ? List.of(this) : List.of(this, new FieldPath(plain, each));
  }

  /** The path of the first array that it steps into, or itself. */
  public FieldPath beforeSteps() {
    return steps.isEmpty() ? this : new FieldPath(keys.subList(0, steps.getFirst().after));
  }

  /** This path, continued by a key. */
  public FieldPath key(String key) {
    return new FieldPath(Stream.concat(keys.stream(), Stream.of(key)).toList(), steps);
  }

  /** This path, continued by another. */
  public FieldPath then(FieldPath rest) {
    Stream<Step> later = rest.steps.stream().map(s -> new Step(keys.size() + s.after, s.index));
    return new FieldPath(
        Stream.concat(keys.stream(), rest.keys.stream()).toList(),
        Stream.concat(steps.stream(), later).toList());
  }

  /** This path, continued to each element of an array. */
  public FieldPath each() {
    return element(Step.EACH);
  }

  /** This path, continued to one element of an array. */
  public FieldPath element(int index) {
    var step = new Step(keys.size(), index);
    return new FieldPath(keys, Stream.concat(steps.stream(), Stream.of(step)).toList());
  }

  /**
   * Reads the text form, as schemas have it.
   *
   * @throws IllegalArgumentException when a key is empty, there are too many, or a backslash is
   *     followed by anything but a dot or a backslash
   */
  public static FieldPath parse(String text) {
    return parse(text, "");
  }

  /**
   * Reads the name of a field in a filter, which reaches every key that metadata can have: {@code
   * \$} is a dollar sign, which may then stand first, {@code \e} an empty key in a path, and an
   * empty name the empty key.
   *
   * @throws IllegalArgumentException as {@link #parse}
   */
  public static FieldPath inFilter(String text) {
    return text.isEmpty() ? new FieldPath(List.of("")) : parse(text, "$e");
  }

  /**
   * As {@link #inFilter}, with steps into arrays after a key: {@code \[]} for each element, and
   * {@code \[0]} for the first. Brackets without the backslash are part of a key.
   *
   * @throws IllegalArgumentException as {@link #parse}
   */
  public static FieldPath withSteps(String text) {
    return text.isEmpty() ? inFilter(text) : parse(text, "$e[");
  }

  private static FieldPath parse(String text, String escapes) {
    List<String> keys = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    StringBuilder key = new StringBuilder();
    boolean empty = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\') {
        i++;
        char escaped = i < text.length() ? text.charAt(i) : '\0';
        if (escaped != '.' && escaped != '\\' && escapes.indexOf(escaped) < 0) {
          throw new IllegalArgumentException(
              "a backslash in a field name is written as two, a literal dot as \\.");
        }
        if (escaped == 'e') {
          empty = true;
        } else if (escaped == '[') {
          int end = Math.max(i, text.indexOf(']', i)) + 1;
          steps.add(Step.parse(keys.size() + 1, text.substring(i, end)));
          if (end < text.length() && text.charAt(end) != '.' && !text.startsWith("\\[", end)) {
            throw new IllegalArgumentException("a key after a step into an array needs a dot");
          }
          i = end - 1;
        } else {
          key.append(escaped);
        }
      } else if (c == '.') {
        keys.add(key(key, empty));
        key.setLength(0);
        empty = false;
      } else {
        key.append(c);
      }
    }
    keys.add(key(key, empty));
    return new FieldPath(keys, steps);
  }

  private static String key(StringBuilder key, boolean empty) {
    if (key.isEmpty() != empty) {
      throw new IllegalArgumentException(
          empty ? "\\e in a field name stands for a whole key" : "a field path has an empty key");
    }
    return key.toString();
  }

  /** The text form, with dots and backslashes in keys escaped; different paths differ in it. */
  @Override
  public String toString() {
    var text = new StringBuilder();
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      text.append(i == 0 ? "" : ".");
      text.append(key.isEmpty() ? "\\e" : key.replace("\\", "\\\\").replace(".", "\\."));
      for (Step step : steps) {
        if (step.after == i + 1) {
          text.append(step.index == Step.EACH ? "\\[]" : "\\[" + step.index + "]");
        }
      }
    }
    return text.toString();
  }
}
