package io.vecraft.coordinator.lineage;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.ReplicaFailures;
import io.vecraft.coordinator.append.OutcomeReader;
import io.vecraft.coordinator.append.ShardIds;
import io.vecraft.coordinator.request.Operations;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.Blanks;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.proto.journal.TracedRecord;
import io.vecraft.storage.read.OperationOutcome.Kind;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** Lineage from the journal's trace and pull, with the outcomes that the replicas have decided. */
public final class JournalLineage implements Lineage {
  private static final long PULL_BYTES = 4L << 20;

  /** Pulls of tails from one partition at a time. Each may bring a record of the largest size. */
  private static final int TAIL_PULLS = 2;

  /** An operation in a trace, and that as text or as a message. */
  private static final int TRACED_BYTES = 600;

  private final Map<Integer, Semaphore> pulls = new ConcurrentHashMap<>();
  private final ClusterAccess cluster;
  private final DroppedNames dropped = new DroppedNames();

  public JournalLineage(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  @Override
  public RequestTrace operation(String requestId, Predicate<DecidedOperation> visible) {
    return trace(requestId, visible, Optional.empty());
  }

  @Override
  public RequestTrace operation(String requestId, Predicate<DecidedOperation> visible, Page page) {
    return trace(requestId, visible, Optional.of(page));
  }

  private RequestTrace trace(
      String requestId, Predicate<DecidedOperation> visible, Optional<Page> page) {
    var records = new RequestRecords(cluster.journal(), requestId, page.flatMap(Page::cursor));
    Optional<TracedRecord> next = records.next();
    if (next.isEmpty()) {
      throw new VecraftException(
          ErrorCode.REQUEST_NOT_FOUND, "the journal knows no request " + requestId, "request_id");
    }
    var operations = new ArrayList<DecidedOperation>();
    Record first = Record.getDefaultInstance();
    for (; next.isPresent(); next = records.next()) {
      Record record = next.get().getRecord();
      List<DecidedOperation> shown =
          decided(next.get().getPartition(), record, Optional.empty()).stream()
              .filter(visible)
              .toList();
      if (shown.isEmpty()) {
        continue;
      }
      if (page.isPresent()
          && !operations.isEmpty()
          && (operations.size() >= page.get().limit()
              || !record.getPrincipal().equals(first.getPrincipal()))) {
        break;
      }
      if (operations.isEmpty() || record.getStamp() < first.getStamp()) {
        first = record;
      }
      CurrentRequest.reserve((long) TRACED_BYTES * shown.size());
      operations.addAll(shown);
    }
    operations.sort(Comparator.comparingLong(DecidedOperation::stamp));
    return new RequestTrace(
        requestId,
        first.getPrincipal(),
        first.getTraceId(),
        List.copyOf(operations),
        next.map(more -> records.cursor()));
  }

  @Override
  public Optional<String> collectionName(long collectionId) {
    return cluster
        .catalogs()
        .current()
        .collection(collectionId)
        .map(c -> c.getDefinition().getName())
        .or(() -> dropped.of(collectionId, cluster.journal()));
  }

  @Override
  public StatusResponse status() {
    return cluster.journal().status();
  }

  @Override
  public PullResponse records(int partition, long fromOffset, int limit) {
    if (!cluster.catalogs().current().partitions().all().contains(partition)) {
      throw new VecraftException(
          ErrorCode.NOT_FOUND, "the journal has no partition " + partition, "partition");
    }
    // Before the pull: an erasure leaves the catalog once the journal has none of its contents.
    Blanks blanks = Blanks.of(cluster.catalogs().refresh().erasures());
    PullResponse page =
        cluster
            .journal()
            .pull(
                PullRequest.newBuilder()
                    .setPartition(partition)
                    .setFromOffset(Math.max(1, fromOffset))
                    .setMaxRecords(limit)
                    .setMaxBytes(PULL_BYTES)
                    .build());
    CurrentRequest.reserve(page.getSerializedSize());
    return page.toBuilder()
        .clearRecords()
        .addAllRecords(page.getRecordsList().stream().map(blanks::blank).toList())
        .build();
  }

  @Override
  public Tail tail(Optional<String> collection, Optional<String> tenant, long afterStamp) {
    Catalog catalog = cluster.catalogs().current();
    Optional<CollectionState> state =
        collection.map(name ->
            catalog
                .collection(name)
                .filter(known -> Tenants.fits(tenant, known.getDefinition()))
                .orElseGet(() -> cluster.catalogs().refresh().requireCollection(name)));
    state
        .map(CollectionState::getDefinition)
        .ifPresent(found -> Tenants.requireFit(tenant, found.getName(), found));
    return new DecidedTail(cluster, this, state, tenant, afterStamp);
  }

  /** A pull of a tail, which shows no vectors and no metadata, and so need not keep them. */
  PullResponse pullWithoutContents(PullRequest request) {
    Semaphore turns =
        pulls.computeIfAbsent(request.getPartition(), _ -> new Semaphore(TAIL_PULLS, true));
    turns.acquireUninterruptibly();
    try {
      PullResponse.Builder pulled = cluster.journal().pull(request).toBuilder();
      for (Record.Builder record : pulled.getRecordsBuilderList()) {
        record.getOperationsBuilderList().forEach(JournalLineage::clearContents);
      }
      return pulled.build();
    } finally {
      turns.release();
    }
  }

  private static void clearContents(Operation.Builder operation) {
    if (operation.hasUpsert()) {
      operation.getUpsertBuilder().clearVector().clearMetadata().clearNamedVectors().clearText();
    } else if (operation.hasPatch()) {
      operation.getPatchBuilder().clearMetadata().clearVectors().clearRemove();
    } else if (operation.hasEmbed()) {
      operation.getEmbedBuilder().clearValue();
    }
  }

  /**
   * The operations of a record that clients know of, with what became of them.
   *
   * @param followed a collection that may have been dropped since
   */
  List<DecidedOperation> decided(int partition, Record record, Optional<CollectionState> followed) {
    return cluster.acrossSplits(() -> decidedNow(partition, record, followed));
  }

  private List<DecidedOperation> decidedNow(
      int partition, Record record, Optional<CollectionState> followed) {
    Catalog catalog = cluster.catalogs().current();
    List<Operation> operations =
        ShardIds.served(cluster, withShards(partition, record.getOperationsList(), catalog));
    Map<ShardId, Optional<Map<Integer, Kind>>> outcomes = new HashMap<>();
    var decided = new ArrayList<DecidedOperation>(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      if (isInternal(operation)) {
        continue;
      }
      Optional<ShardId> shard =
          OperationEffect.writesRecord(operation)
              ? Optional.of(ShardIds.of(operation))
              : Optional.empty();
      String outcome = "applied";
      List<String> appliedBy = List.of();
      if (shard.isPresent()) {
        Optional<Map<Integer, Kind>> kinds =
            outcomes.computeIfAbsent(shard.get(), s -> outcomes(s, operations, record.getStamp()));
        int position = i;
        outcome =
            kinds
                .map(k -> Optional.ofNullable(k.get(position)).map(JournalLineage::text))
                .map(known -> known.orElse("pending"))
                .orElse("expired");
        appliedBy = cluster.replicas().appliedBy(shard.get(), record.getStamp());
      }
      long collectionId = collectionId(catalog, operation, record.getStamp());
      // Of a dropped collection only the record says so, and not one of expiry or of a full backup.
      boolean tenancy =
          followed
              .filter(c -> c.getId() == collectionId)
              .or(() -> catalog.collection(collectionId))
              .map(c -> c.getDefinition().getTenancy())
              .orElse(!record.getTenant().isEmpty());
      String stored = OperationEffect.id(operation);
      decided.add(
          new DecidedOperation(
              collectionId,
              name(catalog, collectionId, operation),
              tenancy ? Tenants.tenantOf(stored) : "",
              tenancy ? Tenants.idOf(stored) : stored,
              Operations.kind(operation),
              outcome,
              partition,
              record.getOffset(),
              record.getStamp(),
              shard.map(ShardId::shard).orElse(-1),
              appliedBy));
    }
    return decided;
  }

  /** In TRANSACTION the shard of an operation follows from the catalog. */
  private static List<Operation> withShards(
      int partition, List<Operation> operations, Catalog catalog) {
    if (partition != Partitions.TRANSACTION) {
      return operations;
    }
    return operations.stream()
        .map(o -> {
          Optional<CollectionState> c = catalog.collection(o.getCollectionId());
          return c.isEmpty() || !OperationEffect.writesRecord(o)
              ? o
              : o.toBuilder().setShard(ShardHash.shardOf(c.get(), OperationEffect.id(o))).build();
        })
        .toList();
  }

  /** Empty when no replica keeps them any longer; none while no replica has passed the stamp. */
  private Optional<Map<Integer, Kind>> outcomes(
      ShardId shard, List<Operation> operations, long stamp) {
    boolean expired = false;
    VecraftException failure = null;
    for (ShardReader reader : cluster.replicas().of(shard)) {
      if (reader.frontier() >= stamp) {
        try {
          return Optional.of(OutcomeReader.of(reader, operations, stamp));
        } catch (VecraftException e) {
          if (e.code() == ErrorCode.SNAPSHOT_EXPIRED) {
            expired = true;
          } else if (ReplicaFailures.isOne(e)) {
            // The replica may just have been moved, or its node have stopped.
            failure = e;
          } else {
            throw e;
          }
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
    return expired ? Optional.empty() : Optional.of(Map.of());
  }

  private static String text(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  static boolean isInternal(Operation operation) {
    return switch (operation.getKindCase()) {
      case EMBED,
          OPEN_SHARD,
          FENCE_COLLECTION,
          RAISE_FEATURE_LEVEL,
          TRANSACTION_OUTCOME,
          PLACE_REPLICAS,
          BEGIN_CONTROL,
          SET_NODE_LEAVING,
          SET_JOURNAL_GROUP,
          WANT_DATA_PARTITIONS,
          OPEN_DATA_PARTITIONS,
          WANT_PARTITION_IN,
          SET_PARTITION_GROUP,
          WANT_SHARD_IN,
          BEGIN_SPLIT,
          FINISH_SPLIT,
          ERASE,
          REPORT_ERASURE,
          FINISH_ERASURE,
          SEAL_SEGMENT,
          REHOME_SHARD,
          SETTLE_SHARD,
          SEAL_SHARD,
          REMEMBER_REQUESTS,
          BEGIN_AUDIT,
          EXPECT_ACCESS,
          KIND_NOT_SET ->
          true;
      default -> false;
    };
  }

  /** Id of the collection that an operation is about; 0 where there is none, or it is gone. */
  static long collectionId(Catalog catalog, Operation operation, long stamp) {
    return switch (operation.getKindCase()) {
      case CREATE_COLLECTION ->
          catalog.collections().stream()
              .filter(c -> c.getCreatedStamp() == stamp)
              .mapToLong(CollectionState::getId)
              .findFirst()
              .orElse(0);
      case ALTER_COLLECTION -> operation.getAlterCollection().getCollectionId();
      case DROP_COLLECTION -> operation.getDropCollection().getCollectionId();
      default -> operation.getCollectionId();
    };
  }

  private String name(Catalog catalog, long collectionId, Operation operation) {
    if (operation.hasCreateCollection()) {
      return operation.getCreateCollection().getDefinition().getName();
    }
    if (operation.hasDropCollection()) {
      return collectionName(collectionId).orElse("");
    }
    return catalog.collection(collectionId).map(c -> c.getDefinition().getName()).orElse("");
  }
}
