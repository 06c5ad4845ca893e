package io.vecraft.journal.log;

import com.google.protobuf.ByteString;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.partition.Decision;
import io.vecraft.journal.log.partition.Decision.Accepted;
import io.vecraft.journal.log.partition.PartitionState;
import io.vecraft.journal.log.partition.RequestEntry;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.PartitionSnapshot;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.RememberedRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log with one replica.
 *
 * <p>A proposal is decided on the caller's thread, also while earlier ones are being synced. One
 * thread writes the accepted records in that order and flushes them with one sync; proposals that
 * arrive while the disk is busy form the next group. Only then are they shown to readers and
 * answered. So the state is ahead of the disk by the proposals in flight, and a duplicate, a
 * refusal or a barrier is answered only after all that it may depend on is durable.
 *
 * <p>The closed stamp is kept in memory only: a stamp to close at comes from the clock group, whose
 * persisted bound ensures that after a restart no stamp at or below it is given again.
 */
public final class LocalLog implements PartitionLog {
  private static final Logger log = LoggerFactory.getLogger(LocalLog.class);
  private static final long GROUP_BYTES = 8 << 20;

  /** An open segment of this size is sealed at the end, so that the next start does not read it. */
  private static final long SEALED_AT_END_BYTES = 4 << 20;

  private final String name;
  private final SegmentStore store;
  private final FatalError fatal;
  private final StoredLog committed;
  private final Thread writer;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition queued = lock.newCondition();

  // Guarded by the lock.
  private final PartitionState state;

  /** Decided and not answered, in the order of the log. The first ones may be being written. */
  private final ArrayDeque<Decided> inFlight = new ArrayDeque<>();

  private boolean sealPending;
  private boolean closed;
  private boolean failed;

  /** A proposal in flight. */
  private static final class Decided {
    final List<Decision> decisions;
    final long bytes;

    /** The state before it, if the segment is to be sealed there. */
    final Optional<PartitionSnapshot> seal;

    final CompletableFuture<List<Decision>> answer = new CompletableFuture<>();

    // Guarded by the lock while it is in flight.
    final List<CompletableFuture<Position>> barriers = new ArrayList<>();

    /** After it and its barriers. */
    Position position;

    Decided(
        List<Decision> decisions, long bytes, Optional<PartitionSnapshot> seal, Position position) {
      this.decisions = decisions;
      this.bytes = bytes;
      this.seal = seal;
      this.position = position;
    }

    void fail(VecraftException reason) {
      answer.completeExceptionally(reason);
      barriers.forEach(barrier -> barrier.completeExceptionally(reason));
    }
  }

  /**
   * A log on a store.
   *
   * @param name of this replica and of the thread, for people
   * @param opened the store, which the log closes, and the state after its last record
   * @param cacheBytes newest records kept in memory for readers
   */
  public LocalLog(String name, SegmentStore.Opened opened, long cacheBytes, FatalError fatal) {
    this.name = name;
    this.store = opened.store();
    this.state = opened.state();
    this.fatal = fatal;
    this.committed = new StoredLog(name, store, cacheBytes, decidedPosition());
    this.writer = Threads.essential(name, this::run, e -> fatal.die(name + " has failed", e));
    writer.start();
  }

  @Override
  public CompletableFuture<List<Decision>> append(Proposal batch) {
    long bytes = batch.appends().stream().mapToLong(Append::getSerializedSize).sum();
    Throwable failure;
    lock.lock();
    try {
      if (closed || failed) {
        return CompletableFuture.failedFuture(notRunning());
      }
      Decided decided = decide(batch, bytes);
      inFlight.add(decided);
      queued.signal();
      return decided.answer;
    } catch (Throwable e) {
      // The state is not known to be whole: no further decision is safe.
      failed = true;
      queued.signal();
      failure = e;
    } finally {
      lock.unlock();
    }
    fatal.die(name + " has failed", failure);
    return CompletableFuture.failedFuture(notRunning());
  }

  private Decided decide(Proposal batch, long bytes) {
    Optional<PartitionSnapshot> seal = Optional.empty();
    if (!sealPending && (store.due() || batch.sealsSegment())) {
      seal = Optional.of(state.snapshot());
      sealPending = true;
    }
    var decisions = new ArrayList<Decision>(batch.appends().size());
    for (Append append : batch.appends()) {
      decisions.add(state.decide(append, batch.stamp()));
    }
    return new Decided(decisions, bytes, seal, decidedPosition());
  }

  private Position decidedPosition() {
    return new Position(state.lastOffset(), state.closed());
  }

  @Override
  public CompletableFuture<Position> barrier(long closeAtLeast) {
    Position now;
    boolean moved;
    lock.lock();
    try {
      if (closed || failed) {
        return CompletableFuture.failedFuture(notRunning());
      }
      state.closeAtLeast(closeAtLeast);
      if (!inFlight.isEmpty()) {
        var answer = new CompletableFuture<Position>();
        inFlight.getLast().position = decidedPosition();
        inFlight.getLast().barriers.add(answer);
        return answer;
      }
      moved = state.closed() != committed.position().closed();
      if (moved) {
        committed.moveTo(decidedPosition());
      }
      now = committed.position();
    } finally {
      lock.unlock();
    }
    if (moved) {
      committed.announce();
    }
    return CompletableFuture.completedFuture(now);
  }

