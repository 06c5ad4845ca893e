package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * While clients write and read, the journal gets data nodes, and the partitions spread over them.
 * Then one node is removed, and then all. No request fails.
 */
@Tag("kubernetes")
@ExtendWith({OneNode.Given.class, TellWhy.class})
@Tag("last_tier")
class DataNodesTest implements TellWhy.Teller {
  private static final String NAMESPACE = "data-nodes";
  private static final String NODES =
      "{\"volume\":{\"size\":\"2Gi\"},\"resources\":{\"limits\":{\"memory\":\"768Mi\"}}}";

  /** Ten optimizing compilers would take the cores of a small machine from the clients. */
  private static final String FIRST_COMPILER_ONLY =
      "  pods: {env: [{name: JDK_JAVA_OPTIONS, value: '-XX:TieredStopAtLevel=1'}]}\n";

  private final OneNode node;

  DataNodesTest(OneNode node) {
    this.node = node;
  }

  @Test
  void partitionsFollowTheDataNodes() throws Exception {
    node.installOperator();
    String yaml = Files.readString(Path.of("src/test/resources/elastic/cluster.yaml"));
    var cluster = LiveCluster.applyYaml(node.client(), NAMESPACE, yaml + FIRST_COMPILER_ONLY);
    await("a port for clients", cluster::openNodePort);
    cluster.awaitSettled("the cluster");
    String clockNode = cluster.uid("main-journal-0");
    var load = ClusterLoad.start(List.of(node.endpoint()), cluster.key());
    load.awaitAnswers();
    try (Rest rest = load.rest()) {
      load.during("three data nodes are added", () -> scale(cluster, rest, 3, 3));
      load.during("a fourth is added", () -> scale(cluster, rest, 4, 3));
      load.during("it is removed", () -> scale(cluster, rest, 3, 4));
      load.during(
          "all are removed",
          () -> {
            cluster.change(spec -> ((ObjectNode) spec.path("journal")).remove("dataNodes"));
            awaitSpread(rest, List.of("main-journal-0"), 4);
            cluster.awaitSettled("the cluster without data nodes");
          });
      assertThat(rest.get("/v1/cluster").ok().path("leaving")).isEmpty();
    }
    load.end(1);
    assertThat(load.failed()).isEmpty();
    assertThat(cluster.uid("main-journal-0")).as("the clock group's Pod").isEqualTo(clockNode);
  }

  private static void scale(LiveCluster cluster, Rest rest, int nodes, int partitionsEach)
      throws IOException {
    ObjectNode wanted = ((ObjectNode) Rest.JSON.readTree(NODES)).put("replicas", nodes);
    cluster.change(spec -> ((ObjectNode) spec.path("journal")).set("dataNodes", wanted));
    awaitSpread(
        rest,
        IntStream.range(0, nodes).mapToObj(n -> "main-journal-data-" + n).toList(),
        partitionsEach);
    cluster.awaitSettled(nodes + " data nodes");
  }

  private static void awaitSpread(Rest rest, List<String> nodes, int partitionsEach) {
    await(
        "%s have %d data partitions each".formatted(nodes, partitionsEach),
        () -> {
          JsonNode partitions = rest.get("/v1/journal").ok().path("partitions");
          List<String> replicas =
              partitions
                  .valueStream()
                  .filter(partition -> partition.path("role").asText().equals("data"))
                  .flatMap(partition -> partition.path("replicas").valueStream())
                  .map(JsonNode::asText)
                  .toList();
          return !partitions.findValuesAsText("moving").contains("true")
              && nodes.containsAll(replicas)
              && nodes.stream().allMatch(n -> Collections.frequency(replicas, n) == partitionsEach);
        });
  }

  @Override
  public String tell() throws Exception {
    return node.exec("kubectl", "-n", NAMESPACE, "get", "all,pvc,vc,journalpartitions,events")
        + node.exec("kubectl", "-n", NAMESPACE, "logs", "deploy/main-control", "--tail=100")
        + node.exec(
            "kubectl", "-n", "vecraft-system", "logs", "deploy/vecraft-operator", "--tail=200");
  }

  @AfterEach
  void remove() {
    node.client().namespaces().withName(NAMESPACE).delete();
  }
}
