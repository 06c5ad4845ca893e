package io.vecraft.coordinator.write;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.append.MovedRetry;
import io.vecraft.coordinator.append.OutcomeReader;
import io.vecraft.coordinator.append.ShardIds;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.Operations;
import io.vecraft.coordinator.request.RecordIds;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.read.OperationOutcome.Kind;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.Transactions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Transactions: one record in TRANSACTION, whose stamp is the place of all its operations.
 *
 * <p>Without conditions it has committed once it is in the log. With conditions in one shard, that
 * shard decides at its place. With conditions and several shards an outcome record decides, the
 * first in the log: it is asked for here at once rather than left to the sweepers, and the answer
 * is read from the shards, so it is the winner's.
 */
final class TransactionWriter {
  private final ClusterAccess cluster;
  private final Appender appender;
  private final CollectionRouter router;
  private final WriteLimits limits;
  private final ItemOperations.Factory items;
  private final OutcomeReader outcomes;

  TransactionWriter(
      ClusterAccess cluster,
      Appender appender,
      CollectionRouter router,
      WriteLimits limits,
      ItemOperations.Factory items) {
    this.items = items;
    this.cluster = cluster;
    this.appender = appender;
    this.router = router;
    this.limits = limits;
    this.outcomes = new OutcomeReader(cluster);
  }

  /** A transaction as it is in the log, and the DATA partitions of its shards. */
  private record Written(List<Operation> operations, Set<Integer> partitions, long stamp) {}

  WriteAnswer write(WriteContext context, List<TransactionOperation> operations, Ack ack) {
    Written written = append(context, operations);
    boolean conditional = written.operations().stream().anyMatch(OperationEffect::isConditional);
    Map<Integer, Kind> kinds = Map.of();
    if (conditional || ack == Ack.APPLIED) {
      try {
        kinds = settle(context, written, conditional, ack);
      } catch (VecraftException e) {
        throw new VecraftException(
            ErrorCode.OUTCOME_UNKNOWN,
            "the transaction is in the journal, what became of it is not known here: "
                + e.reason());
      }
    }
    long sessionStamp = Math.max(written.stamp(), context.sessionStamp());
    if (conditional) {
      aborted(context, operations, written, kinds)
          .ifPresent(conflict -> {
            throw conflict.inSession(sessionStamp);
          });
    }
    var results = new ArrayList<ItemResult>(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      String id = context.idOf(written.operations().get(i));
      results.add(
          ItemResult.of(id, written.stamp(), outcome(written.operations().get(i), kinds.get(i))));
    }
    return new WriteAnswer(results, written.stamp(), sessionStamp);
  }

  private Written append(WriteContext context, List<TransactionOperation> operations) {
    var digest = context.digest(RequestDigest.ofTransaction(operations));
    List<TransactionOperation> named = named(context, operations);
    Map<String, CollectionState> collections = new HashMap<>();
    named.forEach(
        o -> collections.computeIfAbsent(o.collection(), name -> router.find(context, name)));
    for (int attempt = 1; ; attempt++) {
      List<Operation> resolved = resolve(context, named, collections);
      if (attempt == 1) {
        List<Operation> served = ShardIds.served(cluster, resolved);
        limits.check(context, served, i -> "operations[" + i + "]");
        new TransactionPatchLimit(cluster, items.metadataBytesMax())
            .check(context, served, partitions(resolved, collections));
        for (CollectionState collection : collections.values()) {
          new QuotaLimit(cluster)
              .check(
                  context,
                  collection,
                  resolved.stream()
                      .filter(o -> o.getCollectionId() == collection.getId())
                      .toList());
        }
      }
      Outcome outcome =
          appender.append(
              Partitions.TRANSACTION,
              Append.newBuilder()
                  .setRequestId(context.requestId())
                  .setRequestDigest(digest)
                  .setPrincipal(context.principal())
                  .setTraceId(context.traceId())
                  .setTenant(context.tenant().orElse(""))
                  .addAllOperations(resolved)
                  .setMinStamp(floor(context, named, collections))
                  .build(),
              context.deadline());
      switch (outcome) {
        case Outcome.Journaled j -> {
          return new Written(resolved, partitions(resolved, collections), j.stamp());
        }
        case Outcome.Failed(VecraftException error) -> {
          if (error.code() != ErrorCode.MOVED) {
            throw error;
          }
          if (attempt == MovedRetry.ATTEMPTS) {
            throw new VecraftException(
                ErrorCode.UNAVAILABLE, "the collections of the transaction keep changing");
          }
        }
      }
      int again = attempt + 1;
      collections.replaceAll(
          (name, used) -> router.again(context, name, used, ShardIds.heads(used), again));
    }
  }

  /** With ids for records that came without, and each record only once. */
  private static List<TransactionOperation> named(
      WriteContext context, List<TransactionOperation> operations) {
    var named = new ArrayList<TransactionOperation>(operations.size());
    var seen = new HashSet<List<String>>();
    for (int i = 0; i < operations.size(); i++) {
      TransactionOperation operation = operations.get(i);
      WriteItem item = operation.item();
      String field = "operations[" + i + "].id";
      if (item.id().isEmpty()) {
        if (!(item instanceof WriteItem.Upsert u)) {
          throw new VecraftException(ErrorCode.INVALID_ARGUMENT, "id is required", field);
        }
        item = u.withId(RecordIds.make(context, i));
      }
      WriteValidation.checkId(item.id(), field);
      if (!seen.add(List.of(operation.collection(), item.id()))) {
        throw twice(new TransactionOperation(operation.collection(), item), field);
      }
      named.add(new TransactionOperation(operation.collection(), item));
    }
    return named;
  }

