package io.vecraft.index.text;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.text.BreakIterator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.lucene.util.StringHelper;

/**
 * Splits a text into passages that cover all of it but white space. It is a pure function of the
 * text, and a released {@link #REVISION} never changes.
 *
 * <p>A passage ends in the second half of its room, at the strongest {@link Boundary}. Among equal
 * ones the text after them decides, not their place. So the cuts after an edit soon are the former
 * ones again, and those passages keep their vectors.
 *
 * @param counter gives the tokens of a text
 * @param tokens the most of a passage
 * @param wholeTokens the most of a text that is not split
 */
public record PassageSplitter(ToIntFunction<String> counter, int tokens, int wholeTokens) {
  public static final int REVISION = 1;

  /** Leaves every text whole. */
  public static final PassageSplitter NONE =
      new PassageSplitter(_ -> 0, Integer.MAX_VALUE, Integer.MAX_VALUE);

  private static final int CHARS_PER_TOKEN = 4;

  /** For texts that no model has split. */
  static final PassageSplitter WITHOUT_MODEL =
      new PassageSplitter(text -> Math.ceilDiv(text.length(), CHARS_PER_TOKEN), 256, 256);

  /** A tokenizer may take a word of any length for one unknown token. */
  private static final int CHARS_PER_TOKEN_MAX = 32;

  private static final int ESTIMATES = 3;
  private static final int HASHED_CHARS = 32;
  private static final Pattern HEADING = Pattern.compile("#{1,6} ");

  /** A passage, in UTF-16 units. */
  public record Span(int start, int end) {}

  /** The strongest comes first. */
  private enum Boundary {
    SECTION,
    PARAGRAPH,
    LINE,
    SENTENCE,
    SPACE,
    GRAPHEME
  }

  /** In code, the least indented line begins the largest unit. */
  private record Cut(int end, Boundary boundary, int indent, int hash) {
    static final Comparator<Cut> BEST_FIRST =
        Comparator.comparing(Cut::boundary)
            .thenComparingInt(Cut::indent)
            .thenComparingInt(Cut::hash)
            .thenComparingInt(cut -> -cut.end);
  }

  /** The passages in their order; none of a blank text. The check may throw to end the work. */
  public List<Span> split(String text, Runnable check) {
    int start = afterSpace(text, 0);
    int last = beforeSpace(text, text.length());
    if (start < last
        && last - start <= (long) wholeTokens * CHARS_PER_TOKEN_MAX
        && count(text, start, last) <= wholeTokens) {
      return List.of(new Span(start, last));
    }
    var spans = new ArrayList<Span>();
    while (start < last) {
      check.run();
      int room = room(text, start, last);
      int end = room == last ? last : cut(text, start, room);
      // The room is an estimate, and a part of a word may have more tokens than the word.
      while (end > text.offsetByCodePoints(start, 1) && count(text, start, end) > tokens) {
        end = cut(text, start, start + (end - start) * 15 / 16);
      }
      spans.add(new Span(start, end));
      start = afterSpace(text, end);
    }
    return spans;
  }

  private int count(String text, int start, int end) {
    return counter.applyAsInt(text.substring(start, end));
  }

  /** About where a passage has all its tokens. A bisection would tokenize it ten times. */
  private int room(String text, int start, int last) {
    int most = Math.min(last - start, tokens * CHARS_PER_TOKEN_MAX);
    int length = Math.min(most, tokens * CHARS_PER_TOKEN);
    for (int i = 0; i < ESTIMATES; i++) {
      int before = length;
      int found = count(text, start, afterCodePoint(text, start + length));
      length = Math.clamp((long) length * tokens / Math.max(1, found), 1, most);
      if (Math.abs(length - before) <= before / 16) {
        break;
      }
    }
    return start + length;
  }

  /** The end of a passage: at most {@code room}, unless that leaves it no code point. */
  private static int cut(String text, int start, int room) {
    int half = start + (room - start) / 2;
    return IntStream.rangeClosed(half + 1, room)
        .filter(end -> endsWord(text, end))
        .mapToObj(end -> at(text, end))
        .min(Cut.BEST_FIRST)
        .or(() -> betweenGraphemes(text, start, half, room))
        .map(cut -> beforeSpace(text, cut.end))
        .orElseGet(() -> beforeSpace(text, afterCodePoint(text, Math.max(start + 1, room - 1))));
  }

  private static boolean endsWord(String text, int end) {
    char before = text.charAt(end - 1);
    return !Character.isWhitespace(before)
        && (Character.isWhitespace(text.charAt(end)) || "。！？".indexOf(before) >= 0);
  }

  private static Cut at(String text, int end) {
    int next = afterSpace(text, end);
    String gap = text.substring(end, next).replace("\r\n", "\n").replace('\r', '\n');
    int lineEnd = gap.lastIndexOf('\n');
    int hash = hash(text, next);
    if (gap.contains("\f")
        || (gap.endsWith("\n") && HEADING.matcher(text).region(next, text.length()).lookingAt())) {
      return new Cut(end, Boundary.SECTION, 0, hash);
    }
    if (lineEnd >= 0) {
      return new Cut(
          end,
          gap.indexOf('\n') < lineEnd ? Boundary.PARAGRAPH : Boundary.LINE,
          gap.length() - lineEnd - 1,
          hash);
    }
    return new Cut(
        end,
        ".!?。！？।؟".indexOf(text.charAt(end - 1)) >= 0 ? Boundary.SENTENCE : Boundary.SPACE,
        0,
        hash);
  }

  private static Optional<Cut> betweenGraphemes(String text, int start, int half, int room) {
    BreakIterator graphemes = BreakIterator.getCharacterInstance(Locale.ROOT);
    graphemes.setText(text.substring(start, afterCodePoint(text, room + 1)));
    return IntStream.iterate(
            graphemes.next(), at -> at != BreakIterator.DONE, _ -> graphemes.next())
        .map(at -> start + at)
        .filter(end -> end > half && end <= room)
        .mapToObj(end -> new Cut(end, Boundary.GRAPHEME, 0, hash(text, end)))
        .min(Cut.BEST_FIRST);
  }

  private static int hash(String text, int from) {
    int length = Math.min(text.length() - from, HASHED_CHARS);
    ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * length).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asCharBuffer().put(text, from, from + length);
    return StringHelper.murmurhash3_x86_32(bytes.array(), 0, bytes.capacity(), 0);
  }

  private static int afterCodePoint(String text, int at) {
    return at < text.length() && Character.isSurrogatePair(text.charAt(at - 1), text.charAt(at))
        ? at + 1
        : at;
  }

  private static int afterSpace(String text, int from) {
    int at = from;
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static int beforeSpace(String text, int from) {
    int at = from;
    while (at > 0 && Character.isWhitespace(text.charAt(at - 1))) {
      at--;
    }
    return at;
  }
}
