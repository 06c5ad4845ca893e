package io.vecraft.index.text;

import io.vecraft.index.text.Compound.Border;
import io.vecraft.index.text.Compound.Part;
import io.vecraft.index.text.Piece.Kind;
import java.lang.Character.UnicodeScript;
import java.text.BreakIterator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Revision 2. It gives the text one {@link Spelling}, and splits it into {@link Compound}s, emoji
 * and runs of the scripts without spaces.
 *
 * <p>Each part of a compound has a position. Parts that are bound more closely to each other than
 * to their neighbours also give a whole, which spans their positions: {@code os.getSize} has the
 * wholes {@code os.getsize} and {@code getsize}. So do two words with a hyphen between them.
 */
final class WordChain implements Chain {
  /** The units of dates and times in Chinese, Japanese and Korean. */
  private static final String UNITS = "年月日号號时時点分秒년월일시분초";

  /** What may stand before a negative number, besides a space. */
  private static final String BEFORE_MINUS = "([{<>=≈≤≥~:,;|\"'`*/$€£、。「" + Spelling.DIGIT_SPACE;

  private static final Spelling NO_TEXT = new Spelling("");
  private static final Visitor NO_VISITOR = _ -> {};

  private final Language language;
  private final WordRules rules;
  private final @Nullable BreakIterator dictionary;

  private Spelling spelling = NO_TEXT;
  private String text = "";
  private Visitor visitor = NO_VISITOR;

  /** The position of the next word. */
  private int next;

  // The current token; its offsets are those of the spelling.
  private String term = "";
  private String unstemmed = "";
  private Kind kind = Kind.WORD;
  private int position;
  private int length;
  private int start;
  private int end;

  WordChain(Language language) {
    this.language = language;
    this.rules = new WordRules(language);
    this.dictionary =
        language == Language.THAI ? BreakIterator.getWordInstance(Locale.of("th")) : null;
  }

  @Override
  public void run(String source, Visitor tokens) {
    spelling = new Spelling(source);
    text = spelling.text();
    visitor = tokens;
    next = 0;
    var compound = new Compound(text, language, rules::withoutAffixes);
    for (int at = 0; at < text.length(); ) {
      Glyph glyph = Glyph.at(text, at);
      if (glyph.beginsWord()) {
        at = compound.read(at);
        compound(compound.parts());
      } else if (glyph == Glyph.UNSPACED) {
        at = dictionary != null && isThai(at) ? thaiWords(at, dictionary) : charactersAndPairs(at);
      } else {
        at = glyph == Glyph.EMOJI ? emoji(at) : at + 1;
      }
    }
    // An idle chain must not hold on to a large text.
    spelling = NO_TEXT;
    text = "";
    visitor = NO_VISITOR;
  }

  private void compound(List<Part> parts) {
    kind = Kind.WORD;
    for (int from = 0; from < parts.size(); from++) {
      for (int to = lastEnd(parts, from); to > from; to--) {
        if (isWhole(parts, from, to)) {
          place(next + from, to - from, parts.get(from).start(), parts.get(to - 1).end());
          forms(parts, from, to);
        }
      }
    }
    next += parts.size();
    if (parts.getLast().isNumber()) {
      numberWithUnit(parts.getLast());
    }
  }

  /** The end of the longest whole that can begin with a part. */
  private static int lastEnd(List<Part> parts, int from) {
    Part first = parts.get(from);
    int to = from + 1;
    while (to < parts.size()
        && parts.get(to).end() - first.start() <= Compound.LENGTH_MAX
        && (parts.get(to).border().compareTo(first.border()) < 0
            || (first.border() == Border.HYPHEN && hyphens(parts, from, to + 1) <= 1))) {
      to++;
    }
    return to;
  }

  private static boolean isWhole(List<Part> parts, int from, int to) {
    if (to == from + 1) {
      return true;
    }
    Border outer = outer(parts, from, to);
    Border inner = Border.LETTER;
    for (int i = from + 1; i < to && inner.compareTo(outer) <= 0; i++) {
      inner = parts.get(i).border().compareTo(inner) > 0 ? parts.get(i).border() : inner;
    }
    return inner.compareTo(outer) < 0
        || (inner == Border.HYPHEN && outer == Border.HYPHEN && hyphens(parts, from, to) == 1);
  }

