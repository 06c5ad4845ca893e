package io.vecraft.journal.api;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.journal.Upsert;
import java.util.List;

/**
 * The feature level that each operation needs. A partition's level is replicated state, raised by a
 * logged operation once every process supports it; below it an operation is refused, so that no
 * process meets one that its program does not know. SYSTEM is raised first, and every process reads
 * it, so its level is that of the database.
 *
 * <p>The section "Feature levels" of docs/operations/upgrading.md lists what raises each level.
 */
public final class FeatureLevels {
  /** The level of an empty log, and of a process that reports none. */
  public static final int FIRST = 1;

  public static final int AUTO_LAYOUT = 2;

  public static final int SEARCH = 3;

  public static final int ACCESS = 4;

  public static final int CLIENTS = 5;
  public static final int SPLITS = 6;

  public static final int SPELLINGS = 7;

  public static final int GROWTH = 8;

  public static final int DOCUMENTS = 9;
  public static final int LATE_VECTORS = 10;
  public static final int ORIGINS = 11;
  public static final int SHARED_METADATA = 12;

  /** The highest level that this program knows. */
  public static final int SUPPORTED = SHARED_METADATA;

  /** Of what is declared and has no meaning yet: an upsert's expiry, encryption at rest. */
  private static final int LATER = SUPPORTED + 1;

  /** The most metadata that programs below {@link #SEARCH} write and patch. */
  public static final int FIRST_METADATA_BYTES_MAX = 64 * 1024;

  public static final Need TEXT_REVISION =
      new Need(SPELLINGS, "revision 2 of the analysis", "text_revision");

  public static final Need PENDING =
      new Need(LATE_VECTORS, "embedding a text later", "embed_later");

  public static final Need OUTLIVED_TEXT =
      new Need(ORIGINS, "keeping the origin of a vector", "metadata.text");

  private static final Need NONE = new Need(FIRST, "", "");

  private FeatureLevels() {}

  /**
   * A level and the reason for it.
   *
   * @param feature the subject of a message, such as {@code a text field}
   * @param field of the request that asks for it; may be empty
   */
  public record Need(int level, String feature, String field) {}

  /** The level that a field of a message stands for: the first releases set none. */
  public static int reported(int field) {
    return Math.max(FIRST, field);
  }

  /** The smallest level at which {@code operation} may be decided; unsigned. */
  public static int minimum(Operation operation) {
    return operation.hasRaiseFeatureLevel()
        ? operation.getRaiseFeatureLevel().getLevel()
        : ofFields(operation).level();
  }

  /**
   * What must be in force before {@code operation} is appended. That is more than the {@link
   * #minimum} for values that every journal takes, but that older processes cannot serve.
   */
  public static Need need(Operation operation) {
    Need ofFields = ofFields(operation);
    if (ofFields.level() >= SEARCH) {
      return ofFields;
    }
    return switch (operation.getKindCase()) {
      case CREATE_COLLECTION -> need(operation.getCreateCollection().getDefinition());
      case UPSERT -> ofMetadata(operation.getUpsert().getMetadata().size());
      case PATCH -> ofMetadata(operation.getPatch().getMetadata().size());
      default -> ofFields;
    };
  }

  /** What must be in force before a collection gets this definition. */
  public static Need need(CollectionDefinition definition) {
    Need ofFields = ofFields(definition);
    if (ofFields.level() > SEARCH) {
      return ofFields;
    }
    if (!CollectionNames.isOfFirstLevel(definition.getName())) {
      return new Need(SEARCH, "the name \"" + definition.getName() + "\"", "name");
    }
    if (definition.getDimension() == 0) {
      return new Need(SEARCH, "a collection without a dimension", "dimension");
    }
    return TextFields.hasLocalModel(definition)
        ? new Need(SEARCH, "a local model", "embedding")
        : ofFields;
  }

  /**
   * The operation without the fields that a writer sets by default. It then has the effect that it
   * has in the first releases, so a request that they accept never fails for a level.
   */
  public static Operation withoutDefaults(Operation operation) {
    if (operation.getPatch().getMetadataBytesMax() != 0) {
      return operation.toBuilder()
          .setPatch(operation.getPatch().toBuilder().clearMetadataBytesMax())
          .build();
    }
    if (operation.getDelete().getVersionRead()) {
      return operation.toBuilder()
          .setDelete(operation.getDelete().toBuilder().clearVersionRead())
          .build();
    }
    return operation;
  }

