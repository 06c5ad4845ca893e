package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;
import java.util.Arrays;

/**
 * Estimates the scores of a node's neighbours for one query from their {@link EdgeCodes}. The mean
 * of the errors is 0; their spread is about two thirds of the distance between node and neighbour
 * times that between node and query, divided by the root of the dimension, and twice that for L2.
 *
 * <p>Scratch space of one thread at a time.
 */
final class EdgeQuery {
  /** Where a query and a node point away from each other. */
  private static final float SHARE_MIN = 0x1p-10f;

  /** The square of a query's length in squares of its distance from a node, at most. */
  private static final float SQUARES_MAX = 1000;

  final EdgeCodes codes;
  private final float[] rotated;
  private final QueryTable table;
  final EdgeKernel kernel;

  /** Of the last {@link #estimate}, by slot. */
  final float[] estimates = new float[EdgeCodes.SLOTS];

  /** Bytes of the first half of a row, in whole cache lines. */
  private final int half;

  /** The squared length of the query. */
  private float square;

  EdgeQuery(EdgeCodes codes) {
    this.codes = codes;
    this.half = (codes.rowBytes() / 2 + 63) & -64;
    this.rotated = new float[codes.length()];
    this.table = new QueryTable(codes.length());
    this.kernel = EdgeKernel.of(table, estimates);
  }

  /** The error of estimates is in proportion to this. */
  double error() {
    return 1 / Math.sqrt(codes.dimension());
  }

  /** Sets the query; false if its numbers are too large for estimates. */
  boolean set(float[] query) {
    float factor = codes.metric() == Metric.COSINE ? FloatEncoding.inverseLength(query) : 1;
    for (int i = 0; i < query.length; i++) {
      rotated[i] = query[i] * factor;
    }
    Arrays.fill(rotated, query.length, rotated.length, 0);
    codes.rotation().rotate(rotated);
    return setRotated();
  }

  /** Makes a stored vector the query, as {@link #set} does. */
  boolean setStored(int ordinal) {
    codes.rotated(ordinal, rotated);
    return setRotated();
  }

  private boolean setRotated() {
    square = Kernels.dot(rotated, rotated);
    return table.set(rotated);
  }

  /**
   * Whether estimates are fine enough near a node. Their error grows with the length of the query,
   * so they are too coarse where all data is far from the origin and close together.
   */
  boolean tellsApart(int node, float score) {
    float apart = score;
    if (codes.metric() != Metric.L2) {
      float product = product(score);
      apart = square - product * product * inverseSquare(codes.row(node));
    }
    return apart * SQUARES_MAX >= square;
  }

  /** By how much the score of a node is above the best that a vector of its length could have. */
  float gap(int node, float score) {
    return codes.metric() == Metric.DOT
        ? score + (float) Math.sqrt(square / inverseSquare(codes.row(node)))
        : score;
  }

  private float product(float score) {
    return codes.metric() == Metric.COSINE ? 1 - score : -score;
  }

  private static float inverseSquare(long row) {
    return AllMemory.getFloat(row, 0);
  }

  /**
   * Starts to load half of the row of a node, unless that is -1. A core can wait for some twenty
   * cache lines at a time, and stalls at more, so other work belongs between the two halves.
   */
  void prefetchFirstHalf(int node) {
    if (node >= 0) {
      kernel.prefetch(codes.row(node), half);
    }
  }

  void prefetchSecondHalf(int node) {
    if (node >= 0) {
      kernel.prefetch(codes.row(node) + half, codes.rowBytes() - half);
    }
  }

  /**
   * Estimates the scores of the neighbours in one block of a node.
   *
   * @param row of the node
   * @param score of the node
   * @param below estimates that are wanted
   * @return a bit for each slot whose estimate is below; free slots may be among them
   */
  int estimate(long row, int block, float score, float below) {
    return kernel.estimate(codes.block(row, block), share(row, score), score, below);
  }

  /**
   * How much of a node's vector is in the query's, for scores that are products: estimated is the
   * product with the rest, which is the smallest that way.
   */
  private float share(long row, float score) {
    if (codes.metric() == Metric.L2) {
      return 1;
    }
    return Math.max(SHARE_MIN, product(score) * inverseSquare(row));
  }
}
