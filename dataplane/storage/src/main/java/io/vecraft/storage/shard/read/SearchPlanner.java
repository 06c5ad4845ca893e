package io.vecraft.storage.shard.read;

import io.vecraft.index.vector.SearchCost;
import io.vecraft.index.vector.VectorIndex;
import java.util.function.IntPredicate;

/**
 * Chooses between the graph and an exact scan by what each is expected to cost, in vectors
 * compared.
 *
 * <p>A search through the graph that keeps {@code ef} candidates compares about {@code ef} times
 * the links of a node, less what it has seen before. With a filter that lets a share {@code s} pass
 * it keeps {@code 2 s ef} that pass, between {@code k} and {@code ef}, and meets {@code 1 / s}
 * times as many. A scan compares what matches, in an order that memory likes better, after a check
 * of every row that may match.
 */
final class SearchPlanner {
  /** Vectors that the graph compares for a candidate it keeps. */
  private static final double COMPARED_PER_CANDIDATE = 12;

  /** A vector compared in a scan costs this much of one compared in the graph. */
  private static final double SCAN_COST = 0.5;

  /** Checking a row that may match, likewise. */
  private static final double CHECK_COST = 0.5;

  /** The constants above hold up to about so many vectors. */
  private static final double CACHED_VECTORS = 1 << 17;

  private static final double UNSEEN_FACTOR = 3;

  /** A wait for memory takes as long as the comparison of so many numbers. */
  private static final double DIMENSIONS_PER_WAIT = 256;

  private static final int SAMPLES = 256;
  private static final int SAMPLES_MIN = 8;
  private static final int CONFIRMED_PER_HIT = 16;

  /** How many times longer the walk of a query is that {@link #isAmongRefused}. */
  private static final int EF_FACTOR_AMONG_REFUSED = 4;

  /** Matches that a walk should have met before their lack counts: else chance explains it. */
  private static final int EXPECTED_MATCHES_MIN = 8;

  /** The most records of a tenant that is always searched exactly. */
  static final int TENANT_SCAN_MAX = 20_000;

  private SearchPlanner() {}

  /**
   * Whether to compare all records of a tenant, whatever the graph would cost. The graph is that of
   * all tenants, so its recall would depend on the neighbours.
   *
   * @param ef as the search has it; one that is given asks for speed
   */
  static boolean scanTenant(int records, int ef) {
    return ef == 0 && records <= TENANT_SCAN_MAX;
  }

  /** Whether to compare all vectors. */
  static boolean scanAll(int vectors, int ef) {
    return vectors * SCAN_COST <= ef * COMPARED_PER_CANDIDATE;
  }

  /** Whether matches are found faster among the vectors than among the rows that may match. */
  static boolean areFewVectors(int vectors, long possible) {
    return 2L * vectors < possible;
  }

  /**
   * Whether to compare the matching vectors only.
   *
   * @param possible rows that may match
   * @param share of the rows that match, 0 to 1
   * @param ef candidates that the graph would keep
   */
  static boolean scanMatching(VectorIndex index, long possible, double share, int k, int ef) {
    double kept = Math.clamp(2 * share * ef, k, ef);
    double compared = Math.min(index.size(), kept * COMPARED_PER_CANDIDATE / Math.max(share, 1e-6));
    return compared > SearchCost.visitMax(index.config().m(), ef)
        || compared * walkFactor(index.size(), index.config().dimension()) >= visitMax(possible);
  }

  /**
   * How many times more a walk costs, beside a scan, than in a small graph. In a large one it has
   * seen few neighbours before, and waits for memory at each step, whereas a scan reads ahead. The
   * wait counts most for short vectors.
   */
  private static double walkFactor(int vectors, int dimension) {
    double most = UNSEEN_FACTOR * (1 + Math.min(2, DIMENSIONS_PER_WAIT / dimension));
    return Math.clamp(vectors / CACHED_VECTORS, 1, most);
  }

  /** Vectors that a walk compares in the time of a scan of the rows that may match. */
  static long visitMax(long possible) {
    return (long) (possible * (SCAN_COST + CHECK_COST) / (1 + CHECK_COST));
  }

  /**
   * Whether a query lies among records that its filter refuses. The nearest matches are then far
   * from it and from each other, and a walk takes long to find them.
   *
   * @param share of all rows that match, 0 to 1
   * @param met the same of the rows that a walk of the graph has met
   */
  static boolean isAmongRefused(double share, double met) {
    return met < share / 2;
  }

  /**
   * Whether a query that {@link #isAmongRefused} is best scanned.
   *
   * @param met the share of matches among the rows that its walk meets
   */
  static boolean scanAmongRefused(VectorIndex index, long possible, double met, int k, int ef) {
    return scanMatching(index, possible, met, k, EF_FACTOR_AMONG_REFUSED * ef);
  }

  /** As {@link #isAmongRefused}, of a walk in progress that has met so many rows. */
  static boolean isClearlyAmongRefused(double share, long met, long accepted) {
    double expected = share * met;
    return expected >= EXPECTED_MATCHES_MIN && accepted < expected / 4;
  }

  /**
   * The share of some items that match, estimated from samples at equal distances.
   *
   * @param weight the part of the shard that they are, which decides how exact it must be
   */
  static double sampledShare(int items, double weight, IntPredicate matches) {
    int samples = Math.min(items, Math.max(SAMPLES_MIN, (int) (SAMPLES * weight)));
    int matching = 0;
    for (int i = 0; i < samples; i++) {
      if (matches.test((int) ((long) i * items / samples))) {
        matching++;
      }
    }
    // Half a sample more, so that a share is never taken for zero because it was not met.
    return samples == 0 ? 0 : Math.min(1, (matching + 0.5) / samples);
  }

  /** Whether so many vectors have ended that a search is planned as one with a filter. */
  static boolean areManyEnded(double visibleShare) {
    return visibleShare < 0.75;
  }

  /**
   * How many of the nearest candidates of an index should be given to the matcher first, or 0 for
   * all candidates. Comparing a vector is much cheaper than parsing its record, and where an index
   * has left few rows, many of them match.
   */
  static int nearestToConfirm(int k, long possible, int records) {
    long nearest = (long) CONFIRMED_PER_HIT * k;
    return nearest < Math.min(possible, VectorIndex.K_MAX) && 4 * possible <= records
        ? (int) nearest
        : 0;
  }
}
