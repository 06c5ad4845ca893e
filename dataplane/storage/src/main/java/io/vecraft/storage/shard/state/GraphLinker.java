package io.vecraft.storage.shard.state;

import io.vecraft.index.vector.VectorIndex;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Puts the vectors of an index into its graph: by inserts, or by a bulk build if many wait.
 *
 * <p>Invariant: no insert runs during a build. Thread-safe.
 */
public final class GraphLinker {
  private static final int LINKS_PER_TURN = 32;

  /** Steps may wait for the disk, while other shards, writes or a stop wait. */
  static final Duration TURN = Duration.ofMillis(100);

  private static final Duration STALL = Duration.ofSeconds(30);

  /** A build that does not fit leaves out one of so many parts, again and again. */
  private static final int SMALLER_PARTS = 16;

  private final VectorIndex index;
  private final Growth growth;
  private final Postponement postponement;

  /** All vectors below are linked, or are being inserted. */
  private final AtomicInteger next = new AtomicInteger();

  /** Inserts share it, and the beginning of a build excludes them. */
  private final ReadWriteLock inserts = new ReentrantReadWriteLock();

  /** Whether a build is due, and another graph of the node has the turn. */
  private volatile boolean awaitsTurn;

  /** Whether the present build has been told to end. Guarded by this. */
  private boolean isDeferring;

  /** Whether the last choice found the memory and the other conditions for more waiting vectors. */
  private volatile boolean couldWait;

  /** The vectors of the build that is due. Guarded by this. */
  private int toBuild;

  private volatile long steppedNanos;

  GraphLinker(VectorIndex index) {
    this.index = index;
    this.postponement = new Postponement(index.size(), System.nanoTime());
    this.growth = new Growth(index.size(), System.nanoTime());
  }

  private int unlinked() {
    return Math.max(0, index.size() - index.linkedCount());
  }

  /** Whether a build of so many waiting vectors pays, suits them and fits. */
  boolean wouldBuild(BulkTerms terms) {
    return countToBuild(terms) > 0;
  }

  /** The most vectors whose build pays and fits, or 0. Inserts link the others. */
  private int countToBuild(BulkTerms terms) {
    int linked = index.linkedCount();
    int size = index.size();
    if (!terms.pays(size - linked, linked) || !index.builds().canBegin()) {
      return 0;
    }
    for (int count = size;
        count > linked && terms.pays(count - linked, linked);
        count -= Math.ceilDiv(count, SMALLER_PARTS)) {
      if (terms.hasRoom(index.builds().bytesNeeded(count))) {
        return count == size || index.builds().mayStopAt(count) ? count : 0;
      }
    }
    return 0;
  }

  /** Chooses between inserts, a build and waiting for one, for the steps that follow. */
  synchronized void choose(BulkTerms terms) {
    long now = System.nanoTime();
    int waiting = unlinked();
    postponement.observe(index.size(), waiting, terms.backlogMax() / 2, now);
    growth.observe(index.size(), waiting, terms.backlogMax(), now);
    boolean isBehind = waiting > terms.backlogMax();
    boolean isDuringSplit = isBehind && terms.isDuringSplit();
    // Room for half is enough: a split or a smaller layout often comes before the build, and
    // otherwise that half costs no more to build later than now.
    long half = index.builds().bytesNeeded(index.size()) / 2;
    couldWait =
        isBehind
            && terms.mayPostpone()
            && index.builds().canBegin()
            && (isDuringSplit || terms.hasRoom(half - index.builds().bytesInUse()));
    boolean awaitsSplit =
        isDuringSplit && waiting > index.linkedCount() && terms.isSplitAdvancing();
    if (awaitsSplit) {
      postponement.awaitSplit(now);
    }
    boolean ignoresSearches = awaitsSplit && terms.isParentOrUnfinishedChild();
    if (ignoresSearches) {
      postponement.forgiveScans(now);
    }
    boolean isSearched = index.isSearched() && !ignoresSearches;
    boolean postpones = postponement.decide(couldWait, isSearched, isDuringSplit, now);
    if (postpones && isBuilding() && !isDeferring) {
      // The stream had only stalled, and its further vectors would need the whole build again.
      isDeferring = index.builds().defer();
      if (isDeferring) {
        postponement.wasEarly();
      }
    }
    isDeferring &= isBuilding();
    toBuild = postpones || isBuilding() ? 0 : countToBuild(terms);
    boolean lacksTurn = toBuild > 0 && !terms.takeTurn(this);
    awaitsTurn = lacksTurn && !index.isSearched() && !postponement.isBanned(now);
    if (isWaiting()) {
      terms.noteWaiting();
    }
  }

