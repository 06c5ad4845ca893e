package io.vecraft.coordinator.write;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.append.BacklogLimit;
import io.vecraft.coordinator.append.CapacityLimit;
import io.vecraft.coordinator.append.LevelGate;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.append.ShardAnnouncer;
import io.vecraft.coordinator.append.VersionLimit;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.RecordIds;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.journal.api.FeatureLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The write path over a journal: see {@link BatchWriter} and {@link TransactionWriter}. */
public final class JournalWritePath implements WritePath {
  private final CollectionRouter router;
  private final BatchWriter batches;
  private final TransactionWriter transactions;
  private final FilterWriter filtered;
  private final OrderedWriter ordered;
  private final RequestIdGuard guard;
  private final LevelGate levels;

  /**
   * A write path.
   *
   * @param versionsMax versions that a record may have in its time-travel window, at least 1
   * @param metadataBytesMax of one record; a smaller limit than that of the first releases is the
   *     caller's to check
   */
  public JournalWritePath(
      ClusterAccess cluster,
      CollectionAdmin admin,
      RequestIdGuard guard,
      int versionsMax,
      int metadataBytesMax) {
    this.guard = guard;
    this.levels = admin.levels();
    var limits =
        new WriteLimits(
            new VersionLimit(cluster, versionsMax),
            new CapacityLimit(cluster),
            new BacklogLimit(cluster));
    var appender = new Appender(cluster.journal(), admin.levels());
    int bytesMax = Math.max(metadataBytesMax, MetadataJson.BYTES_MAX);
    var operations = new ItemOperations.Factory(cluster, admin.levels(), bytesMax);
    this.router = new CollectionRouter(cluster, admin, new ShardAnnouncer(appender), bytesMax);
    this.batches = new BatchWriter(cluster, appender, router, limits, operations);
    this.transactions = new TransactionWriter(cluster, appender, router, limits, operations);
    this.filtered = new FilterWriter(cluster, appender, router, operations, limits.versions());
    var items = new ItemsWriter(cluster, router, batches, new Marks(cluster, appender));
    this.ordered = new OrderedWriter(router, operations, items, filtered);
  }

  @Override
  public WriteAnswer upsert(
      WriteContext context, String collection, List<WriteItem.Upsert> items, Ack ack) {
    requireSome(items.size(), "vectors");
    WriteValidation.checkIds(items, "vectors");
    var digest = context.digest(RequestDigest.ofItems("upsert", collection, items));
    List<WriteItem.Upsert> named = named(context, items);
    var request = new BatchWriter.Request(context, collection, named, "vectors", digest, ack);
    return guard.guarded(
        context,
        digest,
        () -> batches.write(request, router.findOrMake(context, collection, named)));
  }

  /** The items with ids for those that came without. */
  private static List<WriteItem.Upsert> named(WriteContext context, List<WriteItem.Upsert> items) {
    var named = new ArrayList<WriteItem.Upsert>(items.size());
    for (int i = 0; i < items.size(); i++) {
      WriteItem.Upsert item = items.get(i);
      named.add(item.id().isEmpty() ? item.withId(RecordIds.make(context, i)) : item);
    }
    return named;
  }

  @Override
  public WriteAnswer patch(WriteContext context, String collection, WriteItem item, Ack ack) {
    List<WriteItem> items = List.of(item);
    WriteValidation.checkIds(items, "vectors");
    var digest = context.digest(RequestDigest.ofItems("patch", collection, items));
    var request = new BatchWriter.Request(context, collection, items, "vectors", digest, ack);
    return guard.guarded(
        context, digest, () -> batches.write(request, router.find(context, collection)));
  }

  @Override
  public WriteAnswer delete(
      WriteContext context, String collection, List<WriteItem.Delete> items, Ack ack) {
    requireSome(items.size(), "ids");
    WriteValidation.checkIds(items, "ids");
    var digest = context.digest(RequestDigest.ofItems("delete", collection, items));
    var request = new BatchWriter.Request(context, collection, items, "ids", digest, ack);
    return guard.guarded(
        context, digest, () -> batches.write(request, router.find(context, collection)));
  }

  @Override
  public FilterAnswer deleteByFilter(
      WriteContext context, String collection, Filter filter, Ack ack) {
    return write(new FilterWriter.Request(context, collection, filter, Optional.empty(), ack));
  }

  @Override
  public FilterAnswer patchByFilter(
      WriteContext context, String collection, FilterPatch patch, Ack ack) {
    return write(
        new FilterWriter.Request(context, collection, patch.filter(), Optional.of(patch), ack));
  }

  private FilterAnswer write(FilterWriter.Request request) {
    var parts = new Parts(request.context(), request.digest());
    return guard.guarded(
        request.context(), parts.digest(), () -> filtered.write(request, parts).answer());
  }

  @Override
  public BatchAnswer batch(WriteContext context, String collection, Batch batch) {
    var digest = context.digest(RequestDigest.ofBatch(collection, batch));
    return guard.guarded(context, digest, () -> ordered.write(context, collection, batch, digest));
  }

  @Override
  public WriteAnswer transaction(
      WriteContext context, List<TransactionOperation> operations, Ack ack) {
    requireSome(operations.size(), "operations");
    return guard.guarded(
        context,
        context.digest(RequestDigest.ofTransaction(operations)),
        () -> transactions.write(context, operations, ack));
  }

  @Override
  public boolean takes(WriteContext context, FeatureLevels.Need need) {
    try {
      levels.require(context, need);
      return true;
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.CONFLICT) {
        throw e;
      }
      return false;
    }
  }

  private static void requireSome(int items, String list) {
    if (items == 0) {
      throw new VecraftException(ErrorCode.INVALID_ARGUMENT, list + " must not be empty", list);
    }
  }
}
