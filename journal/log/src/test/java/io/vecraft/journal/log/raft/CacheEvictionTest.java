package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.proto.journal.Append;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheEvictionTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);
  private static final long T = Stamp.of(1_000_000, 0, 0);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void aReplicaClosesWhileAnEvictionWaitsForTheLog() throws IOException, InterruptedException {
    var cluster =
        new RaftCluster(directory, List.of(SETTINGS), config -> config.withLogBytes(4 << 20));
    append(cluster, Appends.open(1, 0));
    for (int i = 0; i < 10; i++) {
      append(cluster, Appends.of("w" + i, Appends.upsert(1, 0, "r", 40_000)));
    }
    RaftLog before = cluster.logs(PARTITION).get("a");
    await().atMost(PATIENCE).until(() -> before.committed().position().offset() == 11);
    // After a crash nothing is purged and little is cached; without the others nothing is appended.
    RaftCluster.each(List.of("b", "c"), cluster::stop);
    cluster.crash("a");
    cluster.start("a");
    RaftLog replica = cluster.logs(PARTITION).get("a");
    var entries = (RaftLogBase) replica.division().getRaftLog();

    Thread closing = Thread.ofPlatform().daemon().unstarted(replica::close);
    try (var _ = entries.readLock()) {
      closing.start();
      await().atMost(PATIENCE).until(() -> waitsForTheLog(closing));
      for (long index = 0; index < entries.getNextIndex(); index++) {
        // Each entry that is not cached asks for an eviction.
        assertThat(entries.get(index)).isNotNull();
        Thread.sleep(10);
      }
    }
    assertThat(closing.join(PATIENCE)).isTrue();
    cluster.close();
    assertThat(cluster.fatal).isEmpty();
  }

  private static void append(RaftCluster cluster, Append append) {
    cluster.ask(PARTITION, log -> log.append(new Proposal(T, List.of(append))));
  }

  private static boolean waitsForTheLog(Thread thread) {
    return thread.getState() == Thread.State.WAITING
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(frame -> frame.getMethodName().equals("writeLock"));
  }
}
