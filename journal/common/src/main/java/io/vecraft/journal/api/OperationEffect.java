package io.vecraft.journal.api;

import com.google.protobuf.ByteString;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import java.util.OptionalLong;

/**
 * What an operation of the journal does to a record of the database, whose key is the operation's
 * collection and {@link #id}. Storage nodes apply operations by these rules, and the archive leaves
 * them out by the same ones.
 *
 * <p>No switch here has a default branch, so a new kind of operation or of precondition does not
 * compile until its effect is stated.
 */
public enum OperationEffect {
  UPSERT(Change.REPLACES, /* needsRecord= */ false),
  PATCH(Change.UPDATES, /* needsRecord= */ true),
  DELETE(Change.DELETES, /* needsRecord= */ false),
  EMBED(Change.ATTACHES, /* needsRecord= */ true),
  /** The operation writes no record. */
  NONE(Change.NOTHING, /* needsRecord= */ false);

  /** What becomes of the record if the operation's condition holds. */
  public enum Change {
    /** Nothing of the earlier record stays, and the operation's timestamp is the new version. */
    REPLACES,
    DELETES,
    /**
     * The result depends on the earlier record. Only a storage node knows it, and it may refuse a
     * result that is too large.
     */
    UPDATES,
    /** The record keeps its version, and gains a vector. */
    ATTACHES,
    NOTHING
  }

  /** The decision of a condition. */
  public enum Verdict {
    HOLDS,
    CONFLICT,
    NOT_FOUND
  }

  private final Change change;
  private final boolean needsRecord;

  OperationEffect(Change change, boolean needsRecord) {
    this.change = change;
    this.needsRecord = needsRecord;
  }

  /** The effect of an operation; {@link #NONE} for a kind that only a later release knows. */
  public static OperationEffect of(Operation operation) {
    return switch (operation.getKindCase()) {
      case UPSERT -> UPSERT;
      case PATCH -> PATCH;
      case DELETE -> DELETE;
      case EMBED -> EMBED;
      case TRANSACTION_OUTCOME,
          CREATE_COLLECTION,
          ALTER_COLLECTION,
          DROP_COLLECTION,
          PUT_KEY,
          REVOKE_KEY,
          PLACE_REPLICAS,
          BEGIN_CONTROL,
          SET_NODE_LEAVING,
          SET_JOURNAL_GROUP,
          WANT_DATA_PARTITIONS,
          OPEN_SHARD,
          FENCE_COLLECTION,
          RAISE_FEATURE_LEVEL,
          OPEN_DATA_PARTITIONS,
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
          WANT_PARTITION_IN,
          SET_PARTITION_GROUP,
          CHANGE_ALIASES,
          PUT_ROLE,
          DELETE_ROLE,
          PUT_IDENTITY,
          DELETE_IDENTITY,
          PUT_CREDENTIAL,
          REVOKE_CREDENTIAL,
          EXPECT_ACCESS,
          BEGIN_AUDIT,
          AUDIT_BATCH,
          KIND_NOT_SET ->
          NONE;
    };
  }

  public Change change() {
    return change;
  }

  /** Whether the operation writes or deletes a record of the database. */
  public static boolean writesRecord(Operation operation) {
    return of(operation) != NONE;
  }

  /** Whether nothing of the earlier record stays if the operation's condition holds. */
  public static boolean replacesRecord(Operation operation) {
    return switch (of(operation).change) {
      case REPLACES, DELETES -> true;
      case UPDATES, ATTACHES, NOTHING -> false;
    };
  }

  /** The id of the record that the operation writes; empty if it writes none. */
  public static String id(Operation operation) {
    return switch (of(operation)) {
      case UPSERT -> operation.getUpsert().getId();
      case PATCH -> operation.getPatch().getId();
      case DELETE -> operation.getDelete().getId();
      case EMBED -> operation.getEmbed().getId();
      case NONE -> "";
    };
  }

  /** The {@link #id} in UTF-8, without decoding it. */
  public static ByteString idBytes(Operation operation) {
    return switch (of(operation)) {
      case UPSERT -> operation.getUpsert().getIdBytes();
      case PATCH -> operation.getPatch().getIdBytes();
      case DELETE -> operation.getDelete().getIdBytes();
      case EMBED -> operation.getEmbed().getIdBytes();
      case NONE -> ByteString.EMPTY;
    };
  }

  private Precondition precondition(Operation operation) {
    return switch (this) {
      case UPSERT -> operation.getUpsert().getPrecondition();
      case PATCH -> operation.getPatch().getPrecondition();
      case DELETE -> operation.getDelete().getPrecondition();
      case EMBED ->
          Precondition.newBuilder().setIfVersion(operation.getEmbed().getIfVersion()).build();
      case NONE -> Precondition.getDefaultInstance();
    };
  }

  /** The same operation without its precondition; an {@code Embed} always names its version. */
  public static Operation withoutPrecondition(Operation operation) {
    Operation.Builder changed = operation.toBuilder();
    return switch (of(operation)) {
      case UPSERT ->
          changed.setUpsert(operation.getUpsert().toBuilder().clearPrecondition()).build();
      case PATCH -> changed.setPatch(operation.getPatch().toBuilder().clearPrecondition()).build();
      case DELETE ->
          changed
              .setDelete(operation.getDelete().toBuilder().clearPrecondition().clearVersionRead())
              .build();
      case EMBED, NONE -> operation;
    };
  }

  /** Whether the operation has a condition: a precondition, or that its record exists. */
  public static boolean isConditional(Operation operation) {
    OperationEffect effect = of(operation);
    return effect.needsRecord
        || effect.precondition(operation).getKindCase() != Precondition.KindCase.KIND_NOT_SET;
  }

  /**
   * Decides the operation's condition.
   *
   * @param version of the record at the operation's place in the order; empty if it does not exist
   */
  public static Verdict decide(Operation operation, OptionalLong version) {
    OperationEffect effect = of(operation);
    if (effect.needsRecord && version.isEmpty()) {
      return Verdict.NOT_FOUND;
    }
    Precondition precondition = effect.precondition(operation);
    return switch (precondition.getKindCase()) {
      case IF_ABSENT -> version.isEmpty() ? Verdict.HOLDS : Verdict.CONFLICT;
      case IF_VERSION ->
          version.isPresent() && version.getAsLong() == precondition.getIfVersion()
              ? Verdict.HOLDS
              : Verdict.CONFLICT;
      case IF_PRESENT -> version.isPresent() ? Verdict.HOLDS : Verdict.NOT_FOUND;
      case KIND_NOT_SET -> Verdict.HOLDS;
    };
  }
}
