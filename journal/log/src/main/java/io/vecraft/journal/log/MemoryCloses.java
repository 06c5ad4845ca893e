package io.vecraft.journal.log;

import io.vecraft.common.Threads;
import io.vecraft.common.Waits;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.Stamp;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Closes a replicated partition at a stamp S without an entry of its log. S is stored at a majority
 * of the clock group beforehand. Then the leader
 *
 * <ol>
 *   <li>stamps all further batches above S,
 *   <li>waits until the batches in flight are applied,
 *   <li>confirms that a majority of the replicas knows no later term, and publishes S.
 * </ol>
 *
 * <p>Invariant: no record after the published offset has a stamp at or below S. The leader has
 * applied the entries of earlier terms, and steps 1 and 2 cover its own. By step 3, every later
 * leader is elected after S was stored. It appends only batches for which it has asked the clock
 * after its election ({@link ReplicatedLog#inThisTerm}), and these are above S.
 *
 * <p>If a step fails, the close is logged instead. Only the leader knows S, and a restart forgets
 * it. Safe for concurrent use.
 */
public final class MemoryCloses {
  /** A replica's part in its consensus group. */
  public interface Consensus {
    /** The term that it leads, once it has applied all entries of earlier terms; else 0. */
    long readyTerm();

    /**
     * Whether a majority of the members is still in this term, by answers to questions that are
     * sent from now on. False while the members are being changed. Never fails.
     */
    CompletableFuture<Boolean> confirm(long term);

    /** Shows readers the applied end as closed at least at a stamp, and returns that end. */
    Position publish(long stamp);

    /** Closes with an entry. */
    CompletableFuture<Position> log(long stamp);
  }

  private final Consensus consensus;

  // Guarded by this.
  private long closing;
  private CompletableFuture<Void> proposalsEnded = CompletableFuture.allOf();

  /** The last term with a batch that has failed and may still be decided. */
  private final AtomicLong termInDoubt = new AtomicLong();

  public MemoryCloses(Consensus consensus) {
    this.consensus = consensus;
  }

  /**
   * Proposes a batch above every stamp that is being closed.
   *
   * @param log appends in {@code term} only, and completes once the batch is applied
   */
  public <T> CompletableFuture<T> propose(
      Proposal batch, long term, Function<Proposal, CompletableFuture<T>> log) {
    var ended = new CompletableFuture<Void>();
    Proposal above;
    synchronized (this) {
      above =
          batch.stamp() > closing ? batch : new Proposal(Stamp.above(closing, 0), batch.appends());
      proposalsEnded = CompletableFuture.allOf(proposalsEnded, ended);
    }
    CompletableFuture<T> applied = CompletableFuture.completedFuture(above).thenCompose(log);
    Threads.whenDone(
        applied,
        (_, failure) -> {
          if (failure != null && mayBeDecided(Waits.cause(failure))) {
            termInDoubt.accumulateAndGet(term, Math::max);
          }
          ended.complete(null);
        });
    return applied;
  }

  private static boolean mayBeDecided(Throwable failure) {
    return !(failure instanceof VecraftException e && e.code().certainlyNotApplied());
  }

  /** See {@link ReplicatedLog#closeInMemory}. */
  public CompletableFuture<Position> close(long stored) {
    long term = consensus.readyTerm();
    if (term == 0) {
      return consensus.log(stored);
    }
    CompletableFuture<Void> inFlight;
    synchronized (this) {
      closing = Math.max(closing, stored);
      inFlight = proposalsEnded;
    }
    return consensus
        .confirm(term)
        .thenCompose(leads ->
            leads
                ? inFlight.thenApply(_ -> termInDoubt.get() < term)
                : CompletableFuture.completedFuture(false))
        .thenCompose(safe ->
            safe
                ? CompletableFuture.completedFuture(consensus.publish(stored))
                : consensus.log(stored));
  }
}
