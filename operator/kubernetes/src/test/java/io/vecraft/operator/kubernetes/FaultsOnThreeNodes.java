package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.e2e.http.Rest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A cluster on three nodes, while clients write and read at all levels through the Service of its
 * gateways: what breaks is mended, what is changed is rolled out, and no client ever gives up a
 * request. In an order, on one cluster, because it takes its time to start one. {@code
 * -Dvecraft.seed=N} repeats the clients' choices.
 */
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(TellWhy.class)
class FaultsOnThreeNodes implements TellWhy.Teller {
  private static final String NAMESPACE = "faults";
  private static final int SHARD_REPLICAS = 2;

  /** Time for all processes to read another authority. */
  private static final int SPREAD_SECONDS = 60;

  /** How long the API server is unreachable. */
  private static final long AWAY_SECONDS = 30;

  /** More than the consensus logs keep for a member that is away. */
  private static final int WRITTEN_MIB = 48;

  private ThreeNodes nodes;
  private KubernetesClient client;
  private LiveCluster cluster;
  private ClusterKeys keys;
  private ClusterLoad load;
  private LargeCollection large;

  @BeforeAll
  void start() throws Exception {
    nodes = new ThreeNodes();
    client = nodes.client();
    long began = System.nanoTime();
    cluster = LiveCluster.make(client, NAMESPACE);
    GatewayCertificate.install(client, NAMESPACE, nodes.endpoints().getFirst().getHost());
    await("a port for clients", cluster::openNodePort);
    cluster.awaitSettled("the cluster");
    System.out.printf("Ready on three nodes %d s after it was applied%n", since(began));
    keys = new ClusterKeys(client, cluster);
    // Not with the first key, which is replaced.
    load = ClusterLoad.start(nodes.endpoints(), keys.create(nodes.endpoints().getFirst(), "load"));
    load.followJournal();
    large = new LargeCollection(load);
    awaitWhole("replicas of the collections", Set.of());
    load.awaitAnswers();
  }

  @AfterAll
  void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  @Override
  public String tell() throws Exception {
    if (nodes == null) {
      return "no Kubernetes has started";
    }
    return nodes.kubectl("get", "nodes,all,vc,vcol,vjp,events", "-A", "-o", "wide")
        + nodes.kubectl("-n", NAMESPACE, "get", "vc", "-o", "yaml")
        + nodes.kubectl(
            "-n",
            "vecraft-system",
            "logs",
            "-l",
            "app.kubernetes.io/name=vecraft-operator",
            "--tail=200",
            "--prefix");
  }

  /** Every shard of the clients' collections is on two nodes, none of which is one of these. */
  private void awaitWhole(String what, Set<String> without) {
    load.awaitReplicas(what, SHARD_REPLICAS, without);
  }

  @Test
  @Order(1)
  void aJournalDiskFillsUpAndGrows() throws Exception {
    // The disk is in memory: on the node that is never killed.
    String pod = journalOn("n1");
    LimitedVolume disk =
        LimitedVolume.make(
            command -> nodes.exec("n1", command), client, NAMESPACE, "n1", pod, 1_024);
    load.during("a journal node gets a small disk", () -> loseVolume(pod));
    try (Rest rest = load.rest()) {
      disk.fill(rest.get("/v1/cluster").ok(), 75);
      awaitCondition("DiskSpace", "DiskFilling", pod);
      disk.fill(rest.get("/v1/cluster").ok(), 90);
      awaitCondition("DiskSpace", "DiskNearlyFull", pod);
      await(
          "other nodes lead",
          () -> !rest.get("/v1/journal").ok().findValuesAsText("leader").contains(pod));
      load.during(
          "a journal disk is full until it is enlarged",
          () -> {
            disk.fill(rest.get("/v1/cluster").ok(), 110);
            await(
                "the disk is full",
                () -> rest.get("/v1/cluster").ok().findValue("disk_problem") != null);
            large.write(1);
            load.awaitAnswers();
            LimitedVolume.allowExpansion(client);
            cluster.change(
                spec -> ((ObjectNode) spec.path("journal").path("volume")).put("size", "2Gi"));
            disk.grow();
            cluster.awaitSettled("the cluster with a larger disk");
          });
    }
  }

  private void awaitCondition(String type, String reason, String about) {
    await(
        type + " has the reason " + reason,
        () -> cluster.condition(type, reason).filter(text -> text.contains(about)).isPresent());
  }

