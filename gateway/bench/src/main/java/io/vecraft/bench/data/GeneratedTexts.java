package io.vecraft.bench.data;

import java.util.Random;

/** Texts of made-up words whose frequencies follow Zipf's law, as those of a language do. */
public final class GeneratedTexts {
  /** Four syllables and the last letter. */
  public static final int WORD_BYTES_MAX = 9;

  private static final int VOCABULARY = 200_000;
  private static final int WORDS_MIN = 20;
  private static final int WORDS_MAX = 140;

  /** The most frequent words stand for stop words, which queries leave out. */
  private static final int STOP_WORDS = 30;

  /** No English word or suffix consists of these, so every analyser gives the same terms. */
  private static final String CONSONANTS = "bdfgkmnprtvz";

  private static final String VOWELS = "aou";

  private final String[] words = new String[VOCABULARY];
  private final Random random;

  public GeneratedTexts(long seed) {
    random = new Random(seed);
    int syllables = CONSONANTS.length() * VOWELS.length();
    for (int rank = 1; rank < VOCABULARY; rank++) {
      var word = new StringBuilder();
      for (int rest = rank; rest > 0; rest /= syllables) {
        word.append(CONSONANTS.charAt(rest % syllables / VOWELS.length()));
        word.append(VOWELS.charAt(rest % VOWELS.length()));
      }
      words[rank] = word.append('k').toString();
    }
  }

  public String document() {
    return text(random.nextInt(WORDS_MIN, WORDS_MAX + 1), 1);
  }

  public String query(int length) {
    return text(length, STOP_WORDS);
  }

  private String text(int length, int firstRank) {
    var text = new StringBuilder();
    double range = Math.log((VOCABULARY - 1.0) / firstRank);
    for (int i = 0; i < length; i++) {
      text.append(i == 0 ? "" : " ");
      text.append(words[(int) (firstRank * Math.exp(range * random.nextDouble()))]);
    }
    return text.toString();
  }
}
