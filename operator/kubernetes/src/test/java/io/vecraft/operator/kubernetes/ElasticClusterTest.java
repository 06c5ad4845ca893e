package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.dsl.RollableScalableResource;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * While clients write and read, a collection outgrows its storage node: its shard is split, the
 * operator adds a node, and shards move to it. The gateways keep the number that an autoscaler
 * gives them.
 */
@Tag("kubernetes")
@ExtendWith({OneNode.Given.class, TellWhy.class})
@Tag("last_tier")
class ElasticClusterTest implements TellWhy.Teller {
  private static final String NAMESPACE = "elastic";
  private static final String GROWING = "/v1/collections/growing";
  private static final int BATCH = 16;
  private static final String TEXT = "x".repeat(60 << 10);

  private final OneNode node;
  private int written;

  ElasticClusterTest(OneNode node) {
    this.node = node;
  }

  @Test
  void nodesFollowTheDataAndGatewaysTheirAutoscaler() throws Exception {
    node.installOperator();
    var cluster = LiveCluster.apply(node.client(), NAMESPACE, "elastic/cluster.yaml");
    await("a port for clients", cluster::openNodePort);
    cluster.awaitSettled("the cluster");
    var load = ClusterLoad.start(List.of(node.endpoint()), cluster.key());
    try (Rest rest = load.rest()) {
      load.during("a collection outgrows its node", () -> outgrow(rest));
      assertThat(cluster.pods("storage")).hasSize(2);
      assertThat(
              rest.send(
                      "POST", GROWING + "/vectors/count", "", "{\"consistency_level\":\"strong\"}")
                  .ok()
                  .path("count")
                  .asInt())
          .isEqualTo(written);
    }
    load.end(1);
    gatewaysAreScaled(cluster);
  }

  private void outgrow(Rest rest) throws IOException {
    rest.send("PUT", GROWING, "", "{\"dimension\":1}").ok();
    while (fills(rest).stream().allMatch(percent -> percent <= 70)) {
      write(rest);
    }
    await(
        "two nodes share the data",
        () -> {
          List<Integer> fills = fills(rest);
          JsonNode shards = rest.get(GROWING).ok().path("shard_states");
          return fills.size() == 2
              && shards.size() >= 3
              && shards.findValue("splitting_into") == null
              && fills.stream().allMatch(percent -> percent > 15 && percent < 60);
        });
    System.out.printf("%d records fill the nodes to %s percent%n", written, fills(rest));
  }

  private static List<Integer> fills(Rest rest) throws IOException {
    return rest.get("/v1/cluster").ok().path("nodes").findValues("percent_full").stream()
        .map(JsonNode::asInt)
        .toList();
  }

  private void write(Rest rest) throws IOException {
    String batch =
        IntStream.range(written, written + BATCH)
            .mapToObj(i ->
                "{\"id\":\"r%d\",\"vector\":[1],\"metadata\":{\"text\":\"%s\"}}".formatted(i, TEXT))
            .collect(Collectors.joining(",", "{\"vectors\":[", "]}"));
    rest.send("POST", GROWING + "/vectors", "", batch).ok();
    written += BATCH;
  }

  private void gatewaysAreScaled(LiveCluster cluster) {
    RollableScalableResource<Deployment> gateways =
        node.client().apps().deployments().inNamespace(NAMESPACE).withName("main-gateway");
    // As a HorizontalPodAutoscaler does it.
    gateways.scale(gateways.scale().edit().editSpec().withReplicas(2).endSpec().build());
    cluster.change(spec -> ((ObjectNode) spec.path("gateway")).put("console", false));
    await(
        "the operator has changed the Deployment",
        () -> gateways.get().getSpec().getTemplate().toString().contains("--no-console"));
    assertThat(gateways.get().getSpec().getReplicas()).isEqualTo(2);

    cluster.change(spec -> ((ObjectNode) spec.path("gateway")).remove("autoscaled"));
    await("the resource decides again", () -> gateways.get().getSpec().getReplicas() == 1);
  }

  @Override
  public String tell() throws Exception {
    return node.exec("kubectl", "-n", NAMESPACE, "get", "all,pvc,vc,events", "-o", "wide")
        + node.exec("kubectl", "-n", NAMESPACE, "logs", "deploy/main-control", "--tail=100")
        + node.exec(
            "kubectl", "-n", "vecraft-system", "logs", "deploy/vecraft-operator", "--tail=200");
  }

  @AfterEach
  void remove() {
    node.client().namespaces().withName(NAMESPACE).delete();
  }
}
