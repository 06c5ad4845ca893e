package io.vecraft.operator.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.cluster.FakeKubernetes;
import io.vecraft.operator.status.GuardedPasses;
import io.vecraft.operator.status.Shutdown;
import io.vecraft.operator.status.StalledResources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Renames and deletions of a resource, with an API server and a gateway that has one collection.
 */
class CollectionReconcilerTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Instant DELETED = Instant.parse("2026-12-06T03:00:00Z");
  private static final String RENAMED = ", name: documents, adopt: true";

  private final FakeKubernetes kubernetes = new FakeKubernetes();
  private final HttpServer gateway =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Collection old = resource("documents", ", deletionPolicy: Delete");

  // Both are guarded by this.
  private final ObjectNode description = JSON.createObjectNode();
  private final List<String> writes = new ArrayList<>();

  CollectionReconcilerTest() throws IOException {
    var creation =
        (CollectionPlan.Create) CollectionPlan.of(old.getSpec(), "shared", Optional.empty());
    description.setAll((ObjectNode) creation.definition());
    description.put("owner", "kubernetes/data/documents");
    description.set("shard_states", JSON.readTree("[{\"replicas\": [{}]}]"));
    gateway.createContext("/v1/collections/documents", this::handle);
    gateway.start();
    cluster("");
    kubernetes.put(
        "/api/v1/namespaces/data/secrets/first",
        "{\"kind\": \"Secret\", \"apiVersion\": \"v1\", \"data\": {\"key\": \"a2V5\"}}");
  }

  @AfterEach
  void close() {
    kubernetes.close();
    gateway.stop(0);
  }

  private void cluster(String more) throws IOException {
    kubernetes.put(
        "/apis/vecraft.io/v1alpha1/namespaces/data/vecraftclusters/main",
        """
        {"apiVersion": "vecraft.io/v1alpha1", "kind": "VecraftCluster",
         "metadata": {"name": "main", "namespace": "data"}, "spec": {"image": "vecraft:1"%s},
         "status": {"endpoint": "http://127.0.0.1:%d", "bootstrapKeySecret": "first"}}
        """
            .formatted(more, gateway.getAddress().getPort()));
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    if (!method.equals("GET")) {
      writes.add(method);
    }
    if (JSON.readTree(exchange.getRequestBody().readAllBytes()) instanceof ObjectNode change) {
      description.setAll(change);
    }
    byte[] bytes = JSON.writeValueAsBytes(description);
    exchange.sendResponseHeaders(200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private synchronized List<String> writes() {
    return List.copyOf(writes);
  }

  private synchronized String owner() {
    return description.path("owner").asText();
  }

  private static Collection resource(String name, String more) {
    return new KubernetesSerialization()
        .unmarshal(
            """
            apiVersion: vecraft.io/v1alpha1
            kind: Collection
            metadata: {name: %s, namespace: data, generation: 1}
            spec: {cluster: main, vector: {dimension: 3}%s}
            """
                .formatted(name, more),
            Collection.class);
  }

  private static Reconciler<Collection> reconciler(int secondsAfterDeletion) {
    var clock = Clock.fixed(DELETED.plusSeconds(secondsAfterDeletion), ZoneOffset.UTC);
    var shutdown = new Shutdown();
    return GuardedPasses.of(
        new CollectionReconciler(clock, shutdown), clock, shutdown, new StalledResources());
  }

  @SuppressWarnings("unchecked")
  private DeleteControl deleteOld(int secondsLater, Collection... others) throws Exception {
    old.getMetadata().setDeletionTimestamp(DELETED.toString());
    return ((Cleaner<Collection>) reconciler(secondsLater))
        .cleanup(old, kubernetes.context(List.of(others)));
  }

  /** A pass over a resource, which has the resulting status then. */
  private UpdateControl<Collection> pass(Collection one, Collection... others) throws Exception {
    UpdateControl<Collection> control =
        reconciler(0).reconcile(one, kubernetes.context(List.of(others)));
    control.getResource().ifPresent(changed -> one.setStatus(changed.getStatus()));
    return control;
  }

  private static ConditionState ready(Collection one) {
    return one.getStatus().condition("Ready").orElseThrow();
  }

  @Test
  void aRenameThatPrunesFirstKeepsTheCollection() throws Exception {
    DeleteControl first = deleteOld(1);
    assertThat(writes()).isEmpty();
    assertThat(first.isRemoveFinalizer()).isFalse();
    assertThat(first.getScheduleDelay()).isPresent();

    Collection renamed = resource("texts", RENAMED);
    assertThat(deleteOld(6, renamed).isRemoveFinalizer()).isTrue();
    pass(renamed);

    assertThat(owner()).isEqualTo("kubernetes/data/texts");
    assertThat(writes()).doesNotContain("DELETE");
  }

  /** With PruneLast, Argo CD deletes the old resource only once the new one is healthy. */
  @Test
  void aRenameThatPrunesLastIsHealthyBeforeThePrune() throws Exception {
    Collection renamed = resource("texts", RENAMED);

    assertThat(pass(renamed, old).getScheduleDelay()).isPresent();
    assertThat(ready(renamed).holds()).isTrue();
    assertThat(renamed.getStatus().conditions())
        .extracting(ConditionState::type)
        .doesNotContain("Stalled", "Reconciling");
    assertThat(writes()).isEmpty();

    assertThat(deleteOld(0, renamed).isRemoveFinalizer()).isTrue();
    assertThat(pass(renamed).getScheduleDelay()).isEmpty();
    assertThat(owner()).isEqualTo("kubernetes/data/texts");
    assertThat(writes()).doesNotContain("DELETE");
  }

  @ParameterizedTest
  @ValueSource(strings = {", name: documents", RENAMED + ", schema: {year: integer}"})
  void anotherResourceDoesNotChangeTheCollectionOfALivingOne(String spec) throws Exception {
    Collection other = resource("texts", spec);

    pass(other, old);

    assertThat(ready(other).reason()).isEqualTo("Owned");
    assertThat(writes()).isEmpty();
  }

  @Test
  void aCollectionWithoutASuccessorIsDroppedAfterTheWait() throws Exception {
    assertThat(deleteOld(30).isRemoveFinalizer()).isTrue();
    assertThat(writes()).containsExactly("DELETE");
  }

  @Test
  void withoutItsClusterAResourceDoesNotWait() throws Exception {
    kubernetes.remove("/vecraftclusters/");

    assertThat(deleteOld(0).isRemoveFinalizer()).isTrue();
  }

  @Test
  void aTerminatingNamespaceDropsNothing() throws Exception {
    kubernetes.refuseCreations(403, "NamespaceTerminating");

    assertThat(deleteOld(60).isRemoveFinalizer()).isTrue();
    assertThat(writes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 500, 503})
  void nothingIsDroppedWhileTheStateOfTheNamespaceIsUnknown(int code) {
    kubernetes.refuseCreations(code, "Overloaded");

    assertThatThrownBy(() -> deleteOld(60)).isInstanceOf(KubernetesClientException.class);
    assertThat(writes()).isEmpty();
  }

  @Test
  void aQuotaIsNotTakenForATerminatingNamespace() throws Exception {
    kubernetes.refuseCreations(403, "QuotaExceeded");

    assertThat(deleteOld(60).isRemoveFinalizer()).isTrue();
    assertThat(writes()).containsExactly("DELETE");
  }

  @Test
  void aResourceThatChangesWhileItsClusterIsStoppedSaysSo() throws Exception {
    pass(old);
    cluster(", \"stopped\": true");
    assertThat(pass(old).isNoUpdate()).isTrue();
    assertThat(ready(old).holds()).isTrue();

    old.getMetadata().setGeneration(2L);
    pass(old);
    assertThat(ready(old).holds()).isFalse();
    assertThat(ready(old).reason()).isEqualTo("Stopped");
    assertThat(pass(old).isNoUpdate()).isTrue();

    cluster("");
    pass(old);
    assertThat(ready(old).holds()).isTrue();
  }
}
