package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which stop words of a language are stop words in one query. */
final class StopWords {
  /** The verbs before a pronoun that the list lacks, because they are nouns too. */
  private static final Set<String> MODAL = Set.of("can", "may", "might", "must", "shall", "will");

  private StopWords() {}

  /** Parts of a stop word such as "don't" are stop words; an acronym such as "WHO" is none. */
  static List<Piece> ofFirstRevision(String words, List<Piece> all) {
    boolean mixedCase = words.chars().anyMatch(Character::isLowerCase);
    List<Piece> pieces = new ArrayList<>();
    boolean inStopWord = false;
    for (Piece p : all) {
      boolean stop;
      if (p.kind() == Piece.Kind.PART) {
        stop = inStopWord || p.stop();
      } else {
        stop = p.stop() && !(mixedCase && isAcronym(words.substring(p.start(), p.end())));
        inStopWord = stop;
      }
      pieces.add(p.withStop(stop));
    }
    return pieces;
  }

  /** As in the first revision; besides, a letter that names something is no stop word. */
  static List<Piece> of(String words, List<Piece> all) {
    boolean mixedCase = false;
    for (int i = 0; i < words.length() && !mixedCase; i = words.offsetByCodePoints(i, 1)) {
      int c = words.codePointAt(i);
      mixedCase = Character.isLetter(c) && !Character.isUpperCase(c);
    }
    List<Piece> pieces = new ArrayList<>();
    Piece before = null;
    int stopWordEnd = 0;
    for (Piece p : all) {
      if (!pieces.isEmpty() && pieces.getLast().position() < p.position()) {
        before = pieces.getLast();
      }
      boolean stop = p.position() < stopWordEnd;
      if (!stop && p.stop()) {
        String word = words.substring(p.start(), p.end());
        boolean last = p.position() == all.getLast().position();
        stop =
            word.length() == 1
                ? !isName(words, p, before, mixedCase, last)
                : !(mixedCase && isAcronym(word));
        stopWordEnd = stop ? p.position() + p.length() : 0;
      }
      pieces.add(p.withStop(stop));
    }
    return pieces;
  }

  /** True of "vitamin A", "an A record", "vitamin a" and "A股"; not of "A dog" and "how do I". */
  private static boolean isName(
      String words, Piece letter, @Nullable Piece before, boolean mixedCase, boolean last) {
    char c = words.charAt(letter.start());
    if (Glyph.of(c).isLetter() && Glyph.at(words, letter.end()) == Glyph.UNSPACED) {
      return true;
    }
    if (before == null || beginsSentence(words, letter, before)) {
      return false;
    }
    boolean afterNoun = !before.stop() && !MODAL.contains(before.term());
    return mixedCase && Character.isUpperCase(c) ? c != 'I' || afterNoun : last && afterNoun;
  }

  private static boolean beginsSentence(String words, Piece word, Piece before) {
    String between = words.substring(Math.min(before.end(), word.start()), word.start());
    return between.length() > 1 && between.chars().anyMatch(c -> ".?!".indexOf(c) >= 0);
  }

  private static boolean isAcronym(String word) {
    return word.length() > 1 && word.chars().allMatch(Character::isUpperCase);
  }
}
