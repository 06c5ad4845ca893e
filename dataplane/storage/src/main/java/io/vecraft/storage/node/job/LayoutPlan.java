package io.vecraft.storage.node.job;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/**
 * Chooses the step of each replica of a node; step 0 is the fastest. A pure function.
 *
 * <ol>
 *   <li>While the replicas need more than 70% of the budget, the one with the fewest searches for
 *       each byte that it would free steps down.
 *   <li>If none had to, those with the most searches for each byte that they would take step up, as
 *       long as the result stays under 50%.
 * </ol>
 *
 * <p>Both limits are lower where a bulk build would not fit beside the replicas.
 */
final class LayoutPlan {
  private static final double DOWN_ABOVE = 0.7;
  private static final double UP_BELOW = 0.5;

  /** A step down frees its memory only with the next checkpoint, and the build grows meanwhile. */
  private static final double BUILD_MARGIN = 1.2;

  /**
   * A replica whose layout can be chosen.
   *
   * @param bytes that it needs in each of its steps, descending
   * @param step that it is in
   * @param fastestAllowed the first step that it may be in
   * @param searches its recent searches
   */
  record Replica(List<Long> bytes, int step, int fastestAllowed, double searches) {}

  private final List<Replica> replicas;
  private final int[] steps;
  private long total;

  private LayoutPlan(List<Replica> replicas, long fixedBytes) {
    this.replicas = replicas;
    this.steps = replicas.stream().mapToInt(r -> Math.max(r.step(), r.fastestAllowed())).toArray();
    this.total = fixedBytes + IntStream.range(0, steps.length).mapToLong(this::bytes).sum();
  }

  /**
   * The steps that the replicas are to be in, in their order.
   *
   * @param fixedBytes what the node needs in any case
   * @param buildBytes the scratch memory of the largest build that is running or still to come
   */
  static int[] of(List<Replica> replicas, long fixedBytes, long budget, long buildBytes) {
    var plan = new LayoutPlan(replicas, fixedBytes);
    double usable = usable(budget, buildBytes);
    if (stepsDownAt(plan.total, budget, buildBytes)) {
      plan.stepDown(DOWN_ABOVE * usable);
    } else {
      plan.stepUp(UP_BELOW * usable);
    }
    return plan.steps;
  }

  /** Whether replicas that need so many bytes together would have to step down. */
  static boolean stepsDownAt(long neededBytes, long budget, long buildBytes) {
    return neededBytes > DOWN_ABOVE * usable(budget, buildBytes);
  }

  private static double usable(long budget, long buildBytes) {
    // A larger build would cost all other collections their speed, so it leaves a part to inserts.
    double reserved = BUILD_MARGIN * Math.min(buildBytes, budget / 2);
    return Math.min(budget, (budget - reserved) / DOWN_ABOVE);
  }

  private void stepDown(double bytesMax) {
    var next = new PriorityQueue<>(byValue(1));
    IntStream.range(0, steps.length).filter(this::canStepDown).forEach(next::add);
    while (total > bytesMax && !next.isEmpty()) {
      int replica = next.remove();
      total -= difference(replica, 1);
      steps[replica]++;
      if (canStepDown(replica)) {
        next.add(replica);
      }
    }
  }

  private void stepUp(double bytesMax) {
    var next = new PriorityQueue<>(byValue(-1).reversed());
    IntStream.range(0, steps.length).filter(this::canStepUp).forEach(next::add);
    while (!next.isEmpty()) {
      int replica = next.remove();
      if (total + difference(replica, -1) < bytesMax) {
        total += difference(replica, -1);
        steps[replica]--;
        if (canStepUp(replica)) {
          next.add(replica);
        }
      }
    }
  }

  /** By searches for each byte of the next step; of those without searches the largest first. */
  private Comparator<Integer> byValue(int direction) {
    return Comparator.<Integer>comparingDouble(
            replica -> (replicas.get(replica).searches() + 1) / difference(replica, direction))
        .thenComparing(Comparator.naturalOrder());
  }

  private boolean canStepDown(int replica) {
    return steps[replica] + 1 < replicas.get(replica).bytes().size();
  }

  private boolean canStepUp(int replica) {
    return steps[replica] > replicas.get(replica).fastestAllowed();
  }

  private long bytes(int replica) {
    return replicas.get(replica).bytes().get(steps[replica]);
  }

  private long difference(int replica, int direction) {
    return Math.abs(bytes(replica) - replicas.get(replica).bytes().get(steps[replica] + direction));
  }
}
