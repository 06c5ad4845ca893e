package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.storage.Estimates;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.node.config.CompactionSettings;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.SearchHits;
import io.vecraft.storage.read.TestSearch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has no room for the exact values and the payloads of its shard. */
@Tag("last_tier")
@Tag("disk")
class SmallestLayoutTest {
  private static final int DIMENSION = 2_048;
  private static final int COUNT = 12_000;
  private static final int PER_REQUEST = 200;
  private static final String METADATA = "{\"text\":\"" + "x".repeat(10_000) + "\"}";
  private static final long MEMORY = 160L << 20;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private final long before = StoreMemory.bytes();
  private TestJournal journal;
  private CollectionState collection;

  @Test
  void itServesCompactsAndRestartsWithBothInFiles() {
    try (var opened = new TestJournal(directory.resolve("journal"))) {
      journal = opened;
      collection =
          journal.create(
              CollectionDefinition.newBuilder()
                  .setName("docs")
                  .setDimension(DIMENSION)
                  .setMetric("cosine")
                  .setShards(1)
                  .setHnswM(8)
                  .setHnswEfConstruction(32)
                  .setTimeTravelWindowS(5)
                  .setLayout("auto")
                  .build());
      var records = new GeneratedRecords(journal, DIMENSION);
      try (StorageNode node = open()) {
        for (int next = 0; next < COUNT; next += PER_REQUEST) {
          records.write(collection, next, next + PER_REQUEST, METADATA);
        }
        assertSmall(node, records);

        records.write(collection, 0, PER_REQUEST, METADATA);
        long written = journal.barrier();
        await().atMost(PATIENCE).until(() -> replica(node).safePoint() > written);
        await().atMost(PATIENCE).until(() -> node.compact() == 1);
        assertSmall(node, records);
      }
      try (StorageNode node = open()) {
        assertThat(replica(node).stats().quantization()).isEqualTo("rq4");
        assertThat(replica(node).stats().vectorsNotIndexed()).isZero();
        assertThat(replica(node).files().last().orElseThrow().contents().parts())
            .as("what earlier releases refuse by name")
            .anyMatch(part -> part.kind().equals("vectors") && part.version() == 2);
        assertSmall(node, records);
      }
    }
    assertThat(failures).isEmpty();
  }

  private void assertSmall(StorageNode node, GeneratedRecords records) {
    ShardReplica replica = replica(node);
    await()
        .atMost(PATIENCE)
        .until(
            () -> replica.stats().quantization().equals("rq4") && replica.unlinkedVectors() == 0);
    node.checkpoint();
    // Exact values and payloads are 210 MiB.
    await().atMost(PATIENCE).until(() -> StoreMemory.bytes() - before < MEMORY * 2 / 3);
    assertThat(node.memoryBudget().needed()).isLessThan(MEMORY * 2 / 3);
    assertThat(records.recall(replica, 30)).isGreaterThan(0.95);

    TestSearch search = TestSearch.near(records.next());
    long at = replica.frontier();
    Deadline deadline = Deadline.afterMillis(PATIENCE.toMillis());
    SearchHits.Hit first = search.build().on(replica, at, deadline).hits().getFirst();
    TaskResults estimated = replica.run(search.estimatesSuffice().build().round(), at, deadline);
    Estimates estimates = estimated.getResults(0).getRanked().getEstimates();
    assertThat(SearchHits.of(estimated).hits()).isEmpty();
    assertThat(estimates.getDistancesList()).hasSize(10);
    assertThat(estimates.getDistances(0))
        .isCloseTo(first.distance(), within(3 * estimates.getError()));
    assertThat(first.record().metadata()).asString(StandardCharsets.UTF_8).isEqualTo(METADATA);
  }

  private StorageNode open() {
    var memory = new ResourceUse(Resource.MEMORY, 0, MEMORY * 9 / 10, MEMORY);
    return StorageNode.open(
        StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add)
            .withReadMax(Duration.ofSeconds(5))
            .withCompaction(new CompactionSettings(Duration.ofHours(1), 1e-6, 1, 1))
            .withResources(() -> List.of(memory)),
        journal.api(),
        journal.clock);
  }

  private ShardReplica replica(StorageNode node) {
    return (ShardReplica) journal.readers(node, collection, journal.barrier()).getFirst();
  }
}
