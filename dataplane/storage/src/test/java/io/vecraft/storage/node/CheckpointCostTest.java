package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.Linkers;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.TestSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints of a large shard that changes little. */
@Tag("disk")
class CheckpointCostTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);
  private static final int DIMENSION = 16;
  private static final int PER_REQUEST = 1_000;

  @TempDir Path directory;
  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private final List<Throwable> failures = new ArrayList<>();
  private final Set<Path> known = new HashSet<>();
  private TestJournal journal;
  private GeneratedRecords records;
  private CollectionState collection;
  private StorageNode node;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    records = new GeneratedRecords(journal, DIMENSION);
    collection =
        journal.create(
            CollectionDefinition.newBuilder()
                .setName("docs")
                .setDimension(DIMENSION)
                .setMetric("cosine")
                .setShards(1)
                .setHnswEfConstruction(32)
                .putSchema("n", "integer")
                .build());
    node = open("n");
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void tenInsertsWriteLittle() throws IOException {
    assertThat(bytesOfTenInserts(Math.clamp(1_000L * SCALE * SCALE, 20_000, 1_000_000)))
        .isLessThan(5_000_000);
  }

  private long bytesOfTenInserts(int count) throws IOException {
    fill(count);
    newBytes();
    long bytes = 0;
    for (int i = 0; i < 10; i++) {
      records.write(collection, count + i, count + i + 1);
      linkAndCheckpoint();
      bytes += newBytes();
    }
    System.out.printf("ten inserts into %d records wrote %d bytes%n", count, bytes);
    return bytes;
  }

  @Test
  void aShardThatIsOpenedFromDeltasIsTheSame() throws IOException {
    int count = 20_000;
    fill(count);
    try (StorageNode steady = open("steady")) {
      for (int round = 0; round < 4; round++) {
        var writer = CompletableFuture.runAsync(() -> change(count, 40));
        do {
          node.checkpoint();
        } while (!writer.isDone());
        writer.join();
        if (round % 2 == 0) {
          linkAndCheckpoint();
        }
        node.close();
        assertThat(shard().resolve(Manifest.NAME))
            .content()
            .startsWith("vecraft shard checkpoint 4");
        node = open("n");

        long now = journal.barrier();
        ShardReader restarted = journal.readers(node, collection, now).getFirst();
        ShardReader expected = journal.readers(steady, collection, now).getFirst();
        var filter = Optional.of(FilterParser.fromSql("n < 3"));
        assertThat(restarted.checksum(now)).isEqualTo(expected.checksum(now));
        assertThat(restarted.count(filter, now)).isEqualTo(expected.count(filter, now));
        float[] query = records.next();
        assertThat(nearest(restarted, query, now)).isEqualTo(nearest(expected, query, now));
        assertThat(records.recall(restarted, 20)).isGreaterThan(0.9);
        node.scrub();
        assertThat(shard().resolveSibling("shard-0.damaged")).doesNotExist();
      }
    }
  }

  private static List<String> nearest(ShardReader reader, float[] query, long at) {
    return TestSearch.near(query)
        .k(500)
        .exact(true)
        .build()
        .on(reader, at, Deadline.afterMillis(600_000))
        .hits()
        .stream()
        .map(hit -> hit.record().id())
        .toList();
  }

  private void change(int count, int operations) {
    for (int i = 0; i < operations; i++) {
      String id = "r" + random.nextInt(count + count / 4);
      String json = "{\"n\":" + random.nextInt(5) + "}";
      Operation operation =
          switch (random.nextInt(3)) {
            case 0 -> journal.delete(collection, id);
            case 1 -> journal.patch(collection, id, json);
            default -> journal.upsert(collection, id, json, TestJournal.always(), records.next());
          };
      journal.write(collection, operation, id);
      journal.readers(node, collection, journal.barrier());
    }
  }

  private StorageNode open(String name) {
    return StorageNode.open(
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add)
            .withCheckpointInterval(Duration.ofDays(1)),
        journal.api(),
        journal.clock);
  }

  private void fill(int count) {
    for (int next = 0; next < count; next += PER_REQUEST) {
      records.write(collection, next, next + PER_REQUEST);
      journal.readers(node, collection, journal.barrier());
    }
    linkAndCheckpoint();
  }

  private void linkAndCheckpoint() {
    var replica = (ShardReplica) journal.readers(node, collection, journal.barrier()).getFirst();
    while (replica.unlinkedVectors() > 0) {
      Linkers.turn(replica, false);
    }
    node.checkpoint();
  }

  private Path shard() {
    return directory.resolve("n/collection-" + collection.getId() + "/shard-0");
  }

  /** Of the files that were written since the last call; manifests are written each time. */
  private long newBytes() throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.list(shard())) {
      for (Path file : files.toList()) {
        if (known.add(file) || file.getFileName().toString().startsWith(Manifest.NAME)) {
          bytes += Files.size(file);
        }
      }
    }
    return bytes;
  }
}
