package io.vecraft.index.text;

/**
 * Produces the tokens of a text by the rules of one language and revision, by ascending position.
 *
 * <p>Used by one thread at a time.
 */
sealed interface Chain permits FilterChain, WordChain {
  /** Reads the current token of a chain. */
  interface Visitor {
    void token(Chain chain);
  }

  void run(String text, Visitor visitor);

  /** The current term; valid until the visitor returns. */
  CharSequence term();

  /**
   * The word of the current term, folded but not stemmed. Empty for a further stem of the same
   * word, and for characters and pairs.
   */
  String spelling();

  int position();

  /** As {@link Piece#start()}. */
  int start();

  /** As {@link Piece#length()}. Pairs overlap, so the next one is at the next position. */
  int length();

  Piece piece();
}
