package io.vecraft.edge.rest;

import io.vecraft.coordinator.write.Lineage.DecidedOperation;
import io.vecraft.coordinator.write.Lineage.DecidedRecord;
import io.vecraft.edge.call.Journals;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.Record;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Records of the journal as JSON. Stateless. */
final class RecordJson {
  private static final int BYTES_OF_FLOAT = 4;

  private RecordJson() {}

  /** A record as it is in the log. */
  static void record(JsonOut out, Record record, Journals names) {
    out.object().number("offset", record.getOffset());
    Writers.moment(out, "hlc", record.getStamp());
    out.stamp("closed", record.getClosed())
        .text("request_id", record.getRequestId())
        .text("principal", record.getPrincipal())
        .text("trace_id", record.getTraceId())
        .array("operations");
    for (Operation operation : record.getOperationsList()) {
      operation(out, operation, names.collection(operation));
    }
    out.endArray().endObject();
  }

  private static void operation(JsonOut out, Operation operation, Optional<String> collection) {
    out.object().text("kind", operation.getKindCase().name().toLowerCase(Locale.ROOT));
    out.text("collection", collection);
    if (operation.getCollectionId() != 0) {
      out.number("collection_id", operation.getCollectionId());
      out.number("shard", operation.getShard()).number("shard_epoch", operation.getShardEpoch());
    }
    switch (operation.getKindCase()) {
      case UPSERT -> {
        var upsert = operation.getUpsert();
        out.text("id", upsert.getId())
            .number("dimension", upsert.getVector().size() / BYTES_OF_FLOAT)
            .raw("metadata", upsert.getMetadata().toByteArray());
        vectorNames(out, upsert.getNamedVectorsList());
        precondition(out, upsert.getPrecondition());
      }
      case PATCH -> {
        var patch = operation.getPatch();
        out.text("id", patch.getId()).raw("metadata", patch.getMetadata().toByteArray());
        edit(out, patch);
        vectorNames(out, patch.getVectorsList());
        precondition(out, patch.getPrecondition());
      }
      case DELETE -> {
        out.text("id", operation.getDelete().getId());
        precondition(out, operation.getDelete().getPrecondition());
      }
      case TRANSACTION_OUTCOME -> {
        var outcome = operation.getTransactionOutcome();
        out.stamp("transaction", outcome.getTransactionStamp())
            .bool("committed", outcome.getCommitted())
            .array("failed_operations");
        outcome.getFailedOperationsList().forEach(out::number);
        out.endArray();
      }
      case CHANGE_ALIASES -> {
        out.array("actions");
        for (AliasAction action : operation.getChangeAliases().getActionsList()) {
          if (action.getCollection().isEmpty()) {
            out.object().text("remove", action.getAlias()).endObject();
          } else {
            out.object().text("set", action.getAlias());
            out.text("collection", action.getCollection()).endObject();
          }
        }
        out.endArray();
      }
      case PUT_KEY -> out.text("key", operation.getPutKey().getKey().getId());
      case REVOKE_KEY -> out.text("key", operation.getRevokeKey().getKeyId());
      case PUT_CREDENTIAL -> out.text("key", operation.getPutCredential().getCredential().getId());
      case REVOKE_CREDENTIAL -> out.text("key", operation.getRevokeCredential().getId());
      case OPEN_SHARD -> out.number("epoch", operation.getOpenShard().getEpoch());
      case RAISE_FEATURE_LEVEL -> out.number("level", operation.getRaiseFeatureLevel().getLevel());
      case PLACE_REPLICAS ->
          out.number("collection_id", operation.getPlaceReplicas().getCollectionId());
      case BEGIN_CONTROL -> out.number("epoch", operation.getBeginControl().getEpoch());
      case SET_NODE_LEAVING ->
          out.text("node", operation.getSetNodeLeaving().getNode())
              .bool("leaving", operation.getSetNodeLeaving().getLeaving());
      case SET_JOURNAL_GROUP ->
          out.number("epoch", operation.getSetJournalGroup().getGroup().getEpoch());
      case WANT_DATA_PARTITIONS ->
          out.number("data_partitions", operation.getWantDataPartitions().getCount());
      case OPEN_DATA_PARTITIONS ->
          out.number("data_partitions", operation.getOpenDataPartitions().getCount());
      case WANT_PARTITION_IN ->
          out.number("partition", operation.getWantPartitionIn().getPartition())
              .text("pool", NodePool.orShared(operation.getWantPartitionIn().getPool()))
              .number("replicas", operation.getWantPartitionIn().getReplicas());
      case SET_PARTITION_GROUP ->
          out.number("partition", operation.getSetPartitionGroup().getGroup().getPartition())
              .number("epoch", operation.getSetPartitionGroup().getGroup().getEpoch());
      case WANT_SHARD_IN ->
          out.number("collection_id", operation.getWantShardIn().getCollectionId())
              .number("partition", operation.getWantShardIn().getPartition());
      case REHOME_SHARD ->
          out.number("collection_id", operation.getRehomeShard().getCollectionId())
              .number("epoch", operation.getRehomeShard().getEpoch());
      case SETTLE_SHARD ->
          out.number("collection_id", operation.getSettleShard().getCollectionId())
              .number("epoch", operation.getSettleShard().getEpoch());
      case BEGIN_SPLIT -> out.number("collection_id", operation.getBeginSplit().getCollectionId());
      case FINISH_SPLIT ->
          out.number("collection_id", operation.getFinishSplit().getCollectionId());
      case SEAL_SHARD -> out.number("epoch", operation.getSealShard().getEpoch());
      case REMEMBER_REQUESTS ->
          out.number("requests", operation.getRememberRequests().getRequestsCount());
      // Reading the journal gives no right to read roles and identities.
      case PUT_ROLE, DELETE_ROLE, PUT_IDENTITY, DELETE_IDENTITY, EXPECT_ACCESS -> {}
      case BEGIN_AUDIT, AUDIT_BATCH -> {}
      case CREATE_COLLECTION,
          ALTER_COLLECTION,
          DROP_COLLECTION,
          FENCE_COLLECTION,
          KIND_NOT_SET -> {}
    }
    out.endObject();
  }

