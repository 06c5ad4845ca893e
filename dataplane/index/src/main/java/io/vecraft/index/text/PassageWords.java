package io.vecraft.index.text;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Scores the passages of one text by a query's words, and marks these. Safe for concurrent use. */
public final class PassageWords {
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  private final Analysis analysis;
  private final Highlighter highlighter;
  private final Set<String> terms = new HashSet<>();

  public PassageWords(Analysis analysis, List<String> queries, List<TermGroup> groups) {
    this.analysis = analysis;
    this.highlighter = new Highlighter(analysis, queries, groups, 1, Integer.MAX_VALUE);
    queries.forEach(query -> terms.addAll(analysis.rankingTerms(query)));
  }

  /** BM25 among these passages, so a word that the whole text is about counts little. */
  public float[] scores(List<String> passages) {
    int[] lengths = new int[passages.size()];
    var postings = new TreeMap<String, Map<Integer, Integer>>();
    for (int i = 0; i < lengths.length; i++) {
      List<Piece> pieces = analysis.pieces(passages.get(i));
      lengths[i] = pieces.size();
      Predicate<Piece> grouped = highlighter.inGroups(List.of(pieces));
      for (Piece piece : pieces) {
        if (terms.contains(piece.term()) || grouped.test(piece)) {
          postings.computeIfAbsent(piece.term(), _ -> new HashMap<>()).merge(i, 1, Integer::sum);
        }
      }
    }
    double average = Arrays.stream(lengths).average().orElse(1);
    float[] scores = new float[lengths.length];
    for (Map<Integer, Integer> counts : postings.values()) {
      double idf = Math.log(1 + (lengths.length - counts.size() + 0.5) / (counts.size() + 0.5));
      counts.forEach((i, count) ->
          scores[i] += (float) (idf * count / (count + K1 * (1 - B + B * lengths[i] / average))));
    }
    return scores;
  }

  /** The start and the end of each of the words in a passage, in code points. */
  public List<Integer> ranges(String passage) {
    return highlighter.passages(List.of(passage)).stream()
        .flatMap(found -> found.ranges().stream().map(at -> found.start() + at))
        .toList();
  }
}