  @Test
  @Order(2)
  void theFirstKeyIsReplaced() throws Exception {
    load.during("the first key is replaced", () -> keys.replaceFirst(nodes.endpoints()));
    keys.checkNewKeyAtAnotherGateway();
  }

  @Test
  @Order(3)
  void aNodeIsAwayForLongerThanTheJournalIsKept() throws Exception {
    String away = nodes.agents().stream().filter(this::canBeLost).findFirst().orElseThrow();
    Set<String> on = Set.copyOf(cluster.podsOn(away));
    String journal = journalOn(away);
    load.during(
        "a node is away until the journal is cut behind it",
        () -> {
          nodes.kill(away);
          // Once a write has succeeded without the node, it has less than the leader.
          large.write(1);
          var had = new AtomicLong();
          await(
              "the end of the partition",
              () -> {
                had.set(large.partition().path("last_offset").asLong());
                return had.get() > 0;
              });
          large.write(WRITTEN_MIB);
          awaitWhole("replicas are elsewhere", on);
          await(
              "the journal is cut after offset " + had,
              () -> large.partition().path("first_offset").asLong() > had.get());
          System.out.printf("It has less than %s records of %s%n", had, large.partition());
        });
    load.during(
        "it returns to a journal that was cut",
        () -> {
          bringBack(away);
          awaitCopiedFiles(journal);
        });
  }

  private String journalOn(String node) {
    return cluster.podsOn(node).stream()
        .filter(pod -> pod.startsWith("main-journal-"))
        .findFirst()
        .orElseThrow();
  }

  private void awaitCopiedFiles(String journal) {
    await(journal + " copies files", () -> cluster.log(journal).contains("copying its files"));
    large.awaitReplica(journal);
  }

  @Test
  @Order(4)
  void nodesThatHoldDataLoseTheirVolumes() throws Exception {
    JsonNode partition = large.partition();
    assertThat(partition.path("first_offset").asLong()).as("the journal is cut").isGreaterThan(1);
    String leader = partition.path("leader").asText();
    load.during(
        "the journal node that leads loses its volume",
        () -> {
          loseVolume(leader);
          awaitCopiedFiles(leader);
        });
    load.during("a storage node loses its volume", () -> loseVolume("main-storage-1"));
    load.during("an etcd member loses its volume", () -> loseVolume("main-etcd-2"));
  }

  @Test
  @Order(5)
  void etcdLosesAllItsVolumes() throws Exception {
    load.during(
        "all etcd members lose their volumes",
        () -> {
          cluster.loseEtcd();
          awaitWhole("all replicas", Set.of());
        });
  }

  private void loseVolume(String pod) {
    cluster.loseVolume(pod);
    awaitWhole("all replicas", Set.of());
  }

  @Test
  @Order(6)
  void eachNodeIsDrained() throws Exception {
    for (String node : List.of("n1", "n2", "n3")) {
      load.during(
          "node " + node + " is drained and returns",
          () -> {
            System.out.println("On the node that is drained: " + cluster.podsOn(node));
            nodes.drain(node);
            load.awaitAnswers();
            nodes.kubectl("uncordon", node);
            cluster.awaitSettled("the cluster with the node");
            awaitWhole("all replicas", Set.of());
          });
    }
  }

  /** Nobody has time to say goodbye. */
  private void kill(String pod) {
    String uid = cluster.uid(pod);
    assertThat(uid).as("there is a Pod " + pod).isNotEmpty();
    client.pods().inNamespace(NAMESPACE).withName(pod).withGracePeriod(0).delete();
    await("the Pod " + pod + " is gone", () -> !uid.equals(cluster.uid(pod)));
    cluster.awaitSettled("the cluster without that Pod " + pod);
    awaitWhole("replicas without that Pod " + pod, Set.of());
  }

  @Test
  @Order(7)
  void podsOfEveryRoleAreKilled() throws Exception {
    load.during("an etcd member is killed", () -> kill("main-etcd-1"));
    try (Rest rest = load.rest()) {
      String leader =
          rest.get("/v1/journal").ok().path("partitions").path(0).path("leader").asText();
      load.during("the journal node that leads is killed", () -> kill(leader));
    }
    load.during("a storage node is killed", () -> kill("main-storage-0"));
    load.during("a query processor is killed", () -> kill(cluster.pods("query").getFirst()));
    load.during("a gateway is killed", () -> kill(cluster.pods("gateway").getFirst()));
    load.during("control is killed", () -> kill(cluster.pods("control").getFirst()));
  }

