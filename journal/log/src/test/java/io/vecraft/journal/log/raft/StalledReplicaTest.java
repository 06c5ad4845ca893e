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
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that Ratis gives up, or leaves waiting. */
@Tag("ci_tier")
final class StalledReplicaTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);
  private static final long T = Stamp.of(1_000_000, 0, 0);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path directory;
  private RaftCluster cluster;

  private void open(UnaryOperator<RaftConfig> changes) {
    cluster = new RaftCluster(directory, List.of(SETTINGS), changes);
    append(Appends.open(1, 0));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void append(Append append) {
    cluster.ask(PARTITION, log -> log.append(new Proposal(T, List.of(append))));
  }

  private void appendMuch(int count) {
    for (int i = 0; i < count; i++) {
      append(Appends.of("w" + i, Appends.upsert(1, 0, "r", 10_000)));
    }
  }

  private RaftLog log(String id) {
    return cluster.logs(PARTITION).get(id);
  }

  private void awaitOffset(String id, long offset) {
    await().atMost(PATIENCE).until(() -> log(id).committed().position().offset() == offset);
  }

  private static long firstEntry(RaftLog log) {
    return log.division().getRaftLog().getStartIndex();
  }

  private void letLead(String id) {
    while (cluster.leader(PARTITION) != log(id)) {
      cluster.leader(PARTITION).transferLeadership(Optional.of(id)).exceptionally(_ -> null).join();
    }
  }

  @Test
  void aReplicaThatCannotReadAnEntryEndsItsProcess() throws IOException {
    open(config -> config.withLogBytes(4 << 20));
    // Appends that are refused fill the consensus log, and cause no checkpoint.
    for (int i = 0; i < 30; i++) {
      append(Appends.of("refused" + i, Appends.upsert(7, 0, "r", 10_000)));
    }
    append(Appends.write("last", 1, 0));
    awaitOffset("a", 2);
    RaftCluster.each(List.of("b", "c"), cluster::stop);
    cluster.crash("a");
    // It has no checkpoint, caches only its last files, and applies nothing until a peer is back.
    cluster.start("a");
    Path current = log("a").files().directory().resolve("current");
    Files.write(LogFile.list(new DiskFiles(), current).getFirst().path(), new byte[] {1});
    List.of("b", "c").forEach(cluster::start);
    await().atMost(PATIENCE).until(log("a")::hasEnded);
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(cluster.fatal).singleElement().asString().startsWith("a: journal-3 has"));
  }

  @Test
  void aReplicaThatLearnsOfItsRemovalFromAPeerLeavesItsProcessRunning() {
    open(UnaryOperator.identity());
    awaitOffset("c", 1);
    cluster.stop("c");
    cluster.ask(PARTITION, log -> log.removeMember("c"));
    cluster.start("c");
    await().atMost(PATIENCE).until(log("c")::hasEnded);
    cluster.stop("c");
    assertThat(cluster.fatal).isEmpty();
  }

  @Test
  void votersThatCouldNotStoreTheirVotesTryAgain() throws IOException {
    open(UnaryOperator.identity());
    RaftCluster.each(List.of("a", "b", "c"), cluster::stop);
    cluster.start("a");
    long term = log("a").term();
    Path obstacle = log("a").files().directory().resolve("current/raft-meta.tmp");
    Files.createDirectories(obstacle.resolve("full"));
    // Its only peer never stands for election itself.
    cluster.changes = c -> c.withElectionTimeout(Duration.ofSeconds(59), Duration.ofSeconds(60));
    cluster.start("b");
    await().atMost(PATIENCE).until(() -> log("a").term() > term);
    assertThat(log("a").leads()).isFalse();
    Files.move(obstacle, directory.resolve("obstacle"));
    await().atMost(PATIENCE).until(log("a")::leads);
    assertThat(cluster.fatal).isEmpty();
  }

  @Test
  void aReplicaThatStoppedWhereTheLeadersLogBeginsCatchesUp() {
    open(
        config -> RaftCluster.STEADY.apply(config.withCheckpoint(20_000, 5).withLogBytes(8 << 10)));
    letLead("c");
    RaftLog stopped = log("c");
    cluster.stop("c");
    int records = 1;
    while (firstEntry(cluster.leader(PARTITION)) <= stopped.last().index()) {
      append(Appends.write("w" + records++, 1, 0));
    }
    assertThat(firstEntry(cluster.leader(PARTITION))).isEqualTo(stopped.last().index() + 1);
    cluster.start("c");
    awaitOffset("c", records);
    assertThat(cluster.fatal).isEmpty();
  }

  @Test
  void aCopyIsInstalledAlthoughTheNewLeaderNeedsNone() throws Exception {
    open(config ->
        RaftCluster.STEADY.apply(
            config.self().id().equals("a")
                ? config.withCheckpoint(20_000, 5).withLogBytes(64 << 10)
                : config));
    awaitOffset("c", 1);
    letLead("a");
    cluster.stop("c");
    appendMuch(40);
    assertThat(firstEntry(log("a"))).isGreaterThan(10);
    assertThat(firstEntry(log("b"))).isZero();
    letLead("a");

    var copying = new CountDownLatch(1);
    var released = new CountDownLatch(1);
    var files = new DiskFiles();
    cluster.start(
        "c",
        (FileAccess)
            Proxy.newProxyInstance(
                FileAccess.class.getClassLoader(),
                new Class<?>[] {FileAccess.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("create")
                      && arguments[0].toString().contains(".incoming")) {
                    copying.countDown();
                    released.await();
                  }
                  try {
                    return method.invoke(files, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                }));
    assertThat(copying.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    letLead("b");
    await().atMost(PATIENCE).until(() -> log("c").leaderHint().equals(Optional.of("b")));
    released.countDown();
    append(Appends.write("next", 1, 0));
    awaitOffset("c", 42);
    assertThat(cluster.fatal).isEmpty();
  }
}
