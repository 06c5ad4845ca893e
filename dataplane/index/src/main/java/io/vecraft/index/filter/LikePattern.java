package io.vecraft.index.filter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A pattern of {@code LIKE}: {@code %} is any text, {@code _} one code point, and a backslash makes
 * the next of these three literal.
 *
 * <p>Matching never goes back: the runs between {@code %} are found from left to right, each at its
 * first place. Immutable and safe for many threads.
 */
public final class LikePattern {
  /** The most code points between two {@code %}; it bounds the work for a character of a text. */
  static final int SEARCHED_CHARS_MAX = 1_024;

  /** Stands for no escape character. */
  static final int NO_ESCAPE = -1;

  private static final int ANY_CHAR = -1;
  private static final int ANY_TEXT = -2;

  private final int[] first;
  private final int[] last;
  private final List<Search> between = new ArrayList<>();
  private final boolean anchored;

  /**
   * Compiles a pattern.
   *
   * @throws IllegalArgumentException when a backslash escapes nothing, or a run is too long
   */
  public LikePattern(String pattern) {
    List<int[]> runs = runs(symbols(pattern, '\\'));
    first = runs.getFirst();
    last = runs.getLast();
    anchored = runs.size() == 1;
    for (int i = 1; i < runs.size() - 1; i++) {
      between.add(Search.of(runs.get(i)));
    }
  }

  /** The pattern that matches this text only. */
  public static String quote(String text) {
    return text.replace("\\", "\\\\").replace("%", "\\%").replace("_", "\\_");
  }

  /**
   * The one form of a pattern that is written with any escape character.
   *
   * @throws IllegalArgumentException as the constructor
   */
  static String canonical(String pattern, int escape) {
    int[] symbols = symbols(pattern, escape);
    runs(symbols);
    var text = new StringBuilder();
    for (int symbol : symbols) {
      switch (symbol) {
        case ANY_TEXT -> text.append('%');
        case ANY_CHAR -> text.append('_');
        case '%', '_', '\\' -> text.append('\\').appendCodePoint(symbol);
        default -> text.appendCodePoint(symbol);
      }
    }
    return text.toString();
  }

  private static int[] symbols(String pattern, int escape) {
    int[] points = pattern.codePoints().toArray();
    int size = 0;
    for (int i = 0; i < points.length; i++) {
      int point = points[i];
      if (point == escape) {
        i++;
        if (i == points.length || (points[i] != '%' && points[i] != '_' && points[i] != escape)) {
          throw new IllegalArgumentException(
              "in a pattern the escape character %s must be followed by %%, _ or itself"
                  .formatted(Character.toString(escape)));
        }
        points[size++] = points[i];
      } else if (point != '%') {
        points[size++] = point == '_' ? ANY_CHAR : point;
      } else if (size == 0 || points[size - 1] != ANY_TEXT) {
        points[size++] = ANY_TEXT;
      }
    }
    return Arrays.copyOf(points, size);
  }

  private static List<int[]> runs(int[] symbols) {
    List<int[]> runs = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < symbols.length; i++) {
      if (symbols[i] == ANY_TEXT) {
        if (from > 0 && i - from > SEARCHED_CHARS_MAX) {
          throw new IllegalArgumentException(
              "a text to search for has %d characters, at most %d are allowed"
                  .formatted(i - from, SEARCHED_CHARS_MAX));
        }
        runs.add(Arrays.copyOfRange(symbols, from, i));
        from = i + 1;
      }
    }
    runs.add(Arrays.copyOfRange(symbols, from, symbols.length));
    return runs;
  }

  /** What every matching text begins with. */
  public String prefix() {
    return new String(first, 0, literalLength(first));
  }

  /** Whether only the {@link #prefix} itself matches. */
  public boolean isLiteral() {
    return anchored && literalLength(first) == first.length;
  }

  /** Whether every text with the {@link #prefix} matches. */
  public boolean isPrefix() {
    return !anchored
        && literalLength(first) == first.length
        && between.isEmpty()
        && last.length == 0;
  }

  private static int literalLength(int[] run) {
    return (int) Arrays.stream(run).takeWhile(symbol -> symbol != ANY_CHAR).count();
  }

  /** Whether the whole text matches. */
  public boolean matches(String text) {
    int from = 0;
    for (int symbol : first) {
      if (from == text.length() || (symbol != ANY_CHAR && symbol != text.codePointAt(from))) {
        return false;
      }
      from += Character.charCount(text.codePointAt(from));
    }
    if (anchored) {
      return from == text.length();
    }
    int to = text.length();
    for (int i = last.length - 1; i >= 0; i--) {
      if (to == from || (last[i] != ANY_CHAR && last[i] != text.codePointBefore(to))) {
        return false;
      }
      to -= Character.charCount(text.codePointBefore(to));
    }
    for (int i = 0; from >= 0 && i < between.size(); i++) {
      from = between.get(i).end(text, from, to);
    }
    return from >= 0;
  }

  /** Finds one run. */
  private interface Search {
    /** Where the first occurrence within a range ends; negative if there is none. */
    int end(String text, int from, int to);

    static Search of(int[] run) {
      // The JDK's search is the fastest, but its worst case grows with the length of the run.
      if (run.length > Long.SIZE || literalLength(run) < run.length) {
        return new ShiftAnd(run);
      }
      String literal = new String(run, 0, run.length);
      return (text, from, to) -> {
        int start = text.indexOf(literal, from, to);
        return start < 0 ? start : start + literal.length();
      };
    }
  }

  /** Shift-and: bit i of the state says that the first i + 1 symbols end at this character. */
  private static final class ShiftAnd implements Search {
    private final int length;

    // For each 64 symbols: their code points in order, the places of each, and those of _.
    private final int[][] points;
    private final long[][] places;
    private final long[] anyChar;

    ShiftAnd(int[] run) {
      length = run.length;
      int words = Math.ceilDiv(length, Long.SIZE);
      points = new int[words][];
      places = new long[words][];
      anyChar = new long[words];
      for (int word = 0; word < words; word++) {
        int from = word * Long.SIZE;
        int[] symbols = Arrays.copyOfRange(run, from, Math.min(length, from + Long.SIZE));
        points[word] = IntStream.of(symbols).distinct().sorted().toArray();
        places[word] = new long[points[word].length];
        for (int bit = 0; bit < symbols.length; bit++) {
          places[word][Arrays.binarySearch(points[word], symbols[bit])] |= 1L << bit;
          anyChar[word] |= symbols[bit] == ANY_CHAR ? 1L << bit : 0;
        }
      }
    }

    @Override
    public int end(String text, int from, int to) {
      long[] state = new long[anyChar.length];
      int at = from;
      while (at < to) {
        int point = text.codePointAt(at);
        at += Character.charCount(point);
        long carry = 1;
        for (int word = 0; word < state.length; word++) {
          long shifted = state[word] << 1 | carry;
          carry = state[word] >>> (Long.SIZE - 1);
          int found = shifted == 0 ? -1 : Arrays.binarySearch(points[word], point);
          state[word] = shifted & (anyChar[word] | (found < 0 ? 0 : places[word][found]));
        }
        if ((state[state.length - 1] & 1L << ((length - 1) % Long.SIZE)) != 0) {
          return at;
        }
      }
      return -1;
    }
  }
}
