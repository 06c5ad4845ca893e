package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients write several times what the disks of the journal nodes hold: old segments are removed,
 * the cluster stays writable, and no journal node ends. One is away meanwhile, and returns to a
 * journal that has been cut behind it. Where no small disk can be mounted, a limit in bytes stands
 * in for it.
 */
@Tag("last_tier")
@Tag("etcd")
class JournalChurnTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);
  private static final int DISK_MIB = 40;
  private static final int DISKS_WRITTEN = Math.max(4, SCALE / 3);
  private static final int RECORDS = 20;
  private static final int RECORD_BYTES = 50_000;

  /** Where the documentation says that an alert belongs. */
  private static final double ALERT = 0.7;

  private static final int REQUESTS = DISKS_WRITTEN * (DISK_MIB << 20) / (RECORDS * RECORD_BYTES);
  private static final int JOURNAL_NODES = 3;
  private static final int DATA = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** A client waits and repeats its write. */
  private static final Set<String> LATER =
      Set.of("back_pressure", "unavailable", "not_ready", "outcome_unknown", "deadline_exceeded");

  private static final List<String> JOURNAL_OPTIONS =
      List.of(
          "--journal-segment-bytes",
          Integer.toString(1 << 20),
          "--journal-bytes-max",
          Integer.toString(DISK_MIB << 20),
          "--disk-reserve-bytes",
          Integer.toString(8 << 20),
          "--dedup-window-s",
          "1");

  @TempDir Path directory;
  private final List<SmallDisk> disks = new ArrayList<>();

  @Test
  void aClusterThatWritesTenTimesItsDiskStaysWritable() throws IOException {
    var setup = new ClusterSetup().journals(JOURNAL_NODES).storages(2).replicas(2);
    try {
      setup
          .preparation(this::configure)
          .run(
              directory,
              cluster -> {
                try (var rest = ClusterCalls.connect(cluster)) {
                  churn(cluster, rest);
                }
              });
    } finally {
      for (SmallDisk disk : disks) {
        disk.unmount();
      }
    }
  }

  private void configure(LocalCluster cluster) throws IOException {
    Optional<String> problem = SmallDisk.problem(directory.resolve("probe"));
    problem.ifPresent(why -> System.out.println("No small disks: " + why));
    for (LocalProcess process : cluster.processes()) {
      switch (process.role()) {
        case "journal" -> {
          if (problem.isEmpty()) {
            Path data = directory.resolve("data").resolve(process.name());
            disks.add(SmallDisk.mount(data, DISK_MIB));
          }
          cluster.addOptions(process.name(), JOURNAL_OPTIONS);
        }
        case "storage" ->
            cluster.addOptions(
                process.name(),
                List.of("--checkpoint-interval-ms", "500", "--dedup-window-s", "1"));
        case "control" ->
            cluster.addOptions(process.name(), List.of("--retention-interval-ms", "500"));
        default -> {}
      }
    }
  }

  private static void churn(LocalCluster cluster, Rest rest) throws IOException {
    rest.send("PUT", "/v1/collections/docs", "", "{\"dimension\":2,\"time_travel_window_s\":1}")
        .ok();
    long began = System.nanoTime();
    for (int request = 0; request < REQUESTS; request++) {
      if (request == REQUESTS / 4) {
        cluster.signal("journal-3", Signal.KILL);
      }
      if (request == REQUESTS * 3 / 4) {
        cluster.start("journal-3");
      }
      write(rest, request);
    }
    System.out.printf(
        "%d MiB written in %d s%n",
        DISKS_WRITTEN * DISK_MIB, Duration.ofNanos(System.nanoTime() - began).toSeconds());
    for (LocalProcess process : cluster.processes()) {
      // Nothing starts a process again: one that has ended would not be ready.
      cluster.awaitReady(process.name(), PATIENCE);
    }
    write(rest, REQUESTS);
    assertThat(partition(rest, DATA).path("first_offset").asLong()).isGreaterThan(1);
    await("what holds the journal back is named")
        .atMost(PATIENCE)
        .until(() -> partition(rest, DATA).path("needed_by").asText().startsWith("storage node "));
    await("the disk of each journal node is below its bound")
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          JsonNode nodes = rest.get("/v1/cluster").ok().path("journal_nodes");
          assertThat(nodes)
              .hasSize(JOURNAL_NODES)
              .allSatisfy(node -> {
                assertThat(node.has("disk_problem")).as("%s", node).isFalse();
                assertThat(node.path("disk_used_bytes").asDouble())
                    .as("%s", node)
                    .isLessThan(ALERT * node.path("disk_limit_bytes").asDouble());
              });
        });
    String count = "/v1/collections/docs/vectors/count";
    assertThat(rest.send("POST", count, "", "{}").ok().path("count"))
        .hasToString(Integer.toString(RECORDS));
  }

  /** Writes the same records again, with other contents. */
  private static void write(Rest rest, int request) {
    String text = Integer.toString(request % 10).repeat(RECORD_BYTES);
    String records =
        IntStream.range(0, RECORDS)
            .mapToObj(n ->
                "{\"id\":\"r%d\",\"vector\":[%d,%d],\"metadata\":{\"t\":\"%s\"}}"
                    .formatted(n, n + 1, request, text))
            .collect(Collectors.joining(","));
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          Rest.Reply reply =
              rest.send(
                  "POST", "/v1/collections/docs/vectors", "", "{\"vectors\":[" + records + "]}");
          if (reply.status() / 100 != 2) {
            assertThat(reply.code()).as("%s", reply).isIn(LATER);
          }
          return reply.status() / 100 == 2;
        });
  }
}
