package io.vecraft.edge.text;

import com.google.common.collect.Sets;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Idleness;
import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.coordinator.admin.FillWriter;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.store.LeaderElection;
import io.vecraft.journal.catalog.store.MetaStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Embeds the stored texts that wait for their vectors, or for a new standby. Collections take
 * turns, with one call of a provider at a time. One gateway is elected for it; two would only waste
 * work.
 */
public final class VectorFiller implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final Duration LEASE = Duration.ofSeconds(5);

  private final Supplier<Catalog> catalog;
  private final Supplier<VectorFill> newFill;
  private final FillWriter writer;
  private final BooleanSupplier pace;
  private final FillProgresses progresses;
  private final EmbeddingProviders providers;
  private final BackgroundLoop loop =
      new BackgroundLoop("standby", INTERVAL, this::round).restingWhenIdle();

  // Of the loop, then of close.
  private final Map<String, VectorFill> fills = new HashMap<>();
  private Optional<LeaderElection> election = Optional.empty();

  // Guarded by this.
  private Optional<Thread> embedding = Optional.empty();
  private boolean closed;

  /** A filler that has not been started. It closes the providers. */
  public VectorFiller(
      Supplier<Catalog> catalog,
      FillWriter writer,
      EmbeddingProviders providers,
      MetaStore store,
      Limits limits) {
    this.catalog = catalog;
    this.writer = writer;
    this.pace = writer.pace();
    this.providers = providers;
    this.progresses = new FillProgresses(store);
    this.newFill = () -> new VectorFill(writer, providers, progresses, limits, this::interruptibly);
  }

  public VectorFiller start() {
    loop.start();
    return this;
  }

  private void round() {
    if (fills.isEmpty() && election.isEmpty() && !pace.getAsBoolean()) {
      return;
    }
    Map<String, FillTarget> due =
        catalog.get().collections().stream()
            .filter(one -> Embedding.isComputed(one.getDefinition()))
            .flatMap(one -> FillTarget.of(one).stream())
            .filter(target -> target.isNew() || writer.pending(target) > 0)
            .collect(Collectors.toMap(FillProgresses::key, one -> one));
    Sets.difference(fills.keySet(), due.keySet()).forEach(progresses::remove);
    fills.keySet().retainAll(due.keySet());
    if (due.isEmpty()) {
      resign();
      return;
    }
    Idleness.PROCESS.noticeWork();
    if (election.isEmpty()) {
      election =
          Optional.of(LeaderElection.start(progresses.store(), "standby/filler", "filler", LEASE));
    }
    if (election.get().leads()) {
      due.forEach((key, target) -> {
        if (fills.computeIfAbsent(key, _ -> newFill.get()).step(target)) {
          loop.wake();
        }
      });
    }
  }

  private void resign() {
    election.ifPresent(LeaderElection::close);
    election = Optional.empty();
  }

  /**
   * A stop interrupts only the wait for a provider: elsewhere it would close the files of shards.
   */
  private void interruptibly(Runnable call) {
    synchronized (this) {
      if (closed) {
        return;
      }
      embedding = Optional.of(Thread.currentThread());
    }
    try {
      call.run();
    } finally {
      synchronized (this) {
        embedding = Optional.empty();
        Thread.interrupted();
      }
    }
  }

  @Override
  public void close() {
    loop.stop();
    synchronized (this) {
      closed = true;
      embedding.ifPresent(Thread::interrupt);
    }
    loop.close();
    providers.close();
    resign();
  }
}
