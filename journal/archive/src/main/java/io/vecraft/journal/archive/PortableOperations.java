package io.vecraft.journal.archive;

import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the SYSTEM records of a cluster say to another one. It has other nodes, so their places and
 * marks are left out, and so are keys, roles and identities that must not be valid there.
 *
 * @param later access as it is at a later moment. What it lacks is left out, and the rest is as it
 *     is then, so that no revoked right, password or secret returns. Empty: as the records have it
 * @param pausesExpiry whether definitions get their expiry paused: time has passed since the
 *     moment, so the records that are wanted back might be deleted at once
 */
record PortableOperations(Optional<AccessState> later, boolean pausesExpiry) {
  static final PortableOperations WITH_ALL_KEYS = new PortableOperations(Optional.empty(), false);

  /** The record without other operations; it keeps its offset and its stamp. */
  Record of(Record record) {
    List<Operation> portable =
        record.getOperationsList().stream()
            .filter(this::isPortable)
            .map(this::paused)
            .map(this::asLater)
            .toList();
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

  private boolean isKept(Function<AccessState, Map<String, ?>> part, String name) {
    return later.isEmpty() || part.apply(later.get()).containsKey(name);
  }

  private Operation asLater(Operation operation) {
    if (later.isEmpty()) {
      return operation;
    }
    AccessState access = later.get();
    Operation.Builder changed = operation.toBuilder();
    if (operation.hasPutRole()) {
      String name = operation.getPutRole().getRole().getName();
      changed.getPutRoleBuilder().setRole(access.roles().get(name));
    } else if (operation.hasPutIdentity()) {
      String name = operation.getPutIdentity().getIdentity().getName();
      changed.getPutIdentityBuilder().setIdentity(access.identities().get(name));
    } else if (operation.hasPutCredential()) {
      String id = operation.getPutCredential().getCredential().getId();
      changed.getPutCredentialBuilder().setCredential(access.credentials().get(id));
    }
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
      case PUT_KEY -> isKept(AccessState::keys, operation.getPutKey().getKey().getId());
      case REVOKE_KEY -> isKept(AccessState::keys, operation.getRevokeKey().getKeyId());
      case PUT_ROLE -> isKept(AccessState::roles, operation.getPutRole().getRole().getName());
      case PUT_IDENTITY ->
          isKept(AccessState::identities, operation.getPutIdentity().getIdentity().getName());
      case PUT_CREDENTIAL ->
          isKept(AccessState::credentials, operation.getPutCredential().getCredential().getId());
      case UPSERT,
          PATCH,
          DELETE,
          TRANSACTION_OUTCOME,
          CREATE_COLLECTION,
          ALTER_COLLECTION,
          DROP_COLLECTION,
          CHANGE_ALIASES,
          DELETE_ROLE,
          DELETE_IDENTITY,
          REVOKE_CREDENTIAL,
          EXPECT_ACCESS,
          BEGIN_AUDIT,
          AUDIT_BATCH,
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
