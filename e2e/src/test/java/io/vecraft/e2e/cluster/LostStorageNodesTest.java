package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.partition;
import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All storage nodes lose their disks after the beginning of the journal has been removed. They
 * rebuild the shards from the archive.
 */
@Tag("last_tier")
@Tag("etcd")
class LostStorageNodesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int DATA = 3;
  private static final int RECORDS = 20;
  private static final int RECORD_BYTES = 50_000;
  private static final int JOURNAL_BYTES = 24 << 20;

  /** Ten times what the journal holds. */
  private static final int REQUESTS_MAX = 10 * JOURNAL_BYTES / (RECORDS * RECORD_BYTES);

  @TempDir Path directory;

  @Test
  void shardsAreRebuiltFromTheArchive() throws IOException {
    var setup = new ClusterSetup().storages(2).replicas(2);
    setup
        .preparation(this::configure)
        .run(
            directory,
            cluster -> {
              try (var rest = ClusterCalls.connect(cluster)) {
                rest.send(
                        "PUT",
                        "/v1/collections/docs",
                        "",
                        "{\"dimension\":2,\"time_travel_window_s\":1}")
                    .ok();
                for (int request = 0;
                    partition(rest, DATA).path("first_offset").asLong() == 1;
                    request++) {
                  assertThat(request)
                      .as("writes before the journal is cut")
                      .isLessThan(REQUESTS_MAX);
                  write(rest, request);
                }
                String before = checksums(rest);
                for (String node : List.of("storage-1", "storage-2")) {
                  cluster.stop(node, PATIENCE);
                  MoreFiles.deleteRecursively(
                      directory.resolve("data").resolve(node),
                      RecursiveDeleteOption.ALLOW_INSECURE);
                }
                cluster.start("storage-1");
                cluster.start("storage-2");
                await()
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(checksums(rest)).isEqualTo(before));
                ClusterSetup.awaitReady(cluster);
                write(rest, REQUESTS_MAX);
              }
            });
  }

  private void configure(LocalCluster cluster) throws IOException {
    String archive = directory.resolve("archive").toString();
    for (LocalProcess process : cluster.processes()) {
      switch (process.role()) {
        case "journal" ->
            cluster.addOptions(
                process.name(),
                List.of(
                    "--archive",
                    archive,
                    "--archive-interval-s",
                    "1",
                    "--journal-segment-bytes",
                    Integer.toString(1 << 20),
                    "--journal-bytes-max",
                    Integer.toString(JOURNAL_BYTES),
                    "--dedup-window-s",
                    "1"));
        case "storage" ->
            cluster.addOptions(
                process.name(),
                List.of(
                    "--archive",
                    archive,
                    "--checkpoint-interval-ms",
                    "500",
                    "--dedup-window-s",
                    "1"));
        case "control" ->
            cluster.addOptions(process.name(), List.of("--retention-interval-ms", "500"));
        default -> {}
      }
    }
  }

  /** Writes the same records again with other contents, and waits until the archive has them. */
  private static void write(Rest rest, int request) throws IOException {
    String text = Integer.toString(request % 10).repeat(RECORD_BYTES);
    String records =
        IntStream.range(0, RECORDS)
            .mapToObj(n ->
                "{\"id\":\"r%d\",\"vector\":[%d,%d],\"metadata\":{\"t\":\"%s\"}}"
                    .formatted(n, n + 1, request, text))
            .collect(Collectors.joining(","));
    send(rest, "POST", "/v1/collections/docs/vectors", "{\"vectors\":[" + records + "]}");
    // A journal that is full is cut before the archive has everything.
    send(rest, "POST", "/v1/snapshots", "{\"name\":\"s%d\"}".formatted(request));
    rest.send("DELETE", "/v1/snapshots/s" + request, "", "").ok();
  }

  /** The checksum of each shard, at a moment that includes every write. */
  private static String checksums(Rest rest) throws IOException {
    long now =
        rest.send(
                "POST",
                "/v1/collections/docs/vectors/count",
                "",
                "{\"consistency_level\":\"strong\"}")
            .asOf();
    return ArchivedCluster.checksums(rest, "docs", now);
  }
}
