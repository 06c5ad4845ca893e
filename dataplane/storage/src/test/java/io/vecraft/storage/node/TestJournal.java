package io.vecraft.storage.node;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.PlaceReplicas;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A real journal on real files, with what a gateway would do to write and to read strongly. */
public final class TestJournal implements AutoCloseable {
  public final Partitions partitions;
  final FileClockBound bound;
  public final QuorumClock clock;
  final JournalServer server;
  private final AtomicLong requests = new AtomicLong(System.nanoTime());

  public TestJournal(Path directory) {
    this(directory, config -> config);
  }

  TestJournal(Path directory, UnaryOperator<JournalConfig> changes) {
    this(directory, new Partitions(2), changes);
  }

  TestJournal(Path directory, Partitions partitions, UnaryOperator<JournalConfig> changes) {
    this.partitions = partitions;
    bound = FileClockBound.open(directory);
    clock = QuorumClock.single(bound, MachineTime.SYSTEM);
    JournalConfig config = JournalConfig.defaults(directory).withPartitions(partitions);
    server = JournalServer.open(changes.apply(config), clock);
  }

  public JournalApi api() {
    return server;
  }

  AppendResult tryAppend(int partition, List<Operation> operations) {
    String request = "request-" + requests.incrementAndGet();
    var append =
        Append.newBuilder()
            .setRequestId(request)
            .setRequestDigest(
                ByteString.copyFrom(
                    Hashing.sha256().hashUnencodedChars(operations.toString()).asBytes()))
            .setPrincipal("tester")
            .addAllOperations(operations);
    return server
        .appendBatch(
            AppendBatchRequest.newBuilder().setPartition(partition).addAppends(append).build())
        .join()
        .getResults(0);
  }

  /** Raises the partition first if the operations need that, as a gateway does. */
  AppendResult append(int partition, List<Operation> operations) {
    int level = operations.stream().mapToInt(FeatureLevels::minimum).max().orElse(0);
    if (level > FeatureLevels.FIRST) {
      var raise = RaiseFeatureLevel.newBuilder().setLevel(level);
      tryAppend(partition, List.of(Operation.newBuilder().setRaiseFeatureLevel(raise).build()));
    }
    AppendResult result = tryAppend(partition, operations);
    if (result.hasFailure()) {
      throw new AssertionError(result.getFailure().toString());
    }
    return result;
  }

  public CollectionState create(
      String name, int dimension, int shards, Map<String, String> schema) {
    return create(
        CollectionDefinition.newBuilder()
            .setName(name)
            .setDimension(dimension)
            .setMetric("l2")
            .setShards(shards)
            .putAllSchema(schema)
            .build());
  }

  public CollectionState create(CollectionDefinition definition) {
    append(
        Partitions.SYSTEM,
        List.of(
            Operation.newBuilder()
                .setCreateCollection(CreateCollection.newBuilder().setDefinition(definition))
                .build()));
    CollectionState collection = catalog().requireCollection(definition.getName());
    collection
        .getPlacementsList()
        .forEach(placement ->
            append(
                placement.getPartition(),
                List.of(
                    Operation.newBuilder()
                        .setCollectionId(collection.getId())
                        .setShard(placement.getShard())
                        .setShardEpoch(placement.getEpoch())
                        .setOpenShard(
                            OpenShard.newBuilder()
                                .setEpoch(placement.getEpoch())
                                .setSchemaStamp(collection.getSchemaStamp()))
                        .build())));
    return collection;
  }

  public void place(CollectionState c, int shard, ReplicaPlacement... replicas) {
    var change =
        PlaceReplicas.newBuilder()
            .setCollectionId(c.getId())
            .setShard(shard)
            .setExpectedVersion(catalog().requireShard(c.getId(), shard).getMapVersion())
            .addAllReplicas(List.of(replicas));
    append(Partitions.SYSTEM, List.of(Operation.newBuilder().setPlaceReplicas(change).build()));
  }

  /** Begins to split a shard evenly; each of the nodes gets one child, or all get all of them. */
  void beginSplit(CollectionState c, int shard, int parts, String... nodes) {
    Catalog catalog = catalog();
    CollectionState now = catalog.collection(c.getId()).orElseThrow();
    HashRange range = ShardHash.range(now, now.getPlacements(shard));
    int first = now.getPlacementsCount();
    var split =
        BeginSplit.newBuilder()
            .setCollectionId(c.getId())
            .setShard(shard)
            .setFirstChild(first)
            .setControlEpoch(catalog.controlEpoch());
    for (int i = 1; i < parts; i++) {
      split.addCuts((int) (range.getFrom() + RecordHashes.width(range) * i / parts));
    }
    var operations = new ArrayList<>(List.of(Operation.newBuilder().setBeginSplit(split).build()));
    for (int i = 0; i < nodes.length; i++) {
      var place =
          PlaceReplicas.newBuilder()
              .setCollectionId(c.getId())
              .setShard(first + i)
              .setControlEpoch(catalog.controlEpoch())
              .addReplicas(
                  ReplicaPlacement.newBuilder().setNode(nodes[i]).setStage(ReplicaStage.SERVING));
      operations.add(Operation.newBuilder().setPlaceReplicas(place).build());
    }
    append(Partitions.SYSTEM, operations);
  }

