package io.vecraft.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.cluster.secrets.ClusterSecrets;
import io.vecraft.operator.control.ControllerSupervisors;
import io.vecraft.operator.etcd.FakeMembers;
import io.vecraft.operator.pki.Pem;
import io.vecraft.operator.status.Shutdown;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole passes against an API server without controllers. */
class ClusterReconcilerTest {
  private final FakeKubernetes kubernetes = new FakeKubernetes();
  private final FakeMembers etcd = new FakeMembers("main-etcd-", 3);
  private final Shutdown shutdown = new Shutdown();
  private final ClusterReconciler reconciler =
      new ClusterReconciler(
          "cluster.local",
          Clock.systemUTC(),
          shutdown,
          ControllerSupervisors.in("test"),
          Optional.empty(),
          (endpoints, identity) -> etcd);

  ClusterReconcilerTest() throws IOException {}

  @AfterEach
  void close() {
    kubernetes.close();
  }

  private static VecraftCluster cluster(String more) {
    return new KubernetesSerialization()
        .unmarshal(
            """
            apiVersion: vecraft.io/v1alpha1
            kind: VecraftCluster
            metadata: {name: main, namespace: data, uid: u1, generation: 1}
            spec: {image: "vecraft:1"%s}
            """
                .formatted(more),
            VecraftCluster.class);
  }

  private UpdateControl<VecraftCluster> pass(VecraftCluster cluster) {
    return reconciler.reconcile(cluster, kubernetes.context());
  }

  @Test
  void aPassCreatesWhatIsMissingAndReportsIt() {
    assertThat(pass(cluster("")).isPatchStatus()).isTrue();
    assertThat(kubernetes.find("/statefulsets/")).hasSize(3);
    assertThat(kubernetes.find("/deployments/")).hasSize(3);
    assertThat(kubernetes.find("/secrets/main-bootstrap-key")).hasSize(1);
  }

  @Test
  void anUnchangedClusterIsNotWritten() {
    pass(cluster(""));
    int before = kubernetes.writes().size();
    pass(cluster(""));
    assertThat(kubernetes.writes().subList(before, kubernetes.writes().size())).isEmpty();
  }

  @Test
  void thePassThatChangesAWorkloadDoesNotReportItReady() throws IOException {
    pass(cluster(""));
    String path = "/apis/apps/v1/namespaces/data/deployments/main-gateway";
    var gateway = (ObjectNode) kubernetes.find(path).getFirst();
    int pods = gateway.at("/spec/replicas").asInt();
    gateway.withObject("/metadata").put("generation", 1);
    gateway
        .putObject("status")
        .put("observedGeneration", 1)
        .put("replicas", pods)
        .put("readyReplicas", pods)
        .put("updatedReplicas", pods);
    kubernetes.put(path, gateway.toString());
    Context<VecraftCluster> cache = kubernetes.stillContext();
    assertThat(gatewayReason(reconciler.reconcile(cluster(""), cache))).isEqualTo("Ready");

    VecraftCluster changed = cluster(", gateway: {tls: {}}");
    assertThat(gatewayReason(reconciler.reconcile(changed, cache))).isEqualTo("Changing");
  }

  private static String gatewayReason(UpdateControl<VecraftCluster> control) {
    return control
        .getResource()
        .orElseThrow()
        .getStatus()
        .condition("GatewayReady")
        .orElseThrow()
        .reason();
  }

  private static final String JOURNAL = "/apis/apps/v1/namespaces/data/statefulsets/main-journal";

  private String variables(String workload) {
    return kubernetes
        .find(workload)
        .getFirst()
        .at("/spec/template/spec/containers/0/env")
        .toString();
  }

