package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.config.CompactionSettings;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The compaction of a shard whose exact values are in files, on a node that has no room for them.
 */
@Tag("last_tier")
@Tag("disk")
class CompactionMemoryTest {
  private static final int DIMENSION = 2_048;
  private static final int COUNT = 20_000;
  private static final int PER_REQUEST = 250;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private final long before = StoreMemory.bytes();
  private volatile List<ResourceUse> resources = List.of();
  private TestJournal journal;
  private CollectionState collection;
  private StorageNode node;

  @BeforeEach
  void fill() {
    journal = new TestJournal(directory.resolve("journal"));
    collection =
        journal.create(
            CollectionDefinition.newBuilder()
                .setName("docs")
                .setDimension(DIMENSION)
                .setMetric("l2")
                .setShards(1)
                .setHnswM(4)
                .setHnswEfConstruction(8)
                .setTimeTravelWindowS(1)
                .setLayout("compact")
                .setQuantization("lvq8")
                .build());
    node = open();
    var records = new GeneratedRecords(journal, DIMENSION);
    for (int next = 0; next < COUNT; next += PER_REQUEST) {
      records.write(collection, next, next + PER_REQUEST);
    }
    records.write(collection, 0, PER_REQUEST);
    long written = journal.barrier();
    await()
        .atMost(PATIENCE)
        .until(() -> replica().unlinkedVectors() == 0 && replica().safePoint() > written);
    node.checkpoint();
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void itTakesLittleMoreThanTwiceTheShardAndSurvivesCheckpointsAndAStop() throws IOException {
    long checksum = checksum();
    long stored = filesOfExactValues();
    // Huge pages round the chunks of a shard up, and those of its copy alike.
    long measured = StoreMemory.bytes() - before;

    node.compact(collection.getId());
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> filesOfExactValues() > stored);
    node.close();
    long left = filesOfExactValues();
    node = open();
    if (Inside.state(replica()).compacted().stamp() == 0) {
      assertThat(left).as("after a compaction that was stopped").isLessThanOrEqualTo(stored);
    }
    assertThat(checksum()).isEqualTo(checksum);

    long resident =
        Math.max(measured, Inside.state(replica()).vectors().config().residentBytes(COUNT));
    long limit = resident * 22 / 10;
    assertThat(limit).isLessThan(resident + (long) COUNT * DIMENSION * Float.BYTES);
    resources = List.of(new ResourceUse(Resource.MEMORY, resident, limit, limit));
    journal.write(collection, journal.delete(collection, "r0"), "r0");
    checksum = checksum();
    long opened = StoreMemory.bytes() - before;
    long peak = 0;
    var compacted =
        CompletableFuture.runAsync(
            () -> await().atMost(PATIENCE).pollInSameThread().until(() -> node.compact() == 1));
    while (!compacted.isDone()) {
      peak = Math.max(peak, StoreMemory.bytes() - before);
      // The partition moves on, so that the old state has a checkpoint to write.
      journal.write(collection, journal.delete(collection, "none"), "none");
      replica();
      node.checkpoint();
    }
    compacted.join();
    System.out.printf("the copy of %d MiB took %d MiB%n", resident >> 20, (peak - opened) >> 20);
    assertThat(resident + peak - opened).isLessThan(limit);

    node.close();
    node = open();
    node.scrub();
    assertThat(Inside.state(replica()).compacted().stamp()).isPositive();
    assertThat(checksum()).isEqualTo(checksum);
    assertThat(shard().resolveSibling("shard-0.damaged")).doesNotExist();
  }

  private StorageNode open() {
    return StorageNode.open(
        StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add)
            .withReadMax(Duration.ofMillis(100))
            .withCompaction(new CompactionSettings(Duration.ofHours(1), 1e-6, 1, 1))
            .withResources(() -> resources),
        journal.api(),
        journal.clock);
  }

  private ShardReplica replica() {
    return (ShardReplica) journal.readers(node, collection, journal.barrier()).getFirst();
  }

  private long checksum() {
    List<ShardReader> readers = List.of(replica());
    try (TestJournal.Pinned pinned = journal.pin(readers)) {
      return readers.getFirst().checksum(pinned.stamp());
    }
  }

  private Path shard() {
    return directory.resolve("n/collection-" + collection.getId() + "/shard-0");
  }

  private long filesOfExactValues() throws IOException {
    try (Stream<Path> files = Files.list(shard())) {
      return files.filter(file -> file.getFileName().toString().startsWith("vectors.")).count();
    }
  }
}
