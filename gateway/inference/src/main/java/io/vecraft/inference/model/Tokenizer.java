package io.vecraft.inference.model;

import static ai.djl.huggingface.tokenizers.jni.TokenizersLibrary.LIB;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Hugging Face's tokenizer for a {@code tokenizer.json}. It calls DJL's JNI class directly, because
 * the classes above that report their use over the network. Safe for many threads.
 */
final class Tokenizer implements AutoCloseable {
  /** How much of a text is tokenized first, for each token that is needed. */
  private static final int CHARS_PER_TOKEN = 16;

  /** The tokens at the edge of a part may differ from the whole text's, as a word is cut there. */
  private static final int UNSETTLED_TOKENS = 256;

  private final long handle;
  private final int specialTokens;
  private final int closingTokens;

  /**
   * The input of the model for one text.
   *
   * @param cut whether the text has more tokens
   */
  record Tokens(long[] ids, boolean cut) {}

  Tokenizer(Path file) {
    try {
      handle = LIB.createTokenizerFromString(Files.readString(file));
    } catch (IOException | RuntimeException e) {
      throw new ModelException(file + " is not a tokenizer: " + e.getMessage());
    }
    // Both are part of the file, often with a length that is not the model's.
    LIB.disablePadding(handle);
    LIB.disableTruncation(handle);
    long encoding = LIB.encode(handle, "a", true);
    long[] special = LIB.getSpecialTokenMask(encoding);
    LIB.deleteEncoding(encoding);
    int closing = 0;
    while (closing < special.length && special[special.length - 1 - closing] == 1) {
      closing++;
    }
    closingTokens = closing;
    specialTokens = (int) Arrays.stream(special).sum();
  }

  /** How many tokens it adds to each text. */
  int specialTokens() {
    return specialTokens;
  }

  /** How many tokens a text has that begins with the prefix, before those of its rest. */
  int tokensOf(String prefix) {
    return prefix.isEmpty() ? 0 : ids(prefix).length - closingTokens;
  }

  /** A text that is too long loses its end or its beginning, and keeps the special tokens. */
  Tokens encode(String text, int maxTokens, boolean keepEnd) {
    long[] ids = atLeast(text, maxTokens + UNSETTLED_TOKENS, keepEnd);
    if (ids.length <= maxTokens) {
      return new Tokens(ids, false);
    }
    int last = keepEnd ? maxTokens - (specialTokens - closingTokens) : closingTokens;
    return new Tokens(cut(ids, maxTokens, last), true);
  }

  /** The input of a cross-encoder: the tokens of two texts, and the text that each belongs to. */
  record Pair(long[] ids, long[] types) {}

  /** A pair that is too long loses the end of its second text, and keeps the special tokens. */
  Pair encodePair(String first, String second, int maxTokens) {
    long encoding = LIB.encodeDual(handle, first, second, true);
    var pair =
        new Pair(
            cut(LIB.getTokenIds(encoding), maxTokens, closingTokens),
            cut(LIB.getTypeIds(encoding), maxTokens, closingTokens));
    LIB.deleteEncoding(encoding);
    return pair;
  }

  /** At most so many values, which end with the {@code last} ones of all. */
  private static long[] cut(long[] values, int most, int last) {
    long[] kept = Arrays.copyOf(values, Math.min(most, values.length));
    System.arraycopy(values, values.length - last, kept, kept.length - last, last);
    return kept;
  }

  /** The tokens of a part that has enough of them, so the rest of a long text costs nothing. */
  private long[] atLeast(String text, int tokens, boolean ofEnd) {
    for (long chars = (long) tokens * CHARS_PER_TOKEN; ; chars *= 4) {
      int length = (int) Math.min(chars, text.length());
      long[] ids = ids(ofEnd ? text.substring(text.length() - length) : text.substring(0, length));
      if (ids.length >= tokens || length == text.length()) {
        return ids;
      }
    }
  }

  /** All tokens of a text, with the special ones. */
  long[] ids(String text) {
    long encoding = LIB.encode(handle, text, true);
    long[] ids = LIB.getTokenIds(encoding);
    LIB.deleteEncoding(encoding);
    return ids;
  }

  @Override
  public void close() {
    LIB.deleteTokenizer(handle);
  }
}
