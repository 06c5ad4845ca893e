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
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;

/**
 * The passages of a record's text as they are without a model, and where they lie in its metadata.
 * By these, any part of the text is decoded and cited without reading the rest. Offsets count code
 * points. One thread reuses it for many records.
 *
 * <p>An entry reaches from the end of one passage to the end of the next. A last entry marks the
 * end of the text. Checkpoints store the entries.
 */
public final class TextOutline {
  static final FieldPath TEXT = FieldPath.parse("text");
  static final int ENTRY_BYTES = 36;

  private static final FieldPath FORMAT = FieldPath.parse("text_format");

  // The numbers of an entry. From BYTE on they describe the place FROM.
  private static final int FROM = 0;
  private static final int START = 4;
  private static final int END = 8;
  private static final int BYTE = 12;
  private static final int LINE = 16;
  private static final int PAGE = 20;
  private static final int HEADING_BYTE = 24;
  private static final int HEADING_END_BYTE = 28;
  private static final int FLAGS = 32;

  private static final int MARKDOWN = 1;
  private static final int CODE = 2;

  private ByteBuffer entries = ByteBuffer.allocate(0);

  /**
   * A part of the text with its place.
   *
   * @param ranges the start and the end of each marked word in it
   * @param page 0 if the text has no form feed
   */
  public record Cited(String text, List<Integer> ranges, int line, int page, String heading) {}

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
    boolean isMarkdown = FieldTexts.of(metadata, FORMAT).texts().contains("markdown");
    var place = new PlaceScanner(text, isMarkdown, true, false);
    IntUnaryOperator bytes = new JsonOffsets(metadata, firstByte);
    IntUnaryOperator headingStarts = new JsonOffsets(metadata, firstByte);
    IntUnaryOperator headingEnds = new JsonOffsets(metadata, firstByte);
    IntUnaryOperator codePoints = new CodePointOffsets(text);
    int firstPage = text.indexOf('\f') < 0 ? 0 : 1;
    clear(spans.size());
    for (PassageSplitter.Span span : spans) {
      if (span.start() == text.length()) {
        place.moveTo(span.start());
      }
      entries
          .putInt(codePoints.applyAsInt(place.at))
          .putInt(codePoints.applyAsInt(span.start()))
          .putInt(codePoints.applyAsInt(span.end()))
          .putInt(bytes.applyAsInt(place.at))
          .putInt(1 + place.lines)
          .putInt(firstPage + place.pages)
          .putInt(headingStarts.applyAsInt(place.headingStart))
          .putInt(headingEnds.applyAsInt(place.headingEnd))
          .putInt((isMarkdown ? MARKDOWN : 0) | (place.isCode ? CODE : 0));
      place.moveTo(span.end());
    }
  }

  /** Reads the entries that the index has as the payloads of one term. */
  void read(PostingsEnum stored) throws IOException {
    clear(stored.freq());
    for (int left = stored.freq(); left > 0; left--) {
      stored.nextPosition();
      BytesRef entry = stored.getPayload();
      entries.put(entry.bytes, entry.offset, entry.length);
    }
  }

  BytesRef entry(int entry) {
    return new BytesRef(entries.array(), entry * ENTRY_BYTES, ENTRY_BYTES);
  }

  private void clear(int count) {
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
    return new Spans(
        Math.max(0, entries.position() / ENTRY_BYTES - 1), i -> get(i, START), i -> get(i, END));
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
    // A heading may reach beyond the passage.
    while (last < count && get(last, FROM) < end + PlaceScanner.HEADING_CHARS) {
      last++;
    }
    String around = metadata.text(get(first, BYTE), get(last, BYTE));
    int from = around.offsetByCodePoints(0, start - get(first, FROM));
    String text = around.substring(from, around.offsetByCodePoints(from, end - start));
    List<Integer> ranges = marks.apply(text);
    var place =
        new PlaceScanner(
            around,
            (get(first, FLAGS) & MARKDOWN) != 0,
            first == 0,
            (get(first, FLAGS) & CODE) != 0);
    place.moveTo(from);
    int line = get(first, LINE) + place.lines;
    int page = 0;
    String heading = "";
    place.next();
    for (int section = 0, most = -1; section < text.length(); ) {
      int ownPage = get(first, PAGE) + place.pages;
      String ownHeading =
          place.headingEnd > 0
              ? around.substring(place.headingStart, place.headingEnd)
              : metadata.text(get(first, HEADING_BYTE), get(first, HEADING_END_BYTE));
      int next = section + 1;
      while (next < text.length() && !place.next()) {
        next++;
      }
      int letters = markedLetters(text, ranges, section, next);
      if (letters > most) {
        most = letters;
        page = ownPage;
        heading = ownHeading;
      }
      section = next;
    }
    return new Cited(text, ranges, line, page, heading.strip());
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
