package io.vecraft.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.apply.Labels;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Volumes that outlive their cluster, and a cluster that outlives its journal's volume. */
class VolumesOfAClusterTest {
  private static final String STORAGE = "/statefulsets/main-storage";
  private static final String GROWING =
      "image: 'vecraft:1', storage: {replicas: 1, maxReplicas: 3}";
  private static final String LONE = "image: 'vecraft:1', journal: {replicas: 1}";

  private final PassesOverACluster main = new PassesOverACluster();

  VolumesOfAClusterTest() throws IOException {}

  @AfterEach
  void close() {
    main.close();
  }

  private void storageClaims(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      main.putClaim("main-storage-" + i, main.now());
    }
  }

  private int nodesAfterRecreation(String spec) {
    main.kubernetes.remove("/apis/apps/");
    main.pass(spec);
    return main.object(STORAGE).at("/spec/replicas").asInt();
  }

  @Test
  void aRetainedClusterReturnsWithTheNodesThatItHad() throws IOException {
    main.pass(GROWING);
    main.object(STORAGE).withObject("/spec").put("replicas", 2);
    // The third claim is that of a node that was drained earlier.
    storageClaims(3);
    main.pass(GROWING);
    assertThat(main.writesOfPass(GROWING, "/persistentvolumeclaims/")).isEmpty();

    assertThat(nodesAfterRecreation(GROWING)).isEqualTo(2);
    assertThat(nodesAfterRecreation("image: 'vecraft:1', storage: {replicas: 1}"))
        .as("a node goes only after it was drained")
        .isEqualTo(2);
  }

  @Test
  void aRetainedClusterKnowsWhichNodesItHasDrained() throws IOException {
    main.pass(GROWING);
    main.object(STORAGE).withObject("/metadata/annotations").put(Labels.LEAVING, "main-storage-1");
    storageClaims(2);
    main.pass(GROWING);

    assertThat(nodesAfterRecreation(GROWING)).isEqualTo(1);
    assertThat(main.object(STORAGE).at("/metadata/annotations").path(Labels.LEAVING).asText())
        .isEqualTo("main-storage-1");
  }

  @Test
  void claimsOfAnEarlierReleaseAreCountedUpToTheMaximum() throws IOException {
    storageClaims(4);

    assertThat(nodesAfterRecreation(GROWING)).isEqualTo(3);
  }

  /** The status of a cluster whose Pods are ready, and whose partitions have no leader. */
  private ClusterStatus withoutLeader(String spec, int journalClaimAgeDays, int minutes)
      throws IOException {
    Instant created = main.now().minus(Duration.ofDays(2));
    main.pass(spec);
    main.rollOut();
    main.putClaim("main-etcd-0", created.minusSeconds(60));
    main.putClaim("main-storage-0", created.minusSeconds(60));
    main.putClaim("main-journal-0", main.now().minus(Duration.ofDays(journalClaimAgeDays)));
    for (int number = 1; number <= 4; number++) {
      main.put(
          "/apis/vecraft.io/v1alpha1/namespaces/data/journalpartitions/main-partition-" + number,
          """
          apiVersion: vecraft.io/v1alpha1
          kind: JournalPartition
          metadata: {name: main-partition-%1$d, namespace: data, creationTimestamp: "%2$s"}
          spec: {cluster: main, partition: %1$d, role: Data}
          status:
            conditions:
            - {type: Ready, status: "False", reason: NoLeader, message: m, lastTransitionTime: "%2$s"}
          """
              .formatted(number, created));
    }
    main.passMinutes(minutes);
    return main.pass(spec);
  }

  @Test
  void aLostOnlyJournalVolumeStallsAndNamesTheClaims() throws IOException {
    String spec = LONE + ", archive: {url: 's3://b/p'}";
    assertThat(withoutLeader(spec, 0, 1).condition("Stalled")).isEmpty();

    ConditionState stalled = withoutLeader(spec, 0, 3).condition("Stalled").orElseThrow();

    assertThat(stalled.reason()).isEqualTo("JournalLost");
    assertThat(stalled.message())
        .contains(
            "data-main-etcd-0, data-main-journal-0, data-main-storage-0", "restore.ifArchived");
  }

  @Test
  void withoutAnArchiveNoRestoreIsPromised() throws IOException {
    assertThat(withoutLeader(LONE, 0, 4).condition("Stalled").orElseThrow().message())
        .contains("no archive")
        .doesNotContain("restore.ifArchived");
  }

  @Test
  void aJournalThatKeptItsVolumeStallsWithoutAdviceToDelete() throws IOException {
    ConditionState stalled = withoutLeader(LONE, 3, 4).condition("Stalled").orElseThrow();

    assertThat(stalled.reason()).isEqualTo("NoLeader");
    assertThat(stalled.message()).doesNotContain("delete");
  }
}
