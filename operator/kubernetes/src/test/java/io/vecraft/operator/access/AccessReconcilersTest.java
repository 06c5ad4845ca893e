package io.vecraft.operator.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.access.AccessPolicy;
import io.vecraft.crd.access.ApiKey;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.cluster.FakeKubernetes;
import io.vecraft.operator.status.Shutdown;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Keys and policies, with an API server and a gateway that keep what they are sent. */
class AccessReconcilersTest {
  private static final KubernetesSerialization YAML = new KubernetesSerialization();
  private static final String CLUSTER =
      "/apis/vecraft.io/v1alpha1/namespaces/data/vecraftclusters/main";
  private static final String SECRETS = "/api/v1/namespaces/data/secrets/";

  private final FakeKubernetes kubernetes = new FakeKubernetes();
  private final FakeAccess gateway = new FakeAccess();
  private final ApiKey key = key("docs-writer", "grants: ['write:docs'], rotateAfterDays: 10");

  AccessReconcilersTest() throws IOException {
    kubernetes.put(
        CLUSTER,
        """
        {"apiVersion": "vecraft.io/v1alpha1", "kind": "VecraftCluster",
         "metadata": {"name": "main", "namespace": "data"}, "spec": {"image": "vecraft:1"},
         "status": {"endpoint": "%s", "bootstrapKeySecret": "first"}}
        """
            .formatted(gateway.endpoint()));
    putSecret("first", "key");
  }

  @AfterEach
  void close() {
    kubernetes.close();
    gateway.close();
  }

  private void putSecret(String name, String entry) throws IOException {
    kubernetes.put(
        SECRETS + name,
        """
        {"kind": "Secret", "apiVersion": "v1", "data": {"%s": "a2V5"},
         "metadata": {"name": "%s", "namespace": "data", "labels": {"team": "search"}}}
        """
            .formatted(entry, name));
  }

  private static ApiKey key(String secret, String spec) {
    return YAML.unmarshal(
        """
        apiVersion: vecraft.io/v1alpha1
        kind: ApiKey
        metadata: {name: docs, namespace: data, generation: 1, uid: u1}
        spec: {cluster: main, secretName: %s, %s}
        """
            .formatted(secret, spec),
        ApiKey.class);
  }

  private Clock clock() {
    return Clock.fixed(gateway.now(), ZoneOffset.UTC);
  }

  private ApiKeyReconciler keys() {
    return new ApiKeyReconciler(clock(), new Shutdown());
  }

  private ConditionState pass(ApiKey resource) {
    keys()
        .reconcile(resource, kubernetes.context())
        .getResource()
        .ifPresent(changed -> resource.setStatus(changed.getStatus()));
    return resource.getStatus().conditions().getFirst();
  }

  private void change(String spec) {
    key.setSpec(key("docs-writer", spec).getSpec());
  }

  private JsonNode secret() {
    return kubernetes.find(SECRETS + "docs-writer").getFirst();
  }

