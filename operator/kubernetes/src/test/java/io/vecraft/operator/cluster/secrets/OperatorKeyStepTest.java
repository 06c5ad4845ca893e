package io.vecraft.operator.cluster.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.cluster.FakeKubernetes;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.engine.Gateways;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OperatorKeyStepTest {
  private static final String FIRST = "/api/v1/namespaces/data/secrets/main-bootstrap-key";
  private static final String OWN = "main-operator-key";

  private final FakeKubernetes kubernetes = new FakeKubernetes();
  private final FakeKeys gateways = new FakeKeys("first key");
  private final List<String> done = new ArrayList<>();
  private final VecraftCluster cluster =
      new KubernetesSerialization()
          .unmarshal(
              """
              apiVersion: vecraft.io/v1alpha1
              kind: VecraftCluster
              metadata: {name: main, namespace: data, uid: u1, generation: 1}
              spec: {image: "vecraft:1"}
              status: {endpoint: "%s", bootstrapKeySecret: main-bootstrap-key}
              """
                  .formatted(gateways.endpoint()),
              VecraftCluster.class);
  private final ClusterNames names = ClusterNames.of(cluster, "cluster.local");
  private final OperatorKeyStep step =
      new OperatorKeyStep(
          kubernetes.client(),
          new ClusterSecrets(
              names, cluster.getSpec(), Shape.of(cluster.getSpec()), List.of(), Clock.systemUTC()),
          names,
          (reason, text) -> done.add(text));

  OperatorKeyStepTest() throws IOException {}

  @BeforeEach
  void storeTheFirstKey() throws IOException {
    storeFirst("first key");
  }

  private void storeFirst(String key) throws IOException {
    kubernetes.put(
        FIRST,
        """
        {"kind": "Secret", "apiVersion": "v1",
         "metadata": {"name": "main-bootstrap-key", "namespace": "data"}, "data": {"key": "%s"}}
        """
            .formatted(ClusterSecrets.base64(key)));
  }

  @AfterEach
  void close() {
    gateways.close();
    kubernetes.close();
  }

  private Secret own() {
    return kubernetes.client().secrets().withName(OWN).get();
  }

  private String lastUsed() throws Exception {
    Gateways.of(kubernetes.client(), cluster, "test").orElseThrow().list();
    return gateways.used().getLast();
  }

  @Test
  void theOperatorCreatesItsKeyOnceAndNeedsTheFirstNoLonger() throws Exception {
    assertThat(lastUsed()).isEqualTo("first key");
    assertThat(step.isDue(Map.of())).isTrue();
    step.run(cluster);
    step.run(cluster);
    assertThat(done).containsExactly("created Secret " + OWN);
    assertThat(step.isDue(Map.of(OWN, own()))).isFalse();
    String key = ClusterSecrets.text(own(), "key");
    assertThat(gateways.keys()).containsOnlyKeys(key);
    assertThat(gateways.keys().get(key)).endsWith("kubernetes/data/main [\"admin\"]");
    assertThat(own().getMetadata().getOwnerReferences()).isEmpty();

    gateways.replaceFirst("another first key");
    assertThat(lastUsed()).isEqualTo(key);
    kubernetes.client().secrets().withName("main-bootstrap-key").delete();
    assertThat(lastUsed()).isEqualTo(key);
  }

  @Test
  void aRevokedKeyIsReplacedAndCallsSucceedMeanwhile() throws Exception {
    step.run(cluster);
    String revoked = ClusterSecrets.text(own(), "key");
    gateways.revoke(revoked);
    assertThat(lastUsed()).isEqualTo("first key");
    assertThat(gateways.used()).contains(revoked);
    assertThat(step.isDue(Map.of(OWN, own()))).isTrue();
    step.run(cluster);
    assertThat(lastUsed()).isEqualTo(ClusterSecrets.text(own(), "key")).isNotEqualTo(revoked);
  }

  @Test
  void aKeyWhoseSecretIsLostIsRevoked() {
    step.run(cluster);
    String lost = ClusterSecrets.text(own(), "key");
    kubernetes.client().resource(own()).delete();
    step.run(cluster);
    assertThat(gateways.keys()).containsOnlyKeys(ClusterSecrets.text(own(), "key"));
    assertThat(gateways.keys()).doesNotContainKey(lost);
  }

  @Test
  void aRevocationThatFailsIsRepeated() {
    step.run(cluster);
    kubernetes.client().resource(own()).delete();
    gateways.failToRevoke(true);
    step.run(cluster);
    gateways.failToRevoke(false);
    step.run(cluster);
    assertThat(gateways.keys()).containsOnlyKeys(ClusterSecrets.text(own(), "key"));
  }

  @Test
  void withoutAValidKeyNothingIsStored() throws Exception {
    storeFirst("a key that the gateways have not read yet");
    step.run(cluster);
    assertThat(own()).isNull();
    assertThat(done).isEmpty();
  }
}
