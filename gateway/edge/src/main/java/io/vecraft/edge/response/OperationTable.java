package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.METADATA;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.edge.admin.ErasureService;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.storage.read.NamedVectors;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * An operation as it is in the log. Changes of roles and identities show only their kind, because
 * reading the journal gives no right to read them.
 */
final class OperationTable {
  /** An operation, with the name of its collection. */
  record Named(Operation operation, Optional<String> collection) {}

  private static final ResponseTable<AliasAction> ALIAS_ACTION =
      new ResponseTable<AliasAction>()
          .ifAny("remove", TEXT, a -> a.getCollection().isEmpty() ? a.getAlias() : "")
          .ifAny("set", TEXT, a -> a.getCollection().isEmpty() ? "" : a.getAlias())
          .ifAny("collection", TEXT, AliasAction::getCollection);

  /** The parts of other kinds read as empty, so most rows need no condition. */
  private static final ResponseTable<Operation> OF_RECORD =
      new ResponseTable<Operation>()
          .optional("id", TEXT, OperationTable::id)
          .field("dimension", COUNT, OperationTable::dimension)
          .when(Operation::hasUpsert)
          .optional("metadata", METADATA, OperationTable::metadata)
          .ifAny("replace", BOOL, o -> o.getPatch().getReplace())
          .ifAny("at", TEXT, o -> o.getPatch().getAt())
          .ifAny("remove", TEXTS, o -> o.getPatch().getRemoveList())
          .ifAny(
              "vectors",
              TEXTS.about(
                  "The named vectors that it writes; in a patch the default vector has the empty"
                      + " name"),
              OperationTable::vectors)
          .ifAny("if_absent", BOOL, o -> precondition(o).hasIfAbsent())
          .ifAny("if_version", STAMP, o -> precondition(o).getIfVersion())
          .ifAny("if_present", BOOL, o -> precondition(o).hasIfPresent());

  private static final ResponseTable<Operation> OF_CLUSTER =
      new ResponseTable<Operation>()
          .ifAny("collection_id", COUNT, OperationTable::changedCollection)
          .ifAny("partition", COUNT, OperationTable::partition)
          .field("pool", TEXT.as("Pool"), o -> NodePool.orShared(o.getWantPartitionIn().getPool()))
          .when(Operation::hasWantPartitionIn)
          .field("replicas", COUNT, o -> o.getWantPartitionIn().getReplicas())
          .when(Operation::hasWantPartitionIn)
          .optional("epoch", COUNT, OperationTable::epoch)
          .ifAny("node", TEXT, o -> o.getSetNodeLeaving().getNode())
          .field("leaving", BOOL, o -> o.getSetNodeLeaving().getLeaving())
          .when(Operation::hasSetNodeLeaving)
          .ifAny("level", COUNT, o -> o.getRaiseFeatureLevel().getLevel())
          .ifAny("data_partitions", COUNT, o -> o.getWantDataPartitions().getCount())
          .ifAny("data_partitions", COUNT, o -> o.getOpenDataPartitions().getCount())
          .field("requests", COUNT, o -> o.getRememberRequests().getRequestsCount())
          .when(Operation::hasRememberRequests)
          .ifAny("key", TEXT, OperationTable::key)
          .field(
              "actions",
              list(object(ALIAS_ACTION).as("AliasAction")),
              o -> o.getChangeAliases().getActionsList())
          .when(Operation::hasChangeAliases);

  private static final ResponseTable<Erase> OF_ERASURE =
      new ResponseTable<Erase>()
          .field("erasure", TEXT, Erase::getId)
          .field("scope", TEXT, ErasureService::scope)
          .ifAny("tenant", TEXT, Erase::getTenant)
          .ifAny("ids", TEXTS, Erase::getIdsList)
          .ifAny("up_to", STAMP, Erase::getUpTo);

  static final ResponseTable<Named> TABLE =
      new ResponseTable<Named>("JournalOperation")
          .about("What an operation of the kind has")
          .field("kind", TEXT, n -> n.operation.getKindCase().name().toLowerCase(Locale.ROOT))
          .optional("collection", TEXT, Named::collection)
          .include(
              new ResponseTable<Operation>()
                  .field("collection_id", COUNT, Operation::getCollectionId)
                  .field("shard", COUNT, Operation::getShard)
                  .field("shard_epoch", COUNT, Operation::getShardEpoch),
              Named::operation)
          .when(n -> n.operation.getCollectionId() != 0)
          .include(OF_RECORD, Named::operation)
          .include(
              new ResponseTable<TransactionOutcome>()
                  .field("transaction", STAMP, TransactionOutcome::getTransactionStamp)
                  .field("committed", BOOL, TransactionOutcome::getCommitted)
                  .field("failed_operations", list(COUNT), t -> t.getFailedOperationsList()),
              n -> n.operation.getTransactionOutcome())
          .when(n -> n.operation.hasTransactionOutcome())
          .include(OF_CLUSTER, Named::operation)
          .include(OF_ERASURE, n -> n.operation.getErase())
          .when(n -> n.operation.hasErase());

