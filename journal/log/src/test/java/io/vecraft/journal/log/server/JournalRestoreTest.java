package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.raft.RaftCluster;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores on a disk that is full from its n-th change on, for every n. */
final class JournalRestoreTest {
  private static final ClusterIdentity CLUSTER =
      new ClusterIdentity(new UUID(5, 8), 2, new Partitions(1), List.of(new UUID(5, 7)));
  private static final int DATA = Partitions.FIRST_DATA;

  @TempDir Path directory;
  private final FailingDisk disk = new FailingDisk();
  private final FileAccess files = disk.files;

  private JournalConfig config(String name) {
    return JournalConfig.defaults(directory.resolve(name))
        .withPartitions(CLUSTER.partitions())
        .withSegmentBytes(1 << 16);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailureNamesCauseAndRemedyAndTheNextAttemptSucceeds(boolean replicated) throws IOException {
    List<RaftMember> members = RaftCluster.members(List.of("a", "b", "c"));
    ReplicaConfig replica = ReplicaConfig.defaults(members.getFirst(), members, CLUSTER);
    try (FileClockBound bound = FileClockBound.open(directory.resolve("clock"));
        JournalServer server =
            JournalServer.open(config("source"), QuorumClock.single(bound, MachineTime.SYSTEM))) {
      List<Record> expected = fill(server);
      JournalApi source = inSmallBatches(server);
      Consumer<JournalConfig> restore =
          replicated
              ? to ->
                  JournalRestore.writeReplicas(to, replica, source, Map.of(), count -> {}, files)
              : to -> JournalRestore.write(to, CLUSTER, source, 1, count -> {}, files);
      int changes = 0;
      for (boolean failed = true; failed; changes++) {
        JournalConfig config = config("restored-" + changes);
        disk.changesLeft = changes;
        Throwable failure = catchThrowable(() -> restore.accept(config));
        failed = disk.changesLeft < 0;
        disk.changesLeft = Integer.MAX_VALUE;
        if (failed) {
          assertThat(failure)
              .hasMessageContainingAll("restored-" + changes, FailingDisk.FULL, "free space");
        }
        // A journal with an identity counts as complete.
        if (ClusterIdentity.read(config.directory()).isEmpty()) {
          assertThat(failed).isTrue();
          if (!replicated) {
            files.deleteTree(config.directory());
          }
          restore.accept(config);
        }
        assertThat(records(config).equals(expected)).as("after %d changes", changes).isTrue();
      }
      assertThat(changes).isGreaterThan(20);
    }
  }

  private static List<Record> fill(JournalServer server) {
    var batch = AppendBatchRequest.newBuilder().setPartition(DATA).addAppends(Appends.open(1, 0));
    for (int i = 1; i < 40; i++) {
      batch.addAppends(Appends.of("w" + i, Appends.upsert(1, 0, "r" + i, 3_000)));
    }
    assertThat(server.appendBatch(batch.build()).join().getResultsList())
        .noneMatch(AppendResult::hasFailure);
    return server
        .pull(PullRequest.newBuilder().setPartition(DATA).setFromOffset(1).build())
        .getRecordsList();
  }

  /** So that a segment is sealed. */
  private static JournalApi inSmallBatches(JournalApi journal) {
    return new ForwardingJournal(journal) {
      @Override
      public PullResponse pull(PullRequest request) {
        return super.pull(request.toBuilder().setMaxRecords(15).build());
      }
    };
  }

  private List<Record> records(JournalConfig config) {
    try (SegmentStore store =
        SegmentStore.open(
                config.segments(DATA, CLUSTER),
                config.partition(DATA, CLUSTER),
                files,
                (what, cause) -> {},
                MachineTime.SYSTEM)
            .store()) {
      var records = new ArrayList<Record>();
      while (records.size() < store.lastOffset()) {
        records.addAll(store.read(records.size() + 1L, Integer.MAX_VALUE, 1 << 20));
      }
      return records;
    }
  }
}
