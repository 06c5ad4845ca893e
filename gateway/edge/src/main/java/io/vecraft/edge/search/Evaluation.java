package io.vecraft.edge.search;

import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import java.util.List;

/**
 * The result of an evaluation.
 *
 * @param metric {@code ndcg}, {@code overlap} or {@code recall}
 * @param unknownIds relevant ids without a visible record
 * @param sample the records whose vectors were the queries, if the request had none
 */
public record Evaluation(
    String metric,
    int unknownIds,
    List<String> sample,
    List<Variant> variants,
    ConsistencyInfo consistency,
    List<Warning> warnings) {
  /**
   * How well one variant has ranked.
   *
   * @param values one for each query
   * @param overlap the share of its hits that the first variant has too
   * @param gain the mean difference to the first variant
   * @param margin half the width of the gain's 95% confidence interval
   */
  public record Variant(
      String name,
      double mean,
      List<Double> values,
      double gain,
      double margin,
      double overlap,
      double medianMs,
      List<Ranked> worst) {}

  /**
   * How well one query was ranked.
   *
   * @param query its position
   * @param missed the best records that {@code ids} lacks, at most k
   */
  public record Ranked(int query, double value, List<String> ids, List<String> missed) {}
}
