package io.vecraft.coordinator.write;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.ShardIds;
import io.vecraft.coordinator.append.VersionLimit;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.PatchEdits;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Refuses a transaction whose patches make a record's metadata too large, or touch more than {@link
 * PatchedRecords#BYTES_MAX} of large metadata and named vectors.
 *
 * <p>Replay cannot refuse it: the archive and the deciding node know the fate of a transaction by
 * versions alone. So the records are read before it is journaled, from the freshest replica. That
 * may lag, so writes in progress can take a record beyond the limit; a refusal is confirmed by a
 * strong read. Safe for concurrent use.
 */
record TransactionPatchLimit(ClusterAccess cluster, int metadataBytesMax) {
  /** For all shards of a request: an unresponsive storage node does not hold writes up. */
  private static final long ASK_MILLIS = 2_000;

  /**
   * Checks the operations of a transaction.
   *
   * @param partitions the DATA partitions of their shards
   */
  void check(WriteContext context, List<Operation> operations, Set<Integer> partitions) {
    Map<ShardId, Map<String, Integer>> patches = new TreeMap<>(ShardIds.ORDER);
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i).hasPatch()) {
        requireBounded(operations.get(i).getPatch(), i);
        patches
            .computeIfAbsent(ShardIds.of(operations.get(i)), _ -> new HashMap<>())
            .put(operations.get(i).getPatch().getId(), i);
      }
    }
    if (patches.isEmpty()
        || seemsToFit(context, operations, patches)
        || VersionLimit.isRetry(cluster, context)) {
      return;
    }
    long now = cluster.barriers().sync(partitions, context.deadline()).stamp();
    long bytes = 0;
    for (Map.Entry<ShardId, Map<String, Integer>> shard : patches.entrySet()) {
      long before = bytes;
      Measure measure =
          cluster
              .replicas()
              .read(
                  shard.getKey(),
                  now,
                  context.deadline(),
                  reader ->
                      new Measure(context, operations, before, metadataBytesMax)
                          .of(reader, shard.getValue(), now));
      if (measure.refusal.isPresent()) {
        throw measure.refusal.get();
      }
      bytes = measure.bytes;
    }
  }

  /** A write in progress could lengthen the array, and so multiply the size beyond all limits. */
  private static void requireBounded(Patch patch, int position) {
    if (PatchEdits.of(patch).at().filter(MetadataPath::hasEach).isPresent()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "a transaction cannot write to each element of an array: name one, or patch outside of it",
          "operations[" + position + "].at");
    }
  }

  private boolean seemsToFit(
      WriteContext context,
      List<Operation> operations,
      Map<ShardId, Map<String, Integer>> patches) {
    Deadline deadline = Deadline.afterMillis(ASK_MILLIS);
    var measure = new Measure(context, operations, 0, metadataBytesMax);
    for (Map.Entry<ShardId, Map<String, Integer>> shard : patches.entrySet()) {
      try {
        cluster.replicas().of(shard.getKey()).stream()
            .max(Comparator.comparingLong(ShardReader::frontier))
            .ifPresent(r -> measure.of(r.within(deadline), shard.getValue(), r.frontier()));
      } catch (VecraftException e) {
        // A replica that is being rebuilt, or does not answer, says nothing of the records.
      }
    }
    return measure.refusal.isEmpty();
  }

  /** The sum over the records that were read, and the first reason to refuse them. */
  private static final class Measure {
    private final WriteContext context;
    private final List<Operation> operations;
    private final int metadataBytesMax;
    long bytes;
    Optional<VecraftException> refusal = Optional.empty();

    Measure(WriteContext context, List<Operation> operations, long bytes, int metadataBytesMax) {
      this.context = context;
      this.operations = operations;
      this.bytes = bytes;
      this.metadataBytesMax = metadataBytesMax;
    }

    Measure of(ShardReader reader, Map<String, Integer> positions, long asOf) {
      PatchedRecords.read(
          reader,
          List.copyOf(positions.keySet()),
          asOf,
          Include.ALL,
          record -> {
            int position = Objects.requireNonNull(positions.get(record.id()));
            refusal = refusal.or(() -> add(record, position));
          });
      return this;
    }

    private Optional<VecraftException> add(RecordView record, int position) {
      Patch patch = operations.get(position).getPatch();
      byte[] stored = record.metadata();
      // The first releases had no limit here, so a record that is beyond it may keep its size.
      int limit = Math.max(metadataBytesMax, stored.length);
      if ((stored.length + patch.getMetadata().size() > limit || !patch.getAt().isEmpty())
          && PatchEdits.of(patch)
              .apply(stored, patch.getMetadata().toByteArray(), limit)
              .isEmpty()) {
        return Optional.of(
            new VecraftException(
                ErrorCode.CONFLICT,
                ("operation %d: the patch would make the metadata of record %s larger than %d bytes"
                        + " (--max-metadata-bytes); nothing was applied")
                    .formatted(position, context.idOf(operations.get(position)), metadataBytesMax),
                "operations[" + position + "]"));
      }
      bytes += stored.length > MetadataJson.BYTES_MAX ? stored.length : 0;
      bytes +=
          PatchedRecords.namedBytes(NamedVectors.patched(record.vectors(), patch.getVectorsList()));
      return bytes <= PatchedRecords.BYTES_MAX
          ? Optional.empty()
          : Optional.of(
              new VecraftException(
                  ErrorCode.LIMIT_EXCEEDED,
                  ("the patched records have more than %d MiB of large metadata and named vectors,"
                          + " which is the limit of a transaction; patch fewer of them at once")
                      .formatted(PatchedRecords.BYTES_MAX >> 20),
                  "operations"));
    }
  }
}
