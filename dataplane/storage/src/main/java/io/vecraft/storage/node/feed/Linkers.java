package io.vecraft.storage.node.feed;

import io.vecraft.common.Idleness;
import io.vecraft.common.Threads;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.storage.node.budget.BulkTurns;
import io.vecraft.storage.node.replica.IndexingFailures;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads that put waiting vectors of all shards into their graphs, and texts and fields into their
 * indexes. While nothing waits, they help a compaction. They help a split in any case, because its
 * children link again what an import adds to the parent meanwhile.
 */
public final class Linkers implements AutoCloseable {
  private static final int YIELDING_BACKLOG_MAX = 256;
  private static final long IDLE_MS = 1_000;

  /** Nothing announces the pause in a stream, at which a postponed graph is to be built. */
  private static final long POSTPONED_MS = 50;

  private final Supplier<Collection<ShardReplica>> replicas;
  private final BulkTurns bulkTurns;
  private final Idleness idleness;
  private final List<Thread> threads = new ArrayList<>();

  // Guarded by `signal`.
  private final Object signal = new Object();
  private long announced;

  private volatile Optional<SharedWork> spare = Optional.empty();
  private volatile boolean closed;

  public Linkers(
      int count,
      Supplier<Collection<ShardReplica>> replicas,
      BulkTurns bulkTurns,
      Idleness idleness,
      Consumer<Throwable> onFailure) {
    this.bulkTurns = bulkTurns;
    this.idleness = idleness;
    this.replicas = replicas;
    for (int i = 0; i < count; i++) {
      threads.add(Threads.essential("linker-" + i, this::run, onFailure));
    }
  }

  public void start() {
    threads.forEach(Thread::start);
  }

  /** New vectors or texts wait. */
  public void announce() {
    idleness.noticeChange();
    synchronized (signal) {
      announced++;
      signal.notifyAll();
    }
  }

  /** Offers further work, in the place of what was offered before. */
  public void offer(Optional<SharedWork> work) {
    spare = work;
    announce();
  }

  private void run() {
    BooleanSupplier pace = idleness.pace();
    while (!closed) {
      long now;
      synchronized (signal) {
        now = announced;
      }
      boolean worked = false;
      Collection<ShardReplica> all = replicas.get();
      idleness.countReplicas(all.size());
      for (ShardReplica replica : pace.getAsBoolean() ? all : List.<ShardReplica>of()) {
        worked |= turn(replica, /* waitForText= */ false);
      }
      if (worked) {
        idleness.noticeChange();
      }
      Optional<SharedWork> offered = worked ? spare.filter(SharedWork::isUrgent) : spare;
      worked |= offered.map(SharedWork::help).orElse(false);
      if (!worked && !awaitAfter(now)) {
        return;
      }
    }
  }

  /**
   * Indexes some vectors, texts and fields of one shard, so that no shard waits for another;
   * whether any waited.
   *
   * @param waitForText one thread at a time indexes texts; whether to wait for that one
   */
  public static boolean turn(ShardReplica replica, boolean waitForText) {
    Optional<Lease> leased = replica.replay().flatMap(_ -> replica.lease());
    if (leased.isEmpty()) {
      return false;
    }
    try (Lease lease = leased.get()) {
      try {
        return turn(replica, lease.state(), waitForText);
      } catch (DamagedBlockException e) {
        replica.report(lease.damaged(e));
        return false;
      }
    } catch (RuntimeException | Error e) {
      // The end of the last lease frees the replica, and that must not end this thread.
      Threads.failed("the indexing of shard " + replica.shard(), e);
      return false;
    }
  }

  private static boolean turn(ShardReplica replica, ShardState state, boolean waitForText) {
    IndexingFailures failures = replica.indexingFailures();
    boolean worked = failures.attempt(state.text(), () -> state.text().follow(waitForText));
    worked |= failures.attempt(state.fields(), () -> state.fields().buildSome(replica::hasRoom));
    for (ShardVectors graph : state.graphs()) {
      worked |=
          failures.attempt(
              graph,
              () -> {
                graph.chooseWay(replica.bulkTerms());
                return graph.linkSome(() -> giveWay(graph.unlinked()));
              });
    }
    return worked;
  }

  /**
   * Lets a request that waits for this core run now, not after a time slice of milliseconds. Only
   * while few vectors wait: under constant load, a thread that always yields falls behind.
   */
  private static void giveWay(int unlinked) {
    if (unlinked > 0 && unlinked < YIELDING_BACKLOG_MAX) {
      Thread.yield();
    }
  }

  private boolean awaitAfter(long seen) {
    synchronized (signal) {
      try {
        if (announced == seen && !closed) {
          signal.wait(bulkTurns.takeWaiting() ? POSTPONED_MS : IDLE_MS);
        }
        return true;
      } catch (InterruptedException e) {
        return false;
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    announce();
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