  /** The operations, with each record only once, by whichever name of its collection. */
  private List<Operation> resolve(
      WriteContext context,
      List<TransactionOperation> operations,
      Map<String, CollectionState> collections) {
    var resolved = new ArrayList<Operation>(operations.size());
    Map<String, ItemOperations> made = new HashMap<>();
    var seen = new HashSet<Map.Entry<Long, String>>();
    for (int i = 0; i < operations.size(); i++) {
      String name = operations.get(i).collection();
      WriteItem item = operations.get(i).item();
      String field = "operations[" + i + "]";
      CollectionState collection = state(collections, name);
      try {
        resolved.add(
            made.computeIfAbsent(name, n -> items.of(context, collection))
                .inTransaction(item, field));
      } catch (VecraftException e) {
        // The definition that the item does not fit may be an old one.
        collections.put(name, router.newer(context, name, collection).orElseThrow(() -> e));
        return resolve(context, operations, collections);
      }
      if (!seen.add(Map.entry(collection.getId(), item.id()))) {
        throw twice(operations.get(i), field + ".id");
      }
    }
    return resolved;
  }

  private static VecraftException twice(TransactionOperation operation, String field) {
    return new VecraftException(
        ErrorCode.DUPLICATE_ID,
        "record %s of %s is in the transaction twice"
            .formatted(operation.item().id(), operation.collection()),
        field);
  }

  private static CollectionState state(Map<String, CollectionState> collections, String name) {
    return Optional.ofNullable(collections.get(name)).orElseThrow();
  }

  private static long floor(
      WriteContext context,
      List<TransactionOperation> operations,
      Map<String, CollectionState> collections) {
    long floor = context.sessionStamp();
    for (TransactionOperation operation : operations) {
      floor = Math.max(floor, operation.item().condition().floor());
    }
    for (CollectionState collection : collections.values()) {
      floor = Math.max(floor, collection.getSchemaStamp());
    }
    return floor;
  }

  private static Set<Integer> partitions(
      List<Operation> operations, Map<String, CollectionState> collections) {
    var partitions = new TreeSet<Integer>();
    for (CollectionState collection : collections.values()) {
      for (Operation operation : operations) {
        if (operation.getCollectionId() == collection.getId()) {
          partitions.add(collection.getPlacements(ShardFamilies.head(operation)).getPartition());
        }
      }
    }
    return partitions;
  }

  private Map<Integer, Kind> settle(
      WriteContext context, Written written, boolean conditional, Ack ack) {
    var applied = new AppliedWait(cluster, ack, written.operations().stream());
    long barrier = applied.barrier(written.partitions(), context.deadline());
    if (Transactions.needsOutcome(written.operations(), cluster.catalogs().current())) {
      var shards = new TreeSet<ShardId>(ShardIds.ORDER);
      ShardIds.served(cluster, written.operations()).forEach(o -> shards.add(ShardIds.of(o)));
      cluster.replicas().decide(written.stamp(), shards, context.deadline());
    }
    applied.await(written.stamp(), barrier, context.deadline());
    return conditional
        ? outcomes.read(written.operations(), written.stamp(), barrier, context.deadline())
        : Map.of();
  }

  /** Nothing is applied when a condition has failed; the first such operation is named. */
  private static Optional<VecraftException> aborted(
      WriteContext context,
      List<TransactionOperation> operations,
      Written written,
      Map<Integer, Kind> kinds) {
    Optional<Integer> aborted = Optional.empty();
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = written.operations().get(i);
      Kind kind = kinds.get(i);
      boolean failed =
          kind == Kind.CONFLICT
              || (kind == Kind.NOT_FOUND && OperationEffect.isConditional(operation));
      if (failed) {
        String why =
            kind == Kind.CONFLICT
                ? "its condition does not hold; nothing was applied"
                : "no such record; nothing was applied";
        var error =
            new VecraftException(
                ErrorCode.CONFLICT,
                "operation %d, %s of %s in %s: %s"
                    .formatted(
                        i,
                        Operations.kind(operation),
                        context.idOf(operation),
                        operations.get(i).collection(),
                        why),
                "operations[" + i + "]");
        return Optional.of(kind == Kind.CONFLICT ? error.asFailedCondition() : error);
      }
      if (kind == Kind.ABORTED && aborted.isEmpty()) {
        aborted = Optional.of(i);
      }
    }
    return aborted.map(i ->
        new VecraftException(
            ErrorCode.CONFLICT, "a condition does not hold; nothing was applied", "operations"));
  }

  private static ItemResult.Outcome outcome(Operation operation, @Nullable Kind kind) {
    if (operation.hasDelete()) {
      return ItemResult.Outcome.DELETED;
    }
    if (kind == null || !OperationEffect.isConditional(operation)) {
      return operation.hasPatch() ? ItemResult.Outcome.UPDATED : ItemResult.Outcome.WRITTEN;
    }
    return kind == Kind.CREATED ? ItemResult.Outcome.CREATED : ItemResult.Outcome.UPDATED;
  }
}
