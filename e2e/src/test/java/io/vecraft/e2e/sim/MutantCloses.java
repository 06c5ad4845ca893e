package io.vecraft.e2e.sim;

import io.vecraft.journal.log.MemoryCloses;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.model.ModelReplica;
import io.vecraft.journal.log.partition.Decision;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A replica that closes in memory, by the product's rules or with one of them left out. */
final class MutantCloses implements MemoryCloses.Consensus {
  private final ModelReplica replica;
  private final Mistake mistake;
  private final MemoryCloses closes = new MemoryCloses(this);

  MutantCloses(ModelReplica replica, Mistake mistake) {
    this.replica = replica;
    this.mistake = mistake;
  }

  Function<Proposal, CompletableFuture<List<Decision>>> inThisTerm() {
    long asked = ledTerm();
    return batch -> append(batch, mistake == Mistake.BATCH_OF_EARLIER_TERM ? ledTerm() : asked);
  }

  private CompletableFuture<List<Decision>> append(Proposal batch, long term) {
    return switch (mistake) {
      case BATCH_BELOW_CLOSE -> closes.propose(batch, term, _ -> replica.appendIn(term, batch));
      case BATCH_NOT_AWAITED ->
          replica.appendIn(
              term, closes.propose(batch, term, CompletableFuture::completedFuture).join());
      case BATCH_IN_DOUBT_IGNORED ->
          closes.propose(batch, 0, above -> replica.appendIn(term, above));
      default -> closes.propose(batch, term, above -> replica.appendIn(term, above));
    };
  }

  CompletableFuture<Position> close(long stored) {
    return closes.close(stored);
  }

  private long ledTerm() {
    return replica.leads() ? replica.term() : 0;
  }

  @Override
  public long readyTerm() {
    return mistake == Mistake.CLOSED_BEFORE_READY ? ledTerm() : replica.readyTerm();
  }

  @Override
  public CompletableFuture<Boolean> confirm(long term) {
    return switch (mistake) {
      case TERM_NOT_CONFIRMED -> CompletableFuture.completedFuture(true);
      case MEMBERS_NOT_COMMITTED -> replica.confirmWithNewestMembers(term);
      default -> replica.confirm(term);
    };
  }

  @Override
  public Position publish(long stamp) {
    return replica.publish(stamp);
  }

  @Override
  public CompletableFuture<Position> log(long stamp) {
    return replica.log(stamp);
  }
}
