package io.vecraft.index.vector;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * How far searches without {@code ef} walk in one index. A {@link ReachWalk} follows its query, but
 * cannot know what it has not met: in some data, near vectors are linked from far ones only. So the
 * index measures that itself, whenever it has grown by half.
 *
 * <ol>
 *   <li>A {@link Probe} takes a current vector as its query, and hides that node from the walk.
 *   <li>It counts how many of a scan's results the walk misses, on one level of effort after the
 *       other until it misses none.
 *   <li>The index stays on level 0 unless that misses clearly too many. Then it takes the lowest
 *       level that misses few.
 * </ol>
 *
 * <p>Thread-safe; one probe runs at a time, in short steps.
 */
final class Effort {
  static final int LEVEL_MAX = 8;

  private static final double MARGIN_PER_LEVEL = 1.2;
  private static final double WORK_PER_LEVEL = 1.35;

  /** A smaller graph is scanned rather than walked. */
  private static final int NODES_MIN = 1536;

  private static final double GROWTH = 1.5;
  private static final int K = 10;
  private static final int PROBES = 200;

  /** So many probes are enough if level 0 has missed few. */
  private static final int PROBES_MIN = 64;

  /** Shares of the results. They lie apart, so that chance does not slow down easy data. */
  private static final double FEW = 0.004;

  private static final double TOO_MANY = 0.008;

  /** Nodes that a probe looks at to find a current one. */
  private static final int DRAWS_MAX = 16;

  /** Its multiples are spread evenly between 0 and 1. */
  private static final double GOLDEN_RATIO = 0.6180339887498949;

  /**
   * What the last measurement has found.
   *
   * @param sizeClass of the graph at that time; 0 if there was none
   */
  record Measured(int level, int sizeClass) {
    static final Measured NEVER = new Measured(0, 0);
  }

  private final Graph graph;
  private final FloatEncoding exact;
  private final Copies copies;
  private final ReentrantLock probing = new ReentrantLock();

  /** Written under the lock of this object, as is {@link #outdated}. */
  private volatile Measured measured;

  /** Whether walks have changed since the last probe began. */
  private boolean outdated;

  // Guarded by probing.
  private final int[] missed = new int[LEVEL_MAX + 1];
  private int probes;
  private Optional<Probe> running = Optional.empty();

  Effort(Graph graph, FloatEncoding exact, Copies copies, Measured measured) {
    this.copies = copies;
    this.graph = graph;
    this.exact = exact;
    this.measured = measured;
  }

  /** How many times wider the margin of a walk is on a level. */
  static double wider(int level) {
    return level == 0 ? 1 : Math.pow(MARGIN_PER_LEVEL, level);
  }

  /** How many times more steps a walk may take on a level, and more vectors it compares exactly. */
  static double longer(int level) {
    return level == 0 ? 1 : Math.pow(WORK_PER_LEVEL, level);
  }

  Measured measured() {
    return measured;
  }

  /** Whether a graph of so many vectors has to be measured. */
  boolean isDue(int linked) {
    return sizeClass(linked) > measured.sizeClass();
  }

  private static int sizeClass(int linked) {
    return linked < NODES_MIN
        ? 0
        : 1 + (int) (Math.log((double) linked / NODES_MIN) / Math.log(GROWTH));
  }

  /** Asks for a new measurement, because walks have changed. The level stays until then. */
  synchronized void outdate() {
    outdated = true;
    measured = new Measured(measured.level(), 0);
  }

  /**
   * Runs a step of a probe; false if none is due, or another thread runs one.
   *
   * @param current accepts the vectors that searches of the present may find
   */
  boolean probeNext(Scratch scratch, int linked, int size, OrdinalFilter current) {
    if (!probing.tryLock()) {
      return false;
    }
    try {
      if (!isDue(linked)) {
        return false;
      }
      forgetOutdatedProbes();
      if (running.isEmpty()) {
        probes++;
        running = draw(scratch, linked, size, current);
      }
      if (running.isPresent()) {
        Probe probe = running.get();
        if (!probe.scanNext(scratch, size)) {
          return true;
        }
        running = Optional.empty();
        countMissed(scratch, probe);
      }
      if (probes >= PROBES || (probes == PROBES_MIN && missedShare(0) <= FEW)) {
        conclude(linked);
      }
      return true;
    } finally {
      probing.unlock();
    }
  }

  private synchronized void forgetOutdatedProbes() {
    if (outdated) {
      outdated = false;
      forgetProbes();
    }
  }

  private synchronized void conclude(int linked) {
    if (!outdated) {
      measured = new Measured(sufficientLevel(), sizeClass(linked));
    }
    forgetProbes();
  }

  private void forgetProbes() {
    probes = 0;
    running = Optional.empty();
    Arrays.fill(missed, 0);
  }

  private Optional<Probe> draw(Scratch scratch, int linked, int size, OrdinalFilter current) {
    // The next current node would often be the same one, behind a long run of ended ones.
    for (int draw = 0; draw < DRAWS_MAX; draw++) {
      int node = nodeFrom((int) ((probes + draw * PROBES) * GOLDEN_RATIO % 1 * linked), size);
      if (node != Graph.NO_NODE && current.accepts(node)) {
        var parts = new IndexParts(graph, exact, copies, size);
        return Optional.of(new Probe(parts, scratch.access.config().dimension(), node, K, current));
      }
    }
    return Optional.empty();
  }

  /** The next node that can be hidden without hiding other vectors. */
  private int nodeFrom(int first, int size) {
    int end = Math.min(size, first + Probe.SLICE);
    for (int ordinal = first; ordinal < end; ordinal++) {
      if (graph.isNode(ordinal)
          && graph.level(ordinal) == 0
          && ordinal != graph.entry()
          && !copies.any(ordinal)) {
        return ordinal;
      }
    }
    return Graph.NO_NODE;
  }

  private void countMissed(Scratch scratch, Probe probe) {
    for (int level = 0; level <= LEVEL_MAX; level++) {
      int lacking = probe.missed(scratch, level);
      if (lacking == 0) {
        return;
      }
      missed[level] += lacking;
    }
  }

  private int sufficientLevel() {
    if (missedShare(0) <= TOO_MANY) {
      return 0;
    }
    // What even the highest level misses is no reason to take it.
    int level = 0;
    while (missedShare(level) > Math.max(FEW, missedShare(LEVEL_MAX))) {
      level++;
    }
    return level;
  }

  private double missedShare(int level) {
    return (double) missed[level] / (probes * K);
  }
}
