package io.vecraft.storage.shard.task;

/** Compares a query with visible rows that have its vector. */
@FunctionalInterface
interface RowScores {
  /** One number for each row, in their order; larger is better. */
  double[] of(int[] rows);
}