  void finishSplit(CollectionState c, int shard) {
    var split =
        FinishSplit.newBuilder()
            .setCollectionId(c.getId())
            .setShard(shard)
            .setControlEpoch(catalog().controlEpoch());
    append(Partitions.SYSTEM, List.of(Operation.newBuilder().setFinishSplit(split).build()));
  }

  public Catalog catalog() {
    Catalog catalog = Catalog.empty(partitions);
    for (var record :
        server
            .pull(
                PullRequest.newBuilder()
                    .setPartition(Partitions.SYSTEM)
                    .setFromOffset(1)
                    .setMaxRecords(10_000)
                    .setMaxBytes(1 << 30)
                    .build())
            .getRecordsList()) {
      catalog = catalog.apply(record);
    }
    return catalog;
  }

  static ByteString bytes(float... vector) {
    ByteBuffer buffer = ByteBuffer.allocate(vector.length * 4).order(ByteOrder.LITTLE_ENDIAN);
    buffer.asFloatBuffer().put(vector);
    return ByteString.copyFrom(buffer);
  }

  static Precondition always() {
    return Precondition.getDefaultInstance();
  }

  Operation.Builder on(CollectionState c, String id) {
    ShardPlacement shard = ShardHash.placementOf(c, id);
    return Operation.newBuilder()
        .setCollectionId(c.getId())
        .setShard(ShardSplits.root(shard))
        .setDetachedShard(shard.getDetachedShard())
        .setShardEpoch(shard.getEpoch())
        .setSchemaStamp(c.getSchemaStamp());
  }

  Operation upsert(CollectionState c, String id, String json, Precondition p, float... vector) {
    return on(c, id)
        .setUpsert(
            Upsert.newBuilder()
                .setId(id)
                .setMetadata(ByteString.copyFromUtf8(json))
                .setVector(bytes(vector))
                .setPrecondition(p))
        .build();
  }

  Operation patch(CollectionState c, String id, String json) {
    return on(c, id)
        .setPatch(Patch.newBuilder().setId(id).setMetadata(ByteString.copyFromUtf8(json)))
        .build();
  }

  Operation delete(CollectionState c, String id) {
    return on(c, id).setDelete(Delete.newBuilder().setId(id)).build();
  }

  ShardId shard(CollectionState c, String id) {
    return new ShardId(c.getId(), ShardHash.shardOf(id, c.getDefinition().getShards()));
  }

  int partition(CollectionState c, String id) {
    return ShardHash.placementOf(c, id).getPartition();
  }

  long write(CollectionState c, Operation operation, String id) {
    return append(partition(c, id), List.of(operation)).getStamp();
  }

  long transaction(Operation... operations) {
    return append(Partitions.TRANSACTION, List.of(operations)).getStamp();
  }

  /** S of a strong read: everything acknowledged before lies at or below it. */
  public long barrier() {
    long now = clock.ask().join();
    clock.store(now).join();
    for (int partition : partitions.all()) {
      server
          .getOffset(
              GetOffsetRequest.newBuilder().setPartition(partition).setCloseAtLeast(now).build())
          .join();
    }
    return now;
  }

  /** A reader of each shard of a collection that has caught up with {@code stamp}. */
  public List<ShardReader> readers(StorageNode node, CollectionState c, long stamp) {
    Deadline deadline = Deadline.afterMillis(60_000);
    node.awaitCatalog(stamp, deadline);
    return IntStream.range(0, c.getDefinition().getShards())
        .mapToObj(i -> {
          ShardReader reader = node.reader(new ShardId(c.getId(), i)).orElseThrow();
          reader.awaitFrontier(stamp, deadline);
          return reader;
        })
        .toList();
  }

  /**
   * A stamp that stays readable.
   *
   * @param stamp everything acknowledged before lies at or below it
   * @param pins of some readers
   */
  record Pinned(long stamp, List<ShardReader.Pin> pins) implements AutoCloseable {
    @Override
    public void close() {
      pins.forEach(ShardReader.Pin::close);
    }
  }

  /** Pins a stamp of now; another one if a short window has passed it before all were pinned. */
  Pinned pin(List<ShardReader> readers) {
    while (true) {
      long now = barrier();
      var pinned = new Pinned(now, new ArrayList<>());
      try {
        for (ShardReader reader : readers) {
          reader.awaitFrontier(now, Deadline.afterMillis(60_000));
          pinned.pins().add(reader.pin(now));
        }
        return pinned;
      } catch (VecraftException e) {
        pinned.close();
        if (e.code() != ErrorCode.SNAPSHOT_EXPIRED) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    server.close();
    bound.close();
  }
}
