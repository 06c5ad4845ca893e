package io.vecraft.coordinator.query;

import io.vecraft.proto.query.Fuse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Makes one list of several. A record that a list lacks counts 0 there.
 *
 * <ul>
 *   <li>{@code score}: the weighted mean of (s - min) / (max - min); equal scores count 1. A list
 *       with all matches is scaled as its {@link Extent} says.
 *   <li>{@code dbsf}: the weighted mean of 0.5 + (s - mean) / (6 deviations), at least 0; equal
 *       scores count 0.5.
 *   <li>{@code rrf}: the sum of weight / (k + rank), with ranks from 1.
 *   <li>{@code rrf_scaled}: the sum of 1 / (k + rank / weight).
 *   <li>{@code dbsf_sum}: as {@code dbsf}, but the weighted sum, and a part may be negative.
 * </ul>
 *
 * @param method one of these
 * @param weights one for each list; not negative, and not all 0
 * @param rrfK the k of {@code rrf} and {@code rrf_scaled}
 */
record Fusion(Fuse.Method method, List<Float> weights, long rrfK) {
  /** What is known about the records that a list lacks. */
  enum Extent {
    /** They score at most as its last hit does. */
    BEST,

    /** They score 0, which is thus the minimum: its last hit may be a good match. */
    ALL,

    /**
     * As {@link #ALL}, and each hit has all words of the query. The fewer such hits there are, the
     * less their scores matter, which are low in a long text.
     */
    ALL_EXACT
  }

  /** One of the lists, best first. */
  record Input(List<Candidate> hits, Extent extent) {}

  private static final class Sum {
    Candidate hit;
    double score;

    Sum(Candidate hit) {
      this.hit = hit;
    }
  }

  /** Best first. Equal scores keep the order of the earliest list that has one of the records. */
  List<Candidate> fuse(List<Input> lists) {
    boolean isMean = method == Fuse.Method.SCORE || method == Fuse.Method.DBSF;
    double total = isMean ? weights.stream().mapToDouble(Float::doubleValue).sum() : 1;
    int most = 0;
    for (Input list : lists) {
      most += list.hits().size();
    }
    Map<String, Sum> sums = LinkedHashMap.newLinkedHashMap(most);
    for (int list = 0; list < lists.size(); list++) {
      List<Candidate> hits = lists.get(list).hits();
      float weight = weights.get(list);
      double[] parts = parts(lists.get(list), weight);
      for (int rank = 0; rank < parts.length; rank++) {
        Candidate hit = hits.get(rank);
        Sum sum = sums.get(hit.id());
        if (sum == null) {
          sum = new Sum(hit);
          sums.put(hit.id(), sum);
        } else {
          sum.hit = sum.hit.and(hit.scores());
        }
        sum.score += weight * parts[rank];
      }
    }
    var fused = new ArrayList<Candidate>(sums.size());
    sums.values().forEach(sum -> fused.add(sum.hit.withScore((float) (sum.score / total))));
    // The sort is stable, and the records stand in the order in which the lists brought them.
    fused.sort((a, b) -> Float.compare(b.score(), a.score()));
    return fused;
  }

  /** What each hit counts before it is multiplied by the weight. */
  private double[] parts(Input list, double weight) {
    List<Candidate> hits = list.hits();
    return switch (method) {
      case SCORE -> scaled(hits, list.extent());
      case DBSF -> Arrays.stream(standardised(hits)).map(part -> Math.max(0, part)).toArray();
      case DBSF_SUM -> standardised(hits);
      case RRF_SCALED ->
          IntStream.rangeClosed(1, hits.size())
              .mapToDouble(r -> 1.0 / (rrfK * weight + r))
              .toArray();
      case RRF ->
          IntStream.rangeClosed(1, hits.size()).mapToDouble(r -> 1.0 / (rrfK + r)).toArray();
      case UNRECOGNIZED -> throw new IllegalStateException("the method was not checked");
    };
  }

  /** The scores of a list, from 1 for the best down to 0 at most; all 1 if they are equal. */
  static double[] scaled(List<Candidate> hits, Extent extent) {
    double[] scores = new double[hits.size()];
    double min = extent == Extent.BEST ? Double.POSITIVE_INFINITY : 0;
    double max = Double.NEGATIVE_INFINITY;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = hits.get(i).score();
      min = Math.min(min, scores[i]);
      max = Math.max(max, scores[i]);
    }
    double range = max - min;
    double least =
        extent == Extent.ALL_EXACT
            ? Math.max(0, 1 - (double) hits.size() / QueryLimits.CANDIDATES_DEFAULT)
            : 0;
    for (int i = 0; i < scores.length; i++) {
      scores[i] = range > 0 ? least + (1 - least) * (scores[i] - min) / range : 1;
    }
    return scores;
  }

  private static double[] standardised(List<Candidate> hits) {
    double[] scores = hits.stream().mapToDouble(Candidate::score).toArray();
    if (Arrays.stream(scores).allMatch(score -> score == scores[0])) {
      Arrays.fill(scores, 0.5);
      return scores;
    }
    double mean = Arrays.stream(scores).sum() / scores.length;
    double squares = Arrays.stream(scores).map(s -> (s - mean) * (s - mean)).sum();
    double deviation = Math.sqrt(squares / (scores.length - 1));
    return Arrays.stream(scores).map(s -> 0.5 + (s - mean) / (6 * deviation)).toArray();
  }
}
