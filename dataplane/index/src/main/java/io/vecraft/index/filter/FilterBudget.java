package io.vecraft.index.filter;

import java.math.BigDecimal;

/** Counts what one filter uses of its limits. Used by one thread. */
final class FilterBudget {
  static final int DEPTH_MAX = 32;
  static final int CONDITIONS_MAX = 1_000;
  static final int IN_VALUES_MAX = 10_000;
  static final int TEXT_CHARS_MAX = 1 << 20;
  static final int POINTS_MAX = 10_000;
  static final int WORDS_CHARS_MAX = 1 << 16;

  /** Keeps a short number with a large exponent from becoming a long id. */
  private static final int ID_DIGITS_MAX = 64;

  private final long conditionsMax;
  private final long valuesMax;
  private final long charsMax;
  private final String advice;
  private int conditions;
  private long chars;
  private long wordsChars;
  private long points;

  /** The limits of a filter that is parsed. */
  FilterBudget() {
    this(
        CONDITIONS_MAX,
        IN_VALUES_MAX,
        TEXT_CHARS_MAX,
        "many values of one field fit into one list (IN, $in)");
  }

  /**
   * Other limits.
   *
   * @param advice for a filter with too many conditions
   */
  FilterBudget(long conditionsMax, long valuesMax, long charsMax, String advice) {
    this.conditionsMax = conditionsMax;
    this.valuesMax = valuesMax;
    this.charsMax = charsMax;
    this.advice = advice;
  }

  /** Checks the depth of a node, 1 for the root; what only joins conditions is not counted. */
  void level(int depth, String position) {
    if (depth > DEPTH_MAX) {
      throw new FilterException("the filter nests deeper than " + DEPTH_MAX, position);
    }
  }

  /** Counts one condition: an operator on a field, or an empty object. */
  void condition(int depth, String position) {
    level(depth, position);
    conditions++;
    if (conditions > conditionsMax) {
      throw new FilterException(
          "the filter has more than " + conditionsMax + " conditions", position, advice);
    }
  }

  void values(int count, String position) {
    if (count > valuesMax) {
      throw new FilterException(
          "a list has " + count + " values, at most " + valuesMax + " are allowed", position);
    }
  }

  Filter.Value.Text text(String text, String position) {
    chars += text.length();
    if (chars > charsMax) {
      throw new FilterException(
          "the texts of the filter have more than " + charsMax + " characters", position);
    }
    for (int at = 0, c; at < text.length(); at += Character.charCount(c)) {
      c = text.codePointAt(at);
      if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
        throw new FilterException("the text has a half surrogate pair", position);
      }
    }
    return new Filter.Value.Text(text);
  }

  /** Counts the corners of a polygon. */
  void points(int count, String position) {
    points += count;
    if (points > POINTS_MAX) {
      throw new FilterException(
          "the polygons of the filter have more than " + POINTS_MAX + " points", position);
    }
  }

  Filter words(FieldPath field, Filter.Words.Match match, String words, String position) {
    wordsChars += words.length();
    if (wordsChars > WORDS_CHARS_MAX) {
      throw new FilterException(
          "the words of the filter have more than " + WORDS_CHARS_MAX + " characters", position);
    }
    return new Filter.Words(field, match, text(words, position).text());
  }

  Filter tokens(Filter.Tokens tokens, String position) {
    words(tokens.field(), tokens.match(), tokens.words(), position);
    values(tokens.tokenizer().stopWords().size(), position);
    tokens.tokenizer().stopWords().forEach(word -> text(word, position));
    int terms = new TokenMatcher(tokens).size();
    if (terms > FilterLimits.TERMS_MAX) {
      throw new FilterException(
          "the words have %d terms, at most %d are allowed"
              .formatted(terms, FilterLimits.TERMS_MAX),
          position);
    }
    return tokens;
  }

  Filter like(FieldPath field, String pattern, int escape, String position) {
    try {
      return new Filter.Like(field, LikePattern.canonical(text(pattern, position).text(), escape));
    } catch (IllegalArgumentException e) {
      throw new FilterException(String.valueOf(e.getMessage()), position);
    }
  }

  Filter prefix(FieldPath field, String text, String position) {
    return like(field, LikePattern.quote(text) + "%", '\\', position);
  }

  Filter contains(FieldPath field, String text, String position) {
    return like(field, "%" + LikePattern.quote(text) + "%", '\\', position);
  }

  /** An id is a text, or a whole number that stands for its digits. */
  static String id(Filter.Value value, String position) {
    return switch (value) {
      case Filter.Value.Text(String text) -> text;
      case Filter.Value.Num(BigDecimal number)
          when number.scale() <= 0 && number.precision() - number.scale() <= ID_DIGITS_MAX ->
          number.toPlainString();
      default -> throw new FilterException("an id is a text or a whole number", position);
    };
  }

  /** A number of elements or conditions. */
  static int count(Filter.Value value, String position) {
    if (value instanceof Filter.Value.Num(BigDecimal number)
        && number.scale() <= 0
        && number.signum() >= 0
        && number.compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) <= 0) {
      return number.intValue();
    }
    throw new FilterException("it needs a whole number from 0 to " + Integer.MAX_VALUE, position);
  }

  static Filter.Value.Num number(String text, String position) {
    return new Filter.Value.Num(
        JsonNumbers.parse(text).orElseThrow(() -> numberOutOfRange(position)));
  }

  static Filter.Value.Num number(BigDecimal number, String position) {
    if (!JsonNumbers.inRange(number)) {
      throw numberOutOfRange(position);
    }
    return new Filter.Value.Num(number);
  }

  private static FilterException numberOutOfRange(String position) {
    return new FilterException(
        "a number has more than "
            + JsonNumbers.DIGITS_MAX
            + " digits or an exponent beyond "
            + JsonNumbers.EXPONENT_MAX,
        position);
  }

  static Filter.Value.Moment moment(String text, String position) {
    return new Filter.Value.Moment(
        FilterTime.parse(text)
            .orElseThrow(() -> new FilterException(FilterTime.refusal(text), position)));
  }

  static FieldPath field(String name, String position) {
    try {
      return FieldPath.withSteps(name);
    } catch (IllegalArgumentException e) {
      throw new FilterException(e.getMessage() + ": " + shortened(name), position);
    }
  }

  /** A text cut to a length that is fit for a message. */
  static String shortened(String text) {
    return text.length() <= 64 ? text : text.substring(0, 61) + "...";
  }
}