  private static void edit(JsonOut out, Patch patch) {
    if (patch.getReplace()) {
      out.bool("replace", true);
    }
    if (!patch.getAt().isEmpty()) {
      out.text("at", patch.getAt());
    }
    if (patch.getRemoveCount() > 0) {
      out.array("remove");
      patch.getRemoveList().forEach(out::text);
      out.endArray();
    }
  }

  private static void vectorNames(JsonOut out, List<NamedVector> vectors) {
    if (!vectors.isEmpty()) {
      out.array("vectors");
      vectors.forEach(vector -> out.text(vector.getName()));
      out.endArray();
    }
  }

  private static void precondition(JsonOut out, Precondition precondition) {
    switch (precondition.getKindCase()) {
      case IF_ABSENT -> out.bool("if_absent", true);
      case IF_VERSION -> out.stamp("if_version", precondition.getIfVersion());
      case IF_PRESENT -> out.bool("if_present", true);
      case KIND_NOT_SET -> {}
    }
  }

  /** A record with what became of its operations. */
  static void decided(JsonOut out, DecidedRecord record) {
    out.object().number("partition", record.partition()).number("offset", record.offset());
    Writers.moment(out, "hlc", record.stamp());
    out.text("request_id", record.requestId())
        .text("principal", record.principal())
        .array("operations");
    for (DecidedOperation operation : record.operations()) {
      out.object();
      what(out, operation);
      out.endObject();
    }
    out.endArray().endObject();
  }

  /** An operation of a request, with its place in the journal. */
  static void placed(JsonOut out, DecidedOperation operation) {
    out.object();
    what(out, operation);
    out.number("partition", operation.partition()).number("offset", operation.offset());
    Writers.moment(out, "hlc", operation.stamp());
    out.array("applied_by");
    operation.appliedBy().forEach(out::text);
    out.endArray().endObject();
  }

  private static void what(JsonOut out, DecidedOperation operation) {
    out.text("kind", operation.kind()).text("outcome", operation.outcome());
    if (operation.collectionId() != 0) {
      out.number("collection_id", operation.collectionId());
    }
    if (!operation.collection().isEmpty()) {
      out.text("collection", operation.collection());
    }
    if (!operation.tenant().isEmpty()) {
      out.text("tenant", operation.tenant());
    }
    if (!operation.id().isEmpty()) {
      out.text("id", operation.id());
    }
    if (operation.shard() >= 0) {
      out.number("shard", operation.shard());
    }
  }
}
