package io.vecraft.index.text;

import com.fasterxml.jackson.core.JsonToken;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.PathWalk;
import io.vecraft.index.metadata.FieldTexts;
import io.vecraft.index.metadata.StoredJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;

/**
 * The passages of a record's text as they are without a model, and where they lie in its metadata.
 * By these, any part of the text is decoded and cited without reading the rest. Offsets count code
 * points. One thread reuses it for many records.
 *
 * <p>An entry reaches from the end of one passage to the end of the next. One more entry marks the
 * end of the text, and the {@link TextMarks} follow it. Checkpoints store the entries.
 */
public final class TextOutline {
  static final FieldPath TEXT = FieldPath.parse("text");
  static final int ENTRY_BYTES = 24;

  private static final FieldPath FORMAT = FieldPath.parse("text_format");
  private static final Pattern LINE_END = Pattern.compile("\\s*[\r\n]\\s*");

  // The numbers of an entry. From BYTE on they describe the place FROM.
  private static final int FROM = 0;
  private static final int START = 4;
  private static final int END = 8;
  private static final int BYTE = 12;
  private static final int LINE = 16;
  private static final int PAGE = 20;

  // A mark has no LINE. START and END are those of its own text, in bytes.
  private static final int TO = 12;

  /** In the longer entries of earlier releases, the last byte has this flag. */
  private static final int MARKDOWN = 1;

  private ByteBuffer entries = ByteBuffer.allocate(0);

  /** The number of entries before the marks. */
  private int places;

  /**
   * A part of the text with its place.
   *
   * @param ranges the start and the end of each marked word in it
   * @param page 0 if the text has no form feed
   * @param header of the table in whose later rows it begins
   */
  public record Cited(
      String text, List<Integer> ranges, int line, int page, String heading, String header) {}

  /** Reads the text of metadata, and returns it; it is empty unless the field is a string. */
  String read(byte[] metadata, Runnable check) {
    String[] text = {""};
    clear(0);
    new PathWalk(
            TEXT,
            parser -> {
              if (parser.skipChildren().hasToken(JsonToken.VALUE_STRING)) {
                int firstByte = (int) parser.currentTokenLocation().getByteOffset() + 1;
                text[0] = parser.getText();
                outline(text[0], metadata, firstByte, check);
              }
            })
        .walk(metadata);
    return text[0];
  }

  private void outline(String text, byte[] metadata, int firstByte, Runnable check) {
    var spans = new ArrayList<>(PassageSplitter.WITHOUT_MODEL.split(text, check));
    spans.add(new PassageSplitter.Span(text.length(), text.length()));
    List<TextMarks.Mark> marks = TextMarks.of(text, FieldTexts.of(metadata, FORMAT).texts());
    IntUnaryOperator bytes = new JsonOffsets(metadata, firstByte);
    IntUnaryOperator codePoints = new CodePointOffsets(text);
    int line = 1;
    int page = text.indexOf('\f') < 0 ? 0 : 1;
    int at = 0;
    clear(spans.size() + marks.size());
    for (PassageSplitter.Span span : spans) {
      int from = span.start() == text.length() ? text.length() : at;
      entries
          .putInt(codePoints.applyAsInt(from))
          .putInt(codePoints.applyAsInt(span.start()))
          .putInt(codePoints.applyAsInt(span.end()))
          .putInt(bytes.applyAsInt(from))
          .putInt(line)
          .putInt(page);
      line += lineEnds(text, at, span.end());
      page += pageEnds(text, at, span.end());
      at = span.end();
    }
    places = spans.size();
    bytes = new JsonOffsets(metadata, firstByte);
    codePoints = new CodePointOffsets(text);
    for (TextMarks.Mark mark : marks) {
      entries
          .putInt(codePoints.applyAsInt(mark.from()))
          .putInt(bytes.applyAsInt(mark.start()))
          .putInt(bytes.applyAsInt(mark.end()))
          .putInt(mark.to() == 0 ? 0 : codePoints.applyAsInt(mark.to()))
          .putLong(0);
    }
  }

  private static int lineEnds(String text, int from, int to) {
    int count = 0;
    for (int at = from; at < to; at++) {
      char c = text.charAt(at);
      count += c == '\n' || (c == '\r' && !text.startsWith("\n", at + 1)) ? 1 : 0;
    }
    return count;
  }

  private static int pageEnds(String text, int from, int to) {
    int count = 0;
    for (int at = from; at < to; at++) {
      count += text.charAt(at) == '\f' ? 1 : 0;
    }
    return count;
  }

  /**
   * Reads the entries that the index has as the payloads of one term.
   *
   * @return false if they are an earlier release's of Markdown, which lack its marks
   */
  boolean read(PostingsEnum stored) throws IOException {
    clear(stored.freq());
    for (int i = 0; i < stored.freq(); i++) {
      stored.nextPosition();
      BytesRef entry = stored.getPayload();
      if (entry.length > ENTRY_BYTES
          && (entry.bytes[entry.offset + entry.length - 1] & MARKDOWN) != 0) {
        return false;
      }
      entries.put(entry.bytes, entry.offset, ENTRY_BYTES);
      places += get(i, LINE) > 0 ? 1 : 0;
    }
    return true;
  }

