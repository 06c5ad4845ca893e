package io.vecraft.journal.archive;

import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.List;
import java.util.function.Predicate;

/**
 * What the SYSTEM records of a cluster say to another one. It has other nodes, so their places and
 * marks are left out, and so are API keys that must not be valid there.
 *
 * @param keys accepts the ids of keys that are valid
 * @param pausesExpiry whether definitions get their expiry paused: time has passed since the
 *     moment, so the records that are wanted back might be deleted at once
 */
record PortableOperations(Predicate<String> keys, boolean pausesExpiry) {
  static final PortableOperations WITH_ALL_KEYS = new PortableOperations(id -> true, false);

  /** The record without other operations; it keeps its offset and its stamp. */
  Record of(Record record) {
    List<Operation> portable =
        record.getOperationsList().stream().filter(this::isPortable).map(this::paused).toList();
    return portable.equals(record.getOperationsList())
        ? record
        : record.toBuilder().clearOperations().addAllOperations(portable).build();
  }

  private Operation paused(Operation operation) {
    boolean creates = operation.getCreateCollection().getDefinition().hasTtl();
    if (!pausesExpiry || !(creates || operation.getAlterCollection().getDefinition().hasTtl())) {
      return operation;
    }
    Operation.Builder changed = operation.toBuilder();
    CollectionDefinition.Builder definition =
        creates
            ? changed.getCreateCollectionBuilder().getDefinitionBuilder()
            : changed.getAlterCollectionBuilder().getDefinitionBuilder();
    definition.getTtlBuilder().setPaused(true);
    return changed.build();
  }

  private boolean isPortable(Operation operation) {
    return switch (operation.getKindCase()) {
      case PLACE_REPLICAS,
          SET_NODE_LEAVING,
          SET_JOURNAL_GROUP,
          SET_PARTITION_GROUP,
          WANT_PARTITION_IN ->
          false;
      case PUT_KEY -> keys.test(operation.getPutKey().getKey().getId());
      case REVOKE_KEY -> keys.test(operation.getRevokeKey().getKeyId());
      case UPSERT,
          PATCH,
          DELETE,
          TRANSACTION_OUTCOME,
          CREATE_COLLECTION,
          ALTER_COLLECTION,
          DROP_COLLECTION,
          CHANGE_ALIASES,
          BEGIN_CONTROL,
          WANT_DATA_PARTITIONS,
          OPEN_DATA_PARTITIONS,
          WANT_SHARD_IN,
          REHOME_SHARD,
          SETTLE_SHARD,
          OPEN_SHARD,
          SEAL_SHARD,
          REMEMBER_REQUESTS,
          FENCE_COLLECTION,
          RAISE_FEATURE_LEVEL,
          KIND_NOT_SET ->
          true;
    };
  }
}