  private static Need ofFields(Operation operation) {
    if (operation.getDetachedShard() != 0
        || operation.getWantShardIn().getPlacedByValue() != 0
        || (operation.hasRememberRequests() && operation.getShardEpoch() != 0)) {
      return new Need(GROWTH, "moving a part of a split shard", "");
    }
    return switch (operation.getKindCase()) {
      case CREATE_COLLECTION -> ofFields(operation.getCreateCollection().getDefinition());
      case ALTER_COLLECTION -> ofFields(operation.getAlterCollection().getDefinition());
      case CHANGE_ALIASES -> new Need(SEARCH, "an alias", "actions");
      case PUT_ROLE, DELETE_ROLE -> new Need(ACCESS, "a custom role", "");
      case PUT_IDENTITY, DELETE_IDENTITY -> new Need(ACCESS, "a user or group", "");
      case PUT_CREDENTIAL, REVOKE_CREDENTIAL ->
          new Need(ACCESS, "a key with an expiry, an owner, a rotation or such a grant", "");
      case BEGIN_AUDIT, AUDIT_BATCH -> new Need(ACCESS, "the audit log", "");
      case EXPECT_ACCESS -> new Need(ACCESS, "this change of access", "");
      case ERASE, REPORT_ERASURE, FINISH_ERASURE, SEAL_SEGMENT ->
          new Need(DOCUMENTS, "an erasure", "");
      case BEGIN_SPLIT, FINISH_SPLIT -> new Need(SPLITS, "splitting a shard", "");
      case WANT_PARTITION_IN ->
          operation.getWantPartitionIn().getControlEpoch() != 0
              ? new Need(GROWTH, "a pool of data nodes", "")
              : NONE;
      case UPSERT -> ofFields(operation.getUpsert());
      case PATCH -> ofFields(operation.getPatch());
      case EMBED -> new Need(DOCUMENTS, "a standby embedding", "");
      case DELETE ->
          operation.getDelete().getVersionRead()
              ? new Need(SEARCH, "a delete of a version that was read", "")
              : NONE;
      default -> NONE;
    };
  }

  private static Need ofFields(CollectionDefinition definition) {
    if (Standby.isFirst(definition)) {
      return new Need(LATE_VECTORS, "a first embedding", "standby_embedding");
    }
    // The settings are compact JSON, in which only a key has this form.
    if ((definition.getEmbeddingJson() + definition.getStandby().getJson())
        .contains(",\"precision\":")) {
      return new Need(LATE_VECTORS, "a model with a precision", "embedding.precision");
    }
    if (definition.getLastColumn() != 0) {
      return new Need(DOCUMENTS, "a standby embedding", "standby_embedding");
    }
    if (definition.hasEmbeddingColumn()) {
      return new Need(DOCUMENTS, "an embedding with passages", "embedding.passages");
    }
    if (definition.hasSynonyms()) {
      return new Need(DOCUMENTS, "a synonym", "synonyms");
    }
    if (definition.getTextFieldsMap().values().stream().anyMatch(TextField::getSpellings)) {
      return new Need(DOCUMENTS, "a text field with spellings", "text_fields");
    }
    if (definition.getTenantQuotasCount() > 0) {
      return new Need(DOCUMENTS, "a quota", TenantQuotas.FIELD);
    }
    if (definition.hasReranker()) {
      return new Need(DOCUMENTS, "a reranker", "reranker");
    }
    if (definition.getTextFieldsMap().values().stream().anyMatch(TextField::hasWindow)) {
      return new Need(DOCUMENTS, "a text field with a window", "text_fields");
    }
    if (definition.getTextFieldsCount() > 0 && TextFields.revision(definition) > 1) {
      return TEXT_REVISION;
    }
    if (definition.getRootShards() != 0) {
      return new Need(SPLITS, "adding shards", "shards");
    }
    if (definition.getIndexesCount() > 0) {
      return new Need(CLIENTS, "an index", "indexes");
    }
    if (definition.getAnnotationsCount() > 0) {
      return new Need(CLIENTS, "an annotation", "annotations");
    }
    if (definition.getAllowZeroVectors()) {
      return new Need(CLIENTS, "allowing zero vectors", "allow_zero_vectors");
    }
    if (definition.getVectorDroppedAfter() != 0) {
      return new Need(CLIENTS, "dropping a vector", "vectors");
    }
    if (Manhattan.isChosen(definition)) {
      return new Need(CLIENTS, "the metric l1", "metric");
    }
    if (definition.getVectorsMap().values().stream()
        .anyMatch(vector -> vector.getMetric().equals(Manhattan.NAME))) {
      return new Need(CLIENTS, "the metric l1", "vectors");
    }
    if (definition.getTenancy()) {
      return new Need(ACCESS, "tenancy", "tenancy");
    }
    if (!definition.getAudit().isEmpty()) {
      return new Need(ACCESS, "the audit of reads", "audit");
    }
    if (definition.getTextFieldsCount() > 0) {
      return new Need(SEARCH, "a text field", "text_fields");
    }
    if (definition.getVectorsCount() > 0) {
      return new Need(SEARCH, "a named vector", "vectors");
    }
    if (definition.hasTtl()) {
      return new Need(SEARCH, "the expiry of records", "ttl");
    }
    return AutoLayout.isChosen(definition)
        ? new Need(AUTO_LAYOUT, "the layout auto", "index.layout")
        : NONE;
  }

