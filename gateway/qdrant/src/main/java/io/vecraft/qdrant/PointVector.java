package io.vecraft.qdrant;

/** A vector in an answer. */
public sealed interface PointVector {
  /** A list of numbers. */
  record Dense(float[] values) implements PointVector {}

  /** Numbers at some indices, which are unsigned. */
  record Sparse(int[] indices, float[] values) implements PointVector {}

  /** Several rows of numbers. */
  record Multi(float[][] rows) implements PointVector {}
}
