package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The terms by which a query of any length ranks.
 *
 * @param terms a repeated term weighs that much more
 * @param leftOut how many different terms did not fit
 */
public record RankingTerms(List<String> terms, int leftOut) {
  /** Bounds the size of a long query, which goes to each shard for each field. */
  private static final int REPETITIONS_MAX = 16;

  /**
   * Chooses at most {@code limit} different terms. Words go first, then numbers and the wholes of
   * compounds, of which a log has many, then single characters. Within each kind the two ends of
   * the query go first, because a question stands before or after what is pasted.
   */
  static RankingTerms of(List<Piece> pieces, int limit) {
    if (pieces.size() <= limit) {
      List<String> all = new ArrayList<>(pieces.size());
      for (Piece piece : pieces) {
        all.add(piece.term());
      }
      return new RankingTerms(all, 0);
    }
    int[] ranks = pieces.stream().mapToInt(RankingTerms::rank).toArray();
    List<String> different =
        IntStream.range(0, pieces.size())
            .boxed()
            .sorted(
                Comparator.<Integer>comparingInt(i -> ranks[i])
                    .thenComparingInt(i -> Math.min(i, pieces.size() - 1 - i)))
            .map(i -> pieces.get(i).term())
            .distinct()
            .toList();
    Set<String> chosen = new HashSet<>(different.subList(0, Math.min(limit, different.size())));
    Map<String, Integer> counts = new HashMap<>();
    List<String> terms = new ArrayList<>();
    for (Piece piece : pieces) {
      if (chosen.contains(piece.term())
          && counts.merge(piece.term(), 1, Integer::sum) <= REPETITIONS_MAX) {
        terms.add(piece.term());
      }
    }
    return new RankingTerms(terms, different.size() - chosen.size());
  }

  private static int rank(Piece piece) {
    if (piece.kind() == Piece.Kind.CHARACTER) {
      return 2;
    }
    return piece.length() > 1 || piece.term().chars().anyMatch(Character::isDigit) ? 1 : 0;
  }
}
