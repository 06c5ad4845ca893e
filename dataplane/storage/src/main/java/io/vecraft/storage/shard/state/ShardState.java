package io.vecraft.storage.shard.state;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.metadata.FieldIndexes;
import io.vecraft.index.metadata.IndexedRows;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataIndex;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.index.vector.Quantization;
import io.vecraft.index.vector.VectorIndexConfig;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.OperationEffect.Verdict;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.PatchEdits;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.RowKind;
import io.vecraft.storage.shard.format.ShardShape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one shard: a deterministic state machine of the merged log, outside the Java heap.
 *
 * <p>Every operation that belongs to the shard makes one row, in stamp order; a record is a chain
 * of rows, newest first. A version is visible at S iff {@code begin <= S < end}. Conditions are
 * checked here, at their place in the order, against the state that the log alone has made: so
 * replicas agree.
 *
 * <p>One thread applies, in stamp order. Any number of threads read at the same time, at stamps up
 * to the frontier of the replay that applies; they take no locks. {@link #prepare} may run on the
 * applying thread only.
 */
public final class ShardState implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ShardState.class);
  private static final int NONE = VersionTable.NONE;

  /** What a version takes in the tables of versions and ids, at most. */
  private static final int ROW_BYTES = 108;

  private final ShardId id;
  private final ShardMemory memory;
  private final VersionTable rows;
  private final PayloadLog payloads;
  private final IdTable ids;
  private final ShardVectors vectors;
  private final VectorColumns named;
  private final ShardText text;
  private final TenantIndex tenants;
  private final VersionBytes versionBytes = new VersionBytes(this);
  private final TenantBytes tenantBytes = new TenantBytes(this);
  private final ErasedRows erased;
  private volatile ShardShape shape;
  private final IdOrder.All orders;
  private final FieldIndexes fields;
  private volatile long appliedStamp;
  private volatile Compacted compacted;
  private volatile Optional<SiblingRecords> siblings = Optional.empty();

  // Of the record that is applied; used by the applying thread alone.
  private long recordStamp;
  private long context;
  private int firstRow;
  private Erasures erasures = Erasures.NONE;

  /** A state over memory that is empty or was mapped from a checkpoint. */
  ShardState(
      ShardId id,
      ShardMemory memory,
      Optional<MetadataIndex> metadata,
      ShardShape shape,
      long appliedStamp,
      Compacted compacted) {
    this.id = id;
    this.memory = memory;
    this.rows = memory.rows();
    this.payloads = memory.payloads();
    this.ids = memory.ids();
    this.vectors = memory.vectors();
    this.fields = new FieldIndexes(new Versions(rows, payloads), shape.fields(), metadata);
    this.named = memory.named();
    this.tenants = new TenantIndex(rows, payloads);
    this.erased = new ErasedRows(this, rows);
    this.text = new ShardText(id, rows, payloads);
    text.define(shape.textFields());
    this.shape = shape;
    this.appliedStamp = appliedStamp;
    this.compacted = compacted;
    this.orders = IdOrder.all(rows, payloads, ids);
  }

  private record Versions(VersionTable rows, PayloadLog payloads) implements IndexedRows {
    @Override
    public int size() {
      return rows.size();
    }

    @Override
    public Optional<byte[]> metadata(int row) {
      return rows.isVersion(row)
          ? Optional.of(payloads.metadata(rows.payload(row)))
          : Optional.empty();
    }

    /** Keys are shared from the feature level on at which payloads are. */
    @Override
    public int patchedFrom(int row) {
      return rows.kind(row) == RowKind.PATCHED && payloads.mayShare() ? rows.previous(row) : NONE;
    }

    @Override
    public RoaringBitmap current() {
      return rows.at(VersionTable.CURRENT);
    }

    @Override
    public long bytes() {
      return payloads.size();
    }
  }

  /** An empty shard. */
  public static ShardState create(ShardId id, ShardShape shape) {
    return create(id, shape, Compacted.NOTHING);
  }

  /** An empty shard of which the log has left out something. */
  public static ShardState create(ShardId id, ShardShape shape, Compacted leftOut) {
    return new ShardState(id, ShardMemory.create(shape), Optional.empty(), shape, 0, leftOut);
  }

  public ShardId id() {
    return id;
  }

  /** Stamp of the last record applied; a record at or below it is not applied again. */
  public long appliedStamp() {
    return appliedStamp;
  }

  /** What has been removed; nothing is read at or below its stamp but what is visible there. */
  public Compacted compacted() {
    return compacted;
  }

  /** A compaction has copied everything up to a stamp. */
  void copied(long upTo, Compacted removed) {
    appliedStamp = upTo;
    compacted = removed;
  }

  /** Gives an empty child what it needs to replay the time before its split; it closes them. */
  public void follow(SiblingRecords records) {
    siblings = Optional.of(records);
  }

  /** The records of other shards that it follows. */
  public Optional<SiblingRecords> siblings() {
    return siblings;
  }

  /** The same for the thread that applies a record: they are freed once their time has passed. */
  public Optional<SiblingRecords> siblingsAt(long stamp) {
    if (siblings.isPresent() && stamp > siblings.get().until()) {
      siblings.get().close();
      siblings = Optional.empty();
    }
    return siblings;
  }

  /** For the thread that applies: the erasures that are pending at the next record. */
  public void decideBy(Erasures pending) {
    erasures = pending;
    siblings.ifPresent(records -> records.decideBy(pending));
  }

  public ErasedRows erased() {
    return erased;
  }

  /** Takes a changed definition into use. */
  public void define(ShardShape shape) {
    vectors.define(shape);
    named.define(shape);
    text.define(shape.textFields());
    fields.declare(shape.fields());
    this.shape = shape;
  }

  /**
   * Makes sure that the named vectors of a definition can be stored. The state may have been opened
   * with an older definition than the one at the place where its replay continues.
   */
  public void defineVectors(CollectionDefinition definition) {
    Map<String, VectorDefinition> stored = Embedding.storedVectors(definition);
    if (!stored.isEmpty() || definition.getVectorDroppedAfter() != 0) {
      named.defineNames(stored, definition.getVectorDroppedAfter(), shape);
    }
  }

  /**
   * Stores vectors of a DATA record that will be applied later, so that they can be put into the
   * graph ahead of it. Fills {@code ordinals} at the positions of this shard's unconditional
   * upserts.
   */
  public void prepare(Record record, int operation, int[] ordinals) {
    Operation op = record.getOperations(operation);
    if (op.hasUpsert() && !OperationEffect.isConditional(op)) {
      Upsert upsert = op.getUpsert();
      int newest = ids.find(upsert.getIdBytes().toByteArray());
      if (newest == NONE || !vectors.holds(rows.ordinal(newest), upsert.getVector())) {
        ordinals[operation] = vectors.store(upsert.getVector());
      }
    }
  }

  /**
   * Applies operations of a DATA record, each on its own.
   *
   * @param operations positions in the record, ascending
   * @param prepared ordinals by position as {@link #prepare} filled them in; may be empty
   */
  public void apply(Record record, List<Integer> operations, int[] prepared) {
    begin(record);
    for (int position : operations) {
      Operation operation = record.getOperations(position);
      int ordinal = position < prepared.length ? prepared[position] : NONE;
      byte[] recordId = recordId(operation);
      int newest = ids.find(recordId);
      switch (erasures.decide(operation, recordStamp, version(newest))) {
        case HOLDS -> write(position, operation, recordId, newest, ordinal, bytesMax(operation));
        case CONFLICT -> without(position, recordId, RowKind.CONFLICT);
        case NOT_FOUND -> without(position, recordId, RowKind.NOT_FOUND);
      }
    }
    end(record, operations.size());
  }

  /** Those of a transaction's positions whose conditions do not hold in the state before it. */
  public List<Integer> failing(Record record, List<Integer> operations) {
    return operations.stream()
        .filter(i -> verdict(record, record.getOperations(i)) != Verdict.HOLDS)
        .toList();
  }

  /** Applies this shard's part of a transaction that is decided. */
  public void applyDecided(Record record, List<Integer> operations, TransactionOutcome outcome) {
    applyAll(
        record,
        operations,
        outcome.getCommitted(),
        new HashSet<>(outcome.getFailedOperationsList()));
  }

  private void applyAll(
      Record record, List<Integer> operations, boolean committed, Set<Integer> failed) {
    begin(record);
    for (int position : operations) {
      Operation operation = record.getOperations(position);
      byte[] recordId = recordId(operation);
      if (committed) {
        // All or nothing: a patch that makes the metadata large is not refused here.
        write(position, operation, recordId, ids.find(recordId), NONE, Integer.MAX_VALUE);
      } else if (failed.contains(position)) {
        boolean missing = verdict(record, operation) == Verdict.NOT_FOUND;
        without(position, recordId, missing ? RowKind.NOT_FOUND : RowKind.CONFLICT);
      } else {
        without(position, recordId, RowKind.ABORTED);
      }
    }
    end(record, operations.size());
  }

  /** A patch of the first releases carries no limit, and has to be decided as it was then. */
  private static int bytesMax(Operation operation) {
    int carried = operation.getPatch().getMetadataBytesMax();
    return carried == 0 ? MetadataJson.BYTES_MAX : carried;
  }

  private Verdict verdict(Record record, Operation operation) {
    return erasures.decide(operation, record.getStamp(), version(ids.find(recordId(operation))));
  }

  private static byte[] recordId(Operation operation) {
    return OperationEffect.idBytes(operation).toByteArray();
  }

  private void begin(Record record) {
    if (record.getStamp() <= appliedStamp) {
      throw new IllegalStateException(
          id + ": record at " + record.getStamp() + " after " + appliedStamp);
    }
    recordStamp = record.getStamp();
    firstRow = rows.size();
    context = payloads.appendContext(record.getRequestId(), record.getPrincipal());
  }

  private void end(Record record, int operations) {
    assert rows.size() - firstRow == operations
        : operations + " operations made " + (rows.size() - firstRow) + " rows";
    appliedStamp = record.getStamp();
  }

  private OptionalLong version(int newest) {
    return newest == NONE || rows.kind(newest) == RowKind.DELETED
        ? OptionalLong.empty()
        : OptionalLong.of(rows.begin(newest));
  }

  private void write(
      int position, Operation operation, byte[] recordId, int newest, int prepared, int bytesMax) {
    boolean exists = version(newest).isPresent();
    switch (OperationEffect.of(operation)) {
      case UPSERT -> {
        Upsert upsert = operation.getUpsert();
        int ordinal = prepared;
        if (ordinal == NONE) {
          int before = newest == NONE ? NONE : rows.ordinal(newest);
          ordinal = vectors.storeUnlessSame(before, upsert.getVector());
        }
        named.defineEarly(upsert.getNamedVectorsList(), shape);
        named.assign(recordStamp, newest, upsert.getNamedVectorsList(), /* keepOthers= */ false);
        RowKind kind = exists ? RowKind.REPLACED : RowKind.CREATED;
        version(position, kind, recordId, upsert.getMetadata().toByteArray(), newest, ordinal);
      }
      case PATCH -> patch(position, operation.getPatch(), recordId, newest, exists, bytesMax);
      case DELETE -> {
        if (exists) {
          named.assign(recordStamp, newest, List.of(), /* keepOthers= */ false);
          version(position, RowKind.DELETED, recordId, PayloadLog.EMPTY, newest, NONE);
        } else {
          without(position, recordId, RowKind.NOT_FOUND);
        }
      }
      case EMBED ->
          named.attach(
              recordStamp,
              payloads.append(context, recordId, PayloadLog.EMPTY),
              position,
              exists ? newest : NONE,
              List.of(operation.getEmbed().getValue()));
      case NONE -> throw new IllegalArgumentException("operation " + operation.getKindCase());
      // With this case the compiler demands one for every effect.
      case null -> throw new AssertionError();
    }
  }

  private void patch(
      int position, Patch patch, byte[] recordId, int newest, boolean exists, int bytesMax) {
    if (!exists) {
      without(position, recordId, RowKind.NOT_FOUND);
      return;
    }
    Optional<byte[]> merged;
    try {
      merged =
          PatchEdits.of(patch)
              .apply(
                  payloads.metadata(rows.payload(newest)),
                  patch.getMetadata().toByteArray(),
                  bytesMax);
    } catch (MetadataException | IllegalArgumentException e) {
      LOG.warn("{}: patch at {} is not metadata: {}", id, recordStamp, e.getMessage());
      merged = Optional.empty();
    }
    if (merged.isEmpty()) {
      without(position, recordId, RowKind.CONFLICT);
      return;
    }
    int ordinal = patchVectors(newest, patch.getVectorsList());
    version(position, RowKind.PATCHED, recordId, merged.get(), newest, ordinal);
  }

  /** Stores the vectors of a patch; returns the ordinal of the default vector after it. */
  private int patchVectors(int newest, List<NamedVector> changes) {
    named.assign(recordStamp, newest, changes, /* keepOthers= */ true);
    return NamedVectors.find(changes, NamedVectors.DEFAULT)
        .map(vector -> vectors.storeUnlessSame(rows.ordinal(newest), vector.getDense()))
        .orElse(rows.ordinal(newest));
  }

  /** Appends a version of a record and makes it the newest. */
  private void version(
      int position, RowKind kind, byte[] recordId, byte[] json, int newest, int ordinal) {
    long payload = appendPayload(kind, context, recordId, json, newest);
    int row = rows.append(recordStamp, payload, newest, ordinal, position, kind);
    if (kind != RowKind.DELETED) {
      index(row, json);
    }
    if (ordinal != NONE) {
      vectors.point(ordinal, row);
    }
    named.index(row, newest);
    if (newest != NONE) {
      rows.setEnd(newest, recordStamp);
    }
    ids.put(recordId, newest, row);
  }

  /** Only a patch has read the version before it, which may be on the disk. */
  long appendPayload(RowKind kind, long request, byte[] recordId, byte[] json, int before) {
    return kind == RowKind.PATCHED && before != NONE
        ? payloads.appendPatched(request, recordId, json, rows.payload(before))
        : payloads.append(request, recordId, json);
  }

  /** Indexes the metadata of a row that was appended from outside, if there is an index. */
  void index(int row, byte[] json) {
    try {
      fields.add(row, json);
    } catch (MetadataException | IllegalArgumentException e) {
      // The gateway validates; a record that slipped through is found by scans alone.
      LOG.warn("{}: metadata at {} is not indexed: {}", id, recordStamp, e.getMessage());
    }
  }

  private void without(int position, byte[] recordId, RowKind kind) {
    long payload = payloads.append(context, recordId, PayloadLog.EMPTY);
    rows.append(recordStamp, payload, NONE, NONE, position, kind);
  }

  public IdOrder.All orders() {
    return orders;
  }

  public VersionTable rows() {
    return rows;
  }

  public PayloadLog payloads() {
    return payloads;
  }

  /** The ids of the records of several rows, in UTF-8. */
  public byte[][] idsOf(int[] ofRows) {
    long[] positions = new long[ofRows.length];
    for (int i = 0; i < ofRows.length; i++) {
      positions[i] = rows.payload(ofRows[i]);
    }
    return payloads.ids(positions);
  }

  public IdTable ids() {
    return ids;
  }

  /** The default vectors and their graph. */
  public ShardVectors vectors() {
    return vectors;
  }

  public VectorColumns named() {
    return named;
  }

  /** The default vectors, then those of each name that is dense. */
  public List<ShardVectors> graphs() {
    if (named.size() == 0) {
      return List.of(vectors);
    }
    List<ShardVectors> graphs = new ArrayList<>(named.graphs());
    graphs.addFirst(vectors);
    return graphs;
  }

  /** The first graph that has vectors. Its layout is that of the shard, and payloads follow it. */
  public ShardVectors mainGraph() {
    return graphs().stream().filter(graph -> graph.size() > 0).findFirst().orElse(vectors);
  }

  /** Vectors that wait for any of the {@link #graphs}. */
  public int unlinkedVectors() {
    int unlinked = 0;
    for (ShardVectors graph : graphs()) {
      unlinked += graph.unlinked();
    }
    return unlinked;
  }

  /** Whether an import is adding to a large graph. */
  public boolean isGrowing() {
    return graphs().stream().anyMatch(ShardVectors::isGrowing);
  }

  /** Has the next checkpoint store whole graphs, although an import has only just ended. */
  public void endGrowth() {
    graphs().forEach(ShardVectors::endGrowth);
  }

  /** Whether it has vectors, and each of its graphs is left to the end of an import. */
  public boolean awaitsEndOfImport() {
    return unlinkedVectors() > 0 && graphs().stream().noneMatch(ShardVectors::wantsGraphNow);
  }

  /** Whether a graph is being built in bulk, or more vectors than a limit wait for inserts. */
  public boolean needsHelpToLink(int backlogMax) {
    int waiting = 0;
    for (ShardVectors graph : graphs()) {
      if (graph.index().filter(index -> index.builds().isRunning()).isPresent()) {
        return true;
      }
      waiting += graph.isPostponed() ? 0 : graph.unlinked();
    }
    return waiting > backlogMax;
  }

  /** The ordinal of a row's default vector, or none; that of a removed embedding counts as none. */
  public int defaultOrdinal(int row) {
    return shape.dropsDefaultVector() ? NONE : rows.ordinal(row);
  }

  /** Whether a compaction would free the vectors of a removed embedding. */
  public boolean holdsRemovedEmbedding() {
    return (shape.dropsDefaultVector() && vectors.size() > 0) || named.holdsDroppedPassages();
  }

  /** Returns the name of a vector, unless its embedding was removed after the read was planned. */
  public String requireEmbedding(String name) {
    if (name.isEmpty()
        ? shape.dropsDefaultVector()
        : Embedding.namesColumn(name)
            && shape.vectorDroppedAfter() != 0
            && named.find(name).isEmpty()) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "the embedding that the read uses has just been removed; try again");
    }
    return name;
  }

  /** Which rows have the vector of that name; none if the name is unknown. */
  public IntPredicate hasVector(String name, long stamp) {
    requireEmbedding(name);
    if (name.equals(NamedVectors.DEFAULT)) {
      return row -> rows.ordinal(row) != NONE;
    }
    Optional<SlotTable> slots = named.find(name).map(VectorColumn::slots);
    int end = rows.firstAbove(stamp);
    return row -> slots.isPresent() && slots.get().slotAt(row, end) >= 0;
  }

  /** The index of the text fields. */
  public ShardText text() {
    return text;
  }

  /** The rows by tenant; it stays empty in a collection without tenancy. */
  public TenantIndex tenants() {
    return tenants;
  }

  public VersionBytes versionBytes() {
    return versionBytes;
  }

  public TenantBytes tenantBytes() {
    return tenantBytes;
  }

  /** The indexes of the metadata. */
  public FieldIndexes fields() {
    return fields;
  }

  /** The fields of the schema and the indexes, by whose types records are sorted and counted. */
  public MetadataSchema schema() {
    return fields.definition().indexed();
  }

  /** What it is defined as now. */
  public ShardShape shape() {
    return shape;
  }

  /** What a checkpoint of this moment holds; called while no other thread applies. */
  public ShardCut cut() {
    followMainGraph();
    return new ShardCut(this);
  }

  ShardMemory memory() {
    return memory;
  }

  /** Whether there is an index of declared metadata fields. */
  public boolean indexed() {
    return fields.hasDeclared();
  }

  /** About the bytes that an operation takes: its payload and vectors. */
  public long bytesPerRow() {
    long dense = 0;
    for (ShardVectors graph : graphs()) {
      dense +=
          Math.ceilDiv(graph.size(), Math.max(1, rows.size()))
              * (long) graph.config().dimension()
              * Float.BYTES;
    }
    return dense + (payloads.unsharedSize() + named.bytes()) / Math.max(1, rows.size());
  }

  /** The parts whose memory a checkpoint may release. */
  public List<Releasable> releasables() {
    List<Releasable> parts = new ArrayList<>(List.of(followMainGraph()));
    graphs().forEach(graph -> graph.index().ifPresent(parts::add));
    return parts;
  }

  /** Bytes of memory that the next checkpoint releases. */
  public long releasableBytes() {
    return releasables().stream().mapToLong(Releasable::releasableBytes).sum();
  }

  private Releasable followMainGraph() {
    return payloads.leftToFiles(leavesPayloads(mainGraph().config()));
  }

  private static boolean leavesPayloads(VectorIndexConfig step) {
    return step.quantization() == Quantization.RQ4;
  }

  /**
   * The memory that one of the {@link #graphs} needs now in each step, by formula. That of the
   * {@link #mainGraph} includes the payloads.
   */
  public ToLongFunction<VectorIndexConfig> bytesOf(ShardVectors graph) {
    int size = graph.size();
    long ofPayloads = graph == mainGraph() ? payloads.size() : 0;
    return step -> step.residentBytes(size) + residentPayloads(step, ofPayloads);
  }

  /** What stays in memory of so many bytes of payloads while the main graph is in a step. */
  public static long residentPayloads(VectorIndexConfig step, long bytes) {
    return leavesPayloads(step) ? Math.min(bytes, PayloadLog.KEPT_BYTES) : bytes;
  }

  /** The memory that is needed besides {@link #bytesOf} the graphs; mapped files count. */
  public long bytesWithoutVectors() {
    return (long) rows.size() * ROW_BYTES
        + named.bytes()
        + fields.offHeapBytes()
        + tenants.bytes()
        + text.offHeapBytes();
  }

  /** The memory that records and indexes fill now, by formula: without the room to grow. */
  public long usedBytes() {
    return bytesWithoutVectors()
        + graphs().stream().mapToLong(g -> bytesOf(g).applyAsLong(g.configInUse())).sum();
  }

  /** Rows, one for each operation that has not been removed. */
  public int size() {
    return rows.size();
  }

  /** Records at the last stamp applied. */
  public int records() {
    int size = rows.size();
    return size == 0 ? 0 : rows.live(size - 1);
  }

  /** Operations applied since the beginning. */
  public long operations() {
    return compacted.operations() + rows.size() - compacted.rows();
  }

  /** Memory outside the Java heap. */
  public long offHeapBytes() {
    return memory.offHeapBytes() + fields.offHeapBytes() + tenants.bytes() + text.offHeapBytes();
  }

  /** Frees the memory. No read may be in progress. */
  @Override
  public void close() {
    siblings.ifPresent(SiblingRecords::close);
    text.close();
    tenants.close();
    fields.close();
    memory.close();
  }
}
