package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.pods.Networks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Edits that cannot finish, and clusters that return from their claims. Clients write and read all
 * the time and retry, none gives up, and what they saw is strictly serializable.
 */
@Tag("kubernetes")
@Tag("last_tier")
@ExtendWith({OneNode.Given.class, TellWhy.class})
class EditedClusterTest implements TellWhy.Teller {
  private static final String FIRST = "main-journal-0";
  private static final String FIRST_CLAIM = "data-" + FIRST;
  private static final int SHARD_REPLICAS = 2;

  /** The clients outlast the time in which the cluster does not exist. */
  private static final Duration PATIENCE = Duration.ofMinutes(8);

  private final OneNode node;
  private String namespace;
  private LiveCluster cluster;
  private ClusterLoad load;

  EditedClusterTest(OneNode node) {
    this.node = node;
  }

  @BeforeEach
  void install() throws IOException {
    node.installOperator();
  }

  private static String manifest(String topology, int replicas) throws IOException {
    return Files.readString(Path.of("src/test/resources/faults/compact.yaml"))
        .replace("topology: Compact", "topology: " + topology)
        .replace("journal: {replicas: 1", "journal: {replicas: " + replicas)
        .replace("storage: {replicas: 2", "storage: {replicas: 1")
        .replace(
            "deletionPolicy: Delete",
            "deletionPolicy: Retain\n  etcd: {managed: {replicas: %d}}".formatted(replicas));
  }

  private void start(String name, String manifest) throws IOException {
    namespace = name;
    cluster = LiveCluster.applyYaml(node.client(), namespace, manifest);
    await("a port for clients", cluster::openNodePort);
    cluster.awaitSettled("the new cluster");
    load = ClusterLoad.start(List.of(node.endpoint()), cluster.key(), PATIENCE);
    load.awaitAnswers();
  }

  @Test
  void aGrowthWithoutRoomIsRevertedAndThenSucceeds() throws Exception {
    var room = new Room(node);
    room.offer(2);
    start("reverted", Room.takenIn(manifest("Compact", 1)));
    String founder = cluster.uid(FIRST);

    load.during(
        "the third Pod finds no room",
        () -> {
          room.growWithoutTheThirdPod(cluster);
          await("etcd refuses the second Pod", () -> cluster.etcdRestarts("main-journal-1") > 1);
          assertThat(kubectl("get pod main-journal-2")).contains("Pending");
          assertThat(members(FIRST, "journal")).hasSize(1);
        });
    load.during("the growth is reverted", () -> resize(1));
    assertThat(kubectl("get pvc -o name")).contains(FIRST_CLAIM).hasLineCount(1);
    assertThat(cluster.resource().getStatus().condition("Kept")).isEmpty();

    room.offer(3);
    load.during("the cluster grows", () -> resize(3));
    assertOneEtcdOfThree("journal");
    assertThat(cluster.uid(FIRST)).as("the first Pod has kept running").isEqualTo(founder);
    load.awaitReplicas("all replicas", SHARD_REPLICAS, Set.of());
    load.end(SHARD_REPLICAS);
  }

  /** Here the second Pod runs its journal node, which waits for the third. */
  @Test
  void aGrowthOfSeparateRolesIsRevertedAndThenSucceeds() throws Exception {
    var room = new Room(node);
    room.offer(2);
    start("reverted-separate", Room.takenIn(manifest("Separate", 1)));
    String founder = cluster.uid(FIRST);

    load.during(
        "the third Pod finds no room",
        () -> {
          room.growWithoutTheThirdPod(cluster);
          await("the second node waits", () -> cluster.log("main-journal-1").contains("is ready"));
          await("the budget protects the founder", () -> !mayEvict(FIRST));
          assertThat(mayEvict("main-journal-1")).as("a Pod that is not ready").isTrue();
        });
    load.during("the growth is reverted", () -> resize(1));
    assertThat(kubectl("get pvc -o name -l app.kubernetes.io/component=journal")).hasLineCount(1);
    assertThat(cluster.uid(FIRST)).as("the first Pod has kept running").isEqualTo(founder);

    room.offer(3);
    load.during("the journal grows", () -> resize(3));
    load.end(1);
  }