  int size() {
    return entries.position() / ENTRY_BYTES;
  }

  BytesRef entry(int entry) {
    return new BytesRef(entries.array(), entry * ENTRY_BYTES, ENTRY_BYTES);
  }

  private void clear(int count) {
    places = 0;
    entries =
        entries.capacity() < count * ENTRY_BYTES
            ? ByteBuffer.allocate(ArrayUtil.oversize(count * ENTRY_BYTES, 1))
            : entries.clear();
  }

  private int get(int entry, int number) {
    return entries.getInt(entry * ENTRY_BYTES + number);
  }

  /** Valid until the next text is read. */
  public Spans passages() {
    return new Spans(Math.max(0, places - 1), i -> get(i, START), i -> get(i, END));
  }

  /** Whether the passages of a model end where this text does. */
  public boolean fits(Spans others) {
    int count = passages().count();
    int end = others.count() == 0 ? 0 : others.end(others.count() - 1);
    return count > 0 && get(count - 1, END) <= end && end <= get(count, END);
  }

  /** A passage may span pages and sections, so the one with most of the marked words counts. */
  public Cited cite(
      StoredJson metadata, int start, int end, Function<String, List<Integer>> marks) {
    int count = passages().count();
    int first = 0;
    while (get(first + 1, FROM) <= start) {
      first++;
    }
    int last = first + 1;
    while (last < count && get(last, FROM) < end) {
      last++;
    }
    String around = metadata.text(get(first, BYTE), get(last, BYTE));
    int from = around.offsetByCodePoints(0, start - get(first, FROM));
    String text = around.substring(from, around.offsetByCodePoints(from, end - start));
    List<Integer> ranges = marks.apply(text);
    int firstPage = get(first, PAGE) + pageEnds(around, 0, from);
    int mark = firstMarkAfter(start);
    int heading = mark - 1;
    while (heading >= places && get(heading, TO) > 0) {
      heading--;
    }
    boolean isInTable = mark > places && get(mark - 1, FROM) < start && start < get(mark - 1, TO);
    String header = isInTable ? textOf(metadata, mark - 1) : "";
    int page = 0;
    int cited = heading;
    for (int section = 0, most = -1; section < text.length(); ) {
      while (mark < size() && get(mark, TO) > 0 && get(mark, FROM) < end) {
        mark++;
      }
      int nextHeading =
          mark < size() && get(mark, FROM) < end
              ? text.offsetByCodePoints(0, get(mark, FROM) - start)
              : text.length();
      int nextPage = text.indexOf('\f', section + 1);
      int next = nextPage < 0 ? nextHeading : Math.min(nextHeading, nextPage);
      int letters = markedLetters(text, ranges, section, next);
      if (letters > most) {
        most = letters;
        page = firstPage + pageEnds(text, 0, section + 1);
        cited = heading;
      }
      heading = next == nextHeading ? mark++ : heading;
      section = next;
    }
    int line = get(first, LINE) + lineEnds(around, 0, from);
    String words = cited < places ? "" : textOf(metadata, cited);
    return new Cited(text, ranges, line, page, LINE_END.matcher(words).replaceAll(" "), header);
  }

  private int firstMarkAfter(int offset) {
    int mark = places;
    while (mark < size() && get(mark, FROM) <= offset) {
      mark++;
    }
    return mark;
  }

  private String textOf(StoredJson metadata, int mark) {
    return metadata.text(get(mark, START), get(mark, END)).strip();
  }

  /** The metadata with an empty text. */
  byte[] withoutText(StoredJson metadata) {
    int start = get(0, BYTE);
    int end = get(places - 1, BYTE);
    byte[] rest = new byte[metadata.length() - (end - start)];
    metadata.copy(0, rest, 0, start);
    metadata.copy(end, rest, start, rest.length - start);
    return rest;
  }

  /** The length of the different marked words in a part of a passage. */
  private static int markedLetters(String text, List<Integer> ranges, int from, int to) {
    var words = new HashSet<String>();
    for (int i = 0; to - from < text.length() && i < ranges.size(); i += 2) {
      int start = text.offsetByCodePoints(0, ranges.get(i));
      if (start >= from && start < to) {
        words.add(
            text.substring(start, text.offsetByCodePoints(0, ranges.get(i + 1)))
                .toLowerCase(Locale.ROOT));
      }
    }
    return words.stream().mapToInt(String::length).sum();
  }

  /** Turns ascending offsets in a string into those in its JSON form. */
  private static final class JsonOffsets implements IntUnaryOperator {
    private final byte[] json;
    private int at;
    private int units;

    JsonOffsets(byte[] json, int first) {
      this.json = json;
      this.at = first;
    }

    @Override
    public int applyAsInt(int offset) {
      while (units < offset) {
        int lead = Byte.toUnsignedInt(json[at]);
        units += lead >= 0xF0 ? 2 : 1;
        if (lead == '\\') {
          at += json[at + 1] == 'u' ? 6 : 2;
        } else {
          at += Math.max(1, Integer.numberOfLeadingZeros(~lead << 24));
        }
      }
      return at;
    }
  }
}
