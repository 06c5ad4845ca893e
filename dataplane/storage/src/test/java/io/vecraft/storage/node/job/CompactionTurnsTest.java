package io.vecraft.storage.node.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.TestJournal;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with a replica of the same shard. */
class CompactionTurnsTest {
  private static final Duration NOTICE = Duration.ofMillis(50);

  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private TestJournal journal;
  private StorageNode first;
  private StorageNode second;
  private ShardReplica ofFirst;
  private ShardReplica ofSecond;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    first = open("storage-1");
    second = open("storage-2");
    CollectionState collection =
        journal.create(
            CollectionDefinition.newBuilder()
                .setName("docs")
                .setDimension(2)
                .setMetric("l2")
                .setShards(1)
                .build());
    journal.readers(first, collection, journal.barrier());
    journal.readers(second, collection, journal.barrier());
    var shard = new ShardId(collection.getId(), 0);
    ofFirst = (ShardReplica) first.reader(shard).orElseThrow();
    ofSecond = (ShardReplica) second.reader(shard).orElseThrow();
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  private StorageNode open(String name) {
    return StorageNode.open(
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add),
        journal.api(),
        journal.clock);
  }

  private static boolean take(ShardReplica replica, StorageNode other) {
    return new CompactionTurns(() -> List.of(other), NOTICE).take(replica, () -> false);
  }

  /** Takes a turn while another replica starts as well. */
  private static boolean takeTogether(ShardReplica replica, StorageNode other, ShardReplica rival) {
    BooleanSupplier meanwhile =
        () -> {
          rival.compacting(true);
          return false;
        };
    return new CompactionTurns(() -> List.of(other), NOTICE).take(replica, meanwhile);
  }

  @Test
  void aReplicaWaitsWhileAnotherOneIsCompacted() {
    ofSecond.compacting(true);
    assertThat(take(ofFirst, second)).isFalse();
    assertThat(ofFirst.isCompacting()).isFalse();
    ofSecond.compacting(false);
    assertThat(take(ofFirst, second)).isTrue();
    assertThat(ofFirst.isCompacting()).isTrue();
  }

  @Test
  void ofTwoThatStartTogetherTheOneWithTheSmallerNameContinues() {
    assertThat(takeTogether(ofSecond, first, ofFirst)).isFalse();
    assertThat(ofSecond.isCompacting()).isFalse();
    ofFirst.compacting(false);
    assertThat(takeTogether(ofFirst, second, ofSecond)).isTrue();
  }
}
