package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;

/**
 * The short forms of {@link FaultsOnThreeNodes} that a cluster with one Pod of each role allows.
 */
final class SmallClusterFaults {
  private static final String VECTORS = "/v1/collections/documents/vectors";
  private static final String RECORD = "{\"vectors\":[{\"id\":\"c\",\"vector\":[0,0,1]}]}";
  private static final String STRONG = "{\"consistency_level\":\"strong\"}";
  private static final String JOURNAL = "small-journal-0";

  private final KubernetesClient client;
  private final LiveCluster cluster;
  private final LimitedVolume disk;

  /** Prepares the disk of the journal; the cluster must not exist yet. */
  SmallClusterFaults(OneNode node, String namespace) throws IOException, InterruptedException {
    client = node.client();
    cluster = new LiveCluster(client, namespace, "small");
    String host =
        client
            .nodes()
            .list()
            .getItems()
            .getFirst()
            .getMetadata()
            .getLabels()
            .get("kubernetes.io/hostname");
    disk = LimitedVolume.make(node::exec, client, namespace, host, JOURNAL, 1_024);
  }

  void theJournalDiskIsFullUntilItGrows(GatewayClient gateway) throws Exception {
    disk.fill(gateway.get("/v1/cluster").body(), 200);
    await(
        "Ready names the full disk",
        () -> cluster.condition("Ready", "WritesRefused").orElse("").contains(JOURNAL));
    assertThat(gateway.post(VECTORS, RECORD).body().at("/error/code").asText())
        .isEqualTo("back_pressure");
    assertThat(count(gateway)).isPositive();
    disk.grow();
    await("writes are accepted", () -> gateway.post(VECTORS, RECORD).status() == 200);
  }

  void theStorageNodeLosesItsVolume(GatewayClient gateway) throws Exception {
    int records = count(gateway);
    assertThat(records).isPositive();
    cluster.loseVolume("small-storage-0");
    await("all records are replayed", () -> count(gateway) == records);
  }

  /** Returns when the key of this client, the first one, is refused. */
  void theFirstKeyIsReplaced(GatewayClient gateway) {
    client.secrets().inNamespace(cluster.namespace()).withName("small-bootstrap-key").delete();
    await("the old key is refused", () -> gateway.get("/v1/collections").status() == 401);
  }

  boolean isReadable(GatewayClient gateway) throws IOException, InterruptedException {
    return count(gateway) > 0 && !gateway.get("/v1/cluster").body().path("journal_nodes").isEmpty();
  }

  private static int count(GatewayClient gateway) throws IOException, InterruptedException {
    return gateway.post(VECTORS + "/count", STRONG).body().path("count").asInt(-1);
  }
}
