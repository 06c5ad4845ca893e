package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.vecraft.common.Deadline;
import io.vecraft.index.vector.OrdinalFilter;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.node.budget.BulkTurns;
import io.vecraft.storage.node.budget.NodeTerms;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.Linkers;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.GraphLinker;
import io.vecraft.storage.shard.state.ShardCut;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** When a node builds in bulk. It is not begun: each test takes the turns of its linkers. */
class BulkImportTest {
  private static final int DIMENSION = 32;
  private static final int COUNT = 1_800;

  /** Builds begin at 234 vectors, and imports would wait at 1,024. */
  private static final int UNLINKED_MAX = 32;

  @TempDir private Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private final Set<Thread> splitters = ConcurrentHashMap.newKeySet();
  private TestJournal journal;
  private GeneratedRecords records;
  private StorageNode node;
  private Duration checkpointInterval = Duration.ofMinutes(1);
  private volatile long memory = 1L << 30;
  private volatile long memoryOfSplit = memory;

  /** Until it is complete, the node's linkers cannot notice that a stream has ended. */
  private volatile CompletableFuture<Void> importGoesOn = CompletableFuture.completedFuture(null);

  private volatile CompletableFuture<Void> splitResumes = CompletableFuture.completedFuture(null);

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    records = new GeneratedRecords(journal, DIMENSION);
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  private CollectionState imported(String name) {
    var definition = CollectionDefinition.newBuilder().setName(name).setDimension(DIMENSION);
    CollectionState collection =
        journal.create(
            definition.setMetric("l2").setShards(1).setHnswM(8).setHnswEfConstruction(32).build());
    records.write(collection, 0, COUNT);
    return collection;
  }

  private List<ResourceUse> resources() {
    if (Thread.currentThread().getName().startsWith("linker")) {
      importGoesOn.join();
    } else if (Thread.currentThread().getName().startsWith("split")) {
      splitters.add(Thread.currentThread());
      splitResumes.join();
      return List.of(new ResourceUse(Resource.MEMORY, 0, memoryOfSplit, memory));
    }
    return List.of(new ResourceUse(Resource.MEMORY, 0, memory, memory));
  }

