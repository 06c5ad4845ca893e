package io.vecraft.index.filter;

import java.util.List;

/**
 * Rules that split a text into words, without stems and without knowledge of a language.
 *
 * @param split where words end, and how they are compared
 * @param lowercase whether case is ignored
 * @param asciiFolding whether letters count as their nearest ones in ASCII
 * @param minLength words with fewer code points are left out
 * @param maxLength words with more code points are left out; 0 for no bound
 * @param stopWords are left out
 */
public record Tokenizer(
    Split split,
    boolean lowercase,
    boolean asciiFolding,
    int minLength,
    int maxLength,
    List<String> stopWords) {
  /** Runs of letters and digits, in any case. */
  public static final Tokenizer DEFAULT = new Tokenizer(Split.WORD, true, false, 0, 0, List.of());

  /** Where words end. */
  public enum Split {
    /** At all but letters and digits. */
    WORD,
    /** At white space. */
    WHITESPACE,
    /**
     * As {@link #WORD}, but a word of the condition matches all that begin with it. {@code
     * maxLength} cuts it, and leaves out no word.
     */
    PREFIX
  }

  /**
   * Checks the lengths.
   *
   * @throws IllegalArgumentException with a message for people
   */
  public Tokenizer {
    stopWords = List.copyOf(stopWords);
    if (minLength < 0 || maxLength < 0 || (maxLength > 0 && minLength > maxLength)) {
      throw new IllegalArgumentException(
          "no word has a length from %d to %d".formatted(minLength, maxLength));
    }
  }

  /** Digests of requests are made of this text, so different lists must differ in it. */
  @Override
  public String toString() {
    List<String> stops = stopWords.stream().map(word -> word.length() + ":" + word).toList();
    return "Tokenizer" + List.of(split, lowercase, asciiFolding, minLength, maxLength, stops);
  }
}