  private static Need ofFields(Upsert upsert) {
    if (upsert.getExpiresAtMs() != 0 || !upsert.getKeyId().isEmpty()) {
      return new Need(LATER, "a field of a later release", "");
    }
    if (hasMark(upsert.getNamedVectorsList())) {
      return OUTLIVED_TEXT;
    }
    for (int i = 0; i < upsert.getNamedVectorsCount(); i++) {
      if (upsert.getNamedVectors(i).getPending()) {
        return PENDING;
      }
    }
    return upsert.getNamedVectorsCount() > 0 ? new Need(SEARCH, "a named vector", "") : NONE;
  }

  private static boolean hasMark(List<NamedVector> vectors) {
    for (int i = 0; i < vectors.size(); i++) {
      if (Embedding.namesMark(vectors.get(i).getName())) {
        return true;
      }
    }
    return false;
  }

  private static Need ofFields(Patch patch) {
    if (hasMark(patch.getVectorsList())) {
      return OUTLIVED_TEXT;
    }
    if (patch.getReplace() || !patch.getAt().isEmpty() || patch.getRemoveCount() > 0) {
      return new Need(CLIENTS, "a patch with replace, at or remove", "");
    }
    if (patch.getVectorsCount() > 0) {
      return new Need(SEARCH, "a patch of a vector", "");
    }
    return patch.getMetadataBytesMax() != 0
        ? new Need(SEARCH, "a patch with a limit of its metadata", "")
        : NONE;
  }

  private static Need ofMetadata(int bytes) {
    return bytes > FIRST_METADATA_BYTES_MAX ? new Need(SEARCH, "metadata above 64 KiB", "") : NONE;
  }

  /**
   * Requires that this program knows the kind and the level of each operation of a record.
   *
   * @throws VecraftException {@code conflict} if a later release has written it
   */
  public static void requireKnown(int partition, Record record) {
    for (int i = 0; i < record.getOperationsCount(); i++) {
      Operation operation = record.getOperations(i);
      if (operation.getKindCase() == Operation.KindCase.KIND_NOT_SET) {
        throw unknown(partition, record, "of an unknown kind");
      }
      int level = minimum(operation);
      if (Integer.compareUnsigned(level, SUPPORTED) > 0) {
        throw unknown(partition, record, "of feature level " + Integer.toUnsignedString(level));
      }
    }
  }

  private static VecraftException unknown(int partition, Record record, String what) {
    return new VecraftException(
        ErrorCode.CONFLICT,
        ("record %d of partition %d has an operation %s, and this program supports feature level"
                + " %d: use the version of Vecraft that wrote it, or a later one")
            .formatted(record.getOffset(), partition, what, SUPPORTED));
  }
}
