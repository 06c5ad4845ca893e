package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.vecraft.common.Deadline;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.client.ShardMove;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantShardIn;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shards of a real journal are split under storage nodes that build, replay and lose the children.
 */
class SplitShardTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Precondition ABSENT = Precondition.newBuilder().setIfAbsent(true).build();

  @TempDir Path directory;

  private final List<StorageNode> nodes = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Map<String, Integer> values = new HashMap<>();
  private final Map<Long, Map<String, Integer>> moments = new TreeMap<>();
  private TestJournal journal;
  private boolean detaches;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    journal.create("docs", 2, 1, Map.of());
  }

  @AfterEach
  void stop() {
    nodes.forEach(StorageNode::close);
    journal.close();
    assertThat(failures).isEmpty();
  }

  private StorageNode node(String name) {
    StorageConfig config =
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add)
            .withIdleClose(Duration.ofMillis(20))
            .withReadMax(Duration.ofMillis(1))
            .withPeers(() -> name.startsWith("alone") ? List.of() : nodes)
            .withOthers(() -> nodes.stream().filter(n -> !n.name().equals(name)).toList());
    StorageNode node = StorageNode.open(config, journal.api(), journal.clock);
    nodes.add(node);
    return node;
  }

  private StorageNode restart(StorageNode node) {
    nodes.remove(node);
    node.close();
    return node(node.name());
  }

  private CollectionState docs() {
    return journal.catalog().requireCollection("docs");
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Math.ceilDiv(SCALE, 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void childrenHaveThePastWhateverHappensBetween(long seed) throws InterruptedException {
    var random = new Random(seed);
    beginControl();
    node("a");
    node("alone-b");
    for (int step = 1; step <= 200; step++) {
      switch (step % 25 == 0 ? -1 : random.nextInt(30)) {
        case -1 -> splitStep(random);
        case 0 -> move(0, PlacedBy.PLACED_BY_UNSPECIFIED);
        case 1 -> nodes.get(random.nextInt(2)).checkpoint();
        case 2 -> restart(nodes.get(random.nextInt(2)));
        case 3 -> check();
        default -> write(random, step);
      }
      if (detaches && step % 10 == 0) {
        move(random.nextInt(docs().getPlacementsCount()), PlacedBy.HAND);
      }
    }
    // It has seen nothing, so each child goes through the log from before its split.
    node("alone-c");
    check();
    nodes.forEach(StorageNode::checkpoint);
    List.copyOf(nodes).forEach(this::restart);
    check();
    assertThat(ShardSplits.serving(docs())).hasSizeGreaterThan(4);
  }

  private void splitStep(Random random) {
    List<ShardPlacement> serving = ShardSplits.serving(docs());
    Optional<ShardPlacement> parent = serving.stream().filter(ShardSplits::isSplitting).findFirst();
    if (parent.isPresent()) {
      finish(parent.get().getShard());
    } else {
      journal.beginSplit(
          docs(), serving.get(random.nextInt(serving.size())).getShard(), 2 + random.nextInt(2));
    }
  }

  private void finish(int parent) {
    for (ShardPlacement child : ShardSplits.children(docs(), docs().getPlacements(parent))) {
      nodes.stream()
          .filter(node -> ReplicaMap.has(child, node.name()))
          .forEach(node -> reader(node, child.getShard()));
    }
    journal.finishSplit(docs(), parent);
  }

  private void beginControl() {
    journal.append(
        Partitions.SYSTEM,
        List.of(
            Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)).build()));
  }

  private void move(int shard, PlacedBy by) throws InterruptedException {
    int to =
        docs().getPlacements(shard).getPartition() == Partitions.FIRST_DATA
            ? Partitions.FIRST_DATA + 1
            : Partitions.FIRST_DATA;
    var want =
        WantShardIn.newBuilder()
            .setCollectionId(docs().getId())
            .setShard(shard)
            .setPartition(to)
            .setPlacedBy(by);
    journal.append(Partitions.SYSTEM, List.of(Operation.newBuilder().setWantShardIn(want).build()));
    for (int i = 0; i < docs().getPlacementsCount(); i++) {
      if (ShardFamilies.leadsMove(docs(), docs().getPlacements(i))) {
        new ShardMove(journal.api(), journal::catalog, "control/test", PATIENCE)
            .carryThrough(docs(), docs().getPlacements(i), 1);
      }
    }
  }

  private void write(Random random, int value) {
    String id = "r" + random.nextInt(16);
    String second = "r" + random.nextInt(16);
    int kind = id.equals(second) ? 0 : random.nextInt(6);
    switch (kind) {
      case 0 -> write(id, value);
      case 1, 2 -> {
        journal.write(docs(), journal.delete(docs(), id), id);
        values.remove(id);
      }
      default -> {
        Operation first =
            kind == 3
                ? journal.patch(docs(), id, json(value))
                : upsert(id, value, kind == 4 ? ABSENT : TestJournal.always());
        journal.transaction(first, upsert(second, value, TestJournal.always()));
        if (kind == 5 || values.containsKey(id) == (kind == 3)) {
          values.put(id, value);
          values.put(second, value);
        }
      }
    }
  }

  private void write(String id, int value) {
    journal.write(docs(), upsert(id, value, TestJournal.always()), id);
    values.put(id, value);
  }

  private Operation upsert(String id, int value, Precondition condition) {
    return journal.upsert(docs(), id, json(value), condition, value, 1);
  }

  private static String json(int value) {
    return "{\"v\":" + value + "}";
  }

  private ShardReader reader(StorageNode node, int shard) {
    var id = new ShardId(docs().getId(), shard);
    return await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(PATIENCE)
        .until(() -> node.reader(id), Optional::isPresent)
        .orElseThrow();
  }

  /**
   * Compares every replica that serves with the model, now and at the moments of earlier checks.
   */
  private void check() {
    long now = journal.barrier();
    moments.put(now, Map.copyOf(values));
    CollectionState docs = docs();
    for (ShardPlacement shard : ShardSplits.serving(docs)) {
      for (StorageNode node : nodes) {
        if (ReplicaMap.has(shard, node.name())) {
          ShardReader reader = reader(node, shard.getShard());
          reader.awaitFrontier(now, Deadline.afterMillis(PATIENCE.toMillis()));
          moments.forEach((stamp, all) ->
              assertThat(read(reader, stamp))
                  .as("shard %d on %s at %d", shard.getShard(), node.name(), stamp)
                  .isEqualTo(
                      Maps.filterKeys(all, id -> ShardHash.shardOf(docs, id) == shard.getShard())));
        }
      }
    }
  }

  private static Map<String, Integer> read(ShardReader reader, long stamp) {
    var found = new HashMap<String, Integer>();
    for (RecordView record :
        reader.scroll(Optional.empty(), Optional.empty(), 1_000, stamp, Include.METADATA)) {
      String json = new String(record.metadata(), StandardCharsets.UTF_8);
      found.put(record.id(), Integer.parseInt(json.replaceAll("[^0-9]", "")));
    }
    assertThat(reader.count(Optional.empty(), stamp)).isEqualTo(found.size());
    return found;
  }

  @Test
  void nodesWithoutTheParentBuildTheirChildrenFromItsCheckpoint() {
    journal.place(docs(), 0, serving("a"));
    StorageNode a = node("a");
    IntStream.range(0, 100).forEach(i -> write("r" + i, i));
    check();
    a.checkpoint();
    // The checkpoint is older, and a child could not decide this transaction.
    journal.transaction(
        upsert("r1", 1, ABSENT),
        upsert("r2", 999, TestJournal.always()),
        upsert("r3", 999, TestJournal.always()),
        upsert("r4", 999, TestJournal.always()));
    StorageNode b = node("b");
    StorageNode c = node("c");
    long before = journal.barrier();
    ShardReader parent = journal.readers(a, docs(), before).getFirst();
    long checksum = parent.checksum(before);
    long operations = parent.operationsApplied(before);

    journal.beginSplit(docs(), 0, 2, "b", "c");
    finish(0);
    IntStream.range(50, 150).forEach(i -> write("r" + i, 1_000 + i));

    check();
    assertThat(reader(b, 1).checksum(before) + reader(c, 2).checksum(before)).isEqualTo(checksum);
    assertThat(reader(b, 1).operationsApplied(before) + reader(c, 2).operationsApplied(before))
        .isEqualTo(operations);
    await()
        .atMost(PATIENCE)
        .until(
            () -> List.of(directory.resolve("b/collection-1").toFile().list()),
            List.of("shard-1")::equals);
    await().atMost(PATIENCE).until(() -> !Files.exists(directory.resolve("a/collection-1")));
  }

  private static ReplicaPlacement serving(String node) {
    return ReplicaPlacement.newBuilder().setNode(node).setStage(ReplicaStage.SERVING).build();
  }

  @Test
  @Tag("ci_tier")
  void whatIsPinnedStaysReadableInParentAndChildren() {
    var window = docs().getDefinition().toBuilder().setTimeTravelWindowS(1);
    var alter = AlterCollection.newBuilder().setCollectionId(docs().getId()).setDefinition(window);
    journal.append(
        Partitions.SYSTEM, List.of(Operation.newBuilder().setAlterCollection(alter).build()));
    StorageNode a = node("a");
    IntStream.range(0, 20).forEach(i -> write("r" + i, i));
    ShardReader parent = reader(a, 0);
    try (TestJournal.Pinned pinned = journal.pin(List.of(parent))) {
      moments.put(pinned.stamp(), Map.copyOf(values));
      IntStream.range(0, 20).forEach(i -> write("r" + i, 100 + i));
      await().until(() -> Stamp.millis(parent.frontier()) > Stamp.millis(pinned.stamp()) + 1_500);

      journal.beginSplit(docs(), 0, 2);
      finish(0);

      check();
      await()
          .atMost(PATIENCE)
          .during(Duration.ofSeconds(7))
          .until(() -> a.replicas().contains(parent));
    }
    await().atMost(PATIENCE).until(() -> !a.replicas().contains(parent));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void childrenHaveThePastAcrossDetachments(long seed) throws InterruptedException {
    detaches = true;
    childrenHaveThePastWhateverHappensBetween(seed);
    assertThat(ShardFamilies.heads(docs())).hasSizeGreaterThan(2);
  }

  @Test
  void aRetiredParentEndsBeforeTheDetachment() throws InterruptedException {
    beginControl();
    StorageNode a = node("a");
    ShardReader parent = reader(a, 0);
    try (TestJournal.Pinned pinned = journal.pin(List.of(parent))) {
      journal.beginSplit(docs(), 0, 2);
      finish(0);
      move(1, PlacedBy.HAND);
      IntStream.range(0, 10).forEach(i -> write("r" + i, i));
      check();

      assertThatThrownBy(() ->
              parent.awaitFrontier(journal.barrier(), Deadline.afterMillis(PATIENCE.toMillis())))
          .hasMessageContaining("it has gone");
      assertThat(parent.frontier()).isLessThan(docs().getPlacements(1).getSinceStamp());
    }
  }
}
