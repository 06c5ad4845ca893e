package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.replay.ReplayGate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaRepairTest {
  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private final AtomicBoolean held = new AtomicBoolean();
  private final ReplayGate gate =
      new ReplayGate() {
        @Override
        public boolean mayApply(int partition, Deadline deadline) {
          return !held.get();
        }
      };

  private static boolean isFedByAnother(ShardReplica replica, PartitionReplay before) {
    return replica.replay().filter(replay -> replay != before).isPresent();
  }

  private static void write(TestJournal journal, CollectionState collection, int from, int to) {
    for (int i = from; i < to; i++) {
      String id = "r" + i;
      journal.write(
          collection, journal.upsert(collection, id, "{}", TestJournal.always(), i, 1), id);
    }
  }

  /** The replay no longer feeds it then: it must not answer without what came since. */
  @Test
  void aReplicaThatIsDamagedWhileItIsRebuiltIsRebuiltAgain() {
    TestJournal journal = new TestJournal(directory.resolve("journal"));
    CollectionState collection = journal.create("c", 2, 1, Map.of());
    try (StorageNode node =
        StorageNode.open(
            StorageConfig.of("node", directory.resolve("node"), journal.partitions, failures::add)
                .withGate(gate),
            journal.api(),
            journal.clock)) {
      write(journal, collection, 0, 30);
      journal.readers(node, collection, journal.barrier());
      ShardReplica replica = node.registry().find(new ShardId(collection.getId(), 0)).orElseThrow();
      PartitionReplay before = replica.replay().orElseThrow();
      held.set(true);
      Inside.damage(replica, "first");
      await(() -> isFedByAnother(replica, before));
      PartitionReplay rebuilding = replica.replay().orElseThrow();
      // The node lists the replay a moment after the replica has got it.
      await(() -> node.groups().stream().anyMatch(g -> g.replay() == rebuilding));
      ReplicaGroup group =
          node.groups().stream().filter(g -> g.replay() == rebuilding).findFirst().orElseThrow();
      assertThat(replica.damage()).isPresent();
      replica.whileStill(_ -> {
        group.damaged(
            Inside.state(replica), new DamagedBlockException(Path.of("rows"), 0, "second"));
        return true;
      });
      held.set(false);
      write(journal, collection, 30, 40);
      long now = journal.barrier();
      await(() -> isFedByAnother(replica, rebuilding));
      replica.awaitFrontier(now, Deadline.afterMillis(60_000));
      assertThat(replica.count(Optional.empty(), now)).isEqualTo(40);
    }
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void aReplicaIsNotCurrentWhileItStartsOrIsRebuilt() {
    TestJournal journal = new TestJournal(directory.resolve("journal"));
    CollectionState collection = journal.create("c", 2, 1, Map.of());
    write(journal, collection, 0, 30);
    held.set(true);
    StorageConfig config =
        StorageConfig.of("node", directory.resolve("node"), journal.partitions, failures::add);
    try (StorageNode node = StorageNode.open(config.withGate(gate), journal.api(), journal.clock)) {
      node.catchUpTo(journal.barrier());
      ShardReplica replica = node.registry().find(new ShardId(collection.getId(), 0)).orElseThrow();
      assertThat(replica.isCurrent()).isFalse();
      held.set(false);
      await(replica::isCurrent);
      assertThat(replica.stats().records()).isEqualTo(30);

      held.set(true);
      write(journal, collection, 30, 40);
      PartitionReplay before = replica.replay().orElseThrow();
      Inside.damage(replica, "rows");
      await(() -> isFedByAnother(replica, before));
      assertThat(replica.isCurrent()).isFalse();
      held.set(false);
      await(replica::isCurrent);
      assertThat(replica.stats().records()).isEqualTo(40);
    }
    journal.close();
    assertThat(failures).isEmpty();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}
