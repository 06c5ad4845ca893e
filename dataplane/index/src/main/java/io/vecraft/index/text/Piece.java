package io.vecraft.index.text;

/**
 * A token with what matching and ranking need to know about it.
 *
 * @param length positions up to the token that follows it in a phrase
 * @param stop whether it is a stop word of the language
 */
record Piece(String term, int position, int length, int start, int end, Kind kind, boolean stop) {
  enum Kind {
    /** A word, which may be an identifier that has parts. */
    WORD,
    /** A part of the identifier before it. */
    PART,
    /** A character of a script that is written without spaces. */
    CHARACTER,
    /** Two such characters in a row. */
    PAIR
  }

  /** The position after the last one that it covers. */
  int coversUpTo() {
    return position + (kind == Kind.PAIR ? 2 : length);
  }
}
