package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What may be opened, and that the node notices when more is. */
class ReplicaRegistryTest {
  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private TestJournal journal;
  private StorageNode node;
  private ReplicaRegistry registry;
  private ShardId shard;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    CollectionState collection = journal.create("c", 2, 1, Map.of());
    shard = new ShardId(collection.getId(), 0);
    // Not begun: nothing moves replicas meanwhile.
    node =
        StorageNode.prepare(
            StorageConfig.of("node", directory.resolve("node"), journal.partitions, failures::add),
            journal.api(),
            journal.clock);
    registry = node.registry();
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  /** The replay of a drop may be ahead of the catalog that says which replicas are missing here. */
  @Test
  void aReplicaOfADroppedCollectionIsNotOpenedAgain() {
    node.loader().dropped(registry.find(shard).orElseThrow());
    assertThat(registry.mayOpen(shard)).isFalse();
  }

  @Test
  void aShardIsOpenedAgainOnlyOnceItsFilesAreRemoved() {
    ShardReplica replica = registry.find(shard).orElseThrow();
    assertThat(registry.mayOpen(shard)).isFalse();
    registry.beginLeaving(replica);
    assertThat(registry.find(shard)).isEmpty();
    assertThat(registry.mayOpen(shard)).isFalse();
    assertThatThrownBy(() -> registry.add(replica))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("files to remove");
    registry.endLeaving(shard);
    assertThat(registry.mayOpen(shard)).isTrue();
    registry.add(replica);
  }

  @Test
  void aShardHasOneReplica() {
    ShardReplica replica = registry.find(shard).orElseThrow();
    assertThatThrownBy(() -> registry.add(replica))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("two replicas");
  }

  @Test
  void catalogsAreMergedInTheirOrder() {
    ReplicaGroup group =
        new ReplicaGroup(3, node.loader(), false, Catalog.empty(journal.partitions));
    Catalog catalog = node.catalog();
    group.merged(catalog, PartitionMerge.Offsets.START);
    assertThatThrownBy(() -> group.merged(catalog, PartitionMerge.Offsets.START))
        .isInstanceOf(AssertionError.class);
  }
}
