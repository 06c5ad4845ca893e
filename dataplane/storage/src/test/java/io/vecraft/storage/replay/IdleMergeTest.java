package io.vecraft.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.NeededShards;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a merge without shards may pass over the records of its DATA partition. */
class IdleMergeTest implements MergeTarget {
  private static final Partitions PARTITIONS = new Partitions(1);
  private static final int DATA = PARTITIONS.data().getFirst();

  private final PartitionMerge merge =
      new PartitionMerge(DATA, PartitionMerge.Offsets.START, Catalog.empty(PARTITIONS), 0, this);

  @Test
  void notBeforeSystemHasComeAsFar() {
    merge.close(Partitions.SYSTEM, 99);
    assertThat(merge.skip(DATA, 50, 100)).isFalse();
    assertThat(merge.nextOffset(DATA)).isOne();
    merge.close(Partitions.SYSTEM, 100);
    assertThat(merge.skip(DATA, 50, 100)).isTrue();
    assertThat(merge.nextOffset(DATA)).isEqualTo(50);
  }

  @Test
  void notWhileARecordOfSystemMayBringAShard() {
    merge.offer(
        Partitions.SYSTEM,
        PullResponse.newBuilder()
            .addRecords(Record.newBuilder().setOffset(1).setStamp(10))
            .setNextOffset(2)
            .setClosedStamp(100)
            .build());
    assertThat(merge.skip(DATA, 50, 100)).isFalse();
  }

  @Test
  void aShardThatComesNeedsAllThatWasPassedOverThoughTheFrontierIsLower() {
    merge.close(Partitions.SYSTEM, 100);
    merge.close(Partitions.TRANSACTION, 60);
    assertThat(merge.skip(DATA, 50, 100)).isTrue();
    merge.advance(10);
    assertThat(merge.frontier()).isEqualTo(60);
    assertThat(merge.continuesAfter()).isEqualTo(100);
  }

  @Test
  void aShardThatComesNeedsAllRecordsThatMayLackItsWrites() {
    merge.offer(
        PullRequest.newBuilder()
            .setPartition(DATA)
            .setNeeded(NeededShards.getDefaultInstance())
            .build(),
        PullResponse.newBuilder()
            .addRecords(Record.newBuilder().setOffset(1).setStamp(80))
            .setNextOffset(2)
            .setClosedStamp(100)
            .build());
    assertThat(merge.frontier()).isZero();
    assertThat(merge.continuesAfter()).isEqualTo(80);
  }

  @Override
  public boolean isIdleUpTo(long systemStamp) {
    return systemStamp == 0;
  }

  @Override
  public Optional<ShardState> shard(ShardId shard) {
    return Optional.empty();
  }

  @Override
  public void merged(Catalog catalog, PartitionMerge.Offsets next) {}
}
