package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.proto.journal.Append;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas whose disks are small, or smaller than those of the others. */
@Tag("ci_tier")
class SmallDiskTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);
  private static final long T = Stamp.of(1_000_000, 0, 0);
  private static final int RECORD_BYTES = 10_000;

  @TempDir Path directory;
  private RaftCluster cluster;

  private void open(UnaryOperator<RaftConfig> changes) {
    cluster = new RaftCluster(directory, List.of(SETTINGS), changes);
    append(Appends.open(1, 0));
  }

  @AfterEach
  void close() {
    cluster.close();
    assertThat(cluster.fatal).isEmpty();
  }

  private void append(Append append) {
    cluster.ask(PARTITION, log -> log.append(new Proposal(T, List.of(append))));
  }

  private void append(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      append(Appends.of(prefix + i, Appends.upsert(1, 0, "r" + i, RECORD_BYTES)));
    }
  }

  private long offset(String replica) {
    return cluster.logs(PARTITION).get(replica).committed().position().offset();
  }

  private void awaitAll(long offset) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cluster.logs(PARTITION).keySet().stream().allMatch(r -> offset(r) == offset));
  }

  private String follower() {
    RaftLog leader = cluster.leader(PARTITION);
    return cluster.logs(PARTITION).entrySet().stream()
        .filter(log -> log.getValue() != leader)
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  /** Files on a disk that has so much free space; without any, no file can be made. */
  private static FileAccess disk(LongSupplier free) {
    var files = new DiskFiles();
    return (FileAccess)
        Proxy.newProxyInstance(
            FileAccess.class.getClassLoader(),
            new Class<?>[] {FileAccess.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("usableBytes")) {
                return Math.max(0, free.getAsLong());
              }
              if (method.getName().equals("create") && free.getAsLong() < 0) {
                throw new IOException("No space left on device");
              }
              try {
                return method.invoke(files, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private long taken(String replica) {
    try {
      return new DiskFiles().treeBytes(cluster.directory(replica));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aFollowerWhoseDiskIsFullTakesEntriesOnceThereIsRoom() {
    open(c -> c.withReserveBytes(1_000));
    awaitAll(1);
    String follower = follower();
    cluster.stop(follower);
    var free = new AtomicLong(999);
    cluster.start(follower, disk(free::get));
    append("w", 20);
    assertThat(offset(follower)).isEqualTo(1);
    free.set(1 << 30);
    awaitAll(21);
  }

  /** Its own old segments and those of the leader do not fit on its disk together. */
  @Test
  void aReplicaThatWasAwayForTooLongMakesRoomForTheFilesOfAPeer() throws IOException {
    open(c -> c.withCheckpoint(20_000, 5).withLogBytes(64 << 10));
    append("before", 60);
    awaitAll(61);
    String away = follower();
    cluster.stop(away);
    append("meanwhile", 100);
    assertThat(cluster.firstEntry(cluster.nameOf(cluster.leader(PARTITION)))).isGreaterThan(80);
    long theirs = cluster.leader(PARTITION).store().bytes();
    long size = taken(away) + theirs - 30L * RECORD_BYTES;
    cluster.start(away, disk(() -> size - taken(away)));
    awaitAll(161);
  }

  @Test
  void theConsensusLogOfLargeEntriesIsCutToo() throws IOException {
    open(c -> c.withCheckpoint(20_000, 5).withLogBytes(64 << 10));
    append("w", 100);
    awaitAll(101);
    append("last", 2);
    for (String replica : cluster.logs(PARTITION).keySet()) {
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() ->
              taken(replica) - cluster.logs(PARTITION).get(replica).store().bytes()
                  < 50L * RECORD_BYTES);
    }
  }
}