  /** The closer one of the borders around some parts. */
  private static Border outer(List<Part> parts, int from, int to) {
    Border before = parts.get(from).border();
    Border after = to == parts.size() ? Border.NONE : parts.get(to).border();
    return before.compareTo(after) < 0 ? before : after;
  }

  /** The borders between some parts that are hyphens or looser. */
  private static int hyphens(List<Part> parts, int from, int to) {
    int hyphens = 0;
    for (int i = from + 1; i < to; i++) {
      hyphens += parts.get(i).border().compareTo(Border.HYPHEN) >= 0 ? 1 : 0;
    }
    return hyphens;
  }

  /** Emits the terms of a part or a whole. */
  private void forms(List<Part> parts, int from, int to) {
    String word = joined(parts, from, to);
    String sign = parts.get(to - 1).sign();
    if (outer(parts, from, to).compareTo(Border.UNDERSCORE) > 0 && hyphens(parts, from, to) == 0) {
      withUnderscores(word);
    }
    if (!sign.isEmpty()) {
      emit(Folding.of(word) + sign, Kind.PART);
      // C++ is not C, but count++ is a use of count.
      if (word.length() > 1) {
        kind = Kind.LOOSE;
        stems(word);
      }
    } else {
      if (hasSignBefore(word)) {
        start--;
        emit(text.charAt(start) + Folding.of(word), Kind.LOOSE);
        start++;
      }
      stems(word);
    }
    kind = Kind.PART;
  }

  /** True of .NET and -5; not of the ranges 1-5 and 1%-5%. */
  private boolean hasSignBefore(String word) {
    if (word.equalsIgnoreCase("net")) {
      return is('.', start - 1) && !is('.', start - 2);
    }
    return is('-', start - 1)
        && Glyph.at(word, 0) == Glyph.DIGIT
        && (start == 1
            || Character.isWhitespace(text.charAt(start - 2))
            || Glyph.at(text, start - 2) == Glyph.UNSPACED
            || BEFORE_MINUS.indexOf(text.charAt(start - 2)) >= 0);
  }

  private static String joined(List<Part> parts, int from, int to) {
    if (to == from + 1) {
      return parts.get(from).text();
    }
    var whole = new StringBuilder(parts.get(from).text());
    for (int i = from + 1; i < to; i++) {
      whole.append(parts.get(i - 1).sign()).append(parts.get(i).separator());
      whole.append(parts.get(i).text());
    }
    return whole.toString();
  }

  /** Emits a name such as {@code __init__} with its underscores, so that it ranks above init. */
  private void withUnderscores(String word) {
    int before = is('_', start - 1) ? (is('_', start - 2) ? 2 : 1) : 0;
    int after = is('_', end) ? (is('_', end + 1) ? 2 : 1) : 0;
    if (before + after > 0) {
      place(position, length, start - before, end + after);
      emit("_".repeat(before) + Folding.of(word) + "_".repeat(after), Kind.PART);
      place(position, length, start + before, end - after);
    }
  }

  /**
   * Stemmers need the accents, and writers leave them out. So a word has the stem of its folded
   * form, which all its spellings share, and its own stem, which its inflections share.
   */
  private void stems(String word) {
    Kind following = kind == Kind.LOOSE ? Kind.LOOSE : Kind.PART;
    String folded = Folding.of(word);
    for (int i = 0; i < word.length(); i++) {
      // What has digits or punctuation is a code, and its end is no inflection.
      if (word.charAt(i) < 0x80 && !Glyph.of(word.charAt(i)).isLetter()) {
        emit(folded, following);
        return;
      }
    }
    String common = rules.stem(folded);
    // Turkish has another lower case of I.
    boolean plain = Spelling.isAscii(word) && language != Language.TURKISH;
    String own = plain || folded.equals(word) ? common : rules.stem(word);
    emit(own, folded, following);
    if (!own.equals(common)) {
      emit(common, "", following);
    }
    if (isPluralAcronym(word)) {
      String singular = rules.stem(folded.substring(0, folded.length() - 1));
      if (!singular.equals(own) && !singular.equals(common)) {
        emit(singular, "", following);
      }
    }
  }

  /** Stemmers do not see the plural in GPUs and PDFs. */
  private static boolean isPluralAcronym(String word) {
    return word.endsWith("s")
        && Glyph.at(word, word.length() - 2) == Glyph.UPPER
        && Glyph.at(word, word.length() - 3) == Glyph.UPPER;
  }

