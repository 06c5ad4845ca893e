package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/** The terms and groups by which the words of a query rank in one analysis. For one thread. */
public final class QueryWords {
  /** A search holds the postings of its groups in memory. */
  public static final int SYNONYMS_MAX = 32;

  private static final int PREFIX_LENGTH_MIN = 2;
  private static final int PLAIN_LETTERS_MIN = 4;

  /** The automaton of a word's typos grows with its length. */
  private static final int PLAIN_LETTERS_MAX = 64;

  /** A capitalised word up to this length is taken for a name, such as Rust or Slack. */
  private static final int NAME_LETTERS_MAX = 5;

  /**
   * A word that may be corrected.
   *
   * @param start in the query, in UTF-16 units
   * @param terms its stems
   */
  public record Plain(String typed, String spelling, int start, List<String> terms) {}

  private final Analysis analysis;
  private final String words;
  private final Thesaurus thesaurus;
  private final List<Piece> pieces;
  private final List<Piece> ranking;
  private final List<TermGroup> groups = new ArrayList<>();
  private final List<String> texts = new ArrayList<>();
  private final List<String> corrected = new ArrayList<>();

  /** The offsets of the words that have synonyms. */
  private final BitSet known = new BitSet();

  private int synonyms;

  /**
   * Analyses the words.
   *
   * @param prefix whether the last word may be incomplete
   */
  public QueryWords(Analysis analysis, String words, Thesaurus thesaurus, boolean prefix) {
    this.analysis = analysis;
    this.words = words;
    this.thesaurus = thesaurus;
    this.pieces = analysis.queryPieces(words);
    this.ranking = new ArrayList<>(analysis.rankingPieces(pieces));
    texts.add(words);
    boolean onlyStopWords = ranking.isEmpty() || ranking.getFirst().stop();
    for (Thesaurus.Match match : thesaurus.matches(analysis, pieces)) {
      // The "it" of a question does not mean information technology.
      if (onlyStopWords || !match.pieces().stream().allMatch(Piece::stop)) {
        addSynonyms(match);
      }
    }
    if (prefix) {
      pieces.reversed().stream()
          .filter(piece -> piece.kind() == Piece.Kind.WORD)
          .findFirst()
          .filter(last -> last.end() == words.length())
          .filter(last -> letters(last.spelling()) >= PREFIX_LENGTH_MIN)
          .ifPresent(this::addCompletions);
    }
  }

  private void addSynonyms(Thesaurus.Match match) {
    int start = match.pieces().getFirst().start();
    int end = match.pieces().getLast().end();
    known.set(start, end);
    if (++synonyms <= SYNONYMS_MAX) {
      ranking.removeAll(match.pieces());
      groups.add(new TermGroup(match.members(), "", start, end));
    }
  }

  /** The whole word counts as a stem and as a completion, so "car" precedes "carpet". */
  private void addCompletions(Piece last) {
    List<List<String>> members = List.of(List.of(last.term()));
    if (!groups.isEmpty() && groups.getLast().start() == last.start()) {
      members = groups.removeLast().members();
    }
    ranking.remove(last);
    groups.add(new TermGroup(members, last.spelling(), last.start(), last.end()));
  }

  /** Lets another spelling of a word rank as well, with its synonyms, unless it is a stop word. */
  public void correct(Plain word, String spelling) {
    var other = new QueryWords(analysis, spelling, thesaurus, false);
    if (other.pieces.stream().allMatch(Piece::stop)) {
      return;
    }
    texts.add(spelling);
    other.ranking.forEach(piece -> corrected.add(piece.term()));
    for (TermGroup group : other.groups) {
      groups.add(new TermGroup(group.members(), "", word.start, word.start + word.typed.length()));
    }
  }

  /** The terms outside the groups; the limit of different ones does not count corrections. */
  public RankingTerms terms(int limit) {
    RankingTerms typed = RankingTerms.of(ranking, limit);
    return corrected.isEmpty()
        ? typed
        : new RankingTerms(
            Stream.concat(typed.terms().stream(), corrected.stream()).toList(), typed.leftOut());
  }

  public List<TermGroup> groups() {
    return groups;
  }

  /** The words as they were typed, and each correction that ranks. */
  public List<String> texts() {
    return texts;
  }

  /** Whether more than {@link #SYNONYMS_MAX} words have synonyms; the others rank without them. */
  public boolean leavesOutSynonyms() {
    return synonyms > SYNONYMS_MAX;
  }

  /** The words of letters alone, without stop words, acronyms, identifiers and synonyms. */
  public List<Plain> plainWords() {
    List<Plain> plain = new ArrayList<>();
    for (int i = 0; i < pieces.size(); i++) {
      Piece word = pieces.get(i);
      String typed = words.substring(word.start(), word.end());
      if (isPlain(word, typed)) {
        List<String> stems = new ArrayList<>();
        for (int form = i; form < pieces.size() && pieces.get(form).isFormOf(word); form++) {
          stems.add(pieces.get(form).term());
        }
        plain.add(new Plain(typed, word.spelling(), word.start(), stems));
      }
    }
    return plain;
  }

  private boolean isPlain(Piece word, String typed) {
    int letters = letters(word.spelling());
    return word.kind() == Piece.Kind.WORD
        && word.length() == 1
        && !word.stop()
        && !known.get(word.start())
        && letters >= PLAIN_LETTERS_MIN
        && letters <= PLAIN_LETTERS_MAX
        && hasOnlyLetters(word.spelling())
        && typed
            .codePoints()
            .skip(letters > NAME_LETTERS_MAX ? 1 : 0)
            .noneMatch(Character::isUpperCase);
  }

  /** Only scripts with spaces have such letters. */
  static boolean hasOnlyLetters(String spelling) {
    return spelling.codePoints().allMatch(c -> Glyph.of(c).isLetter() || Glyph.of(c) == Glyph.MARK);
  }

  private static int letters(String spelling) {
    return spelling.codePointCount(0, spelling.length());
  }
}
