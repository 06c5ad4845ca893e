package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.snapshot.VecraftSnapshot;
import io.vecraft.crd.snapshot.VecraftSnapshotSchedule;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The example cluster archives its journal in S3, is deleted with its volumes, and is created again
 * with the data of a snapshot. The resource of its collection stays, and is Ready again. The
 * credentials of the archive are wrong at first, and later a full backup heals a gap in it.
 */
@Tag("kubernetes")
@ExtendWith(OneNode.Given.class)
@Tag("last_tier")
class RestoredClusterTest {
  private static final String NAMESPACE = "restored";
  private static final String VECTORS = "/v1/collections/documents/vectors";
  private static final String URL = ObjectStorePod.url("small");
  private static final String PLACE =
      "{\"url\": \"%s\", \"credentialsSecret\": \"archive\", \"keySecret\": \"archive-keys\"}"
          .formatted(URL);

  private final OneNode node;
  private final KubernetesClient client;

  RestoredClusterTest(OneNode node) {
    this.node = node;
    this.client = node.client();
  }

  @Test
  void aDeletedClusterReturnsWithItsData() throws Exception {
    try {
      ObjectStorePod.start(node);
      node.installOperator();
      client
          .resource(
              new NamespaceBuilder().withNewMetadata().withName(NAMESPACE).endMetadata().build())
          .create();
      client.resource(credentials("wrong")).create();
      client
          .resource(
              new SecretBuilder()
                  .withNewMetadata()
                  .withName("archive-keys")
                  .withNamespace(NAMESPACE)
                  .endMetadata()
                  .withStringData(Map.of("keys", "A".repeat(43) + "="))
                  .build())
          .create();

      apply("archive", PLACE, LostObjects::withShortJournal);
      String written;
      try (var gateway = gateway()) {
        written = write(gateway, "a");
        VecraftSnapshot before = snapshots();
        assertThat(Long.parseLong(before.getStatus().hlc())).isGreaterThan(Long.parseLong(written));
        write(gateway, "later");
      }
      await(
          "the archive is reported",
          () -> cluster().getStatus().condition("ArchiveReady").filter(c -> c.holds()).isPresent());
      try (var gateway = gateway()) {
        assertThat(gateway.post("/v1/archive/rekey", "").body().path("key").asText()).hasSize(16);
        String before = restoreCollection("before");
        assertThat(gateway.get(before + "a").status()).isEqualTo(200);
        assertThat(gateway.get(before + "later").status()).isEqualTo(404);

        new LostObjects(node, gateway).loseAndHeal("healed");
        String log = node.exec("kubectl", "-n", NAMESPACE, "logs", "small-journal-0");
        assertThat(log).contains("the archive has a full backup");
        String healed = restoreCollection("healed");
        assertThat(gateway.get(healed + "later").status()).isEqualTo(200);
        assertThat(gateway.get(healed + LostObjects.RECORD).status()).isEqualTo(200);
      }
      // The journal node uploads its last records before it ends.
      client.resource(cluster()).delete();
      await("the volumes are deleted", () -> claims() == 0 && pods() == 0);

      List<HasMetadata> restored =
          apply("restore", PLACE.replace("}", ", \"to\": \"before\"}"), example -> example);
      try (var gateway = gateway()) {
        await("the record", () -> gateway.get(VECTORS + "/a").status() == 200);
        assertThat(gateway.get(VECTORS + "/a").body().path("version").asText()).isEqualTo(written);
        assertThat(gateway.get(VECTORS + "/later").status()).isEqualTo(404);
        assertThat(write(gateway, "a")).as("a repeated request").isEqualTo(written);
        assertThat(Long.parseLong(write(gateway, "later"))).isGreaterThan(Long.parseLong(written));
      }
      client.resourceList(restored).delete();
      await("nothing is left", () -> claims() == 0 && pods() == 0);
    } catch (Throwable e) {
      System.out.println(node.exec("kubectl", "get", "all,events", "-A"));
      System.out.println(
          node.exec("kubectl", "-n", NAMESPACE, "logs", "small-journal-0", "--tail=100"));
      throw e;
    }
  }

  /** Writes a record, always under the same request id; returns its version. */
  private static String write(GatewayClient gateway, String id)
      throws IOException, InterruptedException {
    String body = "{\"vectors\":[{\"id\":\"%s\",\"vector\":[1,0,0]}]}".formatted(id);
    GatewayClient.Answer answer =
        gateway.send("POST", VECTORS, body, "X-Request-Id", "write-" + id);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer.body().path("hlc").asText();
  }

