package io.vecraft.edge.search;

import com.google.common.collect.Sets;
import com.google.common.math.Quantiles;
import com.google.common.math.Stats;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.Evaluation.Ranked;
import io.vecraft.proto.query.QueryHit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The measures of rankings, and their statistics over the queries of one variant. For one thread.
 */
final class Measures {
  private static final int WORST = 10;
  private static final double STANDARD_ERRORS_95 = 1.96;

  private final List<Double> values = new ArrayList<>();
  private final List<Double> millis = new ArrayList<>();
  private final List<Ranked> worst = new ArrayList<>();
  private Set<String> lastIds = Set.of();
  private double overlaps;

  /** The nDCG at k. The gain of a record is its grade, as in trec_eval. */
  static Ranked ndcg(int query, List<String> ranking, Map<String, Float> relevant, int k) {
    List<String> ids = first(ranking, k);
    List<String> ideal =
        relevant.entrySet().stream()
            .sorted(
                Map.Entry.<String, Float>comparingByValue()
                    .reversed()
                    .thenComparing(Map.Entry.comparingByKey()))
            .map(Map.Entry::getKey)
            .toList();
    Set<String> found = Set.copyOf(ids);
    return new Ranked(
        query,
        dcg(ids, relevant, k) / dcg(ideal, relevant, k),
        ids,
        ideal.stream().filter(id -> !found.contains(id)).limit(k).toList());
  }

  static List<String> first(List<String> ranking, int k) {
    return ranking.stream().distinct().limit(k).toList();
  }

  /**
   * The share of another ranking's ids that were found, in any order. An empty one agrees only with
   * no hits.
   */
  static Ranked overlap(int query, List<String> ids, List<String> other) {
    Set<String> found = Set.copyOf(ids);
    List<String> missed = other.stream().filter(id -> !found.contains(id)).toList();
    double value =
        ids.equals(other) ? 1 : (double) (other.size() - missed.size()) / Math.max(1, other.size());
    return new Ranked(query, value, ids, missed);
  }

  private static double dcg(List<String> ids, Map<String, Float> relevant, int k) {
    double sum = 0;
    for (int rank = 0; rank < Math.min(k, ids.size()); rank++) {
      sum += relevant.getOrDefault(ids.get(rank), 0f) * Math.log(2) / Math.log(rank + 2);
    }
    return sum;
  }

  /**
   * The share of the exact hits that were found. Those that tie with the last one are
   * interchangeable.
   */
  static Ranked recall(int query, List<QueryHit> hits, List<QueryHit> exact) {
    if (exact.isEmpty()) {
      return new Ranked(query, 1, ids(hits), List.of());
    }
    QueryHit last = exact.getLast();
    Set<String> found = Set.copyOf(ids(hits));
    Set<String> wanted = Set.copyOf(ids(exact));
    long substitutes =
        hits.stream().filter(hit -> ties(hit, last) && !wanted.contains(id(hit))).count();
    var missed = new ArrayList<String>();
    for (QueryHit hit : exact) {
      if (found.contains(id(hit))) {
        continue;
      }
      if (substitutes > 0 && ties(hit, last)) {
        substitutes--;
      } else {
        missed.add(id(hit));
      }
    }
    return new Ranked(
        query, (double) (exact.size() - missed.size()) / exact.size(), ids(hits), missed);
  }

  /** Different distances may round to one score. */
  private static boolean ties(QueryHit a, QueryHit b) {
    return a.getScore() == b.getScore() && Float.compare(Pages.distance(a), Pages.distance(b)) == 0;
  }

  static String id(QueryHit hit) {
    return hit.getRecord().getId();
  }

  static List<String> ids(List<QueryHit> hits) {
    return hits.stream().map(Measures::id).toList();
  }

  /** Adds the next query. */
  void add(Ranked ranked, long nanos) {
    values.add(ranked.value());
    lastIds = Set.copyOf(ranked.ids());
    millis.add(nanos / 1e6);
    worst.add(ranked);
    worst.sort(Comparator.comparingDouble(Ranked::value));
    if (worst.size() > WORST) {
      worst.removeLast();
    }
  }

  /** Notes how many hits the query that was added last shares with the baseline. */
  void compareWith(Measures baseline) {
    int most = Math.max(lastIds.size(), baseline.lastIds.size());
    overlaps += most == 0 ? 1 : (double) Sets.intersection(lastIds, baseline.lastIds).size() / most;
  }

  /** The queries are paired with those of the baseline, which removes the variance between them. */
  Evaluation.Variant summary(String name, Measures baseline) {
    int count = values.size();
    Stats gains =
        Stats.of(
            IntStream.range(0, count).mapToDouble(i -> values.get(i) - baseline.values.get(i)));
    // One query says nothing about others, so its whole gain is within the margin.
    double margin =
        count == 1
            ? Math.abs(gains.mean())
            : STANDARD_ERRORS_95 * gains.sampleStandardDeviation() / Math.sqrt(count);
    double mean = values.stream().mapToDouble(value -> value).average().orElseThrow();
    return new Evaluation.Variant(
        name,
        mean,
        values,
        gains.mean(),
        margin,
        overlaps / count,
        Quantiles.median().compute(millis),
        worst);
  }
}
