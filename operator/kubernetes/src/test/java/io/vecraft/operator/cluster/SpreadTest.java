package io.vecraft.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.common.ConditionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The condition about nodes and zones whose loss would cost a quorum its majority. */
class SpreadTest {
  private static final String SPEC = "image: 'vecraft:1'";

  private final PassesOverACluster main = new PassesOverACluster();

  SpreadTest() throws IOException {
    // The first letter of a node is its zone.
    for (String node : List.of("a1", "a2", "b1", "c1")) {
      main.put(
          "/api/v1/nodes/" + node,
          "kind: Node\napiVersion: v1\nmetadata: {name: %s, labels: {topology.kubernetes.io/zone: %s}}"
              .formatted(node, node.charAt(0)));
    }
    main.pass(SPEC);
    place("etcd", "a1", "b1", "c1");
  }

  @AfterEach
  void close() {
    main.close();
  }

  private void place(String role, String... nodes) throws IOException {
    main.kubernetes.remove("/pods/main-" + role);
    for (int i = 0; i < nodes.length; i++) {
      main.putPod("/statefulsets/main-" + role, "main-" + role + "-" + i)
          .withObject("/spec")
          .put("nodeName", nodes[i]);
    }
  }

  private ConditionState spread() {
    return main.pass(SPEC).condition("Spread").orElseThrow();
  }

  @Test
  void aNodeOrZoneWithAMajorityIsNamed() throws IOException {
    place("journal", "a1", "b1", "c1");
    assertThat(spread().holds()).isTrue();

    place("journal", "a1", "b1", "a2");
    assertThat(spread().reason()).isEqualTo("MajorityInOneZone");
    assertThat(spread().message()).startsWith("zone a has 2 of the 3 Pods of main-journal");

    place("etcd", "b1", "b1", "b1");
    assertThat(spread().reason()).isEqualTo("MajorityOnOneNode");
    assertThat(spread().message()).startsWith("node b1 has 3 of the 3 Pods of main-etcd");
    assertThat(main.pass(SPEC).condition("Stalled")).isEmpty();
  }

  @Test
  void aPodThatIsReplacedDoesNotChangeTheCondition() throws IOException {
    place("journal", "a1", "b1", "b1");
    ConditionState before = spread();

    place("journal", "a1", "b1");

    assertThat(spread()).isEqualTo(before);
  }

  @Test
  void singlePodsHaveNothingToSpread() {
    main.kubernetes.remove("/statefulsets/");
    String single = SPEC + ", journal: {replicas: 1}, etcd: {managed: {replicas: 1}}";
    main.pass(single);

    assertThat(main.pass(single).condition("Spread")).isEmpty();
  }

  @Test
  void theExampleForProductionIsThreePodsOnThreeNodes() throws IOException {
    JsonNode example =
        FakeKubernetes.SERIALIZATION.unmarshal(
            Files.readString(Path.of("../../charts/examples/production.yaml")), JsonNode.class);
    String spec = example.path("spec").toString();
    main.kubernetes.remove("/apis/apps/");

    main.pass(spec.substring(1, spec.length() - 1));

    assertThat(main.kubernetes.find("/apis/apps/")).hasSize(1);
    JsonNode set = main.object("/statefulsets/main-journal").path("spec");
    assertThat(set.path("replicas").asInt()).isEqualTo(3);
    assertThat(
            set.findPath("requiredDuringSchedulingIgnoredDuringExecution")
                .at("/0/labelSelector/matchLabels/app.kubernetes.io~1component"))
        .isEqualTo(set.at("/selector/matchLabels/app.kubernetes.io~1component"));
  }

  @Test
  void theExampleWithSeparateRolesRequestsMemoryAndSeparatesItsQuorums() throws IOException {
    JsonNode example =
        FakeKubernetes.SERIALIZATION.unmarshal(
            Files.readString(Path.of("../../charts/examples/separate.yaml")), JsonNode.class);
    String spec = example.path("spec").toString();
    main.kubernetes.remove("/apis/apps/");

    main.pass(spec.substring(1, spec.length() - 1));

    assertThat(main.kubernetes.find("/apis/apps/"))
        .hasSize(6)
        .map(workload -> workload.at("/spec/template/spec/containers/0/resources"))
        .allMatch(resources -> resources.at("/requests/memory").isTextual())
        .allMatch(
            resources -> resources.at("/limits/memory").equals(resources.at("/requests/memory")));
    for (String set : List.of("main-etcd", "main-journal", "main-storage")) {
      JsonNode spreadOver = main.object("/statefulsets/" + set).path("spec");
      assertThat(
              spreadOver
                  .findPath("requiredDuringSchedulingIgnoredDuringExecution")
                  .at("/0/labelSelector/matchLabels")
                  .properties())
          .as(set)
          .isNotEmpty()
          .isSubsetOf(spreadOver.at("/selector/matchLabels").properties());
    }
  }
}
