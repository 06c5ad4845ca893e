package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.crd.access.AccessPolicy;
import io.vecraft.crd.access.ApiKey;
import io.vecraft.e2e.http.Rest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The example {@code access.yaml}, with a cluster of two gateways. */
@Tag("kubernetes")
@Tag("last_tier")
@ExtendWith({OneNode.Given.class, TellWhy.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeysAndTokensTest implements TellWhy.Teller {
  private static final String NAMESPACE = "access";
  private static final String KEY = "documents-writer";
  private static final String COLLECTION = "/v1/collections/documents";

  private final OneNode node;
  private final KubernetesClient client;
  private final LiveCluster cluster;
  private final List<LocalPortForward> forwards = new ArrayList<>();
  private final List<URI> gateways = new ArrayList<>();

  KeysAndTokensTest(OneNode node) {
    this.node = node;
    this.client = node.client();
    this.cluster = new LiveCluster(client, NAMESPACE, "small");
  }

  @BeforeAll
  void start() throws IOException {
    node.installOperator();
    LiveCluster.apply(client, NAMESPACE, "faults/access.yaml");
    cluster.awaitSettled("the cluster");
    for (String pod : cluster.pods("gateway")) {
      var forward = ForwardedPorts.toPod(client, NAMESPACE, pod, 8750);
      forwards.add(forward);
      gateways.add(URI.create("http://localhost:" + forward.getLocalPort()));
    }
    assertThat(gateways).hasSize(2);
    awaitAtEachGateway("the collection", cluster.key(), 200);
    await(
        "the collection takes writes", () -> write(cluster.key(), "first", "old").status() == 200);
  }

  @Test
  void aKeyIsRotatedUnderLoadWithoutAFailedRequest() throws Exception {
    create("ApiKey");
    await("the key", () -> key().get().getStatus().conditions().getFirst().holds());
    String id = key().get().getStatus().id();
    String first = entry("key");
    assertThat(entry("endpoint")).isEqualTo(cluster.resource().getStatus().endpoint());
    String version = write(first, "retried", "old").ok().path("hlc").asText();

    var following = new KeyLoad(gateways, () -> entry("key"));
    try (following) {
      // Like a Pod with the key in a variable, these clients never read the Secret again.
      var stale = new KeyLoad(gateways, () -> first);
      try (stale) {
        following.awaitRounds();
        rotate(1);
        following.awaitRounds();
        stale.awaitRounds();
      }
      assertThat(stale.failures()).isEmpty();
      rotate(2);
      following.awaitRounds();
    }
    assertThat(following.failures()).isEmpty();

    String last = entry("key");
    assertThat(key().get().getStatus().id()).isEqualTo(id);
    assertThat(write(last, "retried", "old").ok().path("hlc").asText())
        .as("a retry with the new text finds its first outcome")
        .isEqualTo(version);
    awaitAtEachGateway("the text of two rotations ago is refused", first, 401);

    key().delete();
    await("the resource and its Secret are gone", () -> key().get() == null && secret() == null);
    awaitAtEachGateway("the key is revoked", last, 401);
  }

  private void rotate(int serial) {
    String before = entry("key");
    String patch = "{\"spec\":{\"rotationSerial\":%d}}".formatted(serial);
    key().patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    await("rotation " + serial, () -> !entry("key").equals(before));
  }

  @Test
  void aPodWithoutAStoredSecretReadsAndWrites() throws Exception {
    write(cluster.key(), "for-the-job", "new").ok();
    create("ServiceAccount");
    String token = token("indexer", "--audience=vecraft");
    awaitAtEachGateway("an account without grants is refused", token, 403);
    create("AccessPolicy");
    Resource<AccessPolicy> policy =
        client.resources(AccessPolicy.class).inNamespace(NAMESPACE).withName("indexer");
    await("the policy", () -> policy.get().getStatus().conditions().getFirst().holds());
    awaitAtEachGateway("the account has its grants", token, 200);

    Job job = (Job) create("Job");
    assertThat(client.getKubernetesSerialization().asJson(job))
        .doesNotContainIgnoringCase("secret");
    await("the Job", () -> client.resource(job).get().getStatus().getSucceeded() != null);
    assertThat(node.exec("kubectl", "-n", NAMESPACE, "logs", "job/indexer", "-c", "read"))
        .contains("for-the-job");
    await(
        "the record is changed",
        () -> {
          JsonNode record = get(gateways.getFirst(), cluster.key(), "/vectors/for-the-job").body();
          return record.at("/metadata/category").asText().equals("seen");
        });

    awaitAtEachGateway("a token for the API server is refused", token("indexer"), 401);
    String other = token("default", "--audience=vecraft");
    awaitAtEachGateway("another account is refused", other, 403);
    policy.delete();
    await("the policy is gone", () -> policy.get() == null);
    awaitAtEachGateway("its grants are gone", token, 403);
  }

  /** Creates the object of a kind that the example has. */
  private HasMetadata create(String kind) throws IOException {
    String example =
        Files.readString(OneNode.CHARTS.resolve("examples/access.yaml"))
            .replace("k8s:default/", "k8s:" + NAMESPACE + "/");
    HasMetadata object =
        client
            .load(new ByteArrayInputStream(example.getBytes(StandardCharsets.UTF_8)))
            .items()
            .stream()
            .filter(item -> item.getKind().equals(kind))
            .findFirst()
            .orElseThrow();
    object.getMetadata().setNamespace(NAMESPACE);
    client.resource(object).create();
    return object;
  }

  private String token(String account, String... options) throws Exception {
    var command = new ArrayList<>(List.of("kubectl", "-n", NAMESPACE, "create", "token", account));
    command.addAll(List.of(options));
    String token = node.exec(command.toArray(String[]::new)).strip();
    assertThat(token).matches("[\\w-]+\\.[\\w-]+\\.[\\w-]+");
    return token;
  }

  private Resource<ApiKey> key() {
    return client.resources(ApiKey.class).inNamespace(NAMESPACE).withName(KEY);
  }

  private Secret secret() {
    return client.secrets().inNamespace(NAMESPACE).withName(KEY).get();
  }

  private String entry(String name) {
    return new String(
        Base64.getDecoder().decode(secret().getData().get(name)), StandardCharsets.UTF_8);
  }

  /** Writes a record, with its id as the id of the request. */
  private Rest.Reply write(String key, String id, String category) throws IOException {
    String body =
        "{\"vectors\":[{\"id\":\"%s\",\"vector\":[1,0,0],\"metadata\":{\"category\":\"%s\"}}]}"
            .formatted(id, category);
    try (var rest = new Rest(gateways.getLast(), Optional.of(key))) {
      return rest.send("POST", COLLECTION + "/vectors", id, body);
    }
  }

  private static Rest.Reply get(URI gateway, String key, String path) throws IOException {
    try (var rest = new Rest(gateway, Optional.of(key))) {
      return rest.get(COLLECTION + path);
    }
  }

  private void awaitAtEachGateway(String what, String key, int status) {
    for (URI gateway : gateways) {
      await(what, () -> get(gateway, key, "").status() == status);
    }
  }

  @Override
  public String tell() throws Exception {
    return node.exec("kubectl", "-n", NAMESPACE, "get", "all,events", "-o", "wide")
        + node.exec("kubectl", "-n", NAMESPACE, "get", "vc,vkey,vpolicy", "-o", "yaml")
        + node.exec("kubectl", "-n", NAMESPACE, "logs", "deploy/small-gateway", "--tail=60")
        + node.exec("kubectl", "-n", NAMESPACE, "logs", "job/indexer", "--all-containers")
        + node.exec(
            "kubectl", "-n", "vecraft-system", "logs", "deploy/vecraft-operator", "--tail=200");
  }

  @AfterAll
  void remove() throws IOException {
    for (LocalPortForward forward : forwards) {
      forward.close();
    }
    client.namespaces().withName(NAMESPACE).delete();
  }
}
