package io.vecraft.journal.log.server;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Threads;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.raft.RaftLog;
import io.vecraft.proto.journal.PartitionRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Closes the partitions that this node leads and that receive no writes, so that writes to other
 * partitions become visible: a shard is complete only up to the smallest closed stamp of its
 * partitions.
 *
 * <p>Closing costs a call to the other replicas, and below feature level 8 an entry of the log, so
 * it happens as rarely as readers allow:
 *
 * <ul>
 *   <li>SYSTEM and TRANSACTION hold back every shard. They are closed within {@value #LOOK_MS} ms
 *       after a write anywhere.
 *   <li>A DATA partition holds back only its own shards, to which nothing was written. It is closed
 *       every {@value #DATA_MS} ms while there are writes elsewhere, so that a write costs nearly
 *       the same whatever the number of partitions. Readers that cannot wait close it themselves,
 *       with a barrier.
 *   <li>Without any writes, a new stamp is taken from the clock {@value #QUIET_MS} ms after the
 *       last write, so that time windows end, and then after twice as long each time, up to {@value
 *       #QUIET_MAX_MS} ms. The other nodes adopt the stamp, so one node asks for all.
 * </ul>
 *
 * <p>The stamp is the largest that this node has heard of: a writer stores its stamp with the clock
 * group before it returns, and a node without a member of the group asks it every {@value #DATA_MS}
 * ms. No partition is closed at a stamp that is not stored, because readers report it. At most one
 * round is in flight; a failed one is repeated. Once everything is closed, the positions are looked
 * at every {@value #DOZE_MS} ms only, until one of them moves.
 */
final class Ticker implements AutoCloseable {
  private static final long LOOK_MS = 50;
  private static final long DOZE_MS = 500;
  private static final long DATA_MS = 500;
  private static final long QUIET_MS = 5_000;
  private static final long QUIET_MAX_MS = 60_000;

  private final Map<Integer, RaftLog> logs;
  private final StampClock clock;
  private final BooleanSupplier inMemory;
  private final BackgroundLoop loop;
  private volatile boolean dozing;

  // Of the loop.
  private final Map<RaftLog, Seen> seen = new HashMap<>();
  private long heard;
  private long heardAt = System.nanoTime();
  private long polledAt = heardAt;
  private long quietMs = QUIET_MS;
  private boolean active;
  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);

  /**
   * What the last look found.
   *
   * @param closedNanos when the closed stamp was seen to move
   * @param unwatch ends the notification of moves
   */
  private record Seen(Position position, long closedNanos, Runnable unwatch) {}

  /**
   * A partition that is led here and receives no writes.
   *
   * @param due whether it is to be closed if there is a newer stamp
   */
  private record Idle(RaftLog log, long closed, boolean due) {}

  /**
   * Starts closing.
   *
   * @param logs by number of the partition; they may come and go
   * @param inMemory see {@link BarrierGate}
   */
  Ticker(Map<Integer, RaftLog> logs, StampClock clock, BooleanSupplier inMemory) {
    this.inMemory = inMemory;
    this.logs = logs;
    this.clock = clock;
    this.loop =
        new BackgroundLoop(
            "journal-ticker", () -> Duration.ofMillis(dozing ? DOZE_MS : LOOK_MS), this::run);
    // Started last: a move that the first run hears of wakes the loop.
    loop.start();
  }

  private void run() {
    long now = System.nanoTime();
    // Before the look: a move during it wakes the loop.
    dozing = true;
    List<Idle> idle = look(now);
    if (!idle.isEmpty() && round.isDone()) {
      tick(idle, now);
    }
    // Writes to other nodes do not wake the loop, and SYSTEM and TRANSACTION hold them back.
    boolean dataElsewhere =
        logs.keySet().stream().noneMatch(p -> Partitions.role(p) == PartitionRole.DATA);
    if (active
        || (dataElsewhere && !idle.isEmpty())
        || !round.isDone()
        || idle.stream().anyMatch(i -> i.closed() < heard)) {
      dozing = false;
    }
  }

  private void moved() {
    if (dozing) {
      dozing = false;
      loop.wake();
    }
  }

  /** Takes note of all positions; returns what is led here and has no write since the last look. */
  private List<Idle> look(long now) {
    var idle = new ArrayList<Idle>();
    long newest = clock.heard();
    boolean written = false;
    seen.entrySet()
        .removeIf(known -> {
          boolean gone = !logs.containsValue(known.getKey());
          if (gone) {
            known.getValue().unwatch().run();
          }
          return gone;
        });
    for (var entry : logs.entrySet()) {
      RaftLog log = entry.getValue();
      Position position = log.committed().position();
      newest = Math.max(newest, position.closed());
      Optional<Seen> before = Optional.ofNullable(seen.get(log));
      long closedNanos =
          before
              .filter(b -> b.position().closed() == position.closed())
              .map(Seen::closedNanos)
              .orElse(now);
      Runnable unwatch =
          before.map(Seen::unwatch).orElseGet(() -> log.committed().onMove(this::moved));
      seen.put(log, new Seen(position, closedNanos, unwatch));
      boolean same = before.isPresent() && before.get().position().offset() == position.offset();
      written |= !same;
      if (same && log.leads()) {
        boolean due =
            entry.getKey() < Partitions.FIRST_DATA
                || now - closedNanos >= TimeUnit.MILLISECONDS.toNanos(DATA_MS);
        idle.add(new Idle(log, position.closed(), due));
      }
    }
    active = written || newest > heard;
    if (newest > heard) {
      heard = newest;
      heardAt = now;
      quietMs = Math.min(2 * quietMs, QUIET_MAX_MS);
    }
    if (written) {
      quietMs = QUIET_MS;
    }
    return idle;
  }

  private void tick(List<Idle> idle, long now) {
    List<RaftLog> behind =
        idle.stream().filter(i -> i.due() && i.closed() < heard).map(Idle::log).toList();
    if (!behind.isEmpty()) {
      round = close(behind, CompletableFuture.completedFuture(heard));
    } else if (now - heardAt >= TimeUnit.MILLISECONDS.toNanos(quietMs)) {
      // A clock that throws fails the round, not the thread.
      round =
          close(
              idle.stream().map(Idle::log).toList(),
              CompletableFuture.completedFuture(heard).thenCompose(h -> clock.ask()));
    } else if (!clock.hearsOthers() && now - polledAt >= TimeUnit.MILLISECONDS.toNanos(DATA_MS)) {
      polledAt = now;
      round = Threads.ended("asking the clock", clock.agreed().thenAccept(_ -> {}));
    }
  }

  private CompletableFuture<?> close(List<RaftLog> partitions, CompletableFuture<Long> stamp) {
    return Threads.ended(
        "closing idle partitions",
        stamp
            .thenCompose(at -> clock.store(at).thenApply(done -> at))
            .thenCompose(at ->
                CompletableFuture.allOf(
                    partitions.stream()
                        .map(
                            l -> new BarrierGate(l, clock, inMemory.getAsBoolean()).closeStored(at))
                        .toArray(CompletableFuture[]::new))));
  }

  /**
   * Waits for the loop; a round that others have to answer may still be in flight. The loop is not
   * interrupted: it may be writing the clock's bound, whose file that would close, and the process
   * cannot continue without it.
   */
  @Override
  public void close() {
    loop.close();
    seen.values().forEach(known -> known.unwatch().run());
  }
}
