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

  /** A step of the review may scan all vectors, while other shards, writes or a stop wait. */
  static final Duration TURN = Duration.ofMillis(100);

  private static final Duration STALL = Duration.ofSeconds(30);

  private final VectorIndex index;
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

  private volatile long steppedNanos;

  GraphLinker(VectorIndex index) {
    this.index = index;
    this.postponement = new Postponement(index.size(), System.nanoTime());
  }

  private int unlinked() {
    return Math.max(0, index.size() - index.linkedCount());
  }

  /** Whether a build of so many waiting vectors pays, suits them and fits. */
  boolean wouldBuild(BulkTerms terms) {
    return terms.pays(unlinked(), index.linkedCount())
        && index.builds().canBegin()
        && terms.hasRoom(index.builds().bytesNeeded());
  }

  /** Chooses between inserts, a build and waiting for one, for the steps that follow. */
  synchronized void choose(BulkTerms terms) {
    long now = System.nanoTime();
    int waiting = unlinked();
    postponement.observe(index.size(), waiting, terms.backlogMax() / 2, now);
    // The vectors and the build both grow until the next look, so half of the room has to be spare.
    couldWait =
        waiting > terms.backlogMax()
            && terms.mayPostpone()
            && index.builds().canBegin()
            && terms.hasRoom(2 * index.builds().bytesNeeded() - index.builds().bytesInUse());
    boolean postpones = postponement.decide(couldWait, index.isSearched(), now);
    if (postpones && isBuilding() && !isDeferring) {
      // The stream had only stalled, and its further vectors would need the whole build again.
      isDeferring = index.builds().defer();
      if (isDeferring) {
        postponement.wasEarly();
      }
    }
    isDeferring &= isBuilding();
    boolean lacksTurn = !postpones && !isBuilding() && wouldBuild(terms) && !terms.takeTurn(this);
    awaitsTurn = lacksTurn && !index.isSearched() && !postponement.isBanned(now);
    if (isWaiting()) {
      terms.noteWaiting();
    }
  }

  /** For {@link BulkTerms#takeTurn}. */
  public void beginBuild() {
    inserts.writeLock().lock();
    try {
      steppedNanos = System.nanoTime();
      index.builds().begin();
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
      if (index.builds().step()) {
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
