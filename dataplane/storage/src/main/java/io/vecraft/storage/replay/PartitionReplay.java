package io.vecraft.storage.replay;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.GetOffsetResponse;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a {@link PartitionMerge}: a background thread applies the records that {@link
 * PartitionProgress} reports, and a reader that waits for a stamp pulls and applies on its own
 * thread, so that nothing is handed over. It pulls from partitions that are known to have more, or
 * not known to be closed up to the stamp. A thread that applies holds {@code lock}.
 *
 * <p>Of its DATA partition and of TRANSACTION it pulls the writes of the shards that it feeds.
 * While it feeds none, it follows their positions and pulls no record.
 *
 * <p>Applying is total: an unexpected throwable marks the replay as failed and is reported once.
 */
public final class PartitionReplay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplay.class);
  private static final int RECORDS_PER_ADVANCE = 256;
  private static final long CLOSE_TIMEOUT_MS = 5_000;
  private static final long LITTLE_BYTES = 256 << 10;
  private static final long WAIT_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Of {@link #advance}: whatever the partitions have. */
  private static final long ALL = Long.MAX_VALUE;

  /** Of {@link #advance}: the records that were reported. */
  private static final long REPORTED = 0;

  private static final Waits.Errors NO_ANSWER =
      Waits.Errors.of(
          ErrorCode.UNAVAILABLE,
          "the journal does not answer",
          ErrorCode.UNAVAILABLE,
          "the journal");

  private final JournalApi journal;
  private final StampClock clock;
  private final PartitionMerge merge;
  private final ReplaySettings settings;
  private final ReplayGate gate;
  private final Hooks hooks;
  private final List<Integer> sources;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition progress = lock.newCondition();
  private final Thread thread;
  private final PartitionProgress partitions;
  private final PartitionProgress.Reader reader;

  /**
   * By partition, a position that SYSTEM has not reached yet. It is kept, because under load the
   * newest position is always ahead of SYSTEM. Guarded by lock.
   */
  private final Map<Integer, PartitionProgress.Told> toSkip = new HashMap<>();

  /** The partitions that the last pull has left out because they were full. Guarded by lock. */
  private final List<Integer> heldBack = new ArrayList<>();

  // Only the background thread uses these two.
  private long shardedAsOf;
  private boolean isSharded;

  private volatile boolean closed;
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile long knownStamp;
  private volatile long appliedOffset;
  private volatile boolean reachedEnd;
  private volatile Optional<Waiting> undecided = Optional.empty();

  /** An undecided transaction and since when (monotonic nanoseconds) it holds the frontier back. */
  public record Waiting(Undecided transaction, long sinceNanos) {}

  /** What surrounds a replay. */
  public interface Hooks {
    /** Called after records were applied, with the lock held: must not take long. */
    void applied();

    /**
     * Called by the background thread between its turns, without the lock: helps for a moment with
     * the vectors that wait for the graph, if they are too many. Readers and writers that wait for
     * a stamp never do.
     *
     * @return whether there are still too many
     */
    boolean helpToLink();

    /** Decides a transaction and appends its outcome. */
    void decide(Undecided transaction, Deadline deadline);

    /** How long a waiting reader and the background thread leave a transaction to others. */
    long decideAfterNanos();

    /** The journal no longer has what comes next; the replay applies nothing more. */
    void cutOff(String why);

    /** The replay has failed and applies nothing more. */
    void failed(Throwable cause);
  }

  public PartitionReplay(
      JournalApi journal,
      PartitionProgress partitions,
      StampClock clock,
      PartitionMerge merge,
      ReplaySettings settings,
      ReplayGate gate,
      Hooks hooks) {
    this.journal = journal;
    this.partitions = partitions;
    this.clock = clock;
    this.merge = merge;
    this.settings = settings;
    this.gate = gate;
    this.hooks = hooks;
    this.sources = List.of(Partitions.SYSTEM, Partitions.TRANSACTION, merge.dataPartition());
    this.reader = partitions.reader(sources, settings.closes());
    this.appliedOffset = merge.appliedOffset();
    this.thread =
        Threads.essential("replay-" + merge.dataPartition(), this::runInBackground, this::fail);
  }

  /** Starts to follow the journal in the background, unless it does so already or is closed. */
  public void start() {
    lock.lock();
    try {
      if (closed || thread.getState() != Thread.State.NEW) {
        return;
      }
      reader.start();
      thread.start();
    } finally {
      lock.unlock();
    }
  }

  private void runInBackground() {
    try {
      boolean helping = false;
      long due = System.nanoTime();
      long pulled = due;

      while (!closed && failure.isEmpty()) {
        gate.beforeBackground(merge.dataPartition());
        boolean reported = reader.await(helping ? Duration.ZERO : settings.turn());
        if (reported || !helping || System.nanoTime() - due >= 0) {
          boolean all = System.nanoTime() - pulled >= ReplaySettings.PULL_ANYWAY.toNanos();
          turn(all ? ALL : REPORTED);
          due = System.nanoTime() + settings.turn().toNanos();
          pulled = all ? System.nanoTime() : pulled;
        }
        helping = hooks.helpToLink();
      }
    } catch (InterruptedException e) {
      if (!closed) {
        fail(e);
      }
    }
  }

  private void turn(long known) throws InterruptedException {
    long wanted = known;
    if (closed) {
      return;
    }
    try {
      if (settings.closes()) {
        closeAtNow();
        wanted = ALL;
      }
      advance(wanted, Deadline.afterMillis(CLOSE_TIMEOUT_MS), settings.pullBytes());
      if (settings.closes() && knownStamp <= frontier() && !hasShardedCollection()) {
        reader.ignoreClosingsUpTo(frontier());
      }
      decideOverdue(Deadline.afterMillis(CLOSE_TIMEOUT_MS));
    } catch (VecraftException e) {
      // A replay also ends when a replica joins, which is no failure of the partition.
      if (!closed) {
        LOG.info("partition {} is not replayed for now: {}", merge.dataPartition(), e.toString());
        Thread.sleep(PAUSE);
      }
    }
  }

  /**
   * The report of a turn's closing begins the next turn, about a hundred times a second. Only a
   * collection with several shards needs that pace: an eventual read sees a write to one shard when
   * the others have reached its stamp.
   */
  private boolean hasShardedCollection() {
    Catalog catalog = merge.catalog();
    if (catalog.stamp() != shardedAsOf) {
      shardedAsOf = catalog.stamp();
      isSharded = catalog.collections().stream().anyMatch(one -> one.getPlacementsCount() > 1);
    }
    return isSharded;
  }

  /** Has all three partitions closed at a stamp of now, so that what has come can be applied. */
  private void closeAtNow() throws InterruptedException {
    long now = await(clock.ask());
    await(clock.store(now));
    List<CompletableFuture<GetOffsetResponse>> barriers = new ArrayList<>();
    for (int partition : sources) {
      barriers.add(
          journal.getOffset(
              GetOffsetRequest.newBuilder().setPartition(partition).setCloseAtLeast(now).build()));
    }
    for (CompletableFuture<GetOffsetResponse> barrier : barriers) {
      await(barrier);
    }
  }

  private static <T> T await(CompletableFuture<T> future) throws InterruptedException {
    return Waits.awaitInterruptibly(future, Deadline.afterMillis(CLOSE_TIMEOUT_MS), NO_ANSWER);
  }

  /**
   * Applies what has come so far, a little at a time until the deadline: before {@link #start}, so
   * that a log of few records is up to date at once and a long one takes no cores yet.
   */
  public void applySome(Deadline deadline) {
    try {
      if (settings.closes()) {
        closeAtNow();
      }
      advance(ALL, deadline, LITTLE_BYTES);
    } catch (VecraftException e) {
      LOG.debug("partition {} is replayed later: {}", merge.dataPartition(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Pulls and applies what the journal has.
   *
   * @param wanted partitions that are not known to be closed up to this stamp are pulled even if
   *     nothing is known to have come
   */
  private void advance(long wanted, Deadline deadline, long pullBytes) throws InterruptedException {
    if (!lock.tryLock(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
      throw new VecraftException(
          ErrorCode.DEADLINE_EXCEEDED, "the deadline passed while records were applied");
    }
    try {
      advanceLocked(wanted, deadline, pullBytes);
    } finally {
      lock.unlock();
    }
  }

  private void advanceLocked(long wanted, Deadline deadline, long pullBytes)
      throws InterruptedException {
    requireRunning();
    if (!gate.mayApply(merge.dataPartition(), deadline)) {
      throw new VecraftException(ErrorCode.DEADLINE_EXCEEDED, "the replica is held back");
    }
    requireRunning();
    try {
      boolean more = true;
      while (more && !closed) {
        heldBack.clear();
        more = pullOnce(wanted, pullBytes);
        boolean applying = true;
        while (applying && !closed) {
          applying = merge.advance(RECORDS_PER_ADVANCE);
          publish();
        }
        hooks.applied();
        // A partition that stays full waits for another to be closed, which no pull brings about.
        for (int partition : heldBack) {
          more |= !isFull(partition);
        }
        if (!more
            && (heldBack.isEmpty() || undecided.isPresent())
            && toSkip.keySet().stream().allMatch(skipped -> merge.closed(skipped) > 0)) {
          reachedEnd = true;
        }
        if (more && deadline.passed()) {
          break;
        }
      }
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.SNAPSHOT_EXPIRED) {
        throw e;
      }
      failure = Optional.of(e);
      hooks.cutOff(e.reason());
      requireRunning();
    } catch (RuntimeException | Error e) {
      fail(e);
      throw new VecraftException(ErrorCode.UNAVAILABLE, "a replica has failed: " + e);
    }
  }

  /** Pulls once from each partition that may have something; whether any of them has more. */
  private boolean pullOnce(long wanted, long pullBytes) throws InterruptedException {
    boolean more = false;
    boolean blocked = undecided.isPresent();
    var pulls = new ArrayList<PullRequest>(sources.size());
    for (int partition : sources) {
      if (isSkippable(partition) && skips(partition, wanted)) {
        continue;
      }
      long from = merge.nextOffset(partition);
      merge.close(partition, partitions.closedBelow(partition, from));
      if (merge.closed(partition) >= wanted && !partitions.has(partition, from)) {
        continue;
      }
      if (isFull(partition) && !(blocked && partition == Partitions.TRANSACTION)) {
        heldBack.add(partition);
        continue;
      }
      var pull =
          PullRequest.newBuilder()
              .setPartition(partition)
              .setFromOffset(from)
              .setMaxRecords(settings.pullRecords())
              .setMaxBytes(pullBytes);
      // Each strong read pulls TRANSACTION of a local journal, mostly for the closed stamp alone.
      if (partition != Partitions.TRANSACTION
          || !settings.closes()
          || partitions.has(partition, from)) {
        merge.narrow(pull);
      }
      pulls.add(pull.build());
    }
    List<PullResponse> responses = journal.pullAll(pulls);
    for (int i = 0; i < responses.size(); i++) {
      int partition = pulls.get(i).getPartition();
      long from = pulls.get(i).getFromOffset();
      PullResponse response = responses.get(i);
      if (response.getFirstOffset() > from && response.getLastOffset() >= from) {
        throw new VecraftException(
            ErrorCode.SNAPSHOT_EXPIRED,
            "partition %d begins at %d, %d is needed"
                .formatted(partition, response.getFirstOffset(), from));
      }
      merge.offer(pulls.get(i), response);
      partitions.pulled(partition, response);
      more |= merge.nextOffset(partition) <= response.getLastOffset();
    }
    return more;
  }

  private boolean isFull(int partition) {
    return merge.holds(partition, settings.pendingBytes());
  }

  /** A local journal may be an archive, whose TRANSACTION gets outcomes beyond its position. */
  private boolean isSkippable(int partition) {
    return partition == merge.dataPartition()
        || (partition == Partitions.TRANSACTION && !settings.closes());
  }

  /** Passes over the records that are known; false if a shard may need them. */
  private boolean skips(int partition, long wanted) throws InterruptedException {
    // No more of SYSTEM is pulled until the other partitions let these records be applied.
    if (isFull(Partitions.SYSTEM) || !merge.isIdle()) {
      toSkip.clear();
      return false;
    }
    if (wanted != REPORTED || (!reachedEnd && !toSkip.containsKey(partition))) {
      // A stamp that is closed already needs no barrier. Only the first position must be current.
      long known = reachedEnd ? partitions.position(partition).closed() : 0;
      var request = GetOffsetRequest.newBuilder().setPartition(partition).setCloseAtLeast(known);
      partitions.learn(partition, await(journal.getOffset(request.build())));
    }
    PartitionProgress.Told newest = partitions.position(partition);
    PartitionProgress.Told kept = toSkip.getOrDefault(partition, newest);
    boolean passed = merge.skip(partition, kept.nextOffset(), kept.closed());
    merge.skip(partition, newest.nextOffset(), newest.closed());
    toSkip.put(partition, passed ? newest : kept);
    return true;
  }

  /** With the lock held. */
  private void publish() {
    knownStamp = merge.newestStamp();
    appliedOffset = merge.appliedOffset();
    Optional<Undecided> now = merge.undecided();
    Optional<Waiting> before = undecided;
    if (now.isEmpty()) {
      undecided = Optional.empty();
    } else if (before.isEmpty() || before.get().transaction().stamp() != now.get().stamp()) {
      undecided = Optional.of(new Waiting(now.get(), System.nanoTime()));
    }
    reader.doze(!settings.closes() && reachedEnd && merge.isIdle());
    progress.signalAll();
  }

  private void decideOverdue(Deadline deadline) {
    Optional<Waiting> waiting = undecided;
    if (waiting.isPresent()
        && System.nanoTime() - waiting.get().sinceNanos() >= hooks.decideAfterNanos()) {
      hooks.decide(waiting.get().transaction(), deadline);
      reader.wake();
    }
  }

  /**
   * Waits until the frontier has reached {@code stamp}, pulling and applying on this thread.
   *
   * @throws VecraftException {@code deadline_exceeded}, or {@code unavailable} when the replay has
   *     failed
   */
  public void awaitFrontier(long stamp, Deadline deadline) {
    await(stamp, () -> frontier() >= stamp, deadline);
  }

  /**
   * Waits until a transaction is decided or the frontier has passed it; decides it if this thread
   * is the first to see it.
   */
  public Optional<Undecided> awaitTransaction(long stamp, Deadline deadline) {
    Supplier<Optional<Undecided>> held =
        () ->
            undecided.map(Waiting::transaction).filter(transaction -> transaction.stamp() == stamp);
    await(stamp, () -> frontier() >= stamp || held.get().isPresent(), deadline);
    return frontier() >= stamp ? Optional.empty() : held.get();
  }

  private void await(long stamp, BooleanSupplier reached, Deadline deadline) {
    try {
      while (!reached.getAsBoolean()) {
        deadline.check("waiting for partition " + merge.dataPartition());
        if (!lock.tryLock(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
          continue;
        }
        try {
          if (!settings.closes()) {
            // A notification is pending, mostly, and costs no call.
            awaitNews(reached, deadline);
          }
          if (!reached.getAsBoolean()) {
            // Held back by a transaction: any new record may be its outcome.
            advanceLocked(undecided.isPresent() ? ALL : stamp, deadline, settings.pullBytes());
          }
          if (settings.closes()) {
            if (knownStamp > frontier() && undecided.isEmpty()) {
              // The tail does not report a record that this thread has pulled before it.
              reader.wake();
            }
            // Not closed that far yet, or held back: mostly another process acts next.
            awaitNews(reached, deadline);
          }
        } finally {
          lock.unlock();
        }
        if (!reached.getAsBoolean()) {
          decideOverdue(deadline);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(ErrorCode.UNAVAILABLE, "interrupted while waiting");
    }
  }

  /** With the lock held, which is let go meanwhile. */
  private void awaitNews(BooleanSupplier reached, Deadline deadline) throws InterruptedException {
    long left = Math.min(WAIT_STEP_NANOS, deadline.remainingNanos());
    while (left > 0 && !reached.getAsBoolean() && !closed) {
      left = progress.awaitNanos(left);
    }
  }

  private void requireRunning() {
    if (closed) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the storage node is closing");
    }
    if (failure.isPresent()) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the replica has failed: " + failure.get());
    }
  }

  private void fail(Throwable cause) {
    if (failure.isEmpty()) {
      failure = Optional.of(cause);
      LOG.error("partition {} cannot be replayed any further", merge.dataPartition(), cause);
      hooks.failed(cause);
    }
  }

  /** Called when it has got a shard: without one it is not woken by writes. */
  public void wake() {
    reader.wake();
  }

  /** The journal that it follows. */
  public JournalApi journal() {
    return journal;
  }

  /** Runs {@code action} while nothing is being applied. */
  public <T> T whileStill(Function<PartitionMerge, T> action) {
    lock.lock();
    try {
      return action.apply(merge);
    } finally {
      lock.unlock();
    }
  }

  /** The history up to here is complete and applied. */
  public long frontier() {
    return merge.frontier();
  }

  /** What SYSTEM adds up to at the frontier. */
  public Catalog catalog() {
    return merge.catalog();
  }

  /** Whether it has, at least once, applied all that the journal was known to have. */
  public boolean hasReachedEnd() {
    return reachedEnd;
  }

  /** Whether the replay closes idle partitions itself, as it does where the journal is local. */
  public boolean closesPartitions() {
    return settings.closes();
  }

  /** The largest stamp seen in the partitions. */
  public long knownStamp() {
    return knownStamp;
  }

  /** Last offset applied of the DATA partition. */
  public long appliedOffset() {
    return appliedOffset;
  }

  /** The transaction that holds the frontier back. */
  public Optional<Waiting> undecided() {
    return undecided;
  }

  /** Why the replay has failed. */
  public Optional<Throwable> failure() {
    return failure;
  }

  public int dataPartition() {
    return merge.dataPartition();
  }

  /** Stops the thread and waits for it; nothing is applied afterwards. */
  @Override
  public void close() {
    closed = true;
    reader.close();
    reader.wake();
    // Not interrupted: that would close files of the journal under a thread that reads them.
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // A thread that applies now finishes first; the next finds the replay closed.
    lock.lock();
    lock.unlock();
  }
}
