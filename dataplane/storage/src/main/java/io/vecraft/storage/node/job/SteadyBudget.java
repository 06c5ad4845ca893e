package io.vecraft.storage.node.job;

import io.vecraft.storage.node.budget.MemoryBudget;
import java.time.Duration;

/**
 * The budget by which layouts are chosen. It follows the memory that other programs take or free
 * only when the change has lasted, unless writes would soon be refused. Not thread-safe.
 */
final class SteadyBudget {
  static final Duration LASTING = Duration.ofMinutes(1);

  /** The replicas leave too little if they need more than this share of the present budget. */
  private static final double URGENT_SHARE = 0.9;

  /** The bytes that others are taken to use; negative before the first look. */
  private long ofOthers = -1;

  /** Since {@link #sinceNanos}, each look has found them on one side and at least so far away. */
  private long nearest;

  private long sinceNanos;

  /**
   * Returns the bytes that the replicas are planned with.
   *
   * @param whole what they would have without other programs
   */
  long of(MemoryBudget present, long whole, long nowNanos) {
    long found = Math.max(0, whole - present.available());
    boolean isUrgent = found > ofOthers && present.needed() > URGENT_SHARE * present.available();
    if (ofOthers < 0 || isUrgent) {
      ofOthers = found;
    }
    if (found == ofOthers || Long.compare(found, ofOthers) != Long.compare(nearest, ofOthers)) {
      nearest = found;
      sinceNanos = nowNanos;
    }
    nearest = found > ofOthers ? Math.min(nearest, found) : Math.max(nearest, found);
    if (nowNanos - sinceNanos >= LASTING.toNanos()) {
      ofOthers = nearest;
    }
    return Math.max(0, whole - ofOthers);
  }
}
