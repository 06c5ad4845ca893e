package io.vecraft.journal.archive;

import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.function.Predicate;

/**
 * What the SYSTEM records of a cluster say to another one. It has other nodes, so their places and
 * marks are left out, and so are API keys that must not be valid there.
 *
 * @param keys accepts the ids of keys that are valid
 */
record PortableOperations(Predicate<String> keys) {
  static final PortableOperations WITH_ALL_KEYS = new PortableOperations(id -> true);

  /** The record without other operations; it keeps its offset and its stamp. */
  Record of(Record record) {
    if (record.getOperationsList().stream().allMatch(this::isPortable)) {
      return record;
    }
    return record.toBuilder()
        .clearOperations()
        .addAllOperations(record.getOperationsList().stream().filter(this::isPortable).toList())
        .build();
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
