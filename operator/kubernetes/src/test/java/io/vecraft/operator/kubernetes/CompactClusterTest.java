package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A cluster of one Pod reaches every other shape by edits of its manifest, while clients write and
 * read. None of them gives up a request, and what they saw is strictly serializable.
 */
@Tag("kubernetes")
@Tag("last_tier")
@ExtendWith({OneNode.Given.class, TellWhy.class})
class CompactClusterTest implements TellWhy.Teller {
  private static final String NAMESPACE = "compact";
  private static final String FIRST = "main-journal-0";
  private static final List<String> THREE = List.of(FIRST, "main-journal-1", "main-journal-2");
  private static final int SHARD_REPLICAS = 2;

  private final OneNode node;
  private LiveCluster cluster;
  private ClusterLoad load;

  CompactClusterTest(OneNode node) {
    this.node = node;
  }

  @Test
  void onePodGrowsSeparatesAndMergesAgain() throws Exception {
    node.installOperator();
    cluster = LiveCluster.apply(node.client(), NAMESPACE, "faults/compact.yaml");
    await("a port for clients", cluster::openNodePort);
    cluster.awaitSettled("one Pod");
    load = ClusterLoad.start(List.of(node.endpoint()), cluster.key());
    load.awaitAnswers();

    String founder = cluster.uid(FIRST);
    load.during("a bad image is tried and reverted", this::tryBadImage);
    load.during("one Pod grows to three", this::grow);
    assertThat(cluster.uid(FIRST)).as("the first Pod has kept running").isEqualTo(founder);
    for (String pod : THREE) {
      load.during(pod + " is lost", () -> lose(pod));
    }
    load.during(
        "the first Pod loses its volume",
        () -> {
          cluster.loseVolume(FIRST);
          load.awaitReplicas("all replicas", SHARD_REPLICAS, Set.of());
        });
    load.during("the Pods are rolled", this::roll);
    load.during("the roles separate", () -> become("Separate"));
    load.awaitReplicas(
        "the replicas are on the separate nodes",
        SHARD_REPLICAS,
        Set.copyOf(THREE.stream().map(pod -> pod + "-storage").toList()));
    load.during("the gateways take over the queries", () -> hostQueries("Gateway"));
    assertThat(cluster.pods("query")).isEmpty();
    load.during("the queries get their own Pods again", () -> hostQueries("Deployment"));
    load.during("the roles merge", () -> become("Compact"));

    cluster.scale("journal", 1);
    await("the journal is kept", () -> cluster.condition("Kept", "CannotShrink").isPresent());
    assertThat(cluster.pods("journal")).isEqualTo(THREE);
    load.end(SHARD_REPLICAS);
  }

  private void tryBadImage() {
    set("image", "vecraft:absent");
    await("a Pod tries the image", () -> !cluster.pods("query").isEmpty());
    await("the rollout waits", () -> cluster.condition("RolledOut", "Waiting").isPresent());
    assertThat(cluster.image(FIRST)).isEqualTo("vecraft:dev");
    set("image", "vecraft:dev");
    cluster.awaitSettled("the cluster without the trial");
  }

  private void grow() {
    cluster.scale("journal", THREE.size());
    cluster.awaitSettled("three Pods");
    load.awaitReplicas("all replicas", SHARD_REPLICAS, Set.of());
  }

  private void lose(String pod) {
    String lost = cluster.uid(pod);
    node.client().pods().inNamespace(NAMESPACE).withName(pod).withGracePeriod(0).delete();
    await("another " + pod, () -> !Set.of("", lost).contains(cluster.uid(pod)));
    cluster.awaitSettled("the cluster after the loss of " + pod);
  }

  private void roll() {
    List<String> before = THREE.stream().map(cluster::uid).toList();
    cluster.change(spec -> ((ObjectNode) spec).withObject("/pods/annotations").put("roll", "1"));
    cluster.awaitSettled("the rollout");
    assertThat(THREE).map(cluster::uid).doesNotContainAnyElementsOf(before);
  }

  private void become(String topology) {
    set("topology", topology);
    cluster.awaitSettled("the topology " + topology);
  }

  private void hostQueries(String host) {
    cluster.change(spec -> ((ObjectNode) spec).withObject("/query").put("host", host));
    cluster.awaitSettled("the query processors in the " + host);
  }

  private void set(String field, String value) {
    cluster.change(spec -> ((ObjectNode) spec).put(field, value));
  }

  @Override
  public String tell() throws Exception {
    return node.exec("kubectl", "-n", NAMESPACE, "get", "vc", "-o", "yaml")
        + node.describe(NAMESPACE);
  }

  @AfterEach
  void remove() {
    node.client().namespaces().withName(NAMESPACE).delete();
  }
}
