package io.vecraft.index.vector;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What an index does so that searches keep finding everything: it reviews a graph whose {@link
 * Paths} are not known to be whole, node by node, and then measures its {@link Effort}.
 * Thread-safe.
 */
final class Upkeep {
  /** What is known of the paths to the nodes of a graph. Checkpoints store the ordinal. */
  enum PathsKnown {
    /** An earlier release has linked it, which could lose nodes. */
    NONE,
    /** It was stored while nodes were linked, so a detour may be missing. */
    MOST,
    ALL
  }

  /** What a checkpoint keeps of it. */
  record State(PathsKnown paths, Effort.Measured effort) {
    static final State NEW = new State(PathsKnown.ALL, Effort.Measured.NEVER);

    /** The state of a checkpoint that has not all links of one moment. */
    State whileLinking() {
      return paths == PathsKnown.ALL ? new State(PathsKnown.MOST, effort) : this;
    }
  }

  private final Effort effort;
  private volatile PathsKnown paths;

  /** Whether the graph has not been measured since a bulk build. */
  private volatile boolean isNew;

  /** Whether an earlier release stored the graph that was opened. */
  private final boolean older;

  /** Vectors below are to be reviewed. */
  private final int doubtful;

  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger unreviewed;
  private final AtomicLong linksBegun = new AtomicLong();
  private final AtomicLong linksEnded = new AtomicLong();

  /** Continues from the state that was stored with {@code size} vectors. */
  Upkeep(Graph graph, FloatEncoding exact, Copies copies, State state, int size) {
    this.effort = new Effort(graph, exact, copies, state.effort());
    this.paths = size == 0 ? PathsKnown.ALL : state.paths();
    this.older = paths == PathsKnown.NONE;
    this.doubtful = paths == PathsKnown.ALL ? 0 : size;
    this.unreviewed = new AtomicInteger(doubtful);
  }

  State state() {
    return new State(paths, effort.measured());
  }

  /** The level of effort for a search without {@code ef}. */
  int effort() {
    return effort.measured().level();
  }

  /** Notes that the layout or the quantization changes. */
  void walksChange() {
    effort.outdate();
  }

  /** Notes that a bulk build has replaced the graph, whose effort may be far from the last one. */
  void graphIsNew() {
    effort.outdate();
    isNew = true;
  }

  void linkBegins() {
    linksBegun.incrementAndGet();
  }

  void linkEnds() {
    linksEnded.incrementAndGet();
  }

  /** A number for {@link #hasLinkedSince}. */
  long linksEnded() {
    return linksEnded.get();
  }

  boolean hasLinkedSince(long ended) {
    return linksBegun.get() != ended;
  }

  /** Whether {@link #next} has work, in a graph of so many vectors. */
  boolean isDue(int linked) {
    return unreviewed.get() > 0 || effort.isDue(linked);
  }

  /**
   * Vectors of an earlier release's graph that wait for it; at least 1 until that graph, or one of
   * a bulk build, is measured. Other work does not count: searches find about as much before it as
   * after.
   */
  int waiting(int linked) {
    boolean unmeasured = effort.isDue(linked) && effort.measured().sizeClass() == 0;
    return Math.max(older ? unreviewed.get() : 0, unmeasured && (older || isNew) ? 1 : 0);
  }

  /** Reviews a node or continues a probe; false if nothing is left for this thread. */
  boolean next(Scratch scratch, int linked, int size, OrdinalFilter current) {
    int ordinal = next.getAndUpdate(present -> Math.min(doubtful, present + 1));
    if (ordinal == doubtful) {
      boolean hasProbed = unreviewed.get() == 0 && effort.probeNext(scratch, linked, size, current);
      if (hasProbed && !effort.isDue(linked)) {
        isNew = false;
      }
      return hasProbed;
    }
    scratch.access.review(scratch, ordinal, size, older);
    if (unreviewed.decrementAndGet() == 0) {
      scratch.access.outdateStoredCodes();
      paths = PathsKnown.ALL;
    }
    return true;
  }
}
