package io.vecraft.journal.archive;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.archive.format.LogWriter;
import io.vecraft.journal.archive.format.Mark;
import io.vecraft.journal.archive.format.RecordSum;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.AuditBatch;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.DropCollection;
import io.vecraft.proto.journal.Embed;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.Transactions;
import io.vecraft.storage.shard.read.ShardReads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A journal of random writes over days, minutes apart. It writes its log to archives as several
 * archivers do whose objects overlap.
 */
final class RandomJournal implements AutoCloseable {
  static final Partitions PARTITIONS = new Partitions(2);

  private static final int IDS = 9;
  private static final int PAUSE_MINUTES_MAX = 12;

  final Map<Integer, List<Record>> logs = new TreeMap<>();
  private final Map<Integer, List<RecordSum>> totals = new HashMap<>();
  private final Map<Integer, Long> archived = new HashMap<>();
  private final Map<Integer, Long> skipped = new HashMap<>();
  private final List<Long> stamps = new ArrayList<>();
  private final Map<String, List<Long>> seen = new HashMap<>();
  private final Random random;
  private final Replay state = new Replay(PARTITIONS);
  private Catalog catalog = Catalog.empty(PARTITIONS);
  private long millis = 1_000_000_000_000L;

  RandomJournal(Random random) {
    this.random = random;
    for (int partition : PARTITIONS.all()) {
      logs.put(partition, new ArrayList<>());
      totals.put(partition, new ArrayList<>(List.of(RecordSum.ZERO)));
    }
    create();
    create();
  }

  long millis() {
    return millis;
  }

  void append(int partition, List<Operation> operations) {
    append(partition, request(), operations, operations);
  }

  private String request() {
    return "request-" + stamps.size();
  }

  /**
   * Appends what a later release wrote. The state here leaves it out, because replay refuses it.
   */
  void appendUnknown(int partition, Operation operation) {
    append(partition, request(), List.of(operation), List.of());
  }

  private void append(
      int partition, String request, List<Operation> operations, List<Operation> replayed) {
    millis += random.nextInt(4) == 0 ? 0 : random.nextInt(PAUSE_MINUTES_MAX * 60_000);
    long last = stamps.isEmpty() ? 0 : stamps.getLast();
    long stamp = Stamp.above(Math.max(last, Stamp.of(millis, 0, 0)), partition);
    List<Record> log = logs.get(partition);
    Record record =
        Record.newBuilder()
            .setOffset(log.size() + 1)
            .setStamp(stamp)
            .setRequestId(request)
            .setPrincipal("tester")
            .addAllOperations(operations)
            .setClosed(stamp)
            .build();
    log.add(record);
    stamps.add(stamp);
    Record known = record.toBuilder().clearOperations().addAllOperations(replayed).build();
    if (partition == Partitions.SYSTEM) {
      catalog = catalog.apply(known);
    }
    for (int p : PARTITIONS.all()) {
      var response =
          PullResponse.newBuilder().setNextOffset(logs.get(p).size() + 1).setClosedStamp(stamp);
      state.offer(p, p == partition ? response.addRecords(known).build() : response.build());
    }
    state.advance().ifPresent(this::append);
  }

  private void append(TransactionOutcome outcome) {
    append(
        Partitions.TRANSACTION,
        List.of(Operation.newBuilder().setTransactionOutcome(outcome).build()));
  }

  /** Appends a batch of audit events; the first one creates their partition. */
  void audit() {
    logs.putIfAbsent(Partitions.AUDIT, new ArrayList<>());
    totals.putIfAbsent(Partitions.AUDIT, new ArrayList<>(List.of(RecordSum.ZERO)));
    var batch = AuditBatch.newBuilder().setEvents(ByteString.copyFromUtf8("{}\n"));
    append(Partitions.AUDIT, List.of(Operation.newBuilder().setAuditBatch(batch).build()));
  }

  void system(Operation.Builder operation) {
    append(Partitions.SYSTEM, List.of(operation.build()));
  }

  ShardPlacement shard(long collection, int shard) {
    return catalog.requireShard(collection, shard);
  }

  CollectionState collection(long id) {
    return catalog.collection(id).orElseThrow();
  }

  int shards(long collection) {
    return catalog.collection(collection).orElseThrow().getPlacementsCount();
  }

