package io.vecraft.storage.node.supervisor;

import io.vecraft.storage.node.fetch.ShardOpener.Opened;
import io.vecraft.storage.node.life.Refusal;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.ReplicaState;
import java.util.Optional;

/**
 * The job that looks for a state of one replica. However it ends, {@link #close} frees what was not
 * accepted and makes sure that the slot learns of the end. Not thread-safe.
 */
final class Fetch implements AutoCloseable {
  private final Slot slot;
  private final int epoch;
  private final ReplicaState.Fetching how;

  private Optional<Opened> found = Optional.empty();
  private Optional<Refusal> problem = Optional.empty();
  private boolean offered;

  Fetch(Slot slot, int epoch, ReplicaState.Fetching how) {
    this.slot = slot;
    this.epoch = epoch;
    this.how = how;
  }

  Slot slot() {
    return slot;
  }

  ReplicaState.Fetching how() {
    return how;
  }

  boolean isCancelled() {
    return slot.life().epoch() != epoch;
  }

  /** Takes over what was opened. */
  void found(Opened opened) {
    found = Optional.of(opened);
    problem = opened.problem();
  }

  /** The state that was found, if it can be used. */
  Optional<Opened> usable() {
    return found.filter(_ -> problem.isEmpty());
  }

  void offer(Mount mount) {
    offered = true;
    if (slot.offer(new ReplicaEvent.Fetched(epoch), mount)) {
      found = Optional.empty();
    }
  }

  @Override
  public void close() {
    try {
      found.ifPresent(opened -> opened.state().close());
    } finally {
      if (!offered) {
        slot.on(new ReplicaEvent.NotFetched(epoch, problem));
      }
    }
  }
}
