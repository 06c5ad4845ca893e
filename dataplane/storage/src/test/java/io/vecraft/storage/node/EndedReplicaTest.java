package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.DropCollection;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ReplicaMemory;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.node.supervisor.Job;
import io.vecraft.storage.read.EachReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas whose state ends, by a drop or a compaction, while other threads ask for it. */
class EndedReplicaTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int CHANGES = 300;

  @TempDir Path directory;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private TestJournal journal;
  private StorageNode node;
  private CollectionState docs;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    docs = journal.create("docs", 2, 1, Map.of());
    node =
        StorageNode.open(
            StorageConfig.of("a", directory.resolve("a"), journal.partitions, failures::add),
            journal.api(),
            journal.clock);
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  private ShardReplica replica() {
    return node.registry().find(new ShardId(docs.getId(), 0)).orElseThrow();
  }

  private void drop() {
    var drop = DropCollection.newBuilder().setCollectionId(docs.getId());
    journal.append(
        Partitions.SYSTEM, List.of(Operation.newBuilder().setDropCollection(drop).build()));
  }

  private ShardState emptyState() {
    return ShardState.create(replica().shard(), ShardShape.of(docs.getDefinition()));
  }

  /**
   * Of two threads that close one state at a time, one fails; in a replay that ends the process.
   */
  @Test
  void aStateIsClosedOnceThoughOthersAskForItMeanwhile() {
    var memory = new AtomicReference<>(new ReplicaMemory(emptyState(), 0));
    Runnable ask =
        () ->
            memory
                .get()
                .lease()
                .ifPresent(lease -> {
                  try (lease) {
                    assertThat(lease.state().records()).isZero();
                  }
                });

    repeatWhileOthers(
        ask,
        () -> {
          assertThat(memory.get().retire()).succeedsWithin(PATIENCE);
          memory.set(new ReplicaMemory(emptyState(), 0));
        });

    memory.get().retire();
  }

  @Test
  void aReplicaAnswersWhileItsStateIsReplaced() {
    ShardReplica replica = replica();

    try (Job job = node.supervisor().begin(replica.shard(), JobKind.COMPACTION).orElseThrow()) {
      repeatWhileOthers(
          () -> assertThat(replica.stats().records()).isZero(),
          () -> assertThat(job.offer(this::emptyState)).isTrue());
    }
  }

  @Test
  void aLeaseKeepsTheMemoryAndTheFilesOfADroppedReplica() {
    journal.write(docs, journal.upsert(docs, "a", "{}", TestJournal.always(), 1, 2), "a");
    journal.readers(node, docs, journal.barrier());
    node.checkpoint();
    Path files = replica().files().directory().path();

    try (Lease lease = replica().lease().orElseThrow()) {
      ShardReplica dropped = replica();
      drop();
      await().atMost(PATIENCE).until(() -> dropped.lease().map(this::end).isEmpty());
      assertThat(lease.state().records()).isEqualTo(1);
      assertThat(files).isNotEmptyDirectory();
    }

    await().atMost(PATIENCE).until(() -> Files.notExists(files));
  }

  private boolean end(Lease lease) {
    lease.close();
    return true;
  }

  @Test
  void catalogsAreMergedInTheirOrder() {
    journal.readers(node, docs, journal.barrier());
    int partition = docs.getPlacements(0).getPartition();
    ReplicaGroup group =
        node.groups().stream().filter(g -> g.partition() == partition).findFirst().orElseThrow();

    assertThatThrownBy(() -> group.merged(node.catalog(), PartitionMerge.Offsets.START))
        .isInstanceOf(AssertionError.class);
  }

  private static void repeatWhileOthers(Runnable ask, Runnable change) {
    var done = new AtomicBoolean();
    Runnable askUntilDone =
        () -> {
          while (!done.get()) {
            ask.run();
          }
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      List<Future<?>> asking = List.of(threads.submit(askUntilDone), threads.submit(askUntilDone));
      try {
        for (int i = 0; i < CHANGES; i++) {
          change.run();
        }
      } finally {
        done.set(true);
      }
      asking.forEach(each -> assertThat(each).succeedsWithin(PATIENCE));
    }
  }

  @Test
  void aReplicaThatIsDroppedAfterItWasListedIsLeftOut() {
    CollectionState other = journal.create("other", 2, 1, Map.of());
    journal.readers(node, other, journal.barrier());

    List<Long> answered =
        EachReplica.read(
            node::readers,
            reader -> {
              if (reader.shard().collectionId() == docs.getId()) {
                replica().report(new ReplicaEvent.DropReplayed());
              }
              assertThat(reader.count(Optional.empty(), reader.frontier())).isZero();
              return reader.shard().collectionId();
            });

    assertThat(answered).containsExactly(other.getId());
  }

  @Test
  void theFailureOfAReplicaThatStaysIsNotHidden() {
    var failure = new VecraftException(ErrorCode.UNAVAILABLE, "no answer");

    assertThatThrownBy(() ->
            EachReplica.read(
                node::readers,
                _ -> {
                  throw failure;
                }))
        .isSameAs(failure);
  }

  /** A child of a split has files before it has a replica. */
  @Test
  void aDropRemovesTheFilesOfShardsThatWereNeverOpened() throws IOException {
    CollectionState other = journal.create("other", 2, 1, Map.of());
    Path kept = filesOfChild(other);
    Path dropped = filesOfChild(docs);

    drop();

    await().atMost(PATIENCE).until(() -> Files.notExists(dropped.getParent()));
    assertThat(kept).isNotEmptyDirectory();
  }

  private Path filesOfChild(CollectionState collection) throws IOException {
    Path child =
        new ShardDirectory(directory.resolve("a"), new ShardId(collection.getId(), 1)).path();
    Files.writeString(Files.createDirectories(child).resolve("payload.000000.1.rows"), "records");
    return child;
  }
}