  /** For {@link BulkTerms#takeTurn}. */
  public synchronized void beginBuild() {
    inserts.writeLock().lock();
    try {
      steppedNanos = System.nanoTime();
      // An insert may have passed the planned end since the choice.
      index.builds().begin(index.builds().mayStopAt(toBuild) ? toBuild : index.size());
    } finally {
      inserts.writeLock().unlock();
    }
  }

  /** Whether a build is running that still gets steps. A replica without a replay gets none. */
  public boolean isAdvancing() {
    return isBuilding() && System.nanoTime() - steppedNanos < STALL.toNanos();
  }

  private boolean isBuilding() {
    return index.builds().isRunning();
  }

  private boolean isWaiting() {
    return postponement.isOn() || awaitsTurn;
  }

  /** Whether the waiting vectors are left to a build that is running or still to come. */
  boolean isPostponed() {
    return isWaiting() || isBuilding();
  }

  /** Whether most vectors wait for the end of a stream, so that a search scans most of them. */
  boolean awaitsEndOfStream() {
    return postponement.isOn() && unlinked() >= index.linkedCount();
  }

  /** The scratch memory of the build that is running or still to come. */
  long bytesToBuild() {
    return isBuilding()
        ? index.builds().bytesInUse()
        : isWaiting() ? index.builds().scratchBytes(index.size()) : 0;
  }

  /** Whether an import has ended, and no checkpoint has begun since its graph was complete. */
  boolean awaitsCheckpoint() {
    return growth.hasEnded(System.nanoTime()) && isComplete();
  }

  /** Notes that a checkpoint begins, and returns whether an import is adding to the graph. */
  boolean beginCheckpoint() {
    if (awaitsCheckpoint()) {
      growth.forget();
    }
    return isGrowing();
  }

  boolean isGrowing() {
    return growth.isRunning(System.nanoTime());
  }

  /** Has the next checkpoint store the whole graph, unless an import goes on. */
  void endGrowth() {
    growth.forget();
  }

  private boolean isComplete() {
    return unlinked() == 0 && !isBuilding() && index.unencoded() == 0 && index.unreviewed() == 0;
  }

  /** The vectors for which imports may have to slow down. */
  int pressing() {
    return isPostponed() && couldWait && !postponement.isBanned(System.nanoTime()) ? 0 : unlinked();
  }

  /** Notes that a search has scanned the waiting vectors, since a time. */
  void scanned(long beganNanos) {
    if (isPostponed()) {
      postponement.scanned(beganNanos, System.nanoTime());
    }
  }

  /** Takes steps for a short turn; false if there was nothing to do. */
  boolean someSteps(Runnable afterEach) {
    long end = System.nanoTime() + TURN.toNanos();
    int steps = 0;
    while (step()) {
      afterEach.run();
      // A step of a build is as long as a turn of inserts.
      if (++steps == LINKS_PER_TURN || isBuilding() || System.nanoTime() - end >= 0) {
        break;
      }
    }
    return steps > 0;
  }

  /** As {@link ShardVectors#linkNext}. */
  boolean step() {
    inserts.readLock().lock();
    try {
      // In turns with links, or searches would do without the codes as long as an import lasts.
      boolean encoded = index.encodeNext();
      if (index.prepareLinks() || index.builds().step()) {
        steppedNanos = System.nanoTime();
        return true;
      }
      return (!isWaiting() && insertNext(encoded)) || encoded;
    } finally {
      inserts.readLock().unlock();
    }
  }

  private boolean insertNext(boolean hasEncoded) {
    int size = index.size();
    int from = next.get();
    int ordinal = index.nextUnlinked(from, size);
    if (ordinal >= size) {
      next.accumulateAndGet(size, Math::max);
      return !hasEncoded && index.reviewNext();
    }
    if (next.compareAndSet(from, ordinal + 1)) {
      index.link(ordinal);
    }
    return true;
  }
}
