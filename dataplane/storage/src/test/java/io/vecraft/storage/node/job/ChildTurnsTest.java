package io.vecraft.storage.node.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.TestJournal;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ShardId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildTurnsTest {
  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();

  @Test
  void nodesWithTheParentBuildItsChildrenInTurnsUnlessTheOtherIsNotConnected() {
    try (var journal = new TestJournal(directory.resolve("journal"))) {
      CollectionState docs = journal.create("docs", 2, 1, Map.of());
      journal.place(docs, 0, serving("a"), serving("b"));
      try (StorageNode a = open("a", journal, docs);
          StorageNode b = open("b", journal, docs)) {
        ShardPlacement parent = journal.catalog().requireShard(docs.getId(), 0);
        var id = new ShardId(docs.getId(), 0);
        var ofA = new ChildTurns("a", () -> List.of(a, b));
        var ofB = new ChildTurns("b", () -> List.of(a, b));
        ShardPlacement first = parent.toBuilder().setShard(1).build();
        ShardPlacement second = parent.toBuilder().setShard(2).build();

        assertThat(List.of(ofA.leaves(id, parent, first), ofA.leaves(id, parent, second)))
            .containsExactly(true, false);
        assertThat(List.of(ofB.leaves(id, parent, first), ofB.leaves(id, parent, second)))
            .containsExactly(false, true);
        assertThat(new ChildTurns("a", List::of).leaves(id, parent, first)).isFalse();
      }
    }
    assertThat(failures).isEmpty();
  }

  private StorageNode open(String name, TestJournal journal, CollectionState docs) {
    StorageNode node =
        StorageNode.open(
            StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add),
            journal.api(),
            journal.clock);
    journal.readers(node, docs, journal.barrier());
    return node;
  }

  private static ReplicaPlacement serving(String node) {
    return ReplicaPlacement.newBuilder().setNode(node).setStage(ReplicaStage.SERVING).build();
  }
}