  /** Runs the example with a snapshot; returns the path of the copy's records. */
  private String restoreCollection(String snapshot) throws IOException {
    String copy = "documents-" + snapshot;
    String example =
        Files.readString(OneNode.CHARTS.resolve("examples/restore-collection.yaml"))
            .replace("s3://BUCKET/small?region=eu-west-1", URL)
            .replace("--to=latest", "--to=" + snapshot)
            .replace("documents-before", copy);
    assertThat(example).contains(URL, "--to=" + snapshot, copy);
    List<HasMetadata> job =
        client
            .load(new ByteArrayInputStream(example.getBytes(StandardCharsets.UTF_8)))
            .inNamespace(NAMESPACE)
            .serverSideApply();
    var jobs = client.batch().v1().jobs().inNamespace(NAMESPACE).withName("restore-collection");
    await("the collection is restored", () -> jobs.get().getStatus().getSucceeded() == 1);
    client.resourceList(job).withPropagationPolicy(DeletionPropagation.BACKGROUND).delete();
    await("the Job is gone", () -> jobs.get() == null);
    return "/v1/collections/" + copy + "/vectors/";
  }

  /**
   * Creates the snapshot "before", and a schedule that begins at once. Both fail until the Secret
   * is corrected.
   */
  private VecraftSnapshot snapshots() {
    String resources =
        """
        apiVersion: vecraft.io/v1alpha1
        kind: VecraftSnapshot
        metadata: {name: before}
        spec: {cluster: small, deletionPolicy: Delete}
        ---
        apiVersion: vecraft.io/v1alpha1
        kind: VecraftSnapshotSchedule
        metadata: {name: yearly}
        spec: {cluster: small, schedule: "0 3 1 1 *", immediate: true, keepFor: 1d}
        """;
    client
        .load(new ByteArrayInputStream(resources.getBytes(StandardCharsets.UTF_8)))
        .inNamespace(NAMESPACE)
        .serverSideApply();
    await(
        "the schedule reports the refused credentials",
        () -> late().message().contains("status 403"));
    String process = journalContainer();
    client.resource(credentials("vecraft-test-secret")).update();
    // The kubelet refreshes a mounted Secret when its Pod changes, else only every minute or so.
    journal()
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"metadata\": {\"annotations\": {\"test\": \"refresh\"}}}");
    var all = client.resources(VecraftSnapshot.class).inNamespace(NAMESPACE);
    await(
        "both snapshots are Ready",
        () ->
            all.list().getItems().stream()
                    .filter(s ->
                        s.getStatus().condition("Ready").filter(ConditionState::holds).isPresent())
                    .count()
                == 2);
    await("the schedule is on time", () -> late().reason().equals("OnTime"));
    assertThat(journalContainer()).as("healed without a restart").isEqualTo(process);
    return all.withName("before").get();
  }

  private static Secret credentials(String secret) {
    return new SecretBuilder()
        .withNewMetadata()
        .withName("archive")
        .withNamespace(NAMESPACE)
        .endMetadata()
        .withStringData(Map.of("accessKeyId", "vecraft-test", "secretAccessKey", secret))
        .build();
  }

  private ConditionState late() {
    var schedules = client.resources(VecraftSnapshotSchedule.class).inNamespace(NAMESPACE);
    return schedules.withName("yearly").get().getStatus().conditions().stream()
        .filter(condition -> condition.type().equals("Late"))
        .findFirst()
        .orElseThrow();
  }

  private PodResource journal() {
    return client.pods().inNamespace(NAMESPACE).withName("small-journal-0");
  }

  private String journalContainer() {
    return journal().get().getStatus().getContainerStatuses().getFirst().getContainerID();
  }

  /**
   * Applies the example with the archive in a field of the cluster, and waits until it is Ready.
   */
  private List<HasMetadata> apply(String field, String place, UnaryOperator<String> change)
      throws IOException {
    String example =
        change
            .apply(Files.readString(ExampleTest.SEPARATE))
            .replace(
                "  image: vecraft:dev\n", "  image: vecraft:dev\n  " + field + ": " + place + "\n");
    assertThat(example).contains(place);
    List<HasMetadata> applied =
        client
            .load(new ByteArrayInputStream(example.getBytes(StandardCharsets.UTF_8)))
            .inNamespace(NAMESPACE)
            .serverSideApply();
    await("the cluster is Ready", () -> isReady(cluster()));
    await("the collection is Ready", () -> isReady(collection()));
    return applied;
  }

  private VecraftCluster cluster() {
    return client.resources(VecraftCluster.class).inNamespace(NAMESPACE).withName("small").get();
  }

  private Collection collection() {
    return client.resources(Collection.class).inNamespace(NAMESPACE).withName("documents").get();
  }

  private static boolean isReady(VecraftCluster cluster) {
    return cluster.getStatus().condition("Ready").filter(c -> c.holds()).isPresent();
  }

  private static boolean isReady(Collection collection) {
    return collection.getStatus().conditions().stream()
        .anyMatch(c -> c.type().equals("Ready") && c.holds());
  }

  private GatewayClient gateway() throws IOException {
    Secret key = client.secrets().inNamespace(NAMESPACE).withName("small-bootstrap-key").get();
    return GatewayClient.http(
        ForwardedPorts.toService(client, NAMESPACE, "small-gateway", 8750), key);
  }

  private int claims() {
    return client.persistentVolumeClaims().inNamespace(NAMESPACE).list().getItems().size();
  }

  private int pods() {
    return client.pods().inNamespace(NAMESPACE).list().getItems().size();
  }
}
