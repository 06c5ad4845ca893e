package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendBatchResponse;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.ReplayGate;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** A cluster in which a test can act between the preparation of an append and its arrival. */
final class WritesFixture implements AutoCloseable {
  final RealCluster cluster;
  private final AtomicInteger requests = new AtomicInteger();
  private volatile Predicate<Append> awaited = append -> false;
  private volatile Runnable meanwhile = () -> {};

  WritesFixture(Path directory) {
    cluster =
        new RealCluster(
            directory,
            1,
            node -> ReplayGate.OPEN,
            journal ->
                new ForwardingJournal(journal) {
                  @Override
                  public CompletableFuture<AppendBatchResponse> appendBatch(
                      AppendBatchRequest batch) {
                    if (awaited.test(batch.getAppends(0))) {
                      awaited = append -> false;
                      meanwhile.run();
                    }
                    return super.appendBatch(batch);
                  }
                });
  }

  /** Runs the action once, just before the next append that matches. */
  void before(Predicate<Append> append, Runnable action) {
    meanwhile = action;
    awaited = append;
  }

  WriteContext next() {
    return request("request-" + requests.incrementAndGet());
  }

  static CollectionDefinition.Builder definition(String name, int shards) {
    return CollectionDefinition.newBuilder().setName(name).setDimension(2).setShards(shards);
  }

  void create(CollectionDefinition.Builder definition) {
    cluster.admin.create(next(), definition.build());
  }

  /** JSON with ' for ". */
  static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  static WriteItem.Upsert record(String id, String metadata) {
    return new WriteItem.Upsert(id, new float[] {1, 2}, json(metadata), "", Condition.NONE);
  }

  WriteAnswer upsert(String collection, WriteItem.Upsert... records) {
    return cluster.writes.upsert(next(), collection, List.of(records), Ack.APPLIED);
  }

  ItemResult patch(String collection, String id, String metadata) {
    var patch = new WriteItem.Patch(id, json(metadata), Condition.NONE);
    return cluster.writes.patch(next(), collection, patch, Ack.APPLIED).results().getFirst();
  }

  /** The metadata of all records by id, with ' for ". */
  Map<String, String> all(String collection) {
    return all(collection, strong());
  }

  Map<String, String> all(String collection, ReadOptions options) {
    var all = new TreeMap<String, String>();
    Optional<String> cursor = Optional.empty();
    do {
      ScrollAnswer page =
          cluster.query.read(
              new ScrollRequestSpec(
                  collection, Optional.empty(), 1_000, cursor, Include.METADATA, options));
      for (RecordView record : page.records()) {
        String metadata = new String(record.metadata(), StandardCharsets.UTF_8);
        assertThat(all.put(record.id(), metadata.replace('"', '\''))).isNull();
      }
      cursor = page.cursor();
    } while (cursor.isPresent());
    return all;
  }

  void system(Operation.Builder operation) {
    new Appender(cluster.journal, cluster.admin.levels())
        .append(
            Partitions.SYSTEM,
            Append.newBuilder().addOperations(operation).build(),
            RealCluster.soon())
        .orThrow();
  }

  /** Splits shards of the collection c in halves. */
  void split(int... shards) {
    StorageNode node = cluster.nodes.getFirst();
    long epoch = cluster.access.catalogs().refresh().controlEpoch();
    for (int shard : shards) {
      CollectionState c = cluster.access.catalogs().refresh().requireCollection("c");
      HashRange range = ShardHash.range(c, c.getPlacements(shard));
      int first = c.getPlacementsCount();
      var begin =
          BeginSplit.newBuilder()
              .setCollectionId(c.getId())
              .setShard(shard)
              .setControlEpoch(epoch)
              .setFirstChild(first)
              .addCuts((int) ((range.getFrom() + range.getTo()) / 2));
      system(Operation.newBuilder().setBeginSplit(begin));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              Stream.of(first, first + 1)
                  .allMatch(child -> node.reader(new ShardId(c.getId(), child)).isPresent()));
      system(
          Operation.newBuilder()
              .setFinishSplit(
                  FinishSplit.newBuilder()
                      .setCollectionId(c.getId())
                      .setShard(shard)
                      .setControlEpoch(epoch)));
    }
    cluster.access.catalogs().refresh();
  }

  /** Records in all partitions. */
  long journalRecords() {
    return cluster.journal.status().getPartitionsList().stream()
        .mapToLong(PartitionStatus::getLastOffset)
        .sum();
  }

  static void assertRefused(ErrorCode code, String field, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> {
              assertThat(e.code()).as(e.reason()).isEqualTo(code);
              assertThat(e.field().orElse("")).isEqualTo(field);
            });
  }

  @Override
  public void close() {
    cluster.close();
  }
}
