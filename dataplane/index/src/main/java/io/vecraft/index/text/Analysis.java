package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Collectors;

/**
 * Turns a text into terms. Words are folded and stemmed; an identifier gives its whole and its
 * parts; scripts without spaces give characters and pairs; stop words stay. A word of more than 255
 * characters is cut into pieces of that length.
 *
 * <p>A released revision never changes its terms. There is one instance for each language and
 * revision, safe for many threads. Lucene is loaded when the first text is analysed.
 */
public final class Analysis {
  /** The revision that new definitions get. */
  public static final int REVISION = 1;

  private static final int IDLE_CHAINS_MAX = 16;

  private static final Map<String, Analysis> BY_LANGUAGE =
      Arrays.stream(Language.values())
          .collect(Collectors.toUnmodifiableMap(Language::label, Analysis::new));

  /** The analysis of a field that names no language. */
  public static final Analysis DEFAULT = of("", REVISION);

  private final Language language;

  /** A pool rather than thread locals, because most callers are short-lived virtual threads. */
  private final BlockingQueue<Chain> idle = new ArrayBlockingQueue<>(IDLE_CHAINS_MAX);

  private Analysis(Language language) {
    this.language = language;
  }

  /**
   * The analysis of a text field.
   *
   * @param language one of {@link #languages()}; empty means {@code english}
   * @param revision 0 means the first
   * @throws IllegalArgumentException if this program does not have the language or the revision
   */
  public static Analysis of(String language, int revision) {
    Analysis found = BY_LANGUAGE.get(language.isEmpty() ? Language.ENGLISH.label() : language);
    if (found == null) {
      throw new IllegalArgumentException(
          "language '%s' is not one of %s".formatted(language, String.join(", ", languages())));
    }
    if (revision < 0 || revision > REVISION) {
      throw new IllegalArgumentException(
          "analysis revision %s needs a newer server; this one has revisions up to %d"
              .formatted(Integer.toUnsignedString(revision), REVISION));
    }
    return found;
  }

  /** The names of the languages, {@code none} among them, in alphabetical order. */
  public static List<String> languages() {
    return Arrays.stream(Language.values()).map(Language::label).toList();
  }

  /** The name of the language; never empty. */
  public String language() {
    return language.label();
  }

  public int revision() {
    return REVISION;
  }

  /** The tokens that the index holds for a text, by ascending position. */
  public List<Token> tokens(String text) {
    return pieces(text).stream()
        .map(piece -> new Token(piece.term(), piece.position(), piece.start(), piece.end()))
        .toList();
  }

  /**
   * The terms by which the words of a query rank records. A repeated word is repeated here, and so
   * weighs more. Stop words are dropped unless nothing else remains.
   */
  public List<String> rankingTerms(String words) {
    List<Piece> pieces = queryPieces(words);
    List<String> terms = new ArrayList<>(pieces.size());
    for (Piece piece : pieces) {
      if (!piece.stop()) {
        terms.add(piece.term());
      }
    }
    return terms.isEmpty() ? pieces.stream().map(Piece::term).toList() : terms;
  }

  /** The condition that a text has any, all or the phrase of some words. Stop words count. */
  public Words words(String words, Words.Match match) {
    return new Words(this, pieces(words), match);
  }

  /** Parts of a stop word such as "don't" are stop words; an acronym such as "WHO" is none. */
  List<Piece> queryPieces(String words) {
    boolean mixedCase = hasLowerCase(words);
    List<Piece> pieces = new ArrayList<>();
    boolean inStopWord = false;
    for (Piece p : pieces(words)) {
      boolean stop;
      if (p.kind() == Piece.Kind.PART) {
        stop = inStopWord || p.stop();
      } else {
        stop = p.stop() && !(mixedCase && isAcronym(words.substring(p.start(), p.end())));
        inStopWord = stop;
      }
      pieces.add(new Piece(p.term(), p.position(), p.length(), p.start(), p.end(), p.kind(), stop));
    }
    return pieces;
  }

  private static boolean hasLowerCase(String words) {
    for (int i = 0; i < words.length(); i++) {
      if (Character.isLowerCase(words.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isAcronym(String word) {
    return word.length() > 1 && word.chars().allMatch(Character::isUpperCase);
  }

  List<Piece> pieces(String text) {
    List<Piece> pieces = new ArrayList<>();
    analyse(text, chain -> pieces.add(chain.piece()));
    return pieces;
  }

  /** Shows the chain to the visitor at each token. */
  void analyse(String text, Chain.Visitor visitor) {
    Chain chain = idle.poll();
    if (chain == null) {
      chain = new Chain(language);
    }
    chain.run(text, visitor);
    // A chain that has failed is in an unknown state, and is not used again.
    var unused = idle.offer(chain);
  }

  @Override
  public String toString() {
    return language() + ", revision " + revision();
  }
}
