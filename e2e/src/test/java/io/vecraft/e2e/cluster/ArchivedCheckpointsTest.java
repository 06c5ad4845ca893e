package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The storage nodes of a cluster upload checkpoints, and those of its restore begin with them. */
@Tag("last_tier")
@Tag("etcd")
class ArchivedCheckpointsTest {
  private static final String COLLECTION = "/v1/collections/a";

  @TempDir Path directory;

  private long moment;
  private String checksums = "";

  @Test
  void aRestoredClusterBeginsWithTheCheckpointsOfTheOriginal() throws IOException {
    Path archive = directory.resolve("archive");
    setup(
            List.of(
                "VECRAFT_ARCHIVE=" + archive,
                "VECRAFT_ARCHIVE_INTERVAL_S=1",
                "VECRAFT_ARCHIVE_CHECKPOINT_RECORDS=10",
                "VECRAFT_CHECKPOINT_INTERVAL_MS=500"))
        .run(directory.resolve("original"), this::fill);
    setup(List.of("VECRAFT_RESTORE_FROM=" + archive, "VECRAFT_RESTORE_TO=filled"))
        .run(directory.resolve("restored"), this::check);
  }

  private static ClusterSetup setup(List<String> environment) {
    return new ClusterSetup()
        .journals(1)
        .storages(2)
        .replicas(2)
        .dataPartitions(2)
        .environment(environment);
  }

  private void fill(LocalCluster cluster) throws IOException {
    try (var rest = ClusterCalls.connect(cluster)) {
      rest.send("PUT", COLLECTION, "", "{\"dimension\":2,\"shards\":2}").ok();
      String records =
          IntStream.range(0, 300)
              .mapToObj(n -> "{\"id\":\"r%d\",\"vector\":[%d,1]}".formatted(n, n))
              .collect(Collectors.joining(","));
      rest.send("POST", COLLECTION + "/vectors", "all", "{\"vectors\":[" + records + "]}").ok();
      await()
          .atMost(SmallCluster.PATIENCE)
          .untilAsserted(() ->
              assertThat(rest.get("/v1/archive").ok().findValuesAsText("shard"))
                  .contains("0", "1"));
      moment = rest.send("DELETE", COLLECTION + "/vectors/r0", "one", "").ok().path("hlc").asLong();
      checksums = ArchivedCluster.checksums(rest, "a", moment);
      rest.send("POST", "/v1/snapshots", "s", "{\"name\":\"filled\"}").ok();
    }
    cluster.down();
  }

  private void check(LocalCluster cluster) throws IOException {
    try (var rest = ClusterCalls.connect(cluster)) {
      ArchivedCluster.compare(rest, Map.of("a", checksums), moment);
    }
    var logs = new StringBuilder();
    for (LocalProcess storage : SmallCluster.processes(cluster, "storage")) {
      logs.append(Files.readString(storage.log()));
    }
    for (int shard = 0; shard < 2; shard++) {
      assertThat(logs)
          .containsPattern(
              "shard " + shard + " of collection \\d+ continues from an archived checkpoint");
    }
  }
}