  /** Creates a collection, and returns its id. */
  long create() {
    long id = catalog.nextId();
    append(
        Partitions.SYSTEM,
        List.of(
            Operation.newBuilder()
                .setCreateCollection(CreateCollection.newBuilder().setDefinition(definition(id)))
                .build()));
    return id;
  }

  /** The name of the collection that was created last. */
  String newest() {
    return List.copyOf(catalog.collections()).getLast().getDefinition().getName();
  }

  private CollectionDefinition definition(long id) {
    return CollectionDefinition.newBuilder()
        .setName("c" + stamps.size())
        .setTenancy(id % 3 == 0)
        .setDimension(1)
        .setMetric("l2")
        .setShards(2)
        .putVectors("image", VectorDefinition.newBuilder().setDimension(1).setMetric("l2").build())
        .putVectors("terms", VectorDefinition.newBuilder().setKind("sparse").build())
        .putVectors(
            "tokens", VectorDefinition.newBuilder().setKind("multi").setDimension(1).build())
        .setTimeTravelWindowS(windowS())
        .build();
  }

  private int windowS() {
    return List.of(1, 600, 7_200).get(random.nextInt(3));
  }

  /** Chooses another window, adds or removes an index, and drops a vector or defines it again. */
  private void alter(CollectionState collection) {
    CollectionDefinition.Builder changed =
        collection.getDefinition().toBuilder().setTimeTravelWindowS(windowS());
    if (collection.getId() % 4 == 1 && !changed.hasStandby()) {
      withStandby(changed);
    }
    if (changed.containsIndexes("n")) {
      changed.removeIndexes("n");
    } else {
      changed.putIndexes("n", "integer");
    }
    if (changed.containsVectors("image")) {
      changed.removeVectors("image").setVectorDroppedAfter(collection.getSchemaStamp());
    } else {
      changed.putVectors(
          "image",
          VectorDefinition.newBuilder()
              .setDimension(1)
              .setMetric("l1")
              .setSinceStamp(stamps.getLast())
              .build());
    }
    system(
        Operation.newBuilder()
            .setAlterCollection(
                AlterCollection.newBuilder()
                    .setCollectionId(collection.getId())
                    .setDefinition(changed)));
  }

  private CollectionDefinition.Builder withStandby(CollectionDefinition.Builder definition) {
    definition
        .getStandbyBuilder()
        .setJson("{}")
        .getColumnBuilder()
        .setNumber(1)
        .setDimension(1)
        .setMetric("l2")
        .setSinceStamp(stamps.getLast() + 1);
    return definition.setEmbeddingJson("{}").setLastColumn(1);
  }

  /** Writes a record into a new collection, which then gets a standby embedding and fills it. */
  void fillStandby() {
    long id = create();
    String record = id(collection(id), 0);
    var write = Operation.newBuilder().setCollectionId(id).setShardEpoch(1);
    Operation upsert =
        placed(write.setUpsert(Upsert.newBuilder().setId(record).setVector(number(1))));
    append(partition(upsert), List.of(upsert));
    system(
        Operation.newBuilder()
            .setAlterCollection(
                AlterCollection.newBuilder()
                    .setCollectionId(id)
                    .setDefinition(withStandby(collection(id).getDefinition().toBuilder()))));
    write
        .getEmbedBuilder()
        .setId(record)
        .setIfVersion(version(id, record))
        .setValue(Standby.of(collection(id).getDefinition()).orElseThrow().own(number(2)));
    append(partition(upsert), List.of(write.build()));
  }

  /** One request that writes the same record several times, each in a part of its own. */
  private void batch(CollectionState collection) {
    String request = request();
    String id = id(collection, 0);
    for (int part = 0, parts = 2 + random.nextInt(3); part < parts; part++) {
      List<Operation> operations = List.of(operation(collection, id, part));
      append(
          partition(operations.getFirst()),
          part == 0 ? request : RequestParts.id(request, part),
          operations,
          operations);
    }
  }

