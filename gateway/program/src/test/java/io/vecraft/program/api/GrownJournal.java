package io.vecraft.program.api;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.client.ShardMove;
import io.vecraft.journal.client.SingleAppends;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.OpenDataPartitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.WantDataPartitions;
import io.vecraft.proto.journal.WantShardIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The journal of a stopped single-node server, after the records with which the controller of a
 * cluster adds a partition and moves one shard of each collection there.
 *
 * @param opened timestamp at which the partition was opened
 * @param rehomed timestamp at which the last shard changed its partition
 */
record GrownJournal(long opened, long rehomed) {
  private static final String PRINCIPAL = "control/test";
  private static final long EPOCH = 1;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  static GrownJournal grow(Path directory) throws IOException, InterruptedException {
    Partitions made = ClusterIdentity.read(directory).orElseThrow().partitions();
    int added = made.data().getLast() + 1;
    Files.createDirectory(directory.resolve("partition-%03d".formatted(added)));
    try (FileClockBound bound = FileClockBound.open(directory);
        JournalServer journal =
            JournalServer.open(
                JournalConfig.defaults(directory).withPartitions(made),
                QuorumClock.single(bound, MachineTime.SYSTEM))) {
      long opened = open(journal, made.dataPartitions() + 1);
      long rehomed = 0;
      for (CollectionState collection : catalog(journal).collections()) {
        rehomed = move(journal, collection, added);
      }
      return new GrownJournal(opened, rehomed);
    }
  }

  private static long open(JournalServer journal, int count) throws InterruptedException {
    var begin = BeginControl.newBuilder().setEpoch(EPOCH).setName("test");
    append(journal, Operation.newBuilder().setBeginControl(begin));
    var want = WantDataPartitions.newBuilder().setCount(count);
    append(journal, Operation.newBuilder().setWantDataPartitions(want));
    var open = OpenDataPartitions.newBuilder().setCount(count).setControlEpoch(EPOCH);
    return append(journal, Operation.newBuilder().setOpenDataPartitions(open));
  }

  private static long move(JournalServer journal, CollectionState collection, int partition)
      throws InterruptedException {
    long id = collection.getId();
    var want = WantShardIn.newBuilder().setCollectionId(id).setShard(0).setPartition(partition);
    append(journal, Operation.newBuilder().setWantShardIn(want));
    new ShardMove(journal, () -> catalog(journal), PRINCIPAL, PATIENCE)
        .carryThrough(collection, catalog(journal).requireShard(id, 0), EPOCH);
    return catalog(journal).requireShard(id, 0).getSinceStamp();
  }

  private static long append(JournalServer journal, Operation.Builder operation)
      throws InterruptedException {
    return new SingleAppends(journal, PRINCIPAL, PATIENCE)
        .append(Partitions.SYSTEM, operation.build(), 0)
        .getStamp();
  }

  private static Catalog catalog(JournalServer journal) {
    Catalog catalog = Catalog.empty(journal.identity().partitions());
    var all = PullRequest.newBuilder().setPartition(Partitions.SYSTEM).setFromOffset(1);
    for (Record record : journal.pull(all.build()).getRecordsList()) {
      catalog = catalog.apply(record);
    }
    return catalog;
  }
}