  @Test
  @Order(8)
  void aBadImageIsHealedByAGoodOneAlsoWhenTheOperatorIsKilled() throws Exception {
    nodes.tagImage("vecraft:dev", "vecraft:next");
    load.during(
        "an image that there is not",
        () -> {
          cluster.change(spec -> ((ObjectNode) spec).put("image", "vecraft:there-is-none"));
          await(
              "Pods with data keep their image",
              () ->
                  cluster
                      .resource()
                      .getStatus()
                      .condition("RolledOut")
                      .filter(c -> c.message().startsWith("new_image_works"))
                      .isPresent());
          load.awaitAnswers();
        });
    String first = cluster.uid("main-journal-0");
    load.during(
        "the image and the journal's memory are changed, and the operator killed meanwhile",
        () -> {
          cluster.change(spec -> {
            ((ObjectNode) spec).put("image", "vecraft:next");
            ((ObjectNode) spec.path("journal").path("resources").path("limits"))
                .put("memory", "776Mi");
          });
          await(
              "the first journal node is replaced",
              () -> cluster.image("main-journal-2").equals("vecraft:next"));
          cluster.killOperator();
          await(
              "the last journal node is replaced",
              () -> !first.equals(cluster.uid("main-journal-0")));
          cluster.awaitSettled("the change is rolled out");
        });
    for (String component : List.of("journal", "storage", "query", "gateway", "control")) {
      for (String pod : cluster.pods(component)) {
        assertThat(cluster.image(pod)).as(pod).isEqualTo("vecraft:next");
      }
    }
  }

