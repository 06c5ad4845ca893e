package io.vecraft.index.text;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PayloadAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.AttributeFactory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IntsRefBuilder;
import org.jspecify.annotations.Nullable;

/**
 * What the index keeps of a text with several passages, so that a search need not read it: its
 * {@link TextOutline}, and the offset of each position of its terms. Each is a field with one term,
 * because Lucene packs positions and reads them in blocks. Reused for each row, by one thread.
 */
final class PlaceFields {
  /** Each release reads the whole text of a record whose outline has a name that it lacks. */
  static final String OUTLINE = "outline2";

  static final String EARLIER_OUTLINE = "outline";
  static final String OFFSETS = "offsets";
  static final BytesRef TERM = new BytesRef("-");

  /** A shorter text is one passage. */
  static final int LENGTH_MIN = 1024;

  private static final FieldType TYPE =
      RowDocuments.type(IndexOptions.DOCS_AND_FREQS_AND_POSITIONS, true);

  private final TextOutline outline = new TextOutline();
  private final IntsRefBuilder offsets = new IntsRefBuilder();

  /** Is to be shown the tokens of the next text. */
  Chain.Visitor offsetsIn(String text) {
    offsets.clear();
    var codePoints = new CodePointOffsets(text);
    return chain -> {
      while (offsets.length() <= chain.position()) {
        offsets.append(codePoints.applyAsInt(chain.start()));
      }
    };
  }

  int offset(int position) {
    return offsets.intAt(position);
  }

  void addTo(List<IndexableField> document, byte[] metadata) {
    if (!outline.read(metadata, () -> {}).isEmpty()) {
      document.add(new Field(OUTLINE, new Tokens(outline.size(), i -> i, outline::entry), TYPE));
      document.add(new Field(OFFSETS, new Tokens(offsets.length(), this::offset, _ -> null), TYPE));
    }
  }

  private static final class Tokens extends TokenStream {
    private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
    private final PositionIncrementAttribute increment =
        addAttribute(PositionIncrementAttribute.class);
    private final PayloadAttribute payload = addAttribute(PayloadAttribute.class);
    private final int count;
    private final IntUnaryOperator positions;
    private final IntFunction<@Nullable BytesRef> payloads;
    private int next;

    Tokens(int count, IntUnaryOperator positions, IntFunction<@Nullable BytesRef> payloads) {
      super(AttributeFactory.DEFAULT_ATTRIBUTE_FACTORY);
      this.count = count;
      this.positions = positions;
      this.payloads = payloads;
    }

    @Override
    public boolean incrementToken() {
      if (next == count) {
        return false;
      }
      term.setBytesRef(TERM);
      increment.setPositionIncrement(
          positions.applyAsInt(next) - (next == 0 ? -1 : positions.applyAsInt(next - 1)));
      payload.setPayload(payloads.apply(next++));
      return true;
    }
  }
}
