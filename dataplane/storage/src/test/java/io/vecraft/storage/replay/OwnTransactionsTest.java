package io.vecraft.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.api.OmittedWrites;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A merge that pulls only its own writes of transactions, against the model. */
class OwnTransactionsTest implements MergeTarget {
  private static final int DATA = Partitions.FIRST_DATA;

  private final LocalShards shards = new LocalShards(DATA);
  private boolean feeds = true;

  @AfterEach
  void close() {
    shards.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void appliesAndDecidesAsWithWholeRecordsWhicheverReleaseAnswers(long seed) {
    ModelLogs logs = PartitionMergeTest.randomLogs(seed, 3, 200);
    PartitionMerge merge = start(logs);
    long end = logs.newestStamp() + 1;
    int decided = 0;
    while (merge.frontier() < end) {
      PullRequest pull = pull(merge);
      // An earlier release does not know the field.
      PullRequest understood =
          logs.random.nextInt(4) == 0 ? pull.toBuilder().clearNeededTransactions().build() : pull;
      PullResponse whole = logs.pull(Partitions.TRANSACTION, pull.getFromOffset(), 1, end);
      merge.offer(pull, OmittedWrites.omit(whole, understood));
      merge.close(Partitions.TRANSACTION, whole.getRecords(0).getStamp());
      merge.advance(Integer.MAX_VALUE);
      for (Undecided held : merge.undecided().stream().toList()) {
        Record written = logs.merged.get(held.stamp());
        Transactions.VersionsBefore before =
            (shard, id) -> id.hashCode() % 2 == 0 ? OptionalLong.empty() : OptionalLong.of(12345);
        assertThat(Transactions.decide(held.transaction(), held.catalog(), before))
            .isEqualTo(Transactions.decide(written, held.catalog(), before));
        decided += written.equals(held.transaction()) ? 0 : 1;
      }
    }
    assertThat(decided).as("transactions decided without their contents").isPositive();
    shards
        .shards()
        .forEach(
            (id, state) -> PartitionMergeTest.check(seed, logs, id, new ShardReads(state), end));
  }

  @Test
  void aShardThatJoinsTooEarlyNeverAppliesAWriteWithoutContents() {
    var logs = new ModelLogs(1, 1, 3);
    var write = Operation.newBuilder().setCollectionId(logs.createCollection("a", 1, Map.of()));
    long created = logs.newestStamp();
    logs.append(
        Partitions.TRANSACTION, List.of(write.setPatch(Patch.newBuilder().setId("x")).build()));
    PartitionMerge merge = start(logs);
    merge.close(Partitions.TRANSACTION, created);
    merge.advance(10);

    feeds = false;
    merge.offer(pull(merge), logs.pull(Partitions.TRANSACTION, 1, 1, logs.newestStamp()));
    assertThat(merge.frontier()).isEqualTo(created);
    assertThat(merge.continuesAfter()).isEqualTo(logs.newestStamp());
    feeds = true;
    assertThatThrownBy(() -> merge.advance(10)).hasMessageContaining("lacks a write of shard");
  }

  /** A merge that has all records but those of TRANSACTION. */
  private PartitionMerge start(ModelLogs logs) {
    var merge =
        new PartitionMerge(
            DATA, PartitionMerge.Offsets.START, Catalog.empty(logs.partitions), 0, this);
    for (int partition : List.of(Partitions.SYSTEM, DATA)) {
      merge.offer(partition, logs.pull(partition, 1, 10_000, logs.newestStamp() + 1));
    }
    return merge;
  }

  private static PullRequest pull(PartitionMerge merge) {
    var pull =
        PullRequest.newBuilder()
            .setPartition(Partitions.TRANSACTION)
            .setFromOffset(merge.nextOffset(Partitions.TRANSACTION));
    merge.narrow(pull);
    return pull.build();
  }

  @Override
  public Optional<Set<ShardId>> onlyShards() {
    return Optional.of(feeds ? shards.shards().keySet() : Set.of());
  }

  @Override
  public Optional<ShardState> shard(ShardId shard) {
    return shards.shard(shard).filter(_ -> feeds);
  }

  @Override
  public void merged(Catalog catalog, PartitionMerge.Offsets next) {
    shards.merged(catalog, next);
  }
}