  @Test
  void processesOfANewClusterRequireRolesInCertificates() {
    pass(cluster(""));
    for (String workload :
        List.of(JOURNAL, "/statefulsets/main-storage", "/deployments/main-gateway")) {
      assertThat(variables(workload)).contains("VECRAFT_REQUIRE_CERTIFICATE_ROLES");
    }
    assertThat(variables(ETCD)).doesNotContain("VECRAFT_REQUIRE_CERTIFICATE_ROLES");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3_600})
  void onlyTheGatewaysGetTheIntervalOfErasures(int seconds) {
    pass(cluster(", erasureIntervalSeconds: " + seconds));
    var gateway = kubernetes.find("/deployments/main-gateway").getFirst();
    assertThat(gateway.at("/spec/template/spec/containers/0/args").toString())
        .contains("\"--erasure-interval-s=" + seconds + "\"");
    assertThat(workloads()).containsOnlyOnce("--erasure-interval-s");
  }

  /** An earlier release does not know the option. */
  @Test
  void noProcessGetsAnIntervalOfErasuresByDefault() {
    pass(cluster(""));
    assertThat(workloads()).contains("main-gateway").doesNotContain("--erasure-interval-s");
  }

  private String workloads() {
    return List.of(kubernetes.find("/deployments/"), kubernetes.find("/statefulsets/")).toString();
  }

  @Test
  void theKeysOfBothArchivesAreMountedAsFiles() {
    pass(
        cluster(
            ", archive: {url: 's3://b/new', keySecret: k1}, restore: {url: 's3://b/old', keySecret: k2}"));
    var pod = kubernetes.find(JOURNAL).getFirst().at("/spec/template/spec");
    assertThat(pod.at("/containers/0/args").toString())
        .contains(
            "--archive-key-file=/etc/vecraft/archive-key/keys",
            "--restore-key-file=/etc/vecraft/restore-key/keys");
    assertThat(pod.findValuesAsText("mountPath"))
        .contains("/etc/vecraft/archive-key", "/etc/vecraft/restore-key");
    assertThat(pod.findValuesAsText("secretName")).contains("k1", "k2");
  }

  @Test
  void aRestoreWithoutASecretUsesTheServiceAccountOfTheArchive() {
    pass(
        cluster(
            ", archive: {url: 's3://b/new', serviceAccount: backup}, restore: {url: 's3://b/old'}"));
    var pod = kubernetes.find(JOURNAL).getFirst().at("/spec/template/spec");
    assertThat(pod.path("serviceAccountName").asText()).isEqualTo("backup");
    assertThat(pod.at("/containers/0/args").toString())
        .contains("--restore-from=s3://b/old")
        .doesNotContain("--restore-credentials", "--archive-credentials");
  }

  @Test
  void processesOfAnEarlierReleaseGetTheirRolesFirst() throws IOException {
    kubernetes.put(
        JOURNAL,
        """
        {"kind": "StatefulSet", "apiVersion": "apps/v1",
         "metadata": {"name": "main-journal", "namespace": "data", "generation": 1,
                      "labels": {"app.kubernetes.io/component": "journal",
                                 "app.kubernetes.io/managed-by": "vecraft-operator", "app.kubernetes.io/instance": "main"}},
         "spec": {"replicas": 3, "template": {"spec": {"containers": []}},
                  "volumeClaimTemplates": []}}
        """);
    pass(cluster(""));
    assertThat(kubernetes.find("/secrets/main-journal-certificate")).hasSize(1);
    assertThat(variables(JOURNAL)).contains("POD_NAME").doesNotContain("CERTIFICATE_ROLES");
  }

  @Test
  void clientsReadTheAuthorityOfTheGatewaysWithoutTheirKey() {
    pass(cluster(", gateway: {tls: {}}"));
    var published = kubernetes.find("/configmaps/main-gateway-ca").getFirst().path("data");
    Secret secret = kubernetes.client().secrets().withName("main-gateway-public").get();
    assertThat(published.size()).isEqualTo(1);
    assertThat(published.path("ca.crt").asText())
        .startsWith("-----BEGIN CERTIFICATE-----")
        .isEqualTo(ClusterSecrets.text(secret, "ca.crt"));
  }

  @Test
  void anAuthorityOfAnEarlierReleaseGetsItsKeyIdentifierAndRestartsNothing() throws Exception {
    VecraftCluster cluster = cluster(", gateway: {tls: {}}");
    pass(cluster);
    X509Certificate made = certificate("main-authority", "tls.crt");
    assertThat(made.getExtensionValue(Extension.subjectKeyIdentifier.getId())).isNotNull();
    Secret secret = kubernetes.client().secrets().withName("main-authority").get();
    var signer =
        new JcaContentSignerBuilder("SHA256withECDSA")
            .build(Pem.key(ClusterSecrets.text(secret, "tls.key")));
    X509Certificate earlier =
        new JcaX509CertificateConverter()
            .getCertificate(
                new JcaX509v3CertificateBuilder(made)
                    .removeExtension(Extension.subjectKeyIdentifier)
                    .build(signer));
    ((ObjectNode) kubernetes.find("/secrets/main-authority").getFirst().path("data"))
        .put("tls.crt", Base64.getEncoder().encodeToString(Pem.of(earlier).getBytes(UTF_8)));
    X509Certificate issuedBefore = certificate("main-gateway-public", "tls.crt");
    int before = kubernetes.writes().size();

    pass(cluster);

    X509Certificate published = certificate("main-gateway-public", "ca.crt");
    assertThat(published).isEqualTo(certificate("main-authority", "tls.crt"));
    assertThat(published.getTBSCertificate()).isEqualTo(made.getTBSCertificate());
    assertTrusts(published, issuedBefore);
    assertTrusts(earlier, certificate("main-gateway-public", "tls.crt"));
    assertThat(kubernetes.writes().subList(before, kubernetes.writes().size()))
        .noneMatch(write -> write.contains("/apis/apps/"));
    before = kubernetes.writes().size();
    pass(cluster);
    assertThat(kubernetes.writes()).hasSize(before);
  }

  private X509Certificate certificate(String secret, String entry) {
    return Pem.certificate(
        ClusterSecrets.text(kubernetes.client().secrets().withName(secret).get(), entry));
  }

  private static void assertTrusts(X509Certificate authority, X509Certificate shown)
      throws GeneralSecurityException {
    var trusted = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
    trusted.setRevocationEnabled(false);
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(List.of(shown)), trusted);
  }

  private String owners(String secret) {
    return kubernetes
        .find("/secrets/" + secret)
        .getFirst()
        .at("/metadata/ownerReferences/0/uid")
        .asText();
  }

  @Test
  void theAuthorityAndTheFirstKeyOutliveAClusterWhoseDataIsRetained() {
    pass(cluster(""));
    assertThat(owners("main-authority")).isEmpty();
    assertThat(owners("main-bootstrap-key")).isEmpty();
    assertThat(owners("main-etcd-certificate")).isEqualTo("u1");
    pass(cluster(", deletionPolicy: Delete"));
    assertThat(owners("main-authority")).isEqualTo("u1");
    assertThat(owners("main-bootstrap-key")).isEqualTo("u1");
    pass(cluster(""));
    assertThat(owners("main-bootstrap-key")).isEmpty();
  }

  @Test
  void aClaimWithoutAVolumeDoesNotBlockTheGrowthOfOthers() throws IOException {
    pass(cluster(""));
    String claims = "/api/v1/namespaces/data/persistentvolumeclaims/data-main-storage-";
    for (int i = 0; i < 2; i++) {
      kubernetes.put(
          claims + i,
          """
          {"kind": "PersistentVolumeClaim", "apiVersion": "v1",
           "metadata": {"name": "data-main-storage-%d", "namespace": "data"},
           "spec": {"resources": {"requests": {"storage": "10Gi"}}}, "status": {"phase": "%s"}}
          """
              .formatted(i, i == 0 ? "Bound" : "Pending"));
    }
    int before = kubernetes.writes().size();
    pass(cluster(", storage: {volume: {size: 20Gi}}"));
    assertThat(kubernetes.writes().subList(before, kubernetes.writes().size()))
        .containsSubsequence(
            "PATCH " + claims + "0",
            "DELETE /apis/apps/v1/namespaces/data/statefulsets/main-storage",
            "DELETE " + claims + "1")
        .doesNotContain("PATCH " + claims + "1");
  }

  @Test
  void theConditionNamesWhyKubernetesCreatesNoPods() throws IOException {
    kubernetes.put(
        "/apis/apps/v1/namespaces/data/statefulsets/main-journal",
        """
        {"kind": "StatefulSet", "apiVersion": "apps/v1",
         "metadata": {"name": "main-journal", "namespace": "data", "generation": 1,
                      "labels": {"app.kubernetes.io/managed-by": "vecraft-operator", "app.kubernetes.io/instance": "main"}},
         "spec": {"replicas": 3, "template": {"spec": {"containers": []}},
                  "volumeClaimTemplates": []},
         "status": {"observedGeneration": 1, "replicas": 0}}
        """);
    kubernetes.put(
        "/apis/events.k8s.io/v1/namespaces/data/events/e",
        """
        {"kind": "Event", "apiVersion": "events.k8s.io/v1", "metadata": {"name": "e"},
         "reason": "FailedCreate", "note": "pods \\"main-journal-0\\" is forbidden: exceeded quota"}
        """);
    VecraftCluster cluster = cluster("");
    assertThat(ready(pass(cluster)))
        .isEqualTo(
            "Kubernetes refuses Pods of main-journal: pods \"main-journal-0\" is forbidden:"
                + " exceeded quota");
    assertThat(kubernetes.find("/events/").toString()).contains("PodNotCreated", "Warning");
  }

  private static final String ETCD = "/apis/apps/v1/namespaces/data/statefulsets/main-etcd";

  /** What Kubernetes would report: some members are ready, the others have this error. */
  private void membersReport(String error, int ready) throws IOException {
    StatefulSet set = kubernetes.client().apps().statefulSets().withName("main-etcd").get();
    set.getMetadata().setGeneration(1L);
    set.setStatus(
        new StatefulSetStatusBuilder().withObservedGeneration(1L).withReadyReplicas(ready).build());
    kubernetes.put(ETCD, kubernetes.client().getKubernetesSerialization().asJson(set));
    for (int i = 0; i < 3; i++) {
      Pod pod =
          new PodBuilder()
              .withNewMetadata()
              .withName("main-etcd-" + i)
              .withNamespace("data")
              .withAnnotations(set.getSpec().getTemplate().getMetadata().getAnnotations())
              .endMetadata()
              .withSpec(set.getSpec().getTemplate().getSpec())
              .withNewStatus()
              .addNewCondition()
              .withType("Ready")
              .withStatus(i < ready ? "True" : "False")
              .endCondition()
              .addNewContainerStatus()
              .withName("etcd")
              .withRestartCount(3)
              .withNewState()
              .withNewWaiting()
              .withReason("CrashLoopBackOff")
              .endWaiting()
              .endState()
              .withNewLastState()
              .withNewTerminated()
              .withMessage(error)
              .endTerminated()
              .endLastState()
              .endContainerStatus()
              .endStatus()
              .build();
      kubernetes.put(
          "/api/v1/namespaces/data/pods/main-etcd-" + i,
          kubernetes.client().getKubernetesSerialization().asJson(pod));
    }
  }

  /** The members that may start without data, as etcd's containers read it. */
  private String listed() {
    return kubernetes
        .find("/configmaps/main-etcd-start")
        .getFirst()
        .at("/data/ETCD_INITIAL_CLUSTER")
        .asText()
        .replaceAll("=[^,]*", "");
  }

  private void allMembersAreReady() throws IOException {
    membersReport("", 3);
  }

  @Test
  void anEtcdMemberThatHasLostItsDataIsReplaced() throws IOException {
    pass(cluster(""));
    assertThat(listed()).isEqualTo("main-etcd-0,main-etcd-1,main-etcd-2");
    allMembersAreReady();
    pass(cluster(""));
    assertThat(listed()).isEqualTo("not-main-etcd-0,not-main-etcd-1,not-main-etcd-2");

    membersReport("couldn't find local name \"main-etcd-2\" in the initial cluster", 2);
    assertThat(ready(pass(cluster("")))).startsWith("main-etcd-2 has lost its data");
    assertThat(listed()).isEqualTo("not-main-etcd-0,not-main-etcd-1,main-etcd-2");
    assertThat(etcd.calls)
        .containsExactly(
            "remove 2", "add https://main-etcd-2.main-etcd.data.svc.cluster.local:2380");
    assertThat(kubernetes.find("/events/").toString()).contains("EtcdMemberReplaced");

    allMembersAreReady();
    pass(cluster(""));
    assertThat(listed()).isEqualTo("not-main-etcd-0,not-main-etcd-1,not-main-etcd-2");
  }

  /** In a cluster of an earlier release, members without data may have started until now. */
  @Test
  void anEmptyMemberIsRefusedBeforeItIsReplaced() throws IOException {
    pass(cluster(""));
    membersReport("discovery failed: member 7f has already been bootstrapped", 2);
    assertThat(ready(pass(cluster("")))).startsWith("main-etcd-2 has lost its data");
    assertThat(listed()).isEqualTo("not-main-etcd-0,not-main-etcd-1,not-main-etcd-2");
    assertThat(etcd.calls).isEmpty();
  }

  /** The remedy for an etcd that has lost its majority. */
  @Test
  void anEtcdThatWasDeletedIsCreatedAgain() throws IOException {
    pass(cluster(""));
    allMembersAreReady();
    pass(cluster(""));
    kubernetes.client().apps().statefulSets().withName("main-etcd").delete();
    for (int i = 0; i < 3; i++) {
      kubernetes.client().pods().withName("main-etcd-" + i).delete();
    }
    pass(cluster(""));
    assertThat(listed()).isEqualTo("main-etcd-0,main-etcd-1,main-etcd-2");
  }

  private static String ready(UpdateControl<VecraftCluster> control) {
    return control
        .getResource()
        .orElseThrow()
        .getStatus()
        .condition("Ready")
        .orElseThrow()
        .message();
  }

  /** Its caches are empty then, which looks like a cluster without Pods. */
  @Test
  void anOperatorThatStopsWritesNothing() {
    shutdown.begin();
    UpdateControl<VecraftCluster> control = pass(cluster(""));
    assertThat(control.isNoUpdate()).isTrue();
    assertThat(kubernetes.writes()).isEmpty();
  }

  @Test
  void foreignObjectsOfEveryKindAreLeftAlone() throws IOException {
    pass(cluster(""));
    List<String> paths =
        kubernetes.writes().stream()
            .filter(write -> write.matches("PATCH .*/main-(gateway|storage)(-certificate)?"))
            .map(write -> write.substring("PATCH ".length()))
            .distinct()
            .toList();
    assertThat(paths).hasSizeGreaterThan(5);
    for (String path : paths) {
      JsonNode own = kubernetes.find(path).getFirst();
      kubernetes.remove(path);
      // The operator's caches have only objects with its labels.
      Context<VecraftCluster> cache = kubernetes.stillContext();
      ObjectNode foreign = own.<ObjectNode>deepCopy().without("data");
      foreign.withObject("/metadata").retain("name", "namespace");
      kubernetes.put(path, foreign.toString());
      ClusterStatus status =
          reconciler.reconcile(cluster(""), cache).getResource().orElseThrow().getStatus();
      assertThat(kubernetes.find(path).getFirst()).as(path).isEqualTo(foreign);
      assertThat(status.condition("Stalled").map(ConditionState::reason))
          .as(path)
          .contains("Conflict");
      kubernetes.put(path, own.toString());
    }
  }

  @Test
  void aVolumeCountsWithItsCapacityAndItsEarlierSizeIsAccepted() throws IOException {
    VecraftCluster larger = cluster(", storage: {volume: {size: 20Gi}}");
    pass(larger);
    kubernetes.put(
        "/api/v1/namespaces/data/persistentvolumeclaims/data-main-storage-0",
        """
        {"kind": "PersistentVolumeClaim", "apiVersion": "v1", "metadata": {"name": "data-main-storage-0"},
         "spec": {"resources": {"requests": {"storage": "20Gi"}}},
         "status": {"phase": "Bound", "capacity": {"storage": "10Gi"}}}
        """);
    assertThat(
            pass(larger)
                .getResource()
                .orElseThrow()
                .getStatus()
                .condition("VolumesReady")
                .orElseThrow()
                .message())
        .contains("has 10Gi");
    ClusterStatus reverted =
        pass(cluster(", storage: {volume: {size: 10Gi}}")).getResource().orElseThrow().getStatus();
    assertThat(reverted.conditions())
        .extracting(ConditionState::reason)
        .contains("CannotShrink")
        .doesNotContain("Failed", "Resizing");
  }
}
