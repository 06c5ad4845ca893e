package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The directories of a storage node and of a journal node are replaced while they run. Both end; no
 * answer lacks records without saying so, and no write is acknowledged.
 */
@Tag("last_tier")
@Tag("etcd")
class LostDirectoriesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String DOCS = "/v1/collections/docs";
  private static final int BATCH = 2_000;
  private static final int RECORDS = 20 * BATCH;

  @TempDir Path directory;

  @Test
  void nodesEndAndAReplicaThatStartsSaysSo() throws IOException {
    var setup = new ClusterSetup();
    setup.run(
        directory,
        cluster -> {
          try (var rest =
              new Rest(
                  URI.create(cluster.endpoints().getFirst()),
                  Optional.empty(),
                  Duration.ofSeconds(10),
                  PATIENCE)) {
            fill(rest);

            replaceDirectory("storage-1");
            awaitEnd(cluster, "storage-1");
            cluster.start("storage-1");
            await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> isWholeElseWarns(rest.post(DOCS + "/vectors/count", Rest.object())));

            replaceDirectory("journal-1");
            assertThat(write(rest, RECORDS).status()).isIn(503, 504);
            awaitEnd(cluster, "journal-1");
          }
        });
  }

  private static void fill(Rest rest) {
    await()
        .atMost(PATIENCE)
        .until(() -> rest.send("PUT", DOCS, "create", "{\"dimension\":2}").status() < 300);
    for (int from = 0; from < RECORDS; from += BATCH) {
      int first = from;
      await().atMost(PATIENCE).until(() -> write(rest, first).status() == 200);
    }
  }

  private static Rest.Reply write(Rest rest, int from) throws IOException {
    String records =
        IntStream.range(from, from + BATCH)
            .mapToObj(n -> "{\"id\":\"r%d\",\"vector\":[%d,1]}".formatted(n, n))
            .collect(Collectors.joining(","));
    return rest.send("POST", DOCS + "/vectors", "write-" + from, "{\"vectors\":[" + records + "]}");
  }

  private void replaceDirectory(String node) throws IOException {
    Path data = directory.resolve("data").resolve(node);
    Files.move(data, directory.resolve(node + "-before"));
    Files.createDirectories(data);
  }

  private static void awaitEnd(LocalCluster cluster, String node) throws IOException {
    await().atMost(PATIENCE).until(() -> cluster.process(node).handle().isEmpty());
    assertThat(Files.readString(cluster.process(node).log())).contains("while it was in use");
  }

  /** Whether the count is whole and has no warning; one that is not whole must have the warning. */
  private static boolean isWholeElseWarns(Rest.Reply reply) {
    if (reply.status() != 200) {
      return false;
    }
    JsonNode warnings = reply.body().path("warnings");
    if (reply.body().path("count").asInt() < RECORDS) {
      assertThat(warnings.path(0).path("code").asText()).isEqualTo("replica_catching_up");
    }
    return warnings.isEmpty();
  }
}
