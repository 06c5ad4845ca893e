package io.vecraft.journal.catalog.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.ClusterState;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.JournalMember;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ShardPlacement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegisteredLevelsTest {
  private static final Duration LEASE = Duration.ofMinutes(1);
  private static final ClusterRecord UPGRADED =
      ClusterRecord.newBuilder().addJournal(JournalMember.newBuilder().setName("j")).build();
  private static final ClusterRecord NEW = UPGRADED.toBuilder().setFeatureLevel(2).build();
  private static final Catalog CATALOG =
      Catalog.restore(
          new Partitions(1),
          1,
          2,
          List.of(
              CollectionState.newBuilder()
                  .setId(1)
                  .addPlacements(
                      ShardPlacement.newBuilder()
                          .addReplicas(ReplicaPlacement.newBuilder().setNode("s")))
                  .build()),
          List.of(),
          ClusterState.getDefaultInstance());

  @TempDir Path directory;
  private MetaStore meta;
  private ClusterRegistry registry;

  @BeforeEach
  void open() {
    meta = SqliteMetaStore.open(directory.resolve("meta.db"));
    registry = new ClusterRegistry(meta);
  }

  @AfterEach
  void close() throws Exception {
    meta.close();
  }

  private NodeLease register(String role, String name, int level) {
    return registry.register(
        () ->
            NodeRegistration.newBuilder()
                .setRole(role)
                .setName(name)
                .setFeatureLevel(level)
                .build(),
        LEASE,
        MachineTime.SYSTEM);
  }

  private List<String> below(ClusterRecord cluster) {
    return new RegisteredLevels(registry, cluster).below(2, CATALOG);
  }

  @Test
  void aProcessThatReportsNoLevelIsNamed() {
    try (var _ = register("journal", "j", 2);
        var _ = register("storage", "s", 2)) {
      try (var _ = register("query", "q", 0)) {
        assertThat(below(NEW)).containsExactly("query node q supports level 1");
      }
      assertThat(below(UPGRADED)).isEmpty();
    }
  }

  @Test
  void aNodeThatIsDownCountsAsTheReleaseThatCreatedTheCluster() {
    assertThat(below(UPGRADED))
        .containsExactly(
            "journal node j is down and may be older", "storage node s is down and may be older");
    assertThat(below(NEW)).isEmpty();
  }

  @Test
  void aControllerWithoutARegistrationCounts() {
    // The first releases store the name alone.
    try (var released = LeaderElection.start(meta, "control/leader", "operator-0", LEASE)) {
      await().until(released::leads);
      assertThat(below(NEW)).containsExactly("control node operator-0 supports level 1");
    }
    try (var upgraded = registry.electControl("operator-0", LEASE)) {
      await().until(upgraded::leads);
      assertThat(below(NEW)).isEmpty();
    }
  }
}
