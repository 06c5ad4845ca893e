package io.vecraft.storage.node.supervisor;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Maintenance of one replica that the supervisor has admitted. Until it is closed, the replica is
 * neither repaired nor removed, so it has to stop soon after it {@link #isCancelled}.
 */
public final class Job implements AutoCloseable {
  private final Slot slot;
  private final int epoch;
  private final BooleanSupplier isClosing;

  Job(Slot slot, int epoch, BooleanSupplier isClosing) {
    this.slot = slot;
    this.epoch = epoch;
    this.isClosing = isClosing;
  }

  /** A job of {@link JobKind#BUILD} has none. */
  public ShardReplica replica() {
    return slot.replica().orElseThrow();
  }

  /** The present memory of the replica. */
  public Lease lease() {
    return replica().lease().orElseThrow();
  }

  /** Whether its result would be discarded, or the node closes. */
  public boolean isCancelled() {
    return slot.life().epoch() != epoch || isClosing.getAsBoolean();
  }

  /** Has the replica repaired, once this job has ended. */
  public void damaged(DamagedBlockException damage) {
    slot.on(ReplicaEvent.Broken.damaged(epoch, String.valueOf(damage.getMessage())));
  }

  void failed(JobKind kind, Throwable failure) {
    slot.failed(kind.name().toLowerCase(Locale.ROOT), failure);
  }

  /**
   * Offers a compacted state, between two records and two checkpoints.
   *
   * @param compacted is called while nothing is applied; its result is closed unless it is accepted
   * @return whether it has taken the place of the present state
   */
  public boolean offer(Supplier<ShardState> compacted) {
    ShardReplica replica = replica();
    return replica
        .files()
        .betweenCheckpoints(() -> replica.whileStill(_ -> offer(compacted.get())).orElse(false));
  }

  private boolean offer(ShardState compacted) {
    boolean accepted = slot.offer(epoch, compacted);
    if (!accepted) {
      compacted.close();
    }
    return accepted;
  }

  /** Called once. */
  @Override
  public void close() {
    slot.on(new ReplicaEvent.Ended());
  }
}
