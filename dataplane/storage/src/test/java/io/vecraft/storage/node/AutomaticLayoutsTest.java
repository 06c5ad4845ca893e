package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.index.vector.Layout;
import io.vecraft.index.vector.LayoutSteps;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.budget.Sharers;
import io.vecraft.storage.node.config.CompactionSettings;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.Linkers;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.shard.state.ShardVectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas with the layout {@code auto}. The nodes are not begun: each test takes their turns. */
class AutomaticLayoutsTest {
  private static final int DIMENSION = 192;
  private static final int COUNT = 1_200;
  private static final long AMPLE = 1L << 30;

  /** The fastest layout of one replica takes 3 MB, the smallest 1.2. */
  private static final long TIGHT = 1_800_000;

  private static final String FASTEST = "fast/lvq8";
  private static final String SMALLEST = "compact/none";

  @TempDir private Path directory;

  private final List<Throwable> failures = new ArrayList<>();
  private final List<StorageNode> nodes = new ArrayList<>();
  private final Map<String, Long> budgets = new ConcurrentHashMap<>();
  private TestJournal journal;
  private GeneratedRecords records;
  private long nanos;
  private UnaryOperator<StorageConfig> limits = UnaryOperator.identity();
  private volatile long used;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    records = new GeneratedRecords(journal, DIMENSION);
  }

  @AfterEach
  void stop() {
    nodes.forEach(StorageNode::close);
    journal.close();
    assertThat(failures).isEmpty();
  }

  private CollectionState create(String name, String layout, int count) {
    CollectionState collection =
        journal.create(
            CollectionDefinition.newBuilder()
                .setName(name)
                .setDimension(DIMENSION)
                .setMetric("l2")
                .setShards(1)
                .setHnswM(8)
                .setHnswEfConstruction(32)
                .setTimeTravelWindowS(1)
                .setLayout(layout)
                .build());
    records.write(collection, 0, count);
    return collection;
  }

  private StorageNode open(String name, long budget) {
    budgets.put(name, budget);
    StorageNode node =
        StorageNode.prepare(
            limits
                .apply(
                    StorageConfig.of(
                        name, directory.resolve(name), journal.partitions, failures::add))
                .withReadMax(Duration.ofMillis(100))
                .withCompaction(new CompactionSettings(Duration.ofHours(1), 0.01, 1, 1))
                .withResources(() -> {
                  long bytes = budgets.get(name);
                  return List.of(new ResourceUse(Resource.MEMORY, used, bytes, bytes));
                }),
            journal.api(),
            journal.clock);
    nodes.add(node);
    return node;
  }

  private ShardDirectory filesOf(String node, ShardId shard) throws IOException {
    return new ShardDirectory(Files.createDirectory(directory.resolve(node)), shard);
  }

  private void close(StorageNode node) {
    nodes.remove(node);
    node.close();
  }

  private ShardReader reader(StorageNode node, CollectionState collection) {
    return journal.readers(node, collection, journal.barrier()).getFirst();
  }

  private ShardVectors vectors(StorageNode node, CollectionState collection) {
    return Inside.state(reader(node, collection)).vectors();
  }

  private void adjust(StorageNode node) {
    // That is the first pause after a step down.
    nanos += Duration.ofSeconds(10).toNanos();
    node.layouts().adjust(nanos);
  }

  /** The layout of a replica when it has everything and its node has nothing left to do. */
  private String settled(StorageNode node, CollectionState collection) {
    for (int round = 0; round < 2; round++) {
      ShardVectors vectors = vectors(node, collection);
      adjust(node);
      while (vectors.linkNext()) {
        // Each call links a vector or writes some codes.
      }
    }
    assertThat(reader(node, collection).stats().vectorsNotIndexed()).isZero();
    return layout(node, collection);
  }

  private String layout(StorageNode node, CollectionState collection) {
    ShardStats stats = reader(node, collection).stats();
    return stats.layout() + "/" + stats.quantization();
  }

  private void alter(CollectionState collection, String layout, String quantization) {
    var definition = collection.getDefinition().toBuilder().setLayout(layout);
    alter(collection, definition.setQuantization(quantization));
  }

  private void alter(CollectionState collection, CollectionDefinition.Builder definition) {
    journal.append(
        Partitions.SYSTEM,
        List.of(
            Operation.newBuilder()
                .setAlterCollection(
                    AlterCollection.newBuilder()
                        .setCollectionId(collection.getId())
                        .setDefinition(definition))
                .build()));
  }

  @Test
  void aTinyShardHasNoCodesUntilItGrows() {
    CollectionState c = create("docs", "auto", LayoutSteps.CODED_VECTORS_MIN - 1);
    StorageNode node = open("n", AMPLE);
    assertThat(settled(node, c)).isEqualTo(SMALLEST);
    records.write(c, COUNT, COUNT + 1);
    assertThat(layout(node, c)).isEqualTo(FASTEST);
    assertThat(reader(node, c).stats().vectorsNotIndexed()).isGreaterThan(1);
    assertThat(settled(node, c)).isEqualTo(FASTEST);
  }

  @Test
  void noReplicaStepsUpDuringAnImport() {
    limits = config -> config.withLimits(32, 10, Duration.ofHours(1));
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode node = open("n", TIGHT);
    String small = settled(node, c);
    budgets.put("n", AMPLE);
    records.write(c, COUNT, COUNT + 100);
    assertThat(settled(node, c)).isEqualTo(small).isNotEqualTo(FASTEST);
    assertThat(vectors(node, c).config().layout()).isEqualTo(Layout.COMPACT);
    adjust(node);
    assertThat(settled(node, c)).isEqualTo(FASTEST);
  }

  @Test
  void theLessSearchedReplicaStepsDownAndUpAgainWhenThereIsAmpleRoom() {
    CollectionState cold = create("cold", "auto", COUNT);
    CollectionState hot = create("hot", "auto", COUNT);
    StorageNode node = open("n", AMPLE);
    assertThat(List.of(settled(node, cold), settled(node, hot))).containsOnly(FASTEST);
    long fastest = node.memoryBudget().needed();
    vectors(node, hot).index().orElseThrow().search(new float[DIMENSION], 1, 10, ordinal -> true);

    budgets.put("n", fastest * 100 / 75);
    assertThat(settled(node, cold)).startsWith("compact");
    assertThat(layout(node, hot)).isEqualTo(FASTEST);
    budgets.put("n", fastest * 100 / 55);
    assertThat(settled(node, cold)).startsWith("compact");
    budgets.put("n", fastest * 100 / 45);
    assertThat(settled(node, cold)).isEqualTo(FASTEST);
  }

  @Test
  void replicasInDifferentStepsHaveEqualChecksumsAndTakeEachOthersCheckpoints() throws Exception {
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode large = open("large", AMPLE);
    StorageNode small = open("small", TIGHT);
    assertThat(settled(large, c)).isEqualTo(FASTEST);
    assertThat(settled(small, c)).isEqualTo(SMALLEST);
    try (var pinned = journal.pin(List.of(reader(large, c), reader(small, c)))) {
      assertThat(reader(small, c).checksum(pinned.stamp()))
          .isEqualTo(reader(large, c).checksum(pinned.stamp()));
    }

    large.checkpoint();
    small.checkpoint();
    var shard = journal.shard(c, "r0");
    large.copyCheckpoint(shard, filesOf("small-copy", shard));
    small.copyCheckpoint(shard, filesOf("large-copy", shard));
    StorageNode smallCopy = open("small-copy", TIGHT);
    StorageNode largeCopy = open("large-copy", AMPLE);
    assertThat(List.of(vectors(smallCopy, c), vectors(largeCopy, c)))
        .allMatch(vectors -> vectors.linked() == COUNT);
    assertThat(settled(smallCopy, c)).isEqualTo(SMALLEST);
    assertThat(settled(largeCopy, c)).isEqualTo(FASTEST);
  }

  @Test
  void aRestartContinuesInTheStepOfItsCheckpoint() {
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode node = open("n", AMPLE);
    for (long budget : new long[] {AMPLE, TIGHT, AMPLE}) {
      budgets.put("n", budget);
      String step = settled(node, c);
      node.checkpoint();
      close(node);
      node = open("n", budget);
      adjust(node);
      assertThat(layout(node, c)).isEqualTo(step).isEqualTo(budget == AMPLE ? FASTEST : SMALLEST);
      assertThat(vectors(node, c).linkNext()).isFalse();
    }
  }

  @Test
  void aNodeLeavesTheirShareToOthersThatStartAMomentLater() {
    var sharers = new AtomicInteger(1);
    limits = config -> config.withSharers(() -> Sharers.onOneMachine(sharers.get()));
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode node = open("n", 4 * TIGHT);
    assertThat(settled(node, c)).isEqualTo(FASTEST);
    sharers.set(4);
    assertThat(settled(node, c)).isEqualTo(SMALLEST);
    node.checkpoint();
    close(node);

    sharers.set(1);
    node = open("n", 4 * TIGHT);
    assertThat(layout(node, c)).isEqualTo(SMALLEST);
    adjust(node);
    assertThat(vectors(node, c).linkNext()).isFalse();
    sharers.set(4);
    assertThat(settled(node, c)).isEqualTo(SMALLEST);
  }

  @Test
  void aNamedVectorThatIsAddedLaterIsLinkedCountedAndStoredInItsOwnStep() {
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode node = open("n", AMPLE);
    assertThat(settled(node, c)).isEqualTo(FASTEST);
    long neededByOne = node.memoryBudget().needed();

    var image = VectorDefinition.newBuilder().setDimension(DIMENSION).setMetric("dot").build();
    alter(c, c.getDefinition().toBuilder().putVectors("image", image));
    List<Operation> patches = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      var value =
          NamedVector.newBuilder().setName("image").setDense(TestJournal.bytes(records.next()));
      patches.add(
          journal
              .on(c, "r" + i)
              .setPatch(Patch.newBuilder().setId("r" + i).addVectors(value))
              .build());
    }
    journal.append(journal.partition(c, "r0"), patches);
    assertThat(reader(node, c).unlinkedVectors()).isEqualTo(COUNT);
    assertThat(linkedLayouts(node, c)).containsExactly(FASTEST, FASTEST);
    assertThat(reader(node, c).stats().vectorsIndexed()).isEqualTo(2 * COUNT);
    assertThat(node.memoryBudget().needed()).isGreaterThan(neededByOne * 19 / 10);

    budgets.put("n", 2 * TIGHT);
    assertThat(linkedLayouts(node, c)).containsExactly(SMALLEST, SMALLEST);
    node.checkpoint();
    close(node);
    node = open("n", 2 * TIGHT);
    assertThat(reader(node, c).stats().vectorsIndexed()).isEqualTo(2 * COUNT);
    assertThat(reader(node, c).stats().vectorsNotIndexed()).isZero();
  }

  /** The layouts of all graphs of a replica when the linkers have nothing left to do. */
  private List<String> linkedLayouts(StorageNode node, CollectionState collection) {
    var replica = (ShardReplica) reader(node, collection);
    for (int round = 0; round < 2; round++) {
      adjust(node);
      while (Linkers.turn(replica, /* waitForText= */ false)) {
        // Each call links some vectors or writes some codes.
      }
    }
    return Inside.state(replica).graphs().stream()
        .map(graph -> graph.layoutName() + "/" + graph.quantizationName())
        .toList();
  }

  @Test
  void aCrashInTheMiddleOfAStepLosesNoLinks() {
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode node = open("n", TIGHT);
    assertThat(settled(node, c)).isEqualTo(SMALLEST);
    // Among the 8-bit codes, then among those of the neighbours.
    for (int turns : new int[] {1, 100}) {
      budgets.put("n", AMPLE);
      adjust(node);
      ShardVectors vectors = vectors(node, c);
      IntStream.range(0, turns).forEach(turn -> vectors.linkNext());
      assertThat(vectors.notIndexed()).isPositive();
      node.checkpoint();
      close(node);
      node = open("n", AMPLE);
      assertThat(vectors(node, c).linked()).isEqualTo(COUNT);
      // The pause after a start begins with the first look.
      adjust(node);
    }
    assertThat(settled(node, c)).isEqualTo(FASTEST);
  }

  @Test
  void aCollectionChangesToAutoAndBack() {
    CollectionState c = create("docs", "compact", COUNT);
    StorageNode node = open("n", AMPLE);
    assertThat(settled(node, c)).isEqualTo(SMALLEST);
    alter(c, "auto", "");
    assertThat(settled(node, c)).isEqualTo(FASTEST);
    node.checkpoint();

    budgets.put("n", TIGHT);
    alter(c, "fast", "");
    assertThat(settled(node, c)).isEqualTo("fast/none");
    assertThat(vectors(node, c).linked()).isEqualTo(COUNT);
    // The checkpoint has other codes than the definition now.
    close(node);
    node = open("n", TIGHT);
    assertThat(vectors(node, c).linked()).isEqualTo(COUNT);
    assertThat(settled(node, c)).isEqualTo("fast/none");
  }

  private void awaitCompaction(StorageNode node, CollectionState collection) {
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> {
          settled(node, collection);
          return node.compact() == 1;
        });
  }

  @Test
  void aCompactionKeepsTheStepAndStepsDownIfItsCopyDoesNotFit() {
    CollectionState c = create("docs", "auto", COUNT);
    StorageNode node = open("n", AMPLE);
    assertThat(settled(node, c)).isEqualTo(FASTEST);
    records.write(c, 0, 50);
    awaitCompaction(node, c);
    assertThat(layout(node, c)).isEqualTo(FASTEST);

    // The replica takes half of it, and a third is free.
    long fastest = node.memoryBudget().needed();
    used = fastest * 4 / 3;
    budgets.put("n", 2 * fastest + fastest / 10);
    records.write(c, 50, 100);
    assertThat(settled(node, c)).isEqualTo(FASTEST);
    awaitCompaction(node, c);
    assertThat(layout(node, c)).isEqualTo(SMALLEST);

    node.checkpoint();
    close(node);
    StorageNode restarted = open("n", TIGHT);
    assertThat(layout(restarted, c)).isEqualTo(SMALLEST);
    assertThat(vectors(restarted, c).linkNext()).isFalse();
  }
}