  @Test
  @Order(9)
  void theApiServerIsAway() throws Exception {
    load.during(
        "the API server is away",
        () -> {
          nodes.cutApiServer(true);
          try {
            assertThat(nodes.apiServerAnswers()).isFalse();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(AWAY_SECONDS));
            load.awaitAnswers();
            assertThat(nodes.apiServerAnswers()).isFalse();
          } finally {
            nodes.cutApiServer(false);
          }
          await("the API server is back", nodes::apiServerAnswers);
          cluster.awaitSettled("the cluster after the API server came back");
        });
  }

  @Test
  @Order(10)
  void certificatesAreRenewed() throws Exception {
    load.during(
        "all certificates are renewed",
        () -> {
          var shown = new ShownByPods(client, NAMESPACE, "main");
          List<String> components =
              List.of("etcd", "journal", "storage", "query", "gateway", "control");
          for (String component : components) {
            client
                .secrets()
                .inNamespace(NAMESPACE)
                .withName("main-" + component + "-certificate")
                .delete();
          }
          for (String component : components) {
            await("a certificate for " + component, () -> cluster.hasCertificate(component));
          }
          await("a storage node shows it", () -> shown.isCurrent("storage", 0));
          await("a journal node shows it", () -> shown.isCurrent("journal", 0));
          cluster.awaitSettled("the cluster with new certificates");
        });
  }

  @Test
  @Order(11)
  void theAuthorityIsReplaced() throws Exception {
    load.during(
        "the authority of all certificates is replaced",
        () -> {
          var authority = new ReplacedAuthority(client, NAMESPACE, "main");
          cluster.change(spec ->
              ((ObjectNode) spec)
                  .withObject("/certificates")
                  .put("authoritySerial", 1)
                  .put("authoritySpreadSeconds", SPREAD_SECONDS));
          authority.await(load::awaitAnswers);
          authority.check();
          cluster.awaitSettled("the cluster with another authority");
        });
  }

  @Test
  @Order(12)
  void rolesAreScaled() throws Exception {
    load.during(
        "one more of query, gateway and storage",
        () -> {
          cluster.scale("query", 3);
          cluster.scale("gateway", 3);
          cluster.scale("storage", 4);
          cluster.awaitSettled("there are more");
          awaitOn("the new storage node has its share", "main-storage-3", true);
        });
    load.during(
        "one less of query, gateway and storage",
        () -> {
          cluster.scale("query", 2);
          cluster.scale("gateway", 2);
          cluster.scale("storage", 3);
          cluster.awaitSettled("there are less");
          awaitOn("nothing is on the storage node that left", "main-storage-3", false);
          awaitWhole("replicas on those that stay", Set.of());
        });
  }

  @Test
  @Order(13)
  void aPartitionIsAdded() throws Exception {
    load.during(
        "a partition is added",
        () -> {
          cluster.change(spec -> ((ObjectNode) spec.path("journal")).put("dataPartitions", 3));
          cluster.awaitSettled("there is another partition");
        });
    try (Rest rest = load.rest()) {
      rest.send("PUT", "/v1/collections/wider", "", "{\"dimension\":2,\"shards\":3}").ok();
      assertThat(rest.get("/v1/collections/wider").ok().path("shard_states").valueStream())
          .extracting(shard -> shard.path("partition").asInt())
          .containsExactlyInAnyOrder(3, 4, 5);
    }
  }

  private void awaitOn(String what, String node, boolean wanted) {
    await(
        what,
        () -> {
          try (Rest rest = load.rest()) {
            boolean on = false;
            for (String collection : ClusterLoad.collections()) {
              JsonNode told = rest.get("/v1/collections/" + collection).ok();
              on |= told.path("shard_states").findValuesAsText("node").contains(node);
            }
            return on == wanted;
          }
        });
  }

  @Test
  @Order(14)
  void aNodeIsLostAndComesBack() throws Exception {
    loseNode("a node is lost", "the node comes back");
  }

  /** The operator that has control is on some node, perhaps on the one that is lost. */
  @Test
  @Order(15)
  void theOperatorThatControlsIsKilledAndANodeIsLost() throws Exception {
    load.during(
        "control goes to the operator",
        () -> {
          controlIsHostedBy("Operator", "Leads");
          assertThat(cluster.pods("control")).isEmpty();
        });
    load.during(
        "the operator that controls is killed while storage is scaled",
        () -> {
          cluster.scale("storage", 4);
          cluster.killOperator();
          cluster.awaitSettled("there is a storage node more");
          awaitOn("the new storage node has its share", "main-storage-3", true);
          cluster.scale("storage", 3);
          cluster.awaitSettled("there is one less");
          awaitWhole("replicas on those that stay", Set.of());
        });
    loseNode("a node is lost, control is in the operator", "that node comes back");
    load.during(
        "control goes back to its Deployment", () -> controlIsHostedBy("Deployment", "Ready"));
  }

  private void controlIsHostedBy(String host, String reason) {
    cluster.change(spec -> ((ObjectNode) spec.path("control")).put("host", host));
    await(
        "control is in the " + host,
        () ->
            cluster
                .resource()
                .getStatus()
                .condition("ControlReady")
                .filter(c -> c.reason().equals(reason))
                .isPresent());
    cluster.awaitSettled("the cluster with control in the " + host);
  }

  private void loseNode(String what, String back) throws Exception {
    String lost = nodes.agents().stream().filter(this::canBeLost).findFirst().orElseThrow();
    Set<String> on = Set.copyOf(cluster.podsOn(lost));
    System.out.println("On the node that is lost: " + lost + " " + on);
    load.during(
        what,
        () -> {
          long began = System.nanoTime();
          nodes.kill(lost);
          awaitWhole("replicas are elsewhere", on);
          System.out.printf("Replicas elsewhere %s s after it was lost%n", since(began));
          await("the node is not ready", () -> !nodes.ready(lost));
          System.out.printf("Not ready %s s after it was lost%n", since(began));
        });
    load.during(back, () -> bringBack(lost));
  }

  private void bringBack(String node) {
    nodes.start(node);
    await("the node is ready", () -> nodes.ready(node));
    cluster.awaitSettled("the cluster with the node");
    awaitWhole("all replicas", Set.of());
  }

  /** Majorities stay, and two storage nodes. */
  private boolean canBeLost(String node) {
    List<String> pods = cluster.podsOn(node);
    return List.of("etcd", "journal", "storage").stream()
        .allMatch(
            component -> pods.stream().filter(p -> p.startsWith("main-" + component)).count() == 1);
  }

  private static long since(long began) {
    return Duration.ofNanos(System.nanoTime() - began).toSeconds();
  }

  @Test
  @Order(16)
  void aCollectionIsMadeChangedAndDroppedByItsResource() throws Exception {
    load.during(
        "a collection is made, changed and dropped by its resource",
        () -> new CollectionLifecycle(client, NAMESPACE).run(load));
  }

  @Test
  @Order(99)
  void whatTheClientsWereToldIsWhatWasPromised() throws Exception {
    awaitWhole("all replicas", Set.of());
    load.end(SHARD_REPLICAS);
  }
}
