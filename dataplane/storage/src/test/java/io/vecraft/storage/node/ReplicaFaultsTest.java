package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.DropCollection;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repairs, moves and drops that meet each other, and work that fails. */
class ReplicaFaultsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<StorageNode> nodes = new ArrayList<>();
  private TestJournal journal;
  private CollectionState docs;
  private ShardId shard;
  private int written;

  private volatile boolean isCut;
  private volatile boolean isAway;
  private final AtomicInteger refusedPulls = new AtomicInteger();

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    docs = journal.create("docs", 2, 1, Map.of());
    shard = new ShardId(docs.getId(), 0);
    write(10);
  }

  @AfterEach
  void stop() {
    nodes.forEach(StorageNode::close);
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void aRepairIsDiscardedWhenItsReplicaHasMovedAway() throws Exception {
    StorageNode a = checkpointed("a", config -> config);
    var copying = new CountDownLatch(1);
    var mayCopy = new CountDownLatch(1);
    Runnable hold =
        () -> {
          copying.countDown();
          Uninterruptibles.awaitUninterruptibly(mayCopy);
        };
    StorageNode b = checkpointed("b", config -> config.withPeers(() -> List.of(new Peer(a, hold))));

    try {
      damage("b", "rows");
      b.scrub();
      await(() -> copying.getCount() == 0);
      placeOn("a");
      await(() -> b.replicas().isEmpty());
    } finally {
      mayCopy.countDown();
    }
    await(() -> Files.notExists(files("b").getParent()));
    write(5);

    assertThat(count(a)).isEqualTo(15);
    await(() -> b.replays() == journal.partitions.dataPartitions());
    journal.place(docs, 0, at("a", ReplicaStage.SERVING), at("b", ReplicaStage.JOINING));
    journal.place(docs, 0, at("a", ReplicaStage.SERVING), at("b", ReplicaStage.SERVING));
    await(() -> b.reader(shard).isPresent());
    assertThat(count(b)).isEqualTo(15);
  }

  @Test
  void aRepairIsRepeatedAfterAnOutageOfTheJournal() throws Exception {
    StorageNode a = checkpointed("a", config -> config);
    StorageNode b = checkpointed("b", config -> config.withPeers(() -> List.of(a)));

    damage("b", "rows");
    isAway = true;
    b.scrub();
    await(() -> refusedPulls.get() > 0);
    assertThat(damageOf(b)).isPresent();
    isAway = false;

    await(() -> damageOf(b).isEmpty());
    assertThat(count(b)).isEqualTo(10);
  }

  @Test
  void aMoveIsNoticedAfterAnOutageOfTheJournal() {
    StorageNode a = checkpointed("a", config -> config);

    isAway = true;
    placeOn("b");
    await(() -> refusedPulls.get() > 1);
    isAway = false;

    await(() -> a.replicas().isEmpty());
  }

  @Test
  void aRepairIsRepeatedAfterAnError() throws Exception {
    StorageNode a = checkpointed("a", config -> config);
    var thrown = new AtomicBoolean();
    Runnable failOnce =
        () -> {
          if (thrown.compareAndSet(false, true)) {
            throw new InternalError("a fault in a mapped file");
          }
        };
    StorageNode b =
        checkpointed("b", config -> config.withPeers(() -> List.of(new Peer(a, failOnce))));

    damage("b", "rows");
    b.scrub();

    await(() -> thrown.get() && damageOf(b).isEmpty());
    assertThat(count(b)).isEqualTo(10);
  }

  @Test
  void aLostShardEndsWithItsCollection() throws Exception {
    checkpointed("a", config -> config).close();
    nodes.clear();
    damage("a", "MANIFEST");
    isCut = true;
    StorageNode a = open("a", config -> config);
    assertThat(damageOf(a)).isPresent();

    var drop = DropCollection.newBuilder().setCollectionId(docs.getId());
    journal.append(
        Partitions.SYSTEM, List.of(Operation.newBuilder().setDropCollection(drop).build()));

    await(() -> a.replicas().isEmpty() && Files.notExists(files("a").getParent()));
    assertThat(a.stats()).isEmpty();
  }

  @Test
  void aReplicaThatLeavesDoesNotAnswerWithoutLaterWrites() {
    var held = new AtomicBoolean();
    ReplayGate gate =
        new ReplayGate() {
          @Override
          public boolean mayApply(int partition, Deadline deadline) {
            return !held.get();
          }
        };
    StorageNode a = checkpointed("a", config -> config.withGate(gate));
    StorageNode b = open("b", config -> config);
    held.set(true);
    write(5);
    long stamp = journal.barrier();
    ShardReader leaving = a.reader(shard).orElseThrow();

    placeOn("b");
    await(() -> a.replicas().isEmpty());
    held.set(false);

    assertThatThrownBy(
            () -> {
              leaving.awaitFrontier(stamp, Deadline.afterMillis(PATIENCE.toMillis()));
              leaving.count(Optional.empty(), stamp);
            })
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    assertThat(leaving.frontier()).isLessThan(stamp);
    assertThat(count(b)).isEqualTo(15);
  }

  @Test
  void periodicWorkContinuesAfterAnError() {
    var failing = new AtomicBoolean(true);
    var errors = new AtomicInteger();
    StorageNode a =
        open(
            "a",
            config ->
                config
                    .withCheckpointInterval(Duration.ofMillis(50))
                    .withResources(() -> {
                      if (failing.get()) {
                        errors.incrementAndGet();
                        throw new InternalError("a fault in a mapped file");
                      }
                      return List.of();
                    }));

    await(() -> errors.get() > 1);
    failing.set(false);

    await(() -> a.percentFull().isPresent() && a.lastCheckpoint(shard).isPresent());
  }

  private StorageNode open(String name, UnaryOperator<StorageConfig> change) {
    StorageConfig config =
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add);
    StorageNode node = StorageNode.open(change.apply(config), new Unreliable(), journal.clock);
    nodes.add(node);
    return node;
  }

  /** A node with one checkpoint of the shard, so that no earlier one can repair it. */
  private StorageNode checkpointed(String name, UnaryOperator<StorageConfig> change) {
    StorageNode node = open(name, change);
    assertThat(count(node)).isEqualTo(written);
    node.checkpoint();
    return node;
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      String id = "r" + written++;
      journal.write(docs, journal.upsert(docs, id, "{}", TestJournal.always(), written, 1), id);
    }
  }

  private long count(StorageNode node) {
    long now = journal.barrier();
    return journal.readers(node, docs, now).getFirst().count(Optional.empty(), now);
  }

  private void placeOn(String node) {
    journal.place(docs, 0, at(node, ReplicaStage.SERVING));
  }

  private static ReplicaPlacement at(String node, ReplicaStage stage) {
    return ReplicaPlacement.newBuilder().setNode(node).setStage(stage).build();
  }

  private Path files(String node) {
    return new ShardDirectory(directory.resolve(node), shard).path();
  }

  private void damage(String node, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(files(node))) {
      for (Path file : files.filter(f -> f.getFileName().toString().startsWith(prefix)).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
      }
    }
  }

  private Optional<String> damageOf(StorageNode node) {
    return node.reader(shard).orElseThrow().stats().damage();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(PATIENCE).until(condition);
  }

  /** Another node, with something that happens before each copy. */
  private record Peer(StorageNode node, Runnable beforeCopy) implements CheckpointSource {
    @Override
    public String name() {
      return node.name();
    }

    @Override
    public Optional<Manifest> copyCheckpoint(ShardId shard, ShardDirectory into)
        throws IOException {
      beforeCopy.run();
      return node.copyCheckpoint(shard, into);
    }

    @Override
    public Optional<Manifest> lastCheckpoint(ShardId shard) {
      return node.lastCheckpoint(shard);
    }
  }

  /** The journal, which may have lost its beginning, or refuse all pulls but those of replays. */
  private final class Unreliable extends ForwardingJournal {
    Unreliable() {
      super(journal.api());
    }

    @Override
    public PullResponse pull(PullRequest request) {
      if (isAway) {
        refusedPulls.incrementAndGet();
        throw new VecraftException(ErrorCode.UNAVAILABLE, "the journal does not respond");
      }
      return super.pull(request);
    }

    @Override
    public StatusResponse status() {
      StatusResponse.Builder status = super.status().toBuilder();
      status.getPartitionsBuilderList().stream()
          .filter(p -> isCut && p.getPartition() == docs.getPlacements(0).getPartition())
          .forEach(p -> p.setFirstOffset(3));
      return status.build();
    }
  }
}
