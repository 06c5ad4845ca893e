package io.vecraft.index.vector;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Begins, advances and ends the bulk builds of one index, one at a time. Thread-safe. */
public final class BulkBuilds {
  private final VectorIndex index;
  private final AccessChanges changes;
  private final Upkeep upkeep;
  private final IndexCheckpoints checkpoints;

  private volatile Optional<BulkBuild> build = Optional.empty();

  /** The size at which the last build has failed, or 0. */
  private volatile int failedAt;

  BulkBuilds(
      VectorIndex index, AccessChanges changes, Upkeep upkeep, IndexCheckpoints checkpoints) {
    this.index = index;
    this.changes = changes;
    this.upkeep = upkeep;
    this.checkpoints = checkpoints;
  }

  /**
   * Whether a build could link the vectors. After one that they did not suit, another is tried only
   * when they have doubled.
   */
  public boolean canBegin() {
    int size = index.size();
    if (size == 0 || size / 2 < failedAt || !BulkBuild.suits(index.config(), size)) {
      return false;
    }
    Scratch scratch = changes.borrow();
    try {
      return index.config().metric() != Metric.DOT || !scratch.lengths.areUneven(size - 1);
    } finally {
      scratch.giveBack();
    }
  }

  /** The memory that a build of the first vectors takes: its scratch space, and their codes. */
  public long bytesNeeded(int count) {
    long codes = index.config().layoutBytes() * Math.max(0, count - index.linkedCount());
    return scratchBytes(count) + codes;
  }

  /** The part of {@link #bytesNeeded} that is free again when the build ends. */
  public long scratchBytes(int count) {
    return BulkBuild.bytes(index.config(), count);
  }

  /** The scratch memory of the build that is running. */
  public long bytesInUse() {
    return build.map(running -> scratchBytes(running.cut())).orElse(0L);
  }

  /**
   * Begins to rebuild the graph of the first vectors, if {@link #canBegin}. No {@link
   * VectorIndex#link} or {@link VectorIndex#reviewNext} may run until {@link #step} has returned
   * false. Vectors that turn out not to suit a build are left to inserts.
   *
   * @param count all vectors, or a number that {@link #mayStopAt} allows
   */
  public void begin(int count) {
    assert build.isEmpty() : "a build is running";
    IndexParts parts = index.parts(count);
    var owner = new Owner(index.size());
    build = Optional.of(new BulkBuild(index.config(), parts, index.linkedCount(), upkeep, owner));
  }

  /** Whether a build may leave out the vectors from an ordinal on, because none is linked. */
  public boolean mayStopAt(int ordinal) {
    return !index.hasLinkedFrom(ordinal);
  }

  /** Does a step of the build, on any number of threads; false if none is running. */
  public boolean step() {
    Optional<BulkBuild> running = build;
    if (running.isPresent()) {
      Scratch scratch = changes.borrow();
      try {
        running.get().step(scratch);
      } finally {
        scratch.giveBack();
      }
    }
    return running.isPresent();
  }

  /** Ends a build that is less than half done, for a later one; returns whether it does. */
  public boolean defer() {
    return build.filter(BulkBuild::defer).isPresent();
  }

  /** Ends a build whose graph will not be searched, and frees its memory. */
  public void abandon() {
    build.ifPresent(BulkBuild::abandon);
  }

  public boolean isRunning() {
    return build.isPresent();
  }

  /** Vectors that are not in the graph, less the share of them that a build has done. */
  public int leftToLink() {
    Optional<BulkBuild> running = build;
    int linked = index.linkedCount();
    return Math.max(0, index.size() - running.map(one -> one.done(linked)).orElse(linked));
  }

  private final class Owner implements BulkBuild.Owner {
    /** The vectors that the index had at the beginning, also if fewer are built. */
    private final int size;

    Owner(int size) {
      this.size = size;
    }

    @Override
    public void countNodes(int count) {
      index.countNodes(count);
    }

    @Override
    public void linkCopy(int ordinal) {
      index.link(ordinal);
    }

    @Override
    public BooleanSupplier presentCheckpointEnded() {
      return checkpoints.presentOnesEnded();
    }

    @Override
    public void ended(boolean hasFailed) {
      failedAt = hasFailed ? size : 0;
      build = Optional.empty();
    }
  }
}
