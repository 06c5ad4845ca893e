package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.PlaceReplicas;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.TextField;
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
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A journal whose beginning has been removed: only what no shard needs, and a shard that is damaged
 * afterwards is made again from what is left, or said to be lost.
 */
@Tag("ci_tier")
@Tag("disk")
class TruncatedJournalTest {
  @TempDir Path directory;
  private final long seed = Long.getLong("vecraft.seed", 1);
  private final Random random = new Random(seed);
  private final List<Throwable> failures = new ArrayList<>();
  private TestJournal journal;
  private StorageNode steady;
  private CollectionState collection;

  @BeforeEach
  void start() {
    System.out.println("seed " + seed + " (-Dvecraft.seed)");
    journal =
        new TestJournal(
            directory.resolve("journal"),
            config -> config.withSegmentBytes(1 << 16).withDedup(Duration.ofMillis(1), 1 << 16));
    steady = open("steady", List.of());
    collection = journal.create("docs", 3, 2, Map.of());
  }

  @AfterEach
  void stop() {
    steady.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  private StorageNode open(String name, List<StorageNode> peers) {
    return StorageNode.open(
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add)
            .withPeers(() -> peers),
        journal.api(),
        journal.clock);
  }

  /** About four segments of each partition. */
  private void write() {
    for (int i = 0; i < 240; i++) {
      String id = "r" + random.nextInt(100);
      var upsert =
          journal.upsert(
              collection,
              id,
              "{\"t\":\"" + "x".repeat(3_000) + "\"}",
              TestJournal.always(),
              random.nextFloat(),
              random.nextFloat(),
              random.nextFloat());
      if (i % 3 == 0) {
        journal.transaction(upsert);
      } else {
        journal.write(collection, upsert, id);
      }
    }
  }

  private void checkpoint(StorageNode node) {
    journal.readers(node, collection, journal.barrier());
    node.checkpoint();
  }

  private int truncate(StorageNode... nodes) {
    int removed = 0;
    for (int partition : journal.partitions.all()) {
      if (partition != Partitions.SYSTEM) {
        long needed =
            Stream.of(nodes).mapToLong(n -> n.neededOffset(partition)).min().orElseThrow();
        removed += journal.server.truncate(partition, needed, Long.MAX_VALUE, 0);
      }
    }
    return removed;
  }

  private long truncatedPartitions() {
    return journal.server.status().getPartitionsList().stream()
        .filter(p -> p.getFirstOffset() > 1)
        .map(PartitionStatus::getPartition)
        .count();
  }

  /** A node with two checkpoints of each shard, and a journal that begins after the first. */
  private void twoCheckpointsAndTruncate() {
    try (StorageNode node = open("node", List.of())) {
      write();
      checkpoint(node);
      assertThat(truncate(node)).as("one checkpoint is not enough").isZero();
      write();
      checkpoint(node);
      assertThat(truncate(node)).isPositive();
      assertThat(truncatedPartitions()).isEqualTo(3);
      write();
    }
  }

  private void same(StorageNode node) {
    long now = journal.barrier();
    List<ShardReader> expected = journal.readers(steady, collection, now);
    List<ShardReader> readers = journal.readers(node, collection, now);
    for (int i = 0; i < expected.size(); i++) {
      assertThat(readers.get(i).checksum(now))
          .as("seed %d shard %d", seed, i)
          .isEqualTo(expected.get(i).checksum(now));
      assertThat(readers.get(i).count(Optional.empty(), now))
          .isEqualTo(expected.get(i).count(Optional.empty(), now));
      assertThat(readers.get(i).operationsApplied(now))
          .isEqualTo(expected.get(i).operationsApplied(now));
    }
  }

