package io.vecraft.index.text;

/**
 * A token with what matching and ranking need to know about it.
 *
 * @param spelling as {@link Chain#spelling()}
 * @param length positions up to the token that follows it in a phrase
 * @param stop whether it is a stop word of the language
 */
record Piece(
    String term,
    String spelling,
    int position,
    int length,
    int start,
    int end,
    Kind kind,
    boolean stop) {
  enum Kind {
    /** A word, which may be an identifier that has parts. */
    WORD,
    /** A part or another form of the word before it. */
    PART,
    /** A form that finds the word, such as the {@code net} of {@code .NET}; queries lack it. */
    LOOSE,
    /** A character of a script that is written without spaces. */
    CHARACTER,
    /** Two such characters in a row. */
    PAIR
  }

  Piece withStop(boolean isStop) {
    return new Piece(term, spelling, position, length, start, end, kind, isStop);
  }

  /** Whether it stands for the whole of a word, as a second stem does and a part does not. */
  boolean isFormOf(Piece word) {
    return position == word.position && length == word.length;
  }

  /** Whether it belongs to a script that is written without spaces. */
  boolean isUnspaced() {
    return kind == Kind.CHARACTER || kind == Kind.PAIR;
  }

  /** The position after the last one that it covers. */
  int coversUpTo() {
    return position + (kind == Kind.PAIR ? 2 : length);
  }
}
