package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Turns a text into terms. Words are folded and stemmed; an identifier gives its whole and its
 * parts; scripts without spaces give characters and pairs; stop words stay. A word of more than 255
 * characters is cut into pieces of that length.
 *
 * <p>A released revision never changes its terms. There is one instance for each language and
 * revision, safe for many threads. Lucene is loaded when the first text is analysed.
 */
public final class Analysis {
  /** The revision that new collections get. */
  public static final int REVISION = 2;

  private static final int IDLE_CHAINS_MAX = 16;

  private static final Map<String, List<Analysis>> BY_LANGUAGE =
      Arrays.stream(Language.values())
          .collect(Collectors.toUnmodifiableMap(Language::label, Analysis::revisions));

  /** The newest analysis of a field that names no language. */
  public static final Analysis DEFAULT = of("", REVISION);

  private final Language language;
  private final int revision;

  /** A pool rather than thread locals, because most callers are short-lived virtual threads. */
  private final BlockingQueue<Chain> idle = new ArrayBlockingQueue<>(IDLE_CHAINS_MAX);

  private Analysis(Language language, int revision) {
    this.language = language;
    this.revision = revision;
  }

  private static List<Analysis> revisions(Language language) {
    return IntStream.rangeClosed(1, REVISION).mapToObj(r -> new Analysis(language, r)).toList();
  }

  /**
   * The analysis of a text field.
   *
   * @param language one of {@link #languages()}; empty means {@code english}
   * @param revision 0 means the first
   * @throws IllegalArgumentException if this program does not have the language or the revision
   */
  public static Analysis of(String language, int revision) {
    List<Analysis> found =
        BY_LANGUAGE.get(language.isEmpty() ? Language.ENGLISH.label() : language);
    if (found == null) {
      throw new IllegalArgumentException(
          "language '%s' is not one of %s".formatted(language, String.join(", ", languages())));
    }
    if (revision < 0 || revision > REVISION) {
      throw new IllegalArgumentException(
          "analysis revision %s needs a newer server; this one has revisions up to %d"
              .formatted(Integer.toUnsignedString(revision), REVISION));
    }
    return found.get(Math.max(1, revision) - 1);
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
    return revision;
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
    return rankingPieces(words).stream().map(Piece::term).toList();
  }

  /** As {@link #rankingTerms(String)}, within a limit of different terms. */
  public RankingTerms rankingTerms(String words, int limit) {
    return RankingTerms.of(rankingPieces(words), limit);
  }

  /** Whether all terms by which a query ranks are forms of one word that has no parts. */
  public boolean ranksByOneWord(String words) {
    List<Piece> pieces = rankingPieces(words);
    return pieces.stream().map(Piece::term).distinct().count() <= 1
        || pieces.getFirst().position() == pieces.getLast().position();
  }

  List<Piece> rankingPieces(String words) {
    return rankingPieces(queryPieces(words));
  }

  /** Those of the {@link #queryPieces} that rank. */
  List<Piece> rankingPieces(List<Piece> pieces) {
    List<Piece> ranking = new ArrayList<>(pieces.size());
    for (int i = 0; i < pieces.size(); i++) {
      Piece piece = pieces.get(i);
      boolean sound =
          revision > 1
              && Words.isPaired(pieces, i)
              && Glyph.isPhonetic(piece.term().codePointAt(0));
      if (!piece.stop() && !sound) {
        ranking.add(piece);
      }
    }
    return ranking.isEmpty() ? pieces : ranking;
  }

  /** The condition that a text has any, all or the phrase of some words. Stop words count. */
  public Words words(String words, Words.Match match) {
    return new Words(this, queryPieces(words), match);
  }

  /** The pieces that a query asks for, with the stop words that it has. */
  List<Piece> queryPieces(String words) {
    List<Piece> pieces = pieces(words);
    pieces.removeIf(piece -> piece.kind() == Piece.Kind.LOOSE);
    return revision == 1 ? StopWords.ofFirstRevision(words, pieces) : StopWords.of(words, pieces);
  }

  /** The pieces of each word whose parts must be in their order; revision 1 has no such words. */
  List<List<Piece>> compounds(List<Piece> pieces) {
    List<List<Piece>> compounds = new ArrayList<>();
    for (Piece piece : pieces) {
      if (isInCompound(piece)) {
        if (piece.kind() == Piece.Kind.WORD) {
          compounds.add(new ArrayList<>());
        }
        compounds.getLast().add(piece);
      }
    }
    return compounds;
  }

  /** The pieces that {@link #compounds} leaves out. */
  List<Piece> outsideCompounds(List<Piece> pieces) {
    return pieces.stream().filter(piece -> !isInCompound(piece)).toList();
  }

  private boolean isInCompound(Piece piece) {
    return revision > 1 && !piece.isUnspaced();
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
      chain = revision == 1 ? new FilterChain(language) : new WordChain(language);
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