  private void damage(String node, int shard, String... prefixes) throws IOException {
    Path path = directory.resolve(node + "/collection-" + collection.getId() + "/shard-" + shard);
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (Stream.of(prefixes).anyMatch(name::startsWith)) {
          byte[] bytes = Files.readAllBytes(file);
          bytes[bytes.length / 2] ^= 1;
          Files.write(file, bytes);
        }
      }
    }
  }

  @Test
  void aNodeStartsFromItsCheckpointOrTheOneBefore() throws IOException {
    twoCheckpointsAndTruncate();
    try (StorageNode node = open("node", List.of())) {
      same(node);
    }
    Path shard = directory.resolve("node/collection-" + collection.getId() + "/shard-0");
    byte[] manifest = Files.readAllBytes(shard.resolve("MANIFEST"));
    manifest[20] ^= 1;
    Files.write(shard.resolve("MANIFEST"), manifest);
    try (StorageNode node = open("node", List.of())) {
      assertThat(shard.resolveSibling("shard-0.damaged")).exists();
      same(node);
    }
  }

  @Test
  void aShardWithoutAWholeCheckpointIsCopiedFromANodeThatHasOne() throws IOException {
    twoCheckpointsAndTruncate();
    checkpoint(steady);
    damage("node", 0, "rows", "payload");
    damage("node", 1, "MANIFEST");
    try (StorageNode node = open("node", List.of(steady))) {
      same(node);
      checkpoint(node);
      // While it serves.
      damage("node", 1, "rows", "ids", "vectors");
      node.scrub();
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> tries(node));
      same(node);
    }
    // A new node, which never saw the beginning.
    try (StorageNode added = open("added", List.of(steady))) {
      same(added);
    }
  }

  /** Reading is what finds a rebuild done. */
  private boolean tries(StorageNode node) {
    try {
      same(node);
      return true;
    } catch (VecraftException e) {
      // Unavailable: between the end of a replay and the beginning of the next.
      assertThat(e.code()).isIn(ErrorCode.DATA_DAMAGED, ErrorCode.UNAVAILABLE);
      return false;
    }
  }

  @Test
  void aShardOfWhichNoCopyIsLeftIsSaidToBeLostAndTheOthersGoOn() throws IOException {
    twoCheckpointsAndTruncate();
    damage("node", 0, "rows", "payload");
    for (int start = 0; start < 2; start++) {
      try (StorageNode node = open("node", List.of())) {
        long now = journal.barrier();
        ShardReader lost = node.reader(new ShardId(collection.getId(), 0)).orElseThrow();
        assertThat(lost.stats().damage())
            .hasValueSatisfying(d -> assertThat(d).contains("no other"));
        assertThatThrownBy(() -> lost.checksum(lost.frontier()))
            .isInstanceOfSatisfying(
                VecraftException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.DATA_DAMAGED));
        ShardReader whole = node.reader(new ShardId(collection.getId(), 1)).orElseThrow();
        long expected = journal.readers(steady, collection, now).get(1).checksum(now);
        whole.awaitFrontier(now, Deadline.afterMillis(60_000));
        assertThat(whole.checksum(now)).isEqualTo(expected);
        node.checkpoint();
      }
    }
  }

  /** What was removed is older than the collection: nothing of it is missing. */
  @Test
  void aCollectionMadeAfterTheTruncationNeedsNoCheckpoint() {
    twoCheckpointsAndTruncate();
    CollectionState later = journal.create("later", 2, 2, Map.of());
    long stamp =
        journal.write(later, journal.upsert(later, "a", "{}", TestJournal.always(), 1, 2), "a");
    for (int start = 0; start < 2; start++) {
      try (StorageNode node = open("node", List.of())) {
        long now = journal.barrier();
        assertThat(now).isGreaterThan(stamp);
        long found =
            journal.readers(node, later, now).stream()
                .mapToLong(r -> r.count(Optional.empty(), now))
                .sum();
        assertThat(found).isEqualTo(1);
        same(node);
      }
    }
  }

  /** A node with a checkpoint, and a journal that was cut behind it while the node was away. */
  private void checkpointAndCutWhileAway() {
    try (StorageNode node = open("node", List.of())) {
      write();
      checkpoint(node);
    }
    cutBehindOthers();
  }

  private void cutBehindOthers() {
    write();
    checkpoint(steady);
    write();
    checkpoint(steady);
    assertThat(truncate(steady)).isPositive();
    assertThat(truncatedPartitions()).isEqualTo(3);
  }

  @Test
  void aNodeThatWasAwayWhileTheJournalWasCutStartsFromAnother() {
    checkpointAndCutWhileAway();
    try (StorageNode node = open("node", List.of(steady))) {
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> tries(node));
      write();
      same(node);
      checkpoint(node);
      write();
      checkpoint(node);
    }
    // On its own from here on.
    try (StorageNode node = open("node", List.of())) {
      same(node);
    }
  }

  @Test
  void aRestoredShardHasTheTextFieldThatWasAddedWhileItWasLost() {
    checkpointAndCutWhileAway();
    var peers = new CopyOnWriteArrayList<StorageNode>();
    try (StorageNode node = open("node", peers)) {
      var alter = AlterCollection.newBuilder().setCollectionId(collection.getId());
      alter.setDefinition(
          collection.getDefinition().toBuilder()
              .putTextFields("t", TextField.getDefaultInstance()));
      journal.append(
          Partitions.SYSTEM, List.of(Operation.newBuilder().setAlterCollection(alter).build()));
      checkpoint(steady);
      peers.add(steady);
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> tries(node));
      assertThat(node.registry().all())
          .hasSize(2)
          .allSatisfy(r -> assertThat(Inside.state(r).shape().textFields()).containsOnlyKeys("t"));
    }
  }

  @Test
  void aShardThatNoOtherNodeHasIsNotServedUntilOneHasIt() {
    checkpointAndCutWhileAway();
    var peers = new CopyOnWriteArrayList<StorageNode>();
    try (StorageNode node = open("node", peers)) {
      for (int shard = 0; shard < 2; shard++) {
        ShardReader lost = node.reader(new ShardId(collection.getId(), shard)).orElseThrow();
        String needs = "shard " + shard + " of collection docs needs partition ";
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() ->
                assertThat(lost.stats().damage())
                    .hasValueSatisfying(d ->
                        assertThat(d)
                            .startsWith(needs)
                            .containsPattern("from offset [0-9]+ on, which begins at [0-9]+")
                            .contains("no other storage node")));
        assertThatThrownBy(() -> lost.count(Optional.empty(), lost.frontier()))
            .isInstanceOfSatisfying(
                VecraftException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.DATA_DAMAGED));
        assertThat(directory.resolve("node/collection-" + collection.getId() + "/shard-" + shard))
            .as("the old checkpoint may be the last copy")
            .isNotEmptyDirectory();
      }
      assertThat(node.neededOffset(Partitions.TRANSACTION))
          .as("it holds nothing back")
          .isEqualTo(Long.MAX_VALUE);
      peers.add(steady);
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> tries(node));
    }
  }

  @Test
  void aRunningNodeThatTheJournalWasCutBehindStartsFromAnother() {
    var held = new AtomicBoolean();
    ReplayGate gate =
        new ReplayGate() {
          @Override
          public void beforeBackground(int partition) throws InterruptedException {
            while (held.get()) {
              Thread.sleep(5);
            }
          }

          @Override
          public boolean mayApply(int partition, Deadline deadline) {
            return !held.get();
          }
        };
    StorageConfig config =
        StorageConfig.of("node", directory.resolve("node"), journal.partitions, failures::add)
            .withGate(gate)
            .withPeers(() -> List.of(steady));
    try (StorageNode node = StorageNode.open(config, journal.api(), journal.clock)) {
      write();
      same(node);
      held.set(true);
      cutBehindOthers();
      held.set(false);
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> tries(node));
      CollectionState later = journal.create("later", 2, 2, Map.of());
      journal.write(later, journal.upsert(later, "a", "{}", TestJournal.always(), 1, 2), "a");
      long now = journal.barrier();
      // Until all shared replays have been replaced, reads fail with "unavailable".
      Awaitility.await("the shared replays continue")
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptionsMatching(
              e -> e instanceof VecraftException v && v.code() == ErrorCode.UNAVAILABLE)
          .until(
              () ->
                  journal.readers(node, later, now).stream()
                      .mapToLong(r -> r.count(Optional.empty(), now))
                      .sum(),
              count -> count == 1);
      // A shard may still change from a dedicated replay to the shared one.
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> tries(node));
    }
  }

  /** Its shared replay begins at the cut: a shard that it opened there would lack what was cut. */
  @Test
  void aReplicaThatJoinsANewNodeHasWhatWasCut() {
    write();
    place(at("steady", ReplicaStage.SERVING));
    cutBehindOthers();
    var held = new CountDownLatch(1);
    // The first thread of a partition is that of its shared replay; those of replicas continue.
    Set<Integer> shared = ConcurrentHashMap.newKeySet();
    ReplayGate gate =
        new ReplayGate() {
          @Override
          public void beforeBackground(int partition) throws InterruptedException {
            if (shared.add(partition)) {
              held.await();
            }
          }
        };
    StorageConfig config =
        StorageConfig.of("new", directory.resolve("new"), journal.partitions, failures::add)
            .withGate(gate)
            .withPeers(() -> List.of(steady));
    try (StorageNode node = StorageNode.open(config, journal.api(), journal.clock)) {
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> shared.size() == 2);
      try {
        place(at("steady", ReplicaStage.SERVING), at("new", ReplicaStage.JOINING));
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> node.replicas().size() == 2);
      } finally {
        held.countDown();
      }
      place(at("steady", ReplicaStage.SERVING), at("new", ReplicaStage.SERVING));
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> node.readers().size() == 2 && tries(node));
    }
  }

  private static ReplicaPlacement at(String node, ReplicaStage stage) {
    return ReplicaPlacement.newBuilder().setNode(node).setStage(stage).build();
  }

  private void place(ReplicaPlacement... replicas) {
    for (int shard = 0; shard < 2; shard++) {
      long version =
          journal
              .catalog()
              .collection(collection.getId())
              .orElseThrow()
              .getPlacements(shard)
              .getMapVersion();
      var change =
          PlaceReplicas.newBuilder()
              .setCollectionId(collection.getId())
              .setShard(shard)
              .setExpectedVersion(version)
              .addAllReplicas(List.of(replicas));
      journal.append(
          Partitions.SYSTEM, List.of(Operation.newBuilder().setPlaceReplicas(change).build()));
    }
  }
}