  /** Emits {@code 3月} as a word, because the order of its numbers makes a date. */
  private void numberWithUnit(Part number) {
    int unit = is(' ', number.end()) ? number.end() + 1 : number.end();
    if (unit < text.length() && UNITS.indexOf(text.charAt(unit)) >= 0) {
      kind = unit == number.end() ? Kind.WORD : Kind.LOOSE;
      place(next - 1, 2, number.start(), unit + 1);
      emit(number.text() + text.charAt(unit), Kind.WORD);
    }
  }

  /** A character includes its marks. Returns the end of the run. */
  private int charactersAndPairs(int first) {
    int from = first;
    int to = endOfCharacter(from);
    while (true) {
      kind = Kind.CHARACTER;
      place(next++, 1, from, to);
      emit(text.substring(from, to), Kind.PAIR);
      if (Glyph.at(text, to) != Glyph.UNSPACED || (dictionary != null && isThai(to))) {
        return to;
      }
      int after = endOfCharacter(to);
      place(position, 1, from, after);
      emit(text.substring(from, after), Kind.CHARACTER);
      from = to;
      to = after;
    }
  }

  private int endOfCharacter(int from) {
    int to = text.offsetByCodePoints(from, 1);
    while (to - from < Compound.LENGTH_MAX && Glyph.at(text, to) == Glyph.MARK) {
      to = text.offsetByCodePoints(to, 1);
    }
    return to;
  }

  private boolean isThai(int index) {
    return Glyph.script(text.codePointAt(index)) == UnicodeScript.THAI;
  }

  /** Returns the end of the run. */
  private int thaiWords(int first, BreakIterator words) {
    int last = first;
    // The dictionary takes more than linear time in a run that it does not know.
    while (last - first < 4 * Compound.LENGTH_MAX
        && Glyph.at(text, last) == Glyph.UNSPACED
        && isThai(last)) {
      last = endOfCharacter(last);
    }
    words.setText(text.substring(first, last));
    for (int from = 0, to = words.next(); to != BreakIterator.DONE; from = to, to = words.next()) {
      word(first + from, first + to);
    }
    return last;
  }

  /** An emoji includes its skin tone and what is joined to it; a flag is two letters. */
  private int emoji(int from) {
    int to = text.offsetByCodePoints(from, 1);
    if (isFlagLetter(from) && isFlagLetter(to)) {
      to = text.offsetByCodePoints(to, 1);
    }
    while (to < text.length() && to - from < Compound.LENGTH_MAX) {
      if (Character.isEmojiModifier(text.codePointAt(to))) {
        to = text.offsetByCodePoints(to, 1);
      } else if (is(Spelling.JOINER, to) && Glyph.at(text, to + 1) == Glyph.EMOJI) {
        to = text.offsetByCodePoints(to, 2);
      } else {
        break;
      }
    }
    word(from, to);
    return to;
  }

  private boolean isFlagLetter(int index) {
    int c = index < text.length() ? text.codePointAt(index) : 0;
    return c >= 0x1F1E6 && c <= 0x1F1FF;
  }

  private boolean is(char c, int index) {
    return index >= 0 && index < text.length() && text.charAt(index) == c;
  }

  private void word(int from, int to) {
    kind = Kind.WORD;
    place(next++, 1, from, to);
    emit(text.substring(from, to), Kind.WORD);
  }

  private void place(int first, int positions, int from, int to) {
    position = first;
    length = positions;
    start = from;
    end = to;
  }

  /**
   * Shows a term with the current place and kind.
   *
   * @param following the kind of the next term
   */
  private void emit(String value, Kind following) {
    emit(value, kind == Kind.CHARACTER || kind == Kind.PAIR ? "" : value, following);
  }

  private void emit(String value, String word, Kind following) {
    term = value;
    unstemmed = word;
    visitor.token(this);
    kind = following;
  }

  @Override
  public CharSequence term() {
    return term;
  }

  @Override
  public String spelling() {
    return unstemmed;
  }

  @Override
  public int position() {
    return position;
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  public int start() {
    return spelling.sourceStart(start);
  }

  @Override
  public Piece piece() {
    boolean stop =
        (kind == Kind.WORD || kind == Kind.PART) && rules.isStop(text.substring(start, end));
    return new Piece(
        term,
        unstemmed,
        position,
        length,
        spelling.sourceStart(start),
        spelling.sourceEnd(end),
        kind,
        stop);
  }
}
