package io.vecraft.journal.archive;

import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.LocalShards;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.Transactions;
import io.vecraft.storage.replay.Undecided;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** All shards of a cluster, as storage nodes make them of its journal. */
final class Replay implements AutoCloseable {
  private final Map<Integer, PartitionMerge> merges = new HashMap<>();
  private final Map<Integer, LocalShards> shards = new HashMap<>();

  Replay(Partitions partitions) {
    for (int partition : partitions.data()) {
      var local = new LocalShards(partition);
      shards.put(partition, local);
      merges.put(
          partition,
          new PartitionMerge(
              partition, PartitionMerge.Offsets.START, Catalog.empty(partitions), 0, local));
    }
  }

  /** The state at the end of a journal. */
  static Replay of(ArchivedJournal journal) {
    var replay = new Replay(journal.made());
    JournalApi source = journal.restorable();
    while (replay.merges.values().stream().anyMatch(m -> m.frontier() < journal.end())) {
      replay.merges.forEach((data, merge) -> {
        for (int partition : new int[] {Partitions.SYSTEM, Partitions.TRANSACTION, data}) {
          merge.offer(
              partition,
              source.pull(
                  PullRequest.newBuilder()
                      .setPartition(partition)
                      .setFromOffset(merge.nextOffset(partition))
                      .setMaxRecords(50)
                      .build()));
        }
      });
      replay
          .advance()
          .ifPresent(outcome -> {
            var unused =
                journal
                    .appendBatch(
                        AppendBatchRequest.newBuilder()
                            .setPartition(Partitions.TRANSACTION)
                            .addAppends(
                                Append.newBuilder()
                                    .addOperations(
                                        Operation.newBuilder().setTransactionOutcome(outcome)))
                            .build())
                    .join();
          });
    }
    return replay;
  }

  /** Adds what has come from a partition. */
  void offer(int partition, PullResponse response) {
    merges.forEach((data, merge) -> {
      if (partition < Partitions.FIRST_DATA || partition == data) {
        merge.offer(partition, response);
      }
    });
  }

  /** Applies what can be applied; returns the outcome of a transaction that has to be appended. */
  Optional<TransactionOutcome> advance() {
    merges.values().forEach(merge -> merge.advance(Integer.MAX_VALUE));
    long stamp =
        merges.values().stream()
            .flatMap(m -> m.undecided().stream())
            .mapToLong(Undecided::stamp)
            .min()
            .orElse(0);
    // The others have to be as far.
    return merges.values().stream().allMatch(m -> m.frontier() >= stamp - 1)
        ? merges.values().stream()
            .flatMap(m -> m.undecided().stream())
            .filter(u -> u.stamp() == stamp)
            .findFirst()
            .map(u ->
                Transactions.decide(
                    u.transaction(),
                    u.catalog(),
                    (shard, id) -> new ShardReads(shards().get(shard)).version(id, stamp - 1)))
        : Optional.empty();
  }

  Map<ShardId, ShardState> shards() {
    var all = new HashMap<ShardId, ShardState>();
    shards.values().forEach(local -> all.putAll(local.shards()));
    return all;
  }

  @Override
  public void close() {
    shards.values().forEach(LocalShards::close);
  }
}