  @Test
  void oneRetainedPodReturnsWithThreeAndGetsANewEtcd() throws Exception {
    start("retained", manifest("Compact", 1));

    load.during("the cluster returns with three Pods", () -> applyAgain(manifest("Compact", 3)));
    List<String> grown = assertOneEtcdOfThree("journal");
    load.awaitReplicas("all replicas", SHARD_REPLICAS, Set.of());

    load.during("etcd loses its quorum and is recreated", this::recreateEtcd);
    assertThat(assertOneEtcdOfThree("journal")).isNotEqualTo(grown);
    load.awaitReplicas("all replicas", SHARD_REPLICAS, Set.of());
    load.end(SHARD_REPLICAS);
  }

  @Test
  void retainedSeparateRolesReturnWithThree() throws Exception {
    start("retained-separate", manifest("Separate", 1));

    load.during("the cluster returns with three", () -> applyAgain(manifest("Separate", 3)));

    assertOneEtcdOfThree("etcd");
    load.end(1);
  }

  @Test
  void aClaimWithoutAnnotationsReturnsWithItsRecordsOrIsRefused() throws Exception {
    start("bare-claim", manifest("Compact", 1));

    load.during("the claim returns as compact", () -> applyToBareClaim(manifest("Compact", 1)));
    cluster.awaitSettled("the compact cluster");
    load.during(
        "the claim is refused as separate, and then annotated",
        () -> {
          applyToBareClaim(manifest("Separate", 1));
          await("the refusal", () -> readyMessage().contains("vecraft.io/layout=compact"));
          checkTheModelOfABudgetForTwoSets();
          delete();
          kubectl("annotate --overwrite pvc " + FIRST_CLAIM + " vecraft.io/layout=compact");
          apply(manifest("Compact", 1));
          cluster.awaitSettled("the cluster with its annotation");
        });

    load.end(1);
    checkTheModelOfKubernetes();
  }

  /** The journal and storage have one Pod each at this point. */
  private void checkTheModelOfABudgetForTwoSets() throws Exception {
    var budget = Networks.budgetWithStorage(ClusterNames.of(cluster.resource(), "cluster.local"));
    budget.setMetadata(new ObjectMetaBuilder().withName("both").build());
    node.client().resource(budget).inNamespace(namespace).create();
    await(
        "the budget expects the Pods of both sets",
        () -> kubectl("get pdb both -o jsonpath={.status.expectedPods}").strip().equals("2"));
    kubectl("delete pdb both");
  }

  /** The simulation of the operator gives its model these rules. The check ends the cluster. */
  private void checkTheModelOfKubernetes() throws Exception {
    cluster.change(spec -> ((ObjectNode) spec).put("paused", true));
    await("the pause", () -> cluster.condition("Paused", "Asked").isPresent());
    String pod = cluster.uid(FIRST);
    String patch = "patch sts main-journal --type=merge -p ";
    assertThat(kubectl(patch + "'{\"spec\":{\"volumeClaimTemplates\":[]}}'")).contains("forbidden");
    assertThat(kubectl(patch + "'{\"metadata\":{\"resourceVersion\":\"1\"}}'"))
        .contains("the object has been modified");

    kubectl("rollout restart sts main-journal");
    var set = node.client().apps().statefulSets().inNamespace(namespace).withName("main-journal");
    await(
        "the set has a new revision",
        () ->
            set.get()
                .getStatus()
                .getObservedGeneration()
                .equals(set.get().getMetadata().getGeneration()));
    // The operator gives a single Pod no budget.
    String selector = "statefulset.kubernetes.io/pod-name=" + FIRST;
    assertThat(kubectl("create pdb own --max-unavailable=1 --selector=" + selector))
        .contains("created");
    await(
        "the budget allows an eviction",
        () ->
            kubectl("get pdb own -o jsonpath={.status.disruptionsAllowed}").strip().equals("1")
                && mayEvict(FIRST));
    kubectl("delete sts main-journal --cascade=orphan");
    await("the budget allows nothing without the set", () -> !mayEvict(FIRST));
    assertThat(cluster.uid(FIRST)).as("the Pod of the former revision").isEqualTo(pod);

    kubectl("delete pvc --wait=false " + FIRST_CLAIM);
    assertThat(kubectl("get pvc " + FIRST_CLAIM)).contains("Terminating");
    kubectl("delete pod " + FIRST);
    await("the claim ends with its Pod", () -> !kubectl("get pvc").contains(FIRST_CLAIM));
  }