  private ShardReplica replica(CollectionState collection) {
    if (node == null) {
      node =
          StorageNode.prepare(
              StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add)
                  .withLimits(UNLINKED_MAX, 10, Duration.ofHours(1))
                  .withCheckpointInterval(checkpointInterval)
                  .withResources(this::resources),
              journal.api(),
              journal.clock);
    }
    return (ShardReplica) journal.readers(node, collection, journal.barrier()).getFirst();
  }

  private static VectorIndex index(ShardReplica replica) {
    return Inside.state(replica).vectors().index().orElseThrow();
  }

  private static void turn(ShardReplica replica) {
    Linkers.turn(replica, /* waitForText= */ false);
  }

  private static void awaitBuild(ShardReplica replica) {
    awaitBuild(replica, index(replica));
  }

  private static void awaitBuild(ShardReplica replica, VectorIndex index) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          turn(replica);
          return index.builds().isRunning();
        });
  }

  private static void finish(ShardReplica replica) {
    while (replica.stats().vectorsNotIndexed() > 0) {
      turn(replica);
    }
  }

  @Test
  void anImportIsNeitherLinkedNorThrottledUntilItPauses() {
    ShardReplica replica = replica(imported("docs"));
    assertThat(replica.isGraphOverloaded()).isTrue();
    turn(replica);
    assertThat(replica.isGraphPostponed()).isTrue();
    assertThat(replica.isGraphOverloaded()).isFalse();
    assertThat(replica.needsHelpToLink()).isFalse();
    assertThat(records.recall(replica, 5)).isOne();

    awaitBuild(replica);
    assertThat(replica.needsHelpToLink()).isTrue();
    assertThat(replica.stats().vectorsIndexed()).isZero();
    var waiting = new ArrayList<Long>();
    while (index(replica).builds().isRunning()) {
      waiting.add(replica.stats().vectorsNotIndexed());
      assertThat(records.recall(replica, 2)).isGreaterThan(0.9);
      turn(replica);
    }
    assertThat(waiting.reversed()).isSorted().doesNotContain(0L);
    assertThat(waiting.getLast()).isLessThan(COUNT / 10);
    assertThat(replica.stats().vectorsIndexed()).isEqualTo(COUNT);
    assertThat(replica.isGraphPostponed()).isFalse();
    assertThat(replica.stats().vectorsNotIndexed()).as("until the effort is measured").isOne();
    finish(replica);
    assertThat(records.recall(replica, 50)).isGreaterThan(0.99);
  }

  @Test
  void anImportIsStoredAtEveryFifthInterval() {
    checkpointInterval = Duration.ofMillis(100);
    CollectionState collection = imported("docs");
    ShardReplica replica = replica(collection);
    turn(replica);
    node.begin();
    // A stall of the machine ends the import for a moment, so the test waits for consecutive gaps.
    var stored = new TreeSet<Long>();
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          records.write(collection, 0, 3 * UNLINKED_MAX);
          long now = Stamp.millis(replica.files().stamp());
          if (stored.add(now) && stored.size() > 1 && now - stored.lower(now) < 5 * 100) {
            stored.headSet(now).clear();
          }
          return stored.tailSet(1L).size() == 5;
        });
  }

  @Test
  void aBulkGraphHasTheVectorsOfEarlierMoments() {
    CollectionState collection = imported("docs");
    long before = replica(collection).frontier();
    records.write(collection, 0, COUNT / 3);
    ShardReplica replica = replica(collection);
    awaitBuild(replica);
    finish(replica);
    assertThat(replica.stats().vectorsIndexed()).isEqualTo(COUNT + COUNT / 3);
    assertThat(records.recall(replica, 100, () -> before)).isGreaterThanOrEqualTo(0.998);
    assertThat(records.recall(replica, 100)).isGreaterThanOrEqualTo(0.998);
  }

  /** Splits a shard, and returns the threads that have built a graph until its children answer. */
  private List<String> buildersInSplitOf(CollectionState collection) {
    var log = (Logger) LoggerFactory.getLogger("io.vecraft.index.vector.BulkBuild");
    var builders = new CopyOnWriteArrayList<String>();
    var logged =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent line) {
            builders.add(line.getThreadName() + ": " + line.getFormattedMessage());
          }
        };
    logged.start();
    log.addAppender(logged);
    log.setLevel(Level.INFO);
    try {
      node.begin();
      journal.beginSplit(collection, 0, 2);
      for (int shard : new int[] {1, 2}) {
        var child = new ShardId(collection.getId(), shard);
        await().atMost(Duration.ofMinutes(1)).until(() -> node.reader(child).isPresent());
        assertThat(records.recall(node.reader(child).orElseThrow(), 50)).isGreaterThan(0.99);
      }
    } finally {
      log.setLevel(null);
      log.detachAppender(logged);
    }
    return builders;
  }

  @Test
  void theChildrenOfASplitAreBuiltInBulk() {
    CollectionState collection = imported("docs");
    finish(replica(collection));
    assertThat(buildersInSplitOf(collection))
        .hasSize(2)
        .allMatch(line -> line.contains("is built in bulk"));
  }

  @Test
  void theChildrenAreCopiedSideBySideIfTheMemoryAllows() {
    CollectionState collection = imported("docs");
    finish(replica(collection));
    assertThat(threadsThatSplit(collection))
        .hasSize(Math.min(2, Runtime.getRuntime().availableProcessors()));
  }

  /** The split continues when the node knows both children, or it might copy the first alone. */
  private Set<Thread> threadsThatSplit(CollectionState collection) {
    var children = List.of(new ShardId(collection.getId(), 1), new ShardId(collection.getId(), 2));
    try {
      splitResumes = new CompletableFuture<>();
      node.begin();
      journal.beginSplit(collection, 0, 2);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> children.stream().allMatch(id -> node.supervisor().admits(id, JobKind.BUILD)));
    } finally {
      splitResumes.complete(null);
    }
    for (ShardId child : children) {
      await().atMost(Duration.ofMinutes(1)).until(() -> node.reader(child).isPresent());
      assertThat(records.recall(node.reader(child).orElseThrow(), 50)).isGreaterThan(0.99);
    }
    return splitters;
  }

  @Test
  void theChildrenAreCopiedInTurnIfOnlyOneFits() {
    CollectionState collection = imported("docs");
    ShardReplica parent = replica(collection);
    finish(parent);
    memoryOfSplit = 2 * ShardCompaction.bytesOfCopy(Inside.state(parent), parent.horizon());
    assertThat(threadsThatSplit(collection)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"1, compact", "2, compact", "100, fast"})
  void childrenGetNoCodesThatTheNodeWouldDropAgain(int copiesThatFit, String layout) {
    memory = 64L << 30;
    records = new GeneratedRecords(journal, 192);
    var definition = CollectionDefinition.newBuilder().setName("docs").setDimension(192);
    definition.setMetric("l2").setShards(1).setHnswM(16).setHnswEfConstruction(32);
    CollectionState collection = journal.create(definition.setLayout("auto").build());
    records.write(collection, 0, 2_400);
    ShardReplica parent = replica(collection);
    finish(parent);
    assertThat(Inside.state(parent).vectors().layoutName()).isEqualTo("fast");
    memoryOfSplit =
        copiesThatFit * ShardCompaction.bytesOfCopy(Inside.state(parent), parent.horizon());
    threadsThatSplit(collection);
    ShardReader child = node.reader(new ShardId(collection.getId(), 1)).orElseThrow();
    assertThat(Inside.state(child).vectors().layoutName()).isEqualTo(layout);
  }

  @Test
  void anImportThatIsLinkedAsItArrivesAlsoWaitsForASplit() {
    CollectionState collection = imported("docs");
    ShardReplica parent = replica(collection);
    finish(parent);
    journal.beginSplit(collection, 0, 2);
    records.write(collection, COUNT, 2 * COUNT);
    finish(replica(collection));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          records.write(collection, 0, UNLINKED_MAX);
          finish(replica(collection));
          node.registry().bulkTurns().noteSplitStep();
          return parent.isGraphOverloaded() && !parent.isGraphPostponed();
        });

    Inside.state(parent).endGrowth();
    for (int id = 0; id < 2 * UNLINKED_MAX; id++) {
      journal.write(collection, journal.delete(collection, "r" + id), "r" + id);
    }
    node.registry().bulkTurns().noteSplitStep();
    assertThat(replica(collection).isGraphOverloaded()).as("because of deletes").isFalse();
  }

  @Test
  void aSplitDuringAnImportLeavesTheGraphsToItsEnd() {
    CollectionState collection = imported("docs");
    turn(replica(collection));
    try {
      importGoesOn = new CompletableFuture<>();
      assertThat(buildersInSplitOf(collection)).noneMatch(line -> line.startsWith("split"));
    } finally {
      importGoesOn.complete(null);
    }
    journal.finishSplit(collection, 0);
    for (int shard : new int[] {1, 2}) {
      ShardReader child = node.reader(new ShardId(collection.getId(), shard)).orElseThrow();
      await().atMost(Duration.ofMinutes(1)).until(() -> child.stats().vectorsNotIndexed() == 0);
      assertThat(child.stats().vectorsIndexed()).isEqualTo(child.stats().records());
      assertThat(records.recall(child, 50)).isGreaterThan(0.99);
    }
  }

  @Test
  void anImportThatOutgrowsASplitWaitsWhileTheSplitAdvances() {
    CollectionState collection = imported("docs");
    turn(replica(collection));
    journal.beginSplit(collection, 0, 2);
    records.write(collection, COUNT, 2 * COUNT);
    var parent = (ShardReplica) node.reader(new ShardId(collection.getId(), 0)).orElseThrow();
    parent.awaitFrontier(journal.barrier(), Deadline.afterMillis(60_000));
    assertThat(parent.isGraphOverloaded()).as("before the split has copied a row").isFalse();
    try {
      importGoesOn = new CompletableFuture<>();
      node.begin();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            records.write(collection, 0, UNLINKED_MAX);
            parent.awaitFrontier(journal.barrier(), Deadline.afterMillis(60_000));
            return parent.isGraphOverloaded();
          });
      await().atMost(Duration.ofMinutes(1)).until(() -> !parent.isGraphOverloaded());
    } finally {
      importGoesOn.complete(null);
    }
  }

  @Test
  void aReplicaThatIsHeldBackDoesNotWaitForTheEndOfAnImport() {
    ShardReplica replica = replica(imported("docs"));
    assertThat(replica.bulkTerms().mayPostpone()).isTrue();
    node.holdBack(Set.of(replica.shard()));
    assertThat(replica.bulkTerms().mayPostpone()).isFalse();
  }

  @Test
  void aStreamThatContinuesEarlyInABuildGetsOneBuildAtItsEnd() {
    CollectionState collection = imported("docs");
    awaitBuild(replica(collection));
    records.write(collection, COUNT, COUNT + 100);
    ShardReplica replica = replica(collection);
    turn(replica);
    assertThat(index(replica).builds().isRunning()).isFalse();
    awaitBuild(replica);
    assertThat(replica.stats().vectorsIndexed()).isZero();
    while (index(replica).builds().isRunning()) {
      turn(replica);
    }
    assertThat(replica.stats().vectorsIndexed()).isEqualTo(COUNT + 100);
  }

  @Test
  void withTooLittleMemoryANodeInserts() {
    memory = 1 << 17;
    ShardReplica replica = replica(imported("docs"));
    turn(replica);
    assertThat(replica.isGraphPostponed()).isFalse();
    assertThat(replica.isGraphOverloaded()).isTrue();
    assertThat(replica.stats().vectorsIndexed()).isPositive();
  }

  @Test
  void whatFitsIsBuiltAndTheRestIsInserted() {
    ShardReplica replica = replica(imported("docs"));
    memory = index(replica).builds().bytesNeeded(COUNT) * 3 / 4;
    awaitBuild(replica);
    while (index(replica).builds().isRunning()) {
      turn(replica);
    }
    assertThat(index(replica).linkedCount()).isBetween(COUNT * 2 / 3, COUNT * 3 / 4);
    finish(replica);
    assertThat(records.recall(replica, 50)).isGreaterThan(0.99);
  }

  @Test
  void theLinksOfAnImportAreStoredSoonAfterItsEnd() {
    ShardReplica replica = replica(imported("docs"));
    node.begin();
    await().atMost(Duration.ofMinutes(1)).until(() -> index(replica).storedLinkedCount() == COUNT);
  }

  @Test
  void aStopJustAfterAnImportStoresAllLinks() {
    CollectionState collection = imported("docs");
    finish(replica(collection));
    node.checkpoint();
    records.write(collection, COUNT, COUNT + 200);
    finish(replica(collection));
    node.checkpointAtClose();
    node.close();
    node = null;
    assertThat(index(replica(collection)).linkedCount()).isEqualTo(COUNT + 200);
  }

  @Test
  void aBacklogOfLessThanAQuarterOfTheGraphIsInserted() {
    CollectionState collection = imported("docs");
    finish(replica(collection));
    records.write(collection, COUNT, COUNT + COUNT / 5);
    ShardReplica replica = replica(collection);
    while (replica.unlinkedVectors() > 0) {
      turn(replica);
      assertThat(index(replica).builds().isRunning()).isFalse();
    }
  }

  @Test
  void aNodeBuildsOneGraphAtATime() {
    CollectionState other = imported("other");
    ShardReplica first = replica(imported("docs"));
    ShardReplica second = replica(other);
    turn(second);
    awaitBuild(first);
    turn(second);
    assertThat(index(second).builds().isRunning()).isFalse();
    assertThat(second.stats().vectorsIndexed()).isZero();
    finish(first);
    awaitBuild(second);
  }

  @Test
  void aVectorThatIsDroppedDuringItsBuildGivesUpTheTurn() {
    var definition = CollectionDefinition.newBuilder().setName("named").setShards(1);
    var image = VectorDefinition.newBuilder().setDimension(DIMENSION).setMetric("l2");
    CollectionState named =
        journal.create(
            definition
                .setDimension(DIMENSION)
                .setMetric("l2")
                .putVectors("image", image.build())
                .build());
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < 600; i++) {
      var operation = journal.upsert(named, "r" + i, "{}", TestJournal.always()).toBuilder();
      operation
          .getUpsertBuilder()
          .addNamedVectors(
              NamedVector.newBuilder()
                  .setName("image")
                  .setDense(TestJournal.bytes(records.next())));
      operations.add(operation.build());
    }
    journal.append(journal.partition(named, "r0"), operations);
    CollectionState other = imported("other");
    ShardReplica replica = replica(named);
    VectorIndex dropped = Inside.state(replica).graphs().getLast().index().orElseThrow();
    awaitBuild(replica, dropped);
    Inside.state(replica)
        .defineVectors(
            definition.removeVectors("image").setVectorDroppedAfter(replica.frontier()).build());
    assertThat(dropped.builds().bytesInUse()).isZero();
    awaitBuild(replica(other));
  }

  @Test
  void aBuildWaitsForACheckpointThatWasCutBeforeIt() {
    ShardReplica replica = replica(imported("docs"));
    try (ShardCut _ = Inside.state(replica).cut()) {
      awaitBuild(replica);
      IntStream.range(0, 200).forEach(_ -> turn(replica));
      assertThat(replica.stats().vectorsIndexed()).isZero();
    }
    finish(replica);
  }

  /** An erasure compacts its shard, at whatever step the build is. */
  @Test
  void aCopyOfAShardThatIsBeingBuiltHasOnlyTheVectorsThatRemain() {
    CollectionState collection = imported("docs");
    finish(replica(collection));
    records.write(collection, 0, COUNT / 2);
    ShardReplica replica = replica(collection);
    awaitBuild(replica);
    var horizon = new Horizon(replica.frontier(), replica.frontier());
    while (index(replica).builds().leftToLink() > COUNT / 20) {
      turn(replica);
    }
    try (var compaction = new ShardCompaction(Inside.state(replica), horizon, _ -> {})) {
      assertThat(compaction.copy(() -> false) && compaction.link(() -> false, _ -> true)).isTrue();
      assertThat(index(replica).builds().isRunning()).isTrue();
      VectorIndex copy = compaction.to().vectors().index().orElseThrow();
      assertThat(copy.size()).isEqualTo(COUNT);
      assertThat(copy.search(records.next(), COUNT, COUNT, OrdinalFilter.ALL).size())
          .isEqualTo(COUNT);
    }
  }

  @ParameterizedTest
  @CsvSource({"100, false", "900, true"})
  void aCompactionBuildsOnlyWhereARepairWouldCostMore(int replaced, boolean builds) {
    CollectionState collection = imported("docs");
    finish(replica(collection));
    records.write(collection, 0, replaced);
    ShardReplica replica = replica(collection);
    finish(replica);
    var turns = new ArrayList<GraphLinker>();
    var horizon = new Horizon(replica.frontier(), replica.frontier());
    try (var compaction = new ShardCompaction(Inside.state(replica), horizon, _ -> {})) {
      compaction.allowBulk(
          new NodeTerms(UNLINKED_MAX, this::resources, new BulkTurns()) {
            @Override
            public boolean takeTurn(GraphLinker linker) {
              turns.add(linker);
              return super.takeTurn(linker);
            }
          });
      assertThat(compaction.copy(() -> false) && compaction.link(() -> false, _ -> true)).isTrue();
      assertThat(turns).hasSize(builds ? 1 : 0);
      assertThat(compaction.to().vectors().linked()).isEqualTo(COUNT);
    }
  }
}
