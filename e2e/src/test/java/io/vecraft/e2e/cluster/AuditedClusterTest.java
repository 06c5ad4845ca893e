package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running cluster gains its audit partition, which follows a journal node's replacement, outlives
 * a gateway that is killed, and is in a cluster that is restored from the archive.
 */
@Tag("last_tier")
@Tag("etcd")
class AuditedClusterTest {
  private static final String DOCS = "/v1/collections/docs";

  @TempDir Path directory;

  @Test
  void theLogFollowsTheJournalNodesAndIsRestored() throws IOException {
    Path archive = directory.resolve("archive");
    new ClusterSetup()
        .journals(3)
        .graceSeconds(3)
        .environment(List.of("VECRAFT_ARCHIVE=" + archive))
        .run(
            directory,
            cluster -> {
              try (Rest rest = ClusterCalls.connect(cluster)) {
                live(cluster, rest);
                send(rest, "POST", "/v1/snapshots", "{\"name\":\"end\"}");
              }
              cluster.down();
              RestoredCluster.run(
                  directory.resolve("restored"),
                  archive,
                  rest -> {
                    read(rest, "restored");
                    assertReads(rest, "before", "without-one", "replaced", "restored");
                  });
            });
  }

  private static void live(LocalCluster cluster, Rest rest) throws IOException {
    String key =
        send(rest, "POST", "/v1/keys", "{\"name\":\"a\",\"grants\":[\"write:docs\"]}")
            .path("id")
            .asText();
    send(rest, "DELETE", "/v1/keys/" + key, "");
    assertThat(rest.get("/v1/operations/none").status()).isEqualTo(404);
    JsonNode released = send(rest, "GET", "/v1/journal", "");
    assertThat(released.has("audit")).isFalse();
    assertThat(released.at("/partitions/0/feature_level").asInt())
        .isBetween(FeatureLevels.FIRST, FeatureLevels.ACCESS - 1);
    send(rest, "PUT", DOCS, "{\"dimension\":2}");
    send(rest, "POST", DOCS + "/vectors", "{\"vectors\":[{\"id\":\"a\",\"vector\":[1,2]}]}");
    assertThat(send(rest, "GET", "/v1/journal", "").at("/partitions/0/feature_level").asInt())
        .isEqualTo(FeatureLevels.GROWTH);
    send(rest, "PATCH", DOCS, "{\"audit\":\"results\"}");
    read(rest, "before");

    String leader = send(rest, "GET", "/v1/journal", "").at("/audit/leader").asText();
    cluster.signal(leader, Signal.KILL);
    read(rest, "without-one");
    String spare = cluster.addJournal(NodePool.SHARED);
    cluster.start(spare);
    await()
        .atMost(SmallCluster.PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(send(rest, "GET", "/v1/journal", "").at("/audit/replicas").valueStream())
                .map(JsonNode::asText)
                .hasSize(3)
                .contains(spare)
                .doesNotContain(leader));

    String gateway = SmallCluster.processes(cluster, "gateway").getFirst().name();
    cluster.signal(gateway, Signal.KILL);
    cluster.start(gateway);
    cluster.awaitReady(gateway, SmallCluster.PATIENCE);
    read(rest, "replaced");
    assertReads(rest, "before", "without-one", "replaced");
    assertThat(send(rest, "GET", "/v1/cluster", "").path("partitions").findValuesAsText("role"))
        .containsExactly("system", "transaction", "data");
  }

  /** Reads a record, and waits until the event of that is durable. */
  private static void read(Rest rest, String requestId) {
    await()
        .atMost(SmallCluster.PATIENCE)
        .until(() -> rest.send("GET", DOCS + "/vectors/a", requestId, "").status() == 200);
    await()
        .atMost(SmallCluster.PATIENCE)
        .until(() ->
            rest.get("/v1/operations/" + requestId).body().findValuesAsText("id").contains("a"));
  }

  private static void assertReads(Rest rest, String... requestIds) {
    List<JsonNode> events =
        send(rest, "GET", "/v1/audit?limit=10000", "").path("events").valueStream().toList();
    assertThat(events)
        .filteredOn(event -> !event.path("results").isEmpty())
        .map(event -> event.path("request_id").asText())
        .containsExactly(requestIds);
    for (String gateway :
        events.stream().map(e -> e.path("gateway").asText()).distinct().toList()) {
      List<Long> numbers =
          events.stream()
              .filter(event -> event.path("gateway").asText().equals(gateway))
              .map(event -> event.path("number").asLong())
              .toList();
      assertThat(numbers).isEqualTo(LongStream.rangeClosed(1, numbers.size()).boxed().toList());
    }
  }
}
