package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The threads of new replicas stall for longer than an election timeout, as on a machine on which
 * many processes start at once. When the stalls end, every replica catches up.
 */
@Tag("last_tier")
final class SlowStartTest {
  private static final int ROUNDS = 20;
  private static final Duration STALLING = Duration.ofSeconds(5);
  private static final int STALL_MAX_MS = 1_500;
  private static final int ONE_STALL_IN = 3;

  /** Where Ratis lets a test run code of its own. */
  private static final List<String> STALLS =
      List.of(
          "GrpcServicesImpl.sendRequest",
          "RaftServerImpl.requestVote",
          "RaftServerImpl.appendEntries");

  private static final List<PartitionSettings> PARTITIONS =
      IntStream.range(Partitions.FIRST_DATA, Partitions.FIRST_DATA + 8)
          .mapToObj(p -> new PartitionSettings(p, new Partitions(8), Duration.ofHours(1), 1000, 1))
          .toList();

  @TempDir Path directory;

  @Test
  void everyReplicaCatchesUp() {
    var random = new Random(Long.getLong("vecraft.seed", 1));
    for (int round = 0; round < ROUNDS; round++) {
      STALLS.forEach(
          point -> CodeInjectionForTesting.put(point, (local, remote, arguments) -> stall(random)));
      try (var cluster =
          new RaftCluster(
              directory.resolve("round-" + round),
              PARTITIONS,
              config -> config.withEntryBytes(RaftConfig.ENTRY_BYTES_MIN))) {
        Uninterruptibles.sleepUninterruptibly(STALLING);
        STALLS.forEach(CodeInjectionForTesting::remove);
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> assertThat(behind(cluster)).isEmpty());
        assertThat(cluster.fatal).isEmpty();
      } finally {
        STALLS.forEach(CodeInjectionForTesting::remove);
      }
    }
  }

  private static boolean stall(Random random) {
    if (random.nextInt(ONE_STALL_IN) == 0) {
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(random.nextInt(STALL_MAX_MS)));
    }
    return true;
  }

  private static Map<String, String> behind(RaftCluster cluster) {
    var behind = new TreeMap<String, String>();
    for (PartitionSettings partition : PARTITIONS) {
      cluster
          .logs(partition.partition())
          .forEach((node, log) -> {
            if (!log.isCaughtUp()) {
              behind.put(log + " on " + node, log.progress());
            }
          });
    }
    return behind;
  }
}
