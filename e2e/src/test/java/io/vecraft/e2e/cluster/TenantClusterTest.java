package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Operations;
import io.vecraft.client.Search;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tenants equal separate collections after their shard has moved and its node was killed. The same
 * cluster then has to answer {@linkplain LikeOneProcess like one process}.
 */
@Tag("last_tier")
@Tag("etcd")
class TenantClusterTest {
  private static final List<String> TENANTS = List.of("a", "b", "c");
  private static final String SHARED = "/v1/collections/shared";

  @TempDir Path directory;

  @Test
  void tenantsStayApartAndRequestsAreAnsweredAsInOneProcess(@TempDir Path single)
      throws IOException {
    new ClusterSetup()
        .dataPartitions(2)
        .qdrant()
        .run(
            directory,
            cluster -> {
              try (Rest rest = ClusterCalls.connect(cluster);
                  VecraftClient client = VecraftClient.connect(cluster.endpoints().getFirst())) {
                live(cluster, rest, client);
              }
              LikeOneProcess.compare(cluster, single);
            });
  }

  private static void live(LocalCluster cluster, Rest rest, VecraftClient client)
      throws IOException {
    CollectionSpec spec = CollectionSpec.ofDimension(2).textField("text");
    send(rest, "PUT", SHARED, "{\"dimension\":2,\"text_fields\":{\"text\":{}},\"tenancy\":true}");
    TENANTS.forEach(tenant -> client.createCollection(tenant, spec));
    writeAndCompare(client, 0);

    int to = send(rest, "GET", SHARED, "").findValue("partition").asInt() == 3 ? 4 : 3;
    send(rest, "PUT", SHARED + "/shards/0", "{\"partition\":%d}".formatted(to));
    writeAndCompare(client, 1);
    await()
        .atMost(SmallCluster.PATIENCE)
        .until(
            () -> send(rest, "GET", SHARED, "").findParent("partition"),
            shard -> shard.path("partition").asInt() == to && !shard.has("moving_to"));

    String storage = SmallCluster.processes(cluster, "storage").getFirst().name();
    cluster.signal(storage, Signal.KILL);
    cluster.start(storage);
    cluster.awaitReady(storage, SmallCluster.PATIENCE);
    writeAndCompare(client, 2);
    assertThat(client.deleteTenant("shared", "b").deleted()).isEqualTo(8);
    assertThat(client.tenants("shared")).isEqualTo(Map.of("a", 5L, "c", 11L));
  }

  /** Each tenant replaces and adds another number of records, so its words weigh differently. */
  private static void writeAndCompare(VecraftClient client, int round) {
    for (int t = 0; t < TENANTS.size(); t++) {
      String tenant = TENANTS.get(t);
      List<Upsert> records =
          IntStream.range(round, round + 3 * (t + 1))
              .mapToObj(i ->
                  Upsert.of("r" + i, round + 1, i).with("text", "red " + "shoe ".repeat(i % 4)))
              .toList();
      client.tenant(tenant).upsert("shared", records);
      client.upsert(tenant, records);
    }
    for (String tenant : TENANTS) {
      for (Search search :
          List.of(Search.nearest(1f, 2f), Search.text("red shoe"), Search.hybrid("shoe", 1, 2))) {
        assertThat(ranking(client.tenant(tenant), "shared", search))
            .isNotEmpty()
            .isEqualTo(ranking(client, tenant, search));
      }
    }
  }

  private static List<String> ranking(Operations calls, String collection, Search search) {
    return calls.search(collection, search).hits().stream()
        .map(hit -> hit.id() + " " + hit.score())
        .toList();
  }
}