  @Override
  public CommittedLog committed() {
    return committed;
  }

  @Override
  public List<String> replicas() {
    return List.of(name);
  }

  @Override
  public Optional<String> leaderHint() {
    return Optional.of(name);
  }

  @Override
  public Optional<VecraftException> refusal() {
    return Optional.empty();
  }

  @Override
  public SegmentStore store() {
    return store;
  }

  @Override
  public int featureLevel() {
    lock.lock();
    try {
      return state.featureLevel();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long lastStamp() {
    lock.lock();
    try {
      return state.lastStamp();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isReused(String requestId, String principal, ByteString digest) {
    lock.lock();
    try {
      return state.isReused(requestId, principal, digest);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public int rememberedRequests() {
    lock.lock();
    try {
      return state.rememberedRequests();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public List<RememberedRequest> unknown(List<RememberedRequest> requests) {
    lock.lock();
    try {
      return state.unknown(requests);
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    try {
      for (List<Decided> group = nextGroup(); !group.isEmpty(); group = nextGroup()) {
        commit(group);
      }
      sealAtEnd();
    } catch (InterruptedException e) {
      log.warn("{} was interrupted and ends", name);
    }
    List<Decided> unwritten;
    lock.lock();
    try {
      failed = true;
      unwritten = List.copyOf(inFlight);
      inFlight.clear();
    } finally {
      lock.unlock();
    }
    unwritten.forEach(decided -> decided.fail(notRunning()));
  }

  /** Waits for proposals, which stay in flight; empty once the log is closed. */
  private List<Decided> nextGroup() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (inFlight.isEmpty() && !closed && !failed) {
        queued.await();
      }
      if (closed || failed) {
        return List.of();
      }
      var group = new ArrayList<Decided>();
      long bytes = 0;
      for (Decided next : inFlight) {
        bytes += next.bytes;
        if (!group.isEmpty() && (bytes > GROUP_BYTES || next.seal.isPresent())) {
          break;
        }
        group.add(next);
      }
      return group;
    } finally {
      lock.unlock();
    }
  }

  private void commit(List<Decided> group) {
    try {
      group.getFirst().seal.ifPresent(this::seal);
      write(group);
    } catch (Throwable e) {
      // The files are not known to be whole: no further write is safe.
      fail(group, e);
      return;
    }
    publish(group);
  }

  private void seal(PartitionSnapshot snapshot) {
    assert snapshot.getLastOffset() == store.lastOffset()
        : "%s seals at %d, not %d".formatted(name, store.lastOffset(), snapshot.getLastOffset());
    if (store.hasUnsealed()) {
      store.seal(snapshot);
    }
    lock.lock();
    sealPending = false;
    lock.unlock();
  }

  private void sealAtEnd() {
    PartitionSnapshot snapshot;
    lock.lock();
    try {
      // With proposals in flight the state is ahead of the disk.
      if (failed || !inFlight.isEmpty() || store.openBytes() < SEALED_AT_END_BYTES) {
        return;
      }
      snapshot = state.snapshot();
    } finally {
      lock.unlock();
    }
    try {
      seal(snapshot);
    } catch (RuntimeException e) {
      log.warn("{} could not seal its last segment", name, e);
    }
  }

  private void write(List<Decided> group) {
    var records = new ArrayList<Record>();
    var requests = new ArrayList<RequestEntry>();
    for (Decided decided : group) {
      for (Decision decision : decided.decisions) {
        if (decision instanceof Accepted accepted) {
          records.add(accepted.record());
          requests.addAll(accepted.requests());
        }
      }
    }
    if (!records.isEmpty()) {
      store.append(records, requests);
      committed.remember(records);
    }
  }

  private void publish(List<Decided> group) {
    Position now;
    lock.lock();
    try {
      group.forEach(decided -> inFlight.remove());
      now = group.getLast().position;
      assert store.lastOffset() == now.offset()
          : "%s is durable up to %d, not %d".formatted(name, store.lastOffset(), now.offset());
      committed.moveTo(now);
    } finally {
      lock.unlock();
    }
    committed.announce();
    for (Decided decided : group) {
      decided.answer.complete(decided.decisions);
      decided.barriers.forEach(barrier -> barrier.complete(now));
    }
  }

  private void fail(List<Decided> group, Throwable cause) {
    lock.lock();
    failed = true;
    lock.unlock();
    fatal.die(name + " has failed", cause);
    var unknown =
        new VecraftException(
            ErrorCode.OUTCOME_UNKNOWN, name + " failed; what was in flight may be in the log");
    // Their barriers, and the proposals after them, fail when the thread ends.
    group.forEach(decided -> decided.answer.completeExceptionally(unknown));
  }

  private VecraftException notRunning() {
    return new VecraftException(ErrorCode.UNAVAILABLE, name + " is closed");
  }

  @Override
  public void close() {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      queued.signalAll();
    } finally {
      lock.unlock();
    }
    boolean interrupted = false;
    while (writer.isAlive()) {
      try {
        writer.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    store.close();
  }
}