  /** Writes something. */
  void write() {
    List<CollectionState> collections = List.copyOf(catalog.collections());
    CollectionState any = collections.get(random.nextInt(collections.size()));
    int kind = random.nextInt(100);
    if (kind < 2 && collections.size() > 1) {
      append(
          Partitions.SYSTEM,
          List.of(
              Operation.newBuilder()
                  .setDropCollection(DropCollection.newBuilder().setCollectionId(any.getId()))
                  .build()));
    } else if (kind < 4) {
      create();
    } else if (kind < 7) {
      alter(any);
    } else if (kind < 11) {
      batch(any);
    } else if (kind < 30) {
      var operations = new ArrayList<Operation>();
      boolean alone = random.nextBoolean();
      for (int i = 1 + random.nextInt(3); i > 0; i--) {
        operations.add(
            operation(alone ? any : collections.get(random.nextInt(collections.size())), i));
      }
      append(Partitions.TRANSACTION, operations);
    } else {
      Operation first = operation(any, 0);
      int partition = partition(first);
      var operations = new ArrayList<>(List.of(first));
      for (int i = 1; i < 4; i++) {
        Operation more = operation(any, i);
        if (partition(more) == partition) {
          operations.add(more);
        }
      }
      append(partition, operations);
    }
  }

  private int partition(Operation operation) {
    return catalog.requireShard(operation.getCollectionId(), operation.getShard()).getPartition();
  }

  /** An operation on a record that no other position chooses. */
  private Operation operation(CollectionState collection, int position) {
    return operation(collection, id(collection, position), position);
  }

  private String id(CollectionState collection, int position) {
    int which = random.nextInt(IDS);
    return collection.getDefinition().getTenancy()
        ? Tenants.storedId(Optional.of("t" + which % 3), "r" + (position + 4 * (which / 3)))
        : "r" + (position + 4 * which);
  }

  private Operation operation(CollectionState collection, String id, int position) {
    var precondition = Precondition.newBuilder();
    long current = version(collection.getId(), id);
    // A sweeper may have read its version before the last writes.
    List<Long> read = seen.computeIfAbsent(collection.getId() + id, key -> new ArrayList<>());
    if (current != 1) {
      read.add(current);
    }
    switch (random.nextInt(9)) {
      case 0 -> precondition.setIfAbsent(true);
      case 1 -> precondition.setIfPresent(true);
      case 2 -> precondition.setIfVersion(current);
      default -> {
        // None.
      }
    }
    var operation = Operation.newBuilder().setCollectionId(collection.getId()).setShardEpoch(1);
    ByteString metadata = ByteString.copyFromUtf8("{\"n\":" + random.nextInt(99) + "}");
    switch (random.nextInt(9)) {
      case 0, 1 -> operation.setDelete(Delete.newBuilder().setId(id).setPrecondition(precondition));
      case 2, 3 ->
          operation.setPatch(
              edit()
                  .setId(id)
                  .setPrecondition(precondition)
                  .addAllVectors(vectors(collection, true))
                  .setMetadata(ByteString.copyFromUtf8("{\"p\":" + random.nextInt(99) + "}")));
      default ->
          operation.setUpsert(
              Upsert.newBuilder()
                  .setId(id)
                  .setPrecondition(precondition)
                  .setVector(number(random.nextInt(9)))
                  .addAllNamedVectors(vectors(collection, false))
                  .setMetadata(metadata));
    }
    // A separate generator, so that the other operations of a seed do not depend on sweeps.
    var sweeps = new Random(17 * millis + position);
    if (operation.hasDelete() && !read.isEmpty() && sweeps.nextInt(3) > 0) {
      long version = read.get(Math.max(0, read.size() - 1 - sweeps.nextInt(3) / 2));
      operation
          .getDeleteBuilder()
          .setVersionRead(true)
          .setPrecondition(Precondition.newBuilder().setIfVersion(version));
    }
    if (operation.hasPatch() && !read.isEmpty() && sweeps.nextInt(3) == 0) {
      operation.setEmbed(
          Embed.newBuilder()
              .setId(id)
              .setIfVersion(read.get(Math.max(0, read.size() - 1 - sweeps.nextInt(3) / 2)))
              .setValue(
                  Standby.of(collection.getDefinition())
                      .map(standby -> standby.own(number(sweeps.nextInt(1, 99))))
                      .orElse(NamedVector.getDefaultInstance())));
    }
    return placed(operation);
  }

  /** A patch that merges or replaces, at the top or at a path, and may remove paths first. */
  private Patch.Builder edit() {
    Patch.Builder patch =
        Patch.newBuilder()
            .setReplace(random.nextInt(3) == 0)
            .setAt(List.of("", "", "n", "o.q").get(random.nextInt(4)));
    Stream.of("n", "o.q.p").filter(_ -> random.nextInt(4) == 0).forEach(patch::addRemove);
    return patch;
  }

