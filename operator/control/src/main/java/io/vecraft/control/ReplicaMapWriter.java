package io.vecraft.control;

import io.vecraft.common.error.VecraftException;
import io.vecraft.control.plan.ReplicaChange;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.PartitionGrowth;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.client.SingleAppends;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.JournalGroup;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionGroup;
import io.vecraft.proto.journal.SetJournalGroup;
import io.vecraft.proto.journal.SetPartitionGroup;
import io.vecraft.proto.journal.WantPartitionIn;
import java.time.Duration;
import java.util.List;

/**
 * Writes what control decides into SYSTEM: changes of the map of replicas, of the journal's nodes
 * and of its partitions. Each is decided there, against the version and the control epoch that it
 * was planned for: sent twice or too late it changes nothing.
 */
final class ReplicaMapWriter {
  private static final Duration ANSWER = Duration.ofSeconds(5);

  private final SingleAppends appends;
  private final String name;
  private final LevelRaise growth;

  ReplicaMapWriter(JournalApi journal, String name, LevelRaise growth) {
    this.appends = new SingleAppends(journal, "control/" + name, ANSWER);
    this.name = name;
    this.growth = growth;
  }

  /**
   * Takes over from all control processes before.
   *
   * @throws VecraftException {@code moved} when another has taken over, {@code unavailable} or
   *     {@code outcome_unknown} when that cannot be known: look again
   */
  void begin(long epoch) throws InterruptedException {
    append(
        Operation.newBuilder()
            .setBeginControl(BeginControl.newBuilder().setEpoch(epoch).setName(name))
            .build());
  }

  /**
   * Makes one change.
   *
   * @throws VecraftException as {@link #begin}; {@code collection_not_found} when it has been
   *     dropped
   */
  void apply(ReplicaChange change, long epoch) throws InterruptedException {
    append(change.operation(epoch));
  }

  /**
   * Names the next group of the journal's nodes.
   *
   * @throws VecraftException as {@link #begin}
   */
  void setJournal(JournalGroup next, long epoch) throws InterruptedException {
    append(
        Operation.newBuilder()
            .setSetJournalGroup(SetJournalGroup.newBuilder().setGroup(next).setControlEpoch(epoch))
            .build());
  }

  /**
   * Names the next nodes of a partition.
   *
   * @throws VecraftException as {@link #begin}
   */
  void setPartition(PartitionGroup next, long epoch) throws InterruptedException {
    append(
        Operation.newBuilder()
            .setSetPartitionGroup(
                SetPartitionGroup.newBuilder().setGroup(next).setControlEpoch(epoch))
            .build());
  }

  /**
   * Lets the journal nodes create DATA partitions, up to so many.
   *
   * @throws VecraftException as {@link #begin}; {@code conflict} when more were requested meanwhile
   */
  void wantPartitions(Partitions open, int count, long epoch) throws InterruptedException {
    var unused =
        appends.append(Partitions.SYSTEM, PartitionGrowth.wantedByControl(open, count, epoch), 0);
  }

  /**
   * Lets new collections have shards in so many DATA partitions.
   *
   * @throws VecraftException as {@link #begin}
   */
  void openPartitions(Partitions partitions, long epoch) throws InterruptedException {
    append(PartitionGrowth.opened(partitions, epoch));
  }

  /**
   * Places partitions for the first time, all or none.
   *
   * @throws VecraftException as {@link #begin}; {@code conflict} when one was placed meanwhile, or
   *     an older process runs
   */
  void placePartitions(Catalog catalog, List<WantPartitionIn> placements)
      throws InterruptedException {
    growth.require(catalog, appends);
    List<Operation> operations =
        placements.stream()
            .map(one -> Operation.newBuilder().setWantPartitionIn(one).build())
            .toList();
    var unused = appends.append(Partitions.SYSTEM, operations, 0);
  }

  private void append(Operation operation) throws InterruptedException {
    var unused = appends.append(Partitions.SYSTEM, operation, 0);
  }
}
