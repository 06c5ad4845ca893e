package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSizesTest {
  private static final int RECORDS = 100;
  private static final int TEXT_BYTES = 10_000;
  private static final long GIB = 1L << 30;
  private static final long DISK_FREE = RECORDS * TEXT_BYTES;

  @TempDir Path directory;

  @Test
  void aNodeReportsWhatItsReplicasTakeAndWhatItHasForThem() {
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    List<ResourceUse> uses =
        List.of(
            new ResourceUse(Resource.MEMORY, 0, 4 * GIB, 5 * GIB),
            new ResourceUse(Resource.DISK, GIB - DISK_FREE, GIB, 2 * GIB));
    try (var journal = new TestJournal(directory.resolve("journal"));
        StorageNode node =
            StorageNode.open(
                StorageConfig.of("a", directory.resolve("a"), journal.partitions, failures::add)
                    .withResources(() -> uses),
                journal.api(),
                journal.clock)) {
      CollectionState c = journal.create("docs", 2, 1, Map.of());
      String json = "{\"text\":\"%s\"}".formatted("x".repeat(TEXT_BYTES));
      for (int i = 0; i < RECORDS; i++) {
        journal.write(c, journal.upsert(c, "r" + i, json, TestJournal.always(), i, 1), "r" + i);
      }
      journal.readers(node, c, journal.barrier());
      node.checkpoint();

      NodeSizes sizes = node.sizes();
      NodeSizes.Size size = sizes.replicas().get(new ShardId(c.getId(), 0));
      assertThat(List.of(size.memory(), size.disk()))
          .allSatisfy(bytes -> assertThat(bytes).isBetween(DISK_FREE, DISK_FREE * 11 / 10));
      assertThat(sizes.capacity()).isEqualTo(new NodeSizes.Size(4 * GIB, size.disk() + DISK_FREE));
      await().atMost(Duration.ofMinutes(2)).until(() -> node.percentFull().orElse(0) >= 50);

      journal.place(c, 0, at("a", ReplicaStage.SERVING), at("b", ReplicaStage.SERVING));
      journal.place(c, 0, at("a", ReplicaStage.LEAVING), at("b", ReplicaStage.SERVING));
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> node.percentFull().equals(OptionalInt.of(0)));
    }
    assertThat(failures).isEmpty();
  }

  private static ReplicaPlacement at(String node, ReplicaStage stage) {
    return ReplicaPlacement.newBuilder().setNode(node).setStage(stage).build();
  }
}
