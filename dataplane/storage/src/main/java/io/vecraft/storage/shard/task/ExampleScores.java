package io.vecraft.storage.shard.task;

import java.util.Arrays;
import java.util.List;

/**
 * Scores records by their similarity to positive and negative examples.
 *
 * <p>Summed, a score is the sum of the positive similarities less that of the negative ones.
 * Otherwise the most similar example decides: a positive one gives 0 to 1, and a negative one -1 to
 * 0, further from 0 the more similar it is.
 *
 * @param positive the similarity to each
 * @param negative likewise
 * @param summed which of the two rules holds
 */
record ExampleScores(List<RowScores> positive, List<RowScores> negative, boolean summed)
    implements RowScores {
  @Override
  public double[] of(int[] rows) {
    double[] liked = joined(positive, rows);
    double[] disliked = joined(negative, rows);
    double[] scores = new double[rows.length];
    Arrays.setAll(scores, i -> score(liked[i], disliked[i]));
    return scores;
  }

  private double[] joined(List<RowScores> examples, int[] rows) {
    double[] joined = new double[rows.length];
    Arrays.fill(joined, summed ? 0 : Double.NEGATIVE_INFINITY);
    for (RowScores example : examples) {
      double[] own = example.of(rows);
      Arrays.setAll(joined, i -> summed ? joined[i] + own[i] : Math.max(joined[i], own[i]));
    }
    return joined;
  }

  private double score(double liked, double disliked) {
    if (summed) {
      return liked - disliked;
    }
    return liked > disliked ? squashed(liked) : -squashed(disliked);
  }

  private static double squashed(double similarity) {
    return (1 + similarity / (1 + Math.abs(similarity))) / 2;
  }
}