  private String entry(String name) {
    byte[] bytes = Base64.getDecoder().decode(secret().path("data").path(name).asText());
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Test
  void aKeyIsCreatedOnceAndRotatedAtItsAgeWithAnOverlap() {
    assertThat(pass(key).holds()).isTrue();
    String first = entry("key");
    assertThat(entry("endpoint")).isEqualTo(gateway.endpoint());
    assertThat(secret().at("/metadata/ownerReferences/0/uid").asText()).isEqualTo("u1");
    assertThat(key.getStatus().nextRotation()).isEqualTo("2026-12-16T03:00:00Z");

    int writes = kubernetes.writes().size();
    gateway.passHours(239);
    pass(key);
    assertThat(kubernetes.writes()).hasSize(writes);
    assertThat(gateway.writes()).hasSize(1);

    gateway.passHours(1);
    pass(key);
    pass(key);
    assertThat(gateway.writes()).hasSize(2);
    assertThat(gateway.keys()).containsOnlyKeys(key.getStatus().id());
    gateway.passHours(23);
    assertThat(gateway.accepts(first)).isTrue();
    gateway.passHours(1);
    assertThat(gateway.accepts(first)).isFalse();
    assertThat(gateway.accepts(entry("key"))).isTrue();
    assertThat(kubernetes.find("/events/") + YAML.asJson(key)).doesNotContain("_secret");
  }

  @Test
  void aLostAnswerLeavesNoKeyBehindAndNeverEndsTheTextInUse() {
    gateway.loseNextAnswer();
    assertThat(pass(key).reason()).isEqualTo("Unreachable");
    assertThat(pass(key).holds()).isTrue();
    assertThat(gateway.keys()).hasSize(1);

    String first = entry("key");
    change("grants: ['write:docs'], rotationSerial: 1");
    for (int i = 0; i < 2; i++) {
      gateway.loseNextAnswer();
      assertThat(pass(key).holds()).isFalse();
      assertThat(gateway.accepts(first)).isTrue();
    }
    assertThat(pass(key).holds()).isTrue();
    assertThat(entry("key")).isNotEqualTo(first).matches(gateway::accepts);
    assertThat(gateway.accepts(first)).isTrue();
    int writes = gateway.writes().size();
    pass(key);
    assertThat(gateway.writes()).hasSize(writes);
  }

  @Test
  void aTextThatWasRotatedOutByHandStaysRefused() {
    pass(key);
    String leaked = entry("key");
    gateway.rotate(key.getStatus().id(), 0, false);
    assertThat(pass(key).holds()).isTrue();
    assertThat(gateway.accepts(leaked)).isFalse();
    assertThat(gateway.accepts(entry("key"))).isTrue();
  }

  @Test
  void aDeletedSecretAndARevokedKeyAreReplacedButAFailedReadChangesNothing() {
    pass(key);
    String first = entry("key");
    String id = key.getStatus().id();
    gateway.fail(503, "unavailable");
    assertThat(pass(key).reason()).isEqualTo("Unreachable");
    assertThat(entry("key")).isEqualTo(first);
    gateway.fail(0, "");

    kubernetes.remove(SECRETS + "docs-writer");
    pass(key);
    assertThat(key.getStatus().id()).isEqualTo(id);
    assertThat(gateway.accepts(first)).isTrue();

    gateway.keys().clear();
    pass(key);
    assertThat(key.getStatus().id()).isNotEqualTo(id);
    assertThat(gateway.accepts(entry("key"))).isTrue();
  }

  @Test
  void grantsFollowTheResourceWithoutANewText() {
    pass(key);
    String first = entry("key");
    change("grants: [read]");
    pass(key);
    var described = gateway.keys().get(key.getStatus().id());
    assertThat(described.path("grants")).hasToString("[\"read\"]");
    described.put("expires", "2026-01-01T00:00:00Z");
    pass(key);
    assertThat(described.has("expires")).isFalse();
    assertThat(entry("key")).isEqualTo(first);
  }

  @Test
  void anExistingSecretIsUsedUnlessItHasAnotherKey() throws IOException {
    putSecret("docs-writer", "key");
    assertThat(pass(key).message()).contains("has the entry 'key' of another writer");
    assertThat(pass(key("first", "grants: [read]")).message()).contains("belongs to a cluster");
    assertThat(gateway.writes()).isEmpty();

    putSecret("docs-writer", "other");
    assertThat(pass(key).holds()).isTrue();
    assertThat(entry("other")).isEqualTo("key");
    assertThat(secret().at("/metadata/labels/team").asText()).isEqualTo("search");
    assertThat(secret().at("/metadata/ownerReferences")).isEmpty();

    ApiKey second = key("docs-writer", "grants: [read]");
    second.getMetadata().setName("second");
    assertThat(pass(second).message()).contains("of ApiKey docs");
  }

  @Test
  void aDeletedResourceStaysUntilItsKeyIsRevokedOrItsClusterIsGone() {
    pass(key);
    gateway.fail(503, "unavailable");
    gateway.passHours(1_000);
    assertThat(keys().cleanup(key, kubernetes.context()).isRemoveFinalizer()).isFalse();
    gateway.fail(0, "");
    assertThat(keys().cleanup(key, kubernetes.context()).isRemoveFinalizer()).isTrue();
    assertThat(gateway.keys()).isEmpty();

    gateway.fail(503, "unavailable");
    kubernetes.remove(CLUSTER);
    assertThat(keys().cleanup(key, kubernetes.context()).isRemoveFinalizer()).isTrue();
    assertThat(pass(key).message()).isEqualTo("VecraftCluster main does not exist yet");
  }

  private String reason(AccessPolicy policy) {
    return new AccessPolicyReconciler(clock(), new Shutdown())
        .reconcile(policy, kubernetes.context())
        .getResource()
        .orElseThrow()
        .getStatus()
        .conditions()
        .getFirst()
        .reason();
  }

  @Test
  void aPolicyIsAppliedAsItsOwnerAndRemovedWithItsResource() throws IOException {
    Path file = Path.of("src/test/resources/corpus/valid/policy-everything.yaml");
    AccessPolicy policy = YAML.unmarshal(Files.readString(file), AccessPolicy.class);
    policy.getMetadata().setNamespace("data");
    policy.getMetadata().setGeneration(1L);
    String owner = "kubernetes/accesspolicy/everything";
    String document =
        """
        {"roles": [{"name": "by-group", "permissions": ["records.read", "collection.read"],
                    "read_filter": {"acl": {"$in": "$groups"}}}],
         "identities": [{"name": "ana", "disabled": true},
                        {"name": "k8s:shop/api", "grants": ["write:docs"], "disabled": false}],
         "groups": [{"name": "team", "grants": ["by-group:docs"],
                     "members": ["ana", "k8s:shop/api"], "owners": ["ana"]},
                    {"name": "sso/engineers", "grants": ["read"]}]}
        """;
    assertThat(reason(policy)).isEqualTo("Ready");
    assertThat(gateway.documentOf(owner)).isEqualTo(new ObjectMapper().readTree(document));

    gateway.fail(409, "access_owned");
    assertThat(reason(policy)).isEqualTo("Owned");
    gateway.fail(404, "not_found");
    assertThat(reason(policy)).isEqualTo("Refused");
    gateway.fail(400, "invalid_argument");
    var policies = new AccessPolicyReconciler(clock(), new Shutdown());
    assertThat(policies.cleanup(policy, kubernetes.context()).isRemoveFinalizer()).isFalse();
    gateway.fail(0, "");
    assertThat(policies.cleanup(policy, kubernetes.context()).isRemoveFinalizer()).isTrue();
    assertThat(gateway.documentOf(owner)).isEmpty();
  }
}
