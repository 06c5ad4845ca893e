package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.index.vector.VectorIndex;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.shard.state.ShardVectors;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * More vectors arrive than fit into a node in the fastest layout, while searches run. The memory is
 * what Linux reports; other systems report none, and the node follows its formula alone.
 */
@Tag("disk")
class FillingNodeTest {
  private static final int PER_REQUEST = 250;
  private static final int BACKLOG_MAX = 1_000;

  /** The recall of fewer varies by more than its distance from the bound. */
  private static final int QUERIES = 100;

  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir private Path directory;

  private final long before = StoreMemory.bytes();
  private final AtomicLong peak = new AtomicLong();
  private long releasableMax = Long.MAX_VALUE;

  @Test
  void aSmallNodeTakesMoreThanFitsInTheFastestLayout() {
    // The disk is not scaled down with the node, so the writer leaves checkpoints their time.
    releasableMax = 32L << 20;
    fill(definition(2_048).setHnswM(8).setHnswEfConstruction(32), 16_000, 160L << 20, 8);
  }

  @Test
  @Tag("soak")
  void halfAMillionVectorsFitIntoOneGibibyte() {
    fill(definition(384), 500_000, 1L << 30, 20);
  }

  private static CollectionDefinition.Builder definition(int dimension) {
    return CollectionDefinition.newBuilder()
        .setName("docs")
        .setDimension(dimension)
        .setMetric("cosine")
        .setShards(1)
        .setLayout("auto");
  }

  private void fill(CollectionDefinition.Builder definition, int count, long bytes, int samples) {
    var failures = new ArrayList<Throwable>();
    try (var journal = new TestJournal(directory.resolve("journal"));
        var node =
            StorageNode.open(
                StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add)
                    .withResources(() -> List.of(memory(bytes))),
                journal.api(),
                journal.clock)) {
      CollectionState collection = journal.create(definition.build());
      ShardReader reader = journal.readers(node, collection, journal.barrier()).getFirst();
      ShardVectors vectors = Inside.state(reader).vectors();
      var records = new GeneratedRecords(journal, definition.getDimension());
      var sampled = new AtomicInteger();
      var writer =
          CompletableFuture.runAsync(() -> {
            for (int next = 0; next < count; next += PER_REQUEST) {
              // The condition on which a gateway refuses a write.
              assertThat(node.resources()).as("at %d", next).noneMatch(ResourceUse::exhausted);
              records.write(collection, next, next + PER_REQUEST);
              long linked = next - BACKLOG_MAX;
              until(() -> vectors.linked() >= linked && releasable(vectors) <= releasableMax);
              // Else the last samples would all be of the full node.
              until(() -> linked < (sampled.get() + 2L) * count / samples);
            }
          });
      List<String> layouts = new ArrayList<>();
      for (int sample = 1; sample <= samples; sample++) {
        long linked = (long) count * sample / samples;
        until(() -> {
          // It throws what the writer has failed with.
          writer.getNow(null);
          return vectors.linked() >= linked;
        });
        ShardStats stats = reader.stats();
        layouts.add(stats.layout() + "/" + stats.quantization());
        double recall = records.recall(reader, QUERIES);
        System.out.printf(
            "%d records, %s: recall %.3f, at most %d MiB%n",
            stats.records(), layouts.getLast(), recall, peak.get() >> 20);
        assertThat(recall).as("at %d", stats.records()).isGreaterThan(0.95);
        sampled.incrementAndGet();
      }
      writer.join();
      assertThat(layouts).startsWith("fast/lvq8").endsWith("compact/lvq8");
      assertThat(reader.stats().records()).isEqualTo(count);
    }
    assertThat(failures).isEmpty();
  }

  private static long releasable(ShardVectors vectors) {
    return vectors.index().map(VectorIndex::releasableBytes).orElse(0L);
  }

  private static void until(Callable<Boolean> condition) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(condition);
  }

  private ResourceUse memory(long capacity) {
    long used = Math.max(0, StoreMemory.bytes() - before);
    peak.accumulateAndGet(used, Math::max);
    return new ResourceUse(Resource.MEMORY, used, capacity / 100 * 90, capacity);
  }
}
