package io.vecraft.index.text;

import java.util.List;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PayloadAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.AttributeFactory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.UnicodeUtil;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of one field of a record, analysed before Lucene sees them: their number is part of
 * the same document, and a text that stays the same is analysed once. An identifier has the number
 * of its parts as its payload, so that a phrase can continue after it.
 *
 * <p>Reused for each row, by one thread at a time.
 */
final class TokenBuffer extends TokenStream {
  /** For each token: the end of its bytes, its position, its length in positions. */
  private static final int INTS = 3;

  private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
  private final PositionIncrementAttribute increment =
      addAttribute(PositionIncrementAttribute.class);
  private final PayloadAttribute payload = addAttribute(PayloadAttribute.class);
  private final BytesRef termBytes = new BytesRef();
  private final BytesRef payloadBytes = new BytesRef(new byte[2]);
  private byte[] bytes = new byte[0];
  private int[] tokens = new int[0];
  private int size;
  private int firstPosition;
  private int next;

  TokenBuffer() {
    super(AttributeFactory.DEFAULT_ATTRIBUTE_FACTORY);
  }

  /** The length in positions of the token that has this payload. */
  static int length(@Nullable BytesRef payload) {
    return payload == null
        ? 1
        : (payload.bytes[payload.offset] & 0xFF) << 8 | (payload.bytes[payload.offset + 1] & 0xFF);
  }

  /** Takes the terms of the texts; a second buffer gets their spellings from the same pass. */
  void fill(
      Analysis analysis, List<String> texts, @Nullable TokenBuffer spellings, Chain.Visitor also) {
    size = 0;
    if (spellings != null) {
      spellings.size = 0;
    }
    for (String text : texts) {
      // One position stays empty, so that no phrase spans two elements of an array.
      firstPosition = size == 0 ? 0 : position(size - 1) + 2;
      analysis.analyse(
          text,
          chain -> {
            also.token(chain);
            add(chain.term(), firstPosition + chain.position(), chain.length());
            if (spellings != null) {
              spellings.addSpelling(chain.spelling());
            }
          });
    }
  }

  int size() {
    return size;
  }

  private void addSpelling(String spelling) {
    if (!spelling.isEmpty()) {
      add(spelling, size, 1);
    }
  }

  private void add(CharSequence text, int position, int length) {
    int start = start(size);
    bytes = ArrayUtil.grow(bytes, start + UnicodeUtil.maxUTF8Length(text.length()));
    tokens = ArrayUtil.grow(tokens, (size + 1) * INTS);
    tokens[size * INTS] = UnicodeUtil.UTF16toUTF8(text, 0, text.length(), bytes, start);
    tokens[size * INTS + 1] = position;
    tokens[size * INTS + 2] = length;
    size++;
  }

  private int start(int token) {
    return token == 0 ? 0 : tokens[(token - 1) * INTS];
  }

  private int position(int token) {
    return token < 0 ? -1 : tokens[token * INTS + 1];
  }

  @Override
  public void reset() {
    next = 0;
  }

  @Override
  public boolean incrementToken() {
    if (next == size) {
      return false;
    }
    termBytes.bytes = bytes;
    termBytes.offset = start(next);
    termBytes.length = start(next + 1) - termBytes.offset;
    term.setBytesRef(termBytes);
    increment.setPositionIncrement(position(next) - position(next - 1));
    int length = tokens[next * INTS + 2];
    payloadBytes.bytes[0] = (byte) (length >>> 8);
    payloadBytes.bytes[1] = (byte) length;
    payload.setPayload(length == 1 ? null : payloadBytes);
    next++;
    return true;
  }
}
