package io.vecraft.index.text;

import java.io.IOException;
import java.text.Normalizer;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.TypeAttribute;

/**
 * Gives one spelling to what looks the same: full and half widths, ligatures, combining accents,
 * digits of all scripts, curly apostrophes and soft hyphens. It also marks Thai, Lao, Khmer and
 * Burmese runs for splitting into pairs, because they would otherwise be one word each.
 */
final class SpellingFilter extends TokenFilter {
  private static final String SOUTHEAST_ASIAN =
      StandardTokenizer.TOKEN_TYPES[StandardTokenizer.SOUTHEAST_ASIAN];
  private static final String IDEOGRAPHIC =
      StandardTokenizer.TOKEN_TYPES[StandardTokenizer.IDEOGRAPHIC];
  private static final int SOFT_HYPHEN = 0xAD;
  private static final int EMOJI_STYLE = 0xFE0F;
  private static final int CURLY_APOSTROPHE = 0x2019;

  /** One ligature can stand for 18 characters, and Lucene refuses terms above 32,766 bytes. */
  private static final int LENGTH_MAX = 2048;

  private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
  private final TypeAttribute type = addAttribute(TypeAttribute.class);

  SpellingFilter(TokenStream input) {
    super(input);
  }

  @Override
  public boolean incrementToken() throws IOException {
    if (!input.incrementToken()) {
      return false;
    }
    if (isAscii()) {
      return true;
    }
    if (type.type().equals(SOUTHEAST_ASIAN)) {
      type.setType(IDEOGRAPHIC);
      return true;
    }
    // The compatibility form splits a Thai vowel, and Thai stop words would no longer be known.
    boolean thai = Character.UnicodeBlock.of(term.charAt(0)) == Character.UnicodeBlock.THAI;
    String normal = Normalizer.normalize(term, thai ? Normalizer.Form.NFC : Normalizer.Form.NFKC);
    term.setEmpty();
    for (int i = 0; i < Math.min(normal.length(), LENGTH_MAX); i++) {
      char c = normal.charAt(i);
      if (c == CURLY_APOSTROPHE) {
        term.append('\'');
      } else if (Character.isDigit(c)) {
        term.append((char) ('0' + Character.digit(c, 10)));
      } else if (c != SOFT_HYPHEN && c != EMOJI_STYLE) {
        term.append(c);
      }
    }
    return true;
  }

  private boolean isAscii() {
    char[] buffer = term.buffer();
    int all = 0;
    for (int i = 0; i < term.length(); i++) {
      all |= buffer[i];
    }
    return all < 0x80;
  }
}
