package io.vecraft.coordinator.write;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.ShardIds;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.FindReuseRequest;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.TenantQuota;
import io.vecraft.proto.journal.TraceRequest;
import io.vecraft.proto.journal.TracedRecord;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.proto.storage.TenantCounts;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.PatchEdits;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Refuses a write that takes a tenant above its quota of records or bytes, before it is journaled.
 *
 * <p>The tenant is measured by a strong read, so all acknowledged writes count. Writers do not wait
 * for each other, so a tenant may exceed its quota by what is in progress. A write that adds
 * nothing passes, and so does the retry of one that the journal has. Safe for concurrent use.
 */
record QuotaLimit(ClusterAccess cluster) {
  /** Operations whose records are compared at once. */
  private static final int SLICE = 1_000;

  /** No request has this digest. */
  private static final ByteString NO_DIGEST = ByteString.copyFrom(new byte[32]);

  /**
   * Checks operations on different records of one collection.
   *
   * @throws VecraftException {@code quota_exceeded}; {@code unavailable} if no replica answers
   */
  void check(WriteContext context, CollectionState collection, List<Operation> operations) {
    if (context.tenant().isEmpty()) {
      return;
    }
    TenantQuota quota = TenantQuotas.of(collection.getDefinition(), context.tenant().get());
    if ((quota.getRecords() == 0 && quota.getBytes() == 0)
        || operations.stream()
            .noneMatch(o -> o.hasUpsert() || (o.hasPatch() && quota.getBytes() > 0))) {
      return;
    }
    Optional<String> excess;
    try {
      excess = cluster.acrossSplits(() -> excess(context, collection, quota, operations));
    } catch (VecraftException e) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "the quota of tenant %s cannot be checked: %s"
              .formatted(context.tenant().get(), e.reason()));
    }
    if (excess.isPresent() && !isRetry(context, operations.getFirst())) {
      throw new VecraftException(
          ErrorCode.QUOTA_EXCEEDED,
          "tenant %s of collection %s would have %s; delete records, or raise tenant_quotas"
              .formatted(
                  context.tenant().get(), collection.getDefinition().getName(), excess.get()));
    }
  }

  private Optional<String> excess(
      WriteContext context, CollectionState known, TenantQuota quota, List<Operation> operations) {
    // All records of a tenant are in one shard.
    ShardPlacement placement =
        ShardHash.placementOf(ShardIds.newest(cluster, known), context.storedId(""));
    var shard = new ShardId(known.getId(), placement.getShard());
    Deadline deadline = context.deadline();
    long now = cluster.barriers().sync(Set.of(placement.getPartition()), deadline).stamp();
    cluster.replicas().awaitCatalog(now, deadline, List.of(shard));
    return cluster
        .replicas()
        .read(
            shard,
            now,
            deadline,
            reader -> {
              TenantCounts.Entry usage =
                  reader.usage(context.tenant().orElseThrow(), now, deadline);
              if (operations.stream().allMatch(Operation::hasUpsert)) {
                // If they fit as new records, nothing has to be read of those that they replace.
                var most = new Growth();
                operations.forEach(operation -> most.create(operation.getUpsert()));
                if (most.excess(usage, quota).isEmpty()) {
                  return Optional.<String>empty();
                }
              }
              return growth(
                      reader, now, operations, quota.getBytes() > 0 ? Include.ALL : Include.NOTHING)
                  .excess(usage, quota);
            });
  }

  private static Growth growth(
      ShardReader reader, long now, List<Operation> operations, Include include) {
    var growth = new Growth();
    for (List<Operation> slice : Lists.partition(operations, SLICE)) {
      var absent = new HashMap<String, Operation>();
      slice.forEach(operation -> absent.put(OperationEffect.id(operation), operation));
      PatchedRecords.read(
          reader,
          List.copyOf(absent.keySet()),
          now,
          include,
          record -> growth.change(record, Objects.requireNonNull(absent.remove(record.id()))));
      absent.values().stream()
          .filter(o -> o.hasUpsert() && holds(o, OptionalLong.empty()))
          .forEach(o -> growth.create(o.getUpsert()));
    }
    return growth;
  }

  private static boolean holds(Operation operation, OptionalLong version) {
    return OperationEffect.decide(operation, version) == OperationEffect.Verdict.HOLDS;
  }

  /**
   * Whether the journal will answer with an earlier record. That the id is in the journal is not
   * enough: it may be that of a {@linkplain Marks mark}, or older than the deduplication window.
   */
  private boolean isRetry(WriteContext context, Operation first) {
    List<TracedRecord> earlier =
        cluster
            .journal()
            .trace(
                TraceRequest.newBuilder()
                    .setRequestId(context.requestId())
                    .setPrincipal(context.principal())
                    .build())
            .getRecordsList();
    return !earlier.isEmpty()
        && earlier.getLast().getRecord().getOperationsList().stream()
            .filter(OperationEffect::writesRecord)
            .anyMatch(o ->
                o.getCollectionId() == first.getCollectionId()
                    && OperationEffect.id(o).equals(OperationEffect.id(first)))
        && cluster
            .journal()
            .findReuse(
                FindReuseRequest.newBuilder()
                    .setRequestId(context.requestId())
                    .setPrincipal(context.principal())
                    .setRequestDigest(NO_DIGEST)
                    .build())
            .getReused();
  }

  /** What a write adds to a tenant; negative if it removes more. */
  private static final class Growth {
    private long records;
    private long bytes;

    void create(Upsert upsert) {
      records++;
      bytes +=
          size(
              upsert.getId(),
              upsert.getMetadata().size(),
              upsert.getVector().size(),
              upsert.getNamedVectorsList());
    }

    void change(RecordView record, Operation operation) {
      if (!holds(operation, OptionalLong.of(record.version()))) {
        return;
      }
      int dense = record.vector().length * Float.BYTES;
      records--;
      bytes -= size(record.id(), record.metadata().length, dense, record.vectors());
      if (operation.hasUpsert()) {
        create(operation.getUpsert());
      } else if (operation.hasPatch()) {
        Patch patch = operation.getPatch();
        boolean replacesDense =
            NamedVectors.find(patch.getVectorsList(), NamedVectors.DEFAULT).isPresent();
        // A patch whose result is too large has no effect.
        byte[] metadata =
            PatchEdits.of(patch)
                .apply(
                    record.metadata(),
                    patch.getMetadata().toByteArray(),
                    Math.max(MetadataJson.BYTES_MAX, patch.getMetadataBytesMax()))
                .orElse(record.metadata());
        records++;
        bytes +=
            size(
                record.id(),
                metadata.length,
                replacesDense ? 0 : dense,
                NamedVectors.patched(record.vectors(), patch.getVectorsList()));
      }
    }

    private static long size(String storedId, int metadata, int dense, List<NamedVector> named) {
      return named.stream().mapToLong(NamedVectors::valueBytes).sum()
          + Tenants.idOf(storedId).getBytes(StandardCharsets.UTF_8).length
          + metadata
          + dense;
    }

    Optional<String> excess(TenantCounts.Entry usage, TenantQuota quota) {
      return excess("records", usage.getRecords(), records, quota.getRecords())
          .or(() -> excess("bytes", usage.getBytes(), bytes, quota.getBytes()));
    }

    private static Optional<String> excess(String unit, long used, long added, long limit) {
      return limit > 0 && added > 0 && used + added > limit
          ? Optional.of("%d %s, and its quota is %d".formatted(used + added, unit, limit))
          : Optional.empty();
    }
  }
}
