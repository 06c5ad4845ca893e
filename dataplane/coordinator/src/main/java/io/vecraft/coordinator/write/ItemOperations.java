package io.vecraft.coordinator.write;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.LevelGate;
import io.vecraft.coordinator.expiry.ExpiryField;
import io.vecraft.coordinator.request.Operations;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.FeatureLevels.Need;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import java.time.Instant;
import java.util.Optional;

/**
 * Turns the items of one request to one collection into operations: checks them, and adds what the
 * gateway decides. That comes after the request's digest, so a retry is recognised whenever it is
 * sent. For one thread.
 */
final class ItemOperations {
  private final Factory factory;
  private final WriteContext context;
  private final CollectionState collection;
  private final Optional<ExpiryField> defaultExpiry;
  private final Instant now;
  private final WriteValidation validation;
  private Optional<Boolean> takesLarge = Optional.empty();

  /**
   * What all requests of a write path share.
   *
   * @param metadataBytesMax of one record, at least {@link MetadataJson#BYTES_MAX}
   */
  record Factory(ClusterAccess cluster, LevelGate levels, int metadataBytesMax) {
    ItemOperations of(WriteContext context, CollectionState collection) {
      return new ItemOperations(this, context, collection);
    }
  }

  private ItemOperations(Factory factory, WriteContext context, CollectionState collection) {
    this.factory = factory;
    this.context = context;
    this.collection = collection;
    CollectionDefinition definition = collection.getDefinition();
    this.defaultExpiry =
        Optional.of(definition.getTtl()).filter(ttl -> ttl.getDefaultS() > 0).map(ExpiryField::new);
    this.now = ExpiryField.now(factory.cluster());
    this.validation = new WriteValidation(definition, factory.metadataBytesMax(), this::require);
  }

  private void require(Need need) {
    if (factory.cluster().catalogs().current().featureLevel() < need.level()) {
      factory.levels().require(context, need);
    }
  }

  /**
   * The operation of an item for a DATA partition, where a patch carries its limit.
   *
   * @param field path of the item
   */
  Operation alone(WriteItem item, String field) {
    Operation operation = inTransaction(item, field);
    if (!operation.hasPatch() || factory.metadataBytesMax() == MetadataJson.BYTES_MAX) {
      return operation;
    }
    Operation.Builder limited = operation.toBuilder();
    limited.getPatchBuilder().setMetadataBytesMax(factory.metadataBytesMax());
    return limited.build();
  }

  /** The same for a transaction, whose patches {@link TransactionPatchLimit} checks. */
  Operation inTransaction(WriteItem item, String field) {
    Operation operation =
        Operations.of(collection, context.tenant(), validation.checked(item, field));
    if (!(item instanceof WriteItem.Upsert upsert)) {
      return defaultExpiry.isPresent() && replacesMetadata(item)
          ? expiring(operation, defaultExpiry.get(), field)
          : operation;
    }
    if (isLargeByItsText(upsert, operation) && !takesLarge(operation)) {
      // As in the first releases, the text is embedded and not kept.
      var former = new WriteValidation(collection.getDefinition(), MetadataJson.BYTES_MAX);
      return Operations.of(collection, context.tenant(), former.checked(item, field));
    }
    return defaultExpiry.isPresent() ? expiring(operation, defaultExpiry.get(), field) : operation;
  }

  /** Refuses an item as its write would, also for a feature level that cannot be raised. */
  void check(WriteItem item, String field) {
    require(FeatureLevels.need(inTransaction(item, field)));
  }

  private static boolean replacesMetadata(WriteItem item) {
    WriteItem asked = item instanceof WriteItem.Pinned pinned ? pinned.asked() : item;
    return asked instanceof WriteItem.Patch patch
        && patch.edit().replace()
        && patch.edit().at().isEmpty();
  }

  private static boolean isLargeByItsText(WriteItem.Upsert upsert, Operation operation) {
    return operation.getUpsert().getMetadata().size() > MetadataJson.BYTES_MAX
        && upsert.metadata().length <= MetadataJson.BYTES_MAX;
  }

  private boolean takesLarge(Operation operation) {
    if (takesLarge.isEmpty()) {
      Append append =
          Append.newBuilder()
              .setPrincipal(context.principal())
              .setTraceId(context.traceId())
              .addOperations(operation)
              .build();
      try {
        var unused = factory.levels().admit(Partitions.SYSTEM, append, context.deadline());
        takesLarge = Optional.of(true);
      } catch (VecraftException e) {
        if (e.code() != ErrorCode.CONFLICT) {
          throw e;
        }
        takesLarge = Optional.of(false);
      }
    }
    return takesLarge.get();
  }

  private Operation expiring(Operation operation, ExpiryField expiry, String field) {
    ByteString given =
        operation.hasPatch()
            ? operation.getPatch().getMetadata()
            : operation.getUpsert().getMetadata();
    byte[] metadata = expiry.filled(given.toByteArray(), now);
    if (metadata.length > factory.metadataBytesMax()) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "metadata has %d bytes with the time of its expiry, the limit is %d"
              .formatted(metadata.length, factory.metadataBytesMax()),
          field + ".metadata");
    }
    Operation.Builder filled = operation.toBuilder();
    if (operation.hasPatch()) {
      filled.getPatchBuilder().setMetadata(ByteString.copyFrom(metadata));
    } else {
      filled.getUpsertBuilder().setMetadata(ByteString.copyFrom(metadata));
    }
    return filled.build();
  }
}