  /** Asks once, by a dry run. */
  private boolean mayEvict(String pod) {
    Eviction eviction =
        new EvictionBuilder()
            .withNewMetadata()
            .withName(pod)
            .withNamespace(namespace)
            .endMetadata()
            .withDeleteOptions(new DeleteOptionsBuilder().withDryRun("All").build())
            .build();
    return node.client()
        .newClient(new RequestConfigBuilder().withRequestRetryBackoffLimit(0).build())
        .adapt(KubernetesClient.class)
        .pods()
        .inNamespace(namespace)
        .withName(pod)
        .evict(eviction);
  }

  private String readyMessage() {
    return cluster.resource().getStatus().condition("Ready").orElseThrow().message();
  }

  private void resize(int replicas) {
    cluster.scale("journal", replicas);
    cluster.awaitSettled(replicas + " journal nodes");
  }

  private void delete() throws Exception {
    kubectl("delete vecraftcluster main --cascade=foreground");
    await("the Pods are gone", () -> cluster.running().isEmpty());
  }

  private void apply(String manifest) {
    node.client().resourceList(manifest).inNamespace(namespace).serverSideApply();
    await("a port for clients", cluster::openNodePort);
  }

  private void applyAgain(String manifest) throws Exception {
    delete();
    apply(manifest);
    cluster.awaitSettled("the retained cluster");
  }

  /** The claim is left as one that was made by hand from a snapshot. */
  private void applyToBareClaim(String manifest) throws Exception {
    delete();
    kubectl(
        "annotate pvc %s vecraft.io/layout- vecraft.io/founders- vecraft.io/members-"
            .formatted(FIRST_CLAIM));
    kubectl("label pvc %s app.kubernetes.io/managed-by-".formatted(FIRST_CLAIM));
    assertThat(kubectl("get pvc -o yaml " + FIRST_CLAIM)).doesNotContain("vecraft.io/layout");
    apply(manifest);
  }

  /** Follows the runbook, after its steps have destroyed two of the three members. */
  private void recreateEtcd() throws Exception {
    Matcher block =
        Pattern.compile("```\n(echo [^`]*kubectl debug[^`]*)```")
            .matcher(Files.readString(Path.of("../../docs/operations/runbook.md")));
    assertThat(block.find()).isTrue();
    String steps = block.group(1);
    String journal = "component=journal";
    System.out.println(shell(steps.replace(journal, journal + ",apps.kubernetes.io/pod-index!=0")));
    await("a member has no data", () -> cluster.etcdRestarts("main-journal-2") > 0);

    System.out.println(shell(steps));

    cluster.awaitSettled("the cluster with a new etcd");
  }

  /** Returns the members, which all three list alike. */
  private List<String> assertOneEtcdOfThree(String component) throws Exception {
    List<String> members = members("main-%s-0".formatted(component), component);
    assertThat(members).hasSize(3).allMatch(line -> line.matches(".*, started, .*, false"));
    for (String pod : cluster.pods(component)) {
      assertThat(members(pod, component)).as(pod).isEqualTo(members);
    }
    return members;
  }

  private List<String> members(String pod, String component) throws Exception {
    return kubectl(
            ("exec %1$s -c etcd -- /usr/local/bin/etcdctl --cacert=%2$s/ca.crt --cert=%2$s/tls.crt"
                    + " --key=%2$s/tls.key --endpoints=https://%1$s.main-%3$s.%4$s.svc.cluster.local:2379"
                    + " member list")
                .formatted(pod, "/etc/vecraft/tls", component, namespace))
        .lines()
        .filter(line -> line.contains(":2380"))
        .toList();
  }

  private String kubectl(String arguments) throws Exception {
    return shell("kubectl " + arguments);
  }

  private String shell(String script) throws Exception {
    return node.exec(
        "sh",
        "-c",
        "cd /tmp; kubectl() { command kubectl -n %s \"$@\"; }\n%s".formatted(namespace, script));
  }

  @Override
  public String tell() throws Exception {
    return kubectl("get vc,pvc -o yaml") + node.describe(namespace);
  }

  @AfterEach
  void remove() {
    node.client().namespaces().withName(namespace).delete();
    await("the port is free", () -> node.client().namespaces().withName(namespace).get() == null);
  }
}
