package io.vecraft.index.text;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.cjk.CJKBigramFilter;
import org.apache.lucene.analysis.miscellaneous.WordDelimiterGraphFilter;
import org.apache.lucene.analysis.miscellaneous.WordDelimiterIterator;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.th.ThaiTokenizer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.KeywordAttribute;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionLengthAttribute;
import org.apache.lucene.analysis.tokenattributes.TypeAttribute;

/**
 * Revision 1: Lucene's tokenizer and filters for one language. The graph needs no flattening,
 * because parts are never joined: an identifier just spans the positions of its parts.
 *
 * <p>Used by one thread at a time.
 */
final class FilterChain implements Chain {
  private static final int SCRIPTS =
      CJKBigramFilter.HAN
          | CJKBigramFilter.HIRAGANA
          | CJKBigramFilter.KATAKANA
          | CJKBigramFilter.HANGUL;

  private static final int WHOLE_AND_PARTS =
      WordDelimiterGraphFilter.PRESERVE_ORIGINAL
          | WordDelimiterGraphFilter.GENERATE_WORD_PARTS
          | WordDelimiterGraphFilter.GENERATE_NUMBER_PARTS
          | WordDelimiterGraphFilter.SPLIT_ON_CASE_CHANGE
          | WordDelimiterGraphFilter.SPLIT_ON_NUMERICS
          | WordDelimiterGraphFilter.IGNORE_KEYWORDS;

  private static final String EMOJI = StandardTokenizer.TOKEN_TYPES[StandardTokenizer.EMOJI];

  private final Tokenizer tokenizer;
  private final StopMarker stops;
  private final TokenStream stream;
  private final CharTermAttribute term;
  private final PositionIncrementAttribute increment;
  private final PositionLengthAttribute length;
  private final OffsetAttribute offset;
  private final TypeAttribute type;
  private int position;
  private int wordEnd;
  private Piece.Kind kind = Piece.Kind.WORD;

  FilterChain(Language language) {
    LanguageRules rules = LanguageRules.of(language);
    boolean thai = language == Language.THAI;
    tokenizer = thai ? new ThaiTokenizer() : new StandardTokenizer();
    TokenStream words = rules.affixes().apply(new SpellingFilter(tokenizer));
    words = new KeepWhole(new CJKBigramFilter(words, SCRIPTS, true));
    words =
        new WordDelimiterGraphFilter(
            words, true, WordDelimiterIterator.DEFAULT_WORD_DELIM_TABLE, WHOLE_AND_PARTS, null);
    stops = new StopMarker(rules.folding().apply(words), rules.stopWords());
    stream = rules.stemming().apply(stops);
    term = stream.addAttribute(CharTermAttribute.class);
    increment = stream.addAttribute(PositionIncrementAttribute.class);
    length = stream.addAttribute(PositionLengthAttribute.class);
    offset = stream.addAttribute(OffsetAttribute.class);
    type = stream.addAttribute(TypeAttribute.class);
  }

  @Override
  public void run(String text, Visitor visitor) {
    position = -1;
    wordEnd = 0;
    tokenizer.setReader(new StringReader(text));
    try (TokenStream tokens = stream) {
      tokens.reset();
      while (tokens.incrementToken()) {
        position += increment.getPositionIncrement();
        if (type.type().equals(CJKBigramFilter.DOUBLE_TYPE)) {
          kind = Piece.Kind.PAIR;
        } else if (type.type().equals(CJKBigramFilter.SINGLE_TYPE)) {
          kind = Piece.Kind.CHARACTER;
        } else if (position < wordEnd) {
          kind = Piece.Kind.PART;
        } else {
          kind = Piece.Kind.WORD;
          wordEnd = position + length();
        }
        visitor.token(this);
      }
      tokens.end();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CharSequence term() {
    return term;
  }

  @Override
  public String spelling() {
    boolean unspaced = kind == Piece.Kind.CHARACTER || kind == Piece.Kind.PAIR;
    return unspaced ? "" : Folding.of(stops.unstemmed.toString());
  }

  @Override
  public int position() {
    return position;
  }

  @Override
  public int length() {
    return kind == Piece.Kind.PAIR ? 1 : length.getPositionLength();
  }

  @Override
  public int start() {
    return offset.startOffset();
  }

  @Override
  public Piece piece() {
    return new Piece(
        term.toString(),
        spelling(),
        position,
        length(),
        offset.startOffset(),
        offset.endOffset(),
        kind,
        stops.stop);
  }

  /** Keeps characters, pairs and emoji from being split as identifiers. */
  private static final class KeepWhole extends TokenFilter {
    private final TypeAttribute type = addAttribute(TypeAttribute.class);
    private final KeywordAttribute keyword = addAttribute(KeywordAttribute.class);

    KeepWhole(TokenStream input) {
      super(input);
    }

    @Override
    public boolean incrementToken() throws IOException {
      if (!input.incrementToken()) {
        return false;
      }
      String name = type.type();
      keyword.setKeyword(
          name.equals(CJKBigramFilter.SINGLE_TYPE)
              || name.equals(CJKBigramFilter.DOUBLE_TYPE)
              || name.equals(EMOJI));
      return true;
    }
  }

  /** Looks at words before they are stemmed, so that "willing" does not pass for "will". */
  private static final class StopMarker extends TokenFilter {
    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
    private final CharArraySet words;
    private final StringBuilder unstemmed = new StringBuilder();
    private boolean stop;

    StopMarker(TokenStream input, CharArraySet words) {
      super(input);
      this.words = words;
    }

    @Override
    public boolean incrementToken() throws IOException {
      if (!input.incrementToken()) {
        return false;
      }
      unstemmed.setLength(0);
      unstemmed.append(term.buffer(), 0, term.length());
      stop = words.contains(term.buffer(), 0, term.length());
      return true;
    }
  }
}