  private OperationTable() {}

  static List<Named> of(Record record, Journals names) {
    return record.getOperationsList().stream().map(o -> new Named(o, names.collection(o))).toList();
  }

  private static int dimension(Operation o) {
    return o.getUpsert().getNamedVectorsList().stream()
            .filter(value -> value.getPassagesCount() > 0)
            .findFirst()
            .map(Embedding::firstVector)
            .orElse(o.getUpsert().getVector())
            .size()
        / Float.BYTES;
  }

  /** To clients, the columns of embeddings are the default vector. */
  private static List<String> vectors(Operation o) {
    return (o.hasPatch()
            ? o.getPatch().getVectorsList()
            : NamedVectors.listed(o.getUpsert().getNamedVectorsList()))
        .stream()
            .filter(value -> !Embedding.namesMark(value.getName()))
            .map(value -> Embedding.namesColumn(value.getName()) ? "" : value.getName())
            .distinct()
            .toList();
  }

  private static Optional<String> id(Operation o) {
    return switch (o.getKindCase()) {
      case UPSERT -> Optional.of(o.getUpsert().getId());
      case PATCH -> Optional.of(o.getPatch().getId());
      case DELETE -> Optional.of(o.getDelete().getId());
      case EMBED -> Optional.of(o.getEmbed().getId());
      default -> Optional.empty();
    };
  }

  private static Optional<byte[]> metadata(Operation o) {
    return switch (o.getKindCase()) {
      case UPSERT -> Optional.of(o.getUpsert().getMetadata().toByteArray());
      case PATCH -> Optional.of(o.getPatch().getMetadata().toByteArray());
      default -> Optional.empty();
    };
  }

  private static Precondition precondition(Operation o) {
    return switch (o.getKindCase()) {
      case UPSERT -> o.getUpsert().getPrecondition();
      case PATCH -> o.getPatch().getPrecondition();
      default -> o.getDelete().getPrecondition();
    };
  }

  private static long changedCollection(Operation o) {
    return switch (o.getKindCase()) {
      case PLACE_REPLICAS -> o.getPlaceReplicas().getCollectionId();
      case WANT_SHARD_IN -> o.getWantShardIn().getCollectionId();
      case REHOME_SHARD -> o.getRehomeShard().getCollectionId();
      case SETTLE_SHARD -> o.getSettleShard().getCollectionId();
      case ERASE -> o.getErase().getCollectionId();
      case BEGIN_SPLIT -> o.getBeginSplit().getCollectionId();
      case FINISH_SPLIT -> o.getFinishSplit().getCollectionId();
      default -> 0;
    };
  }

  private static int partition(Operation o) {
    return switch (o.getKindCase()) {
      case WANT_PARTITION_IN -> o.getWantPartitionIn().getPartition();
      case SET_PARTITION_GROUP -> o.getSetPartitionGroup().getGroup().getPartition();
      case WANT_SHARD_IN -> o.getWantShardIn().getPartition();
      default -> 0;
    };
  }

  private static Optional<Number> epoch(Operation o) {
    return switch (o.getKindCase()) {
      case OPEN_SHARD -> Optional.of(o.getOpenShard().getEpoch());
      case SEAL_SHARD -> Optional.of(o.getSealShard().getEpoch());
      case REHOME_SHARD -> Optional.of(o.getRehomeShard().getEpoch());
      case SETTLE_SHARD -> Optional.of(o.getSettleShard().getEpoch());
      case BEGIN_CONTROL -> Optional.of(o.getBeginControl().getEpoch());
      case SET_JOURNAL_GROUP -> Optional.of(o.getSetJournalGroup().getGroup().getEpoch());
      case SET_PARTITION_GROUP -> Optional.of(o.getSetPartitionGroup().getGroup().getEpoch());
      default -> Optional.empty();
    };
  }

  private static String key(Operation o) {
    return switch (o.getKindCase()) {
      case PUT_KEY -> o.getPutKey().getKey().getId();
      case REVOKE_KEY -> o.getRevokeKey().getKeyId();
      case PUT_CREDENTIAL -> o.getPutCredential().getCredential().getId();
      case REVOKE_CREDENTIAL -> o.getRevokeCredential().getId();
      default -> "";
    };
  }
}
