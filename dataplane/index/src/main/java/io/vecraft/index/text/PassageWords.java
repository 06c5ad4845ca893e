package io.vecraft.index.text;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Scores the passages of one text by a query's words, and marks these. Safe for concurrent use. */
public final class PassageWords {
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  private final Analysis analysis;
  private final Highlighter highlighter;
  private final int[] terms;
  private final boolean hasGroups;

  public PassageWords(Analysis analysis, List<String> queries, List<TermGroup> groups) {
    this.analysis = analysis;
    this.highlighter = new Highlighter(analysis, queries, groups, 1, Integer.MAX_VALUE);
    this.terms =
        queries.stream()
            .flatMap(query -> analysis.rankingTerms(query).stream())
            .mapToInt(TermHashes::of)
            .sorted()
            .toArray();
    this.hasGroups = !groups.isEmpty();
  }

  /** BM25 among these passages, so a word that the whole text is about counts little. */
  public float[] scores(List<String> passages) {
    int[] lengths = new int[passages.size()];
    var postings = new TreeMap<Integer, Map<Integer, Integer>>();
    for (int i = 0; i < lengths.length; i++) {
      int[] hashes = TermHashes.of(analysis, passages.get(i));
      lengths[i] = hashes.length;
      IntPredicate grouped = grouped(passages.get(i));
      for (int at = 0; at < hashes.length; at++) {
        if (Arrays.binarySearch(terms, hashes[at]) >= 0 || grouped.test(at)) {
          postings.computeIfAbsent(hashes[at], _ -> new HashMap<>()).merge(i, 1, Integer::sum);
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

  /** Tests a term by its index. Prefixes and synonyms need the words themselves. */
  private IntPredicate grouped(String passage) {
    if (!hasGroups) {
      return _ -> false;
    }
    List<Piece> pieces = analysis.pieces(passage);
    Predicate<Piece> grouped = highlighter.inGroups(List.of(pieces));
    return at -> grouped.test(pieces.get(at));
  }

  /** The start and the end of each of the words in a passage, in code points. */
  public List<Integer> ranges(String passage) {
    return highlighter.passages(List.of(passage)).stream()
        .flatMap(found -> found.ranges().stream().map(at -> found.start() + at))
        .toList();
  }
}
