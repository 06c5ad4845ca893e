package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.local.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The only storage node has a small disk. It refuses writes while its checkpoints still fit, a
 * larger node relieves it, and writes continue beyond the size of that disk.
 */
@Tag("last_tier")
@Tag("etcd")
class FullStorageNodeTest {
  private static final String DOCS = "/v1/collections/docs";
  private static final String SMALL = "storage-1";
  private static final int DISK_MIB = 32;
  private static final String TEXT = "x".repeat(100 << 10);
  private static final int RECORDS_OF_THE_DISK = (DISK_MIB << 20) / TEXT.length();

  /** So that the disk's reserve lasts until the gateway has heard of it. */
  private static final Duration PACE = Duration.ofMillis(200);

  @TempDir Path directory;
  private int written;

  @Test
  void aFullNodeRefusesWritesUntilAnotherRelievesIt() throws IOException {
    Optional<String> problem = SmallDisk.problem(directory.resolve("probe"));
    assumeTrue(problem.isEmpty(), () -> "no small disk: " + problem.orElseThrow());
    Path home = directory.resolve("cluster");
    SmallDisk disk = SmallDisk.mount(home.resolve("data").resolve(SMALL), DISK_MIB);
    try {
      new ClusterSetup()
          .preparation(c -> c.addOptions(SMALL, List.of("--checkpoint-interval-ms", "20000")))
          .run(home, this::fillAndRelieve);
    } finally {
      disk.unmount();
    }
  }

  private void fillAndRelieve(LocalCluster cluster) throws IOException {
    try (var rest = new Rest(URI.create(cluster.endpoints().getFirst()))) {
      rest.send("PUT", DOCS, "", "{\"dimension\":1,\"shards\":4}").ok();
      Rest.Reply refused =
          await()
              .atMost(ClusterSetup.TIMEOUT)
              .pollInterval(PACE)
              .until(() -> write(rest), reply -> reply.status() != 200);
      System.out.printf("After %d records: %s%n", written, refused);
      assertThat(refused.code()).isEqualTo("back_pressure");
      assertThat(refused.toString()).contains("storage node " + SMALL).contains("disk");
      assertThat(written).isBetween(RECORDS_OF_THE_DISK / 2, RECORDS_OF_THE_DISK);
      assertThat(count(rest)).isEqualTo(written);

      String large = cluster.addStorage(NodePool.SHARED);
      cluster.start(large);
      await()
          .atMost(ClusterSetup.TIMEOUT)
          .until(() -> replicas(rest, large) == 4 && replicas(rest, SMALL) == 0);
      while (written <= RECORDS_OF_THE_DISK) {
        write(rest).ok();
      }
      assertThat(count(rest)).isEqualTo(written);
    }
  }

  private Rest.Reply write(Rest rest) throws IOException {
    String body = "{\"vectors\":[{\"id\":\"r%d\",\"vector\":[1],\"metadata\":{\"text\":\"%s\"}}]}";
    Rest.Reply reply = rest.send("POST", DOCS + "/vectors", "", body.formatted(written, TEXT));
    written += reply.status() == 200 ? 1 : 0;
    return reply;
  }

  private static int count(Rest rest) throws IOException {
    String strong = "{\"consistency_level\":\"strong\"}";
    return rest.send("POST", DOCS + "/vectors/count", "", strong).ok().path("count").asInt();
  }

  private static int replicas(Rest rest, String name) throws IOException {
    for (JsonNode node : rest.get("/v1/cluster").ok().path("nodes")) {
      if (node.path("name").asText().equals(name)) {
        return node.path("replicas").size();
      }
    }
    return 0;
  }
}