  /** A vector of one dimension; 0 stands for none. */
  private static ByteString number(int which) {
    return which == 0 ? ByteString.EMPTY : ByteString.copyFrom(new byte[] {0, 0, (byte) which, 64});
  }

  /** Some of the named vectors; a patch may also name the default one, and remove any. */
  private List<NamedVector> vectors(CollectionState collection, boolean patch) {
    // Each replay of a shard with named vectors sets up their indexes, which takes time.
    if (collection.getId() % 4 != 1) {
      return List.of();
    }
    // A separate generator, so that the operations of a seed do not depend on their vectors.
    var values = new Random(31 * millis + stamps.size());
    int which = values.nextInt(1, 99);
    var sparse = SparseVector.newBuilder().addIndices(which).addValues(-which);
    return Stream.of(
            NamedVector.newBuilder().setDense(number(which)),
            NamedVector.newBuilder().setName("image").setDense(number(which)),
            NamedVector.newBuilder().setName("terms").setSparse(sparse),
            NamedVector.newBuilder().setName("tokens").addMulti(number(which)).addMulti(number(1)))
        .filter(vector -> (patch || !vector.getName().isEmpty()) && values.nextBoolean())
        .map(vector ->
            patch && values.nextInt(3) == 0
                ? NamedVector.newBuilder().setName(vector.getName()).build()
                : vector.build())
        .toList();
  }

  private Operation placed(Operation.Builder operation) {
    ShardId shard = Transactions.shardOf(operation.build(), catalog).orElseThrow();
    return operation.setShard(shard.shard()).build();
  }

  private long version(long collection, String id) {
    return state.shards().entrySet().stream()
        .filter(shard -> shard.getKey().collectionId() == collection)
        .flatMapToLong(
            shard -> new ShardReads(shard.getValue()).version(id, Stamp.INFINITY - 1).stream())
        .findFirst()
        .orElse(1);
  }

  /** The records of a partition that are not archived yet never will be. */
  void skip(int partition) {
    int last = logs.get(partition).size();
    // Like the archiver, it begins a new sum only after a gap.
    if (archived.getOrDefault(partition, 0L) < last) {
      totals.put(partition, new ArrayList<>(Collections.nCopies(last + 1, RecordSum.ZERO)));
    }
    archived.put(partition, (long) last);
    skipped.put(partition, (long) last);
  }

  /** Creates a collection and drops all others. */
  void replaceCollections() {
    List<CollectionState> old = List.copyOf(catalog.collections());
    create();
    for (CollectionState collection : old) {
      system(
          Operation.newBuilder()
              .setDropCollection(DropCollection.newBuilder().setCollectionId(collection.getId())));
    }
  }

  /** Archives everything. */
  void archive(List<ClusterArchive> archives) {
    var offsets = new HashMap<Integer, Long>();
    logs.forEach((partition, log) -> {
      offsets.put(partition, (long) log.size());
      long next = archived.getOrDefault(partition, 0L) + 1;
      while (next <= log.size()) {
        long first =
            Math.max(
                skipped.getOrDefault(partition, 0L) + 1, next - Math.max(0, random.nextInt(6) - 3));
        long last = Math.min(log.size(), next + random.nextInt(5));
        upload(archives, partition, first, last);
        next = last + 1;
      }
      archived.put(partition, (long) log.size());
    });
    var mark =
        new Mark(stamps.getLast() + random.nextInt(99), PARTITIONS.dataPartitions(), offsets);
    archives.forEach(archive -> archive.write(mark));
    millis = Math.max(millis, Stamp.millis(mark.stamp()) + 1);
  }

  private void upload(List<ClusterArchive> archives, int partition, long first, long last) {
    List<RecordSum> sums = totals.get(partition);
    LogWriter writer = archives.getFirst().writer(partition, sums.get((int) first - 1));
    for (Record record : logs.get(partition).subList((int) first - 1, (int) last)) {
      writer.add(record);
      if (record.getOffset() == sums.size()) {
        LogWriter one = archives.getFirst().writer(partition, sums.getLast());
        one.add(record);
        sums.add(one.finish().total());
      }
    }
    LogWriter.Written object = writer.finish();
    archives.forEach(archive -> archive.write(partition, object));
  }

  /** Stamps of all records, in their order. */
  List<Long> stamps() {
    return stamps;
  }

  @Override
  public void close() {
    state.close();
  }
}
