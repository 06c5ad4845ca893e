package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * One node of each role that holds data loses its volume, one after the other, while clients write
 * and read: it returns with what the others have, no client gives up a request, and no acknowledged
 * write is lost.
 */
@Tag("kubernetes")
@Tag("volumes")
@ExtendWith({OneNode.Given.class, TellWhy.class})
@Tag("last_tier")
class LostVolumesTest implements TellWhy.Teller {
  private static final String NAMESPACE = "volumes";
  private static final int SHARD_REPLICAS = 2;

  /** A partition takes a checkpoint every 64 MiB; then its consensus log can be cut. */
  private static final int WRITTEN_MIB = 96;

  private final OneNode node;

  LostVolumesTest(OneNode node) {
    this.node = node;
  }

  @Test
  void nodesReturnAndNothingIsLost() throws Exception {
    node.installOperator();
    var cluster = LiveCluster.apply(node.client(), NAMESPACE, "faults/one-node.yaml");
    await("a port for clients", cluster::openNodePort);
    cluster.awaitSettled("the cluster");
    var load = ClusterLoad.start(List.of(node.endpoint()), cluster.key());
    load.awaitAnswers();
    var large = new LargeCollection(load);
    large.write(WRITTEN_MIB);

    String journal = large.partition().path("leader").asText();
    load.during(
        "the journal node that leads loses its volume",
        () -> {
          cluster.loseVolume(journal);
          // Only then has it what was cut from the logs.
          large.awaitReplica(journal);
        });
    assertThat(cluster.log(journal))
        .as("entries are missing, so it copies files")
        .contains("copying its files");
    load.during(
        "a storage node loses its volume",
        () -> {
          cluster.loseVolume("main-storage-0");
          load.awaitReplicas("all replicas of the shards", SHARD_REPLICAS, Set.of());
        });
    load.during("an etcd member loses its volume", () -> cluster.loseVolume("main-etcd-1"));
    load.end(SHARD_REPLICAS);
  }

  @Override
  public String tell() throws Exception {
    return node.exec("kubectl", "-n", NAMESPACE, "get", "all,pvc,vc,events", "-o", "wide")
        + node.exec("kubectl", "-n", NAMESPACE, "get", "vc", "-o", "yaml")
        + node.exec(
            "kubectl", "-n", "vecraft-system", "logs", "deploy/vecraft-operator", "--tail=200");
  }

  @AfterEach
  void remove() {
    node.client().namespaces().withName(NAMESPACE).delete();
  }
}
