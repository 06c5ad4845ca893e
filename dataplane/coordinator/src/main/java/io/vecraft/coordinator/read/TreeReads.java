package io.vecraft.coordinator.read;

import com.google.common.primitives.Longs;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.NamedField;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.coordinator.query.QueryExecutor;
import io.vecraft.coordinator.read.ReadPlanner.ShardChoice;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.ShardReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Query trees, and so all searches: one plan for all their rounds, and the result cache in front of
 * the {@link QueryExecutor}. Safe for concurrent use.
 */
final class TreeReads {
  /** A query does not wait longer for a pin; its rounds then report what is wrong. */
  private static final long PIN_MILLIS = 500;

  private final ClusterAccess cluster;
  private final ReadPlanner planner;
  private final ShardFanOut fanOut;
  private final ResultCache cache;

  TreeReads(ClusterAccess cluster, ReadPlanner planner, ShardFanOut fanOut, ResultCache cache) {
    this.cluster = cluster;
    this.planner = planner;
    this.fanOut = fanOut;
    this.cache = cache;
  }

  /** What the shards that answered have found, and the operations applied to each of them. */
  private record Found(QueryExecutor.Result result, long[] applied, boolean cached) {}

  QueryAnswer query(QuerySpec request) {
    long started = System.nanoTime();
    ReadOptions options = request.options();
    ReadPlan plan;
    try {
      plan =
          planner
              .withoutWaiting(request.collection(), options, started)
              .orElseGet(() -> planner.plan(request.collection(), options, ShardChoice.ALL));
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.COLLECTION_NOT_FOUND
          && request.form() == QueryForm.PLAIN_SEARCH
          && request.collection().equals(QueryCoordinator.DEFAULT_COLLECTION)) {
        return nothing(options, started);
      }
      throw e;
    }
    if (request.form() == QueryForm.PLAIN_BATCH) {
      return batch(request, plan);
    }
    Found found = cachedOr(request, plan, plan.knownOperations(), () -> pinned(request, plan));
    return answer(found, found.result().fields(), plan, options, started);
  }

  /** As {@link QueryProcessor#atOnce}. It needs no pins: an expired stamp is an error. */
  Optional<QueryAnswer> atOnce(QuerySpec request) {
    long started = System.nanoTime();
    try {
      return planner
          .withoutWaiting(request.collection(), request.options(), started)
          .filter(plan -> ShortReads.isShort(plan, request))
          .map(plan -> atOnce(request, plan, started));
    } catch (VecraftException | ShortRounds.NotShort e) {
      return Optional.empty();
    }
  }

  private QueryAnswer atOnce(QuerySpec request, ReadPlan plan, long started) {
    ReadOptions options = request.options();
    long[] applied = plan.knownOperations().orElseThrow(ShortRounds.NotShort::new);
    Supplier<Found> run =
        () -> {
          var shards = new ShortRounds(plan, options.deadline());
          return new Found(
              QueryExecutor.run(request.trees(), plan.collection(), shards, options.deadline()),
              applied,
              false);
        };
    Found found = cachedOr(request, plan, Optional.of(applied), run);
    if (!planner.fields().areFound(found.result().fields(), plan, options)
        || (found.cached()
            && found.result().pages().getFirst().getSerializedSize()
                > ShortReads.CACHED_BYTES_MAX)) {
      throw new ShortRounds.NotShort();
    }
    return answer(found, found.result().fields(), plan, options, started);
  }

  /** Each tree runs by itself, and none uses the cache: it would evict what single ones repeat. */
  private QueryAnswer batch(QuerySpec request, ReadPlan plan) {
    List<QueryTree> trees = request.trees();
    // A bad vector fails the batch before it has cost anything.
    for (int row = 0; row < trees.size(); row++) {
      NamedVector vector = trees.get(row).getQuery().getNearest().getVector();
      VectorChecks.checked(vector, plan.collection().getDefinition(), BatchRows.vectorOf(row));
    }
    return BatchRows.run(
        request,
        plan.isRemote(),
        row -> {
          Found found = run(List.of(trees.get(row)), plan, request.options());
          boolean checked =
              row > 0 && trees.get(row).getFilter().equals(trees.get(row - 1).getFilter());
          List<NamedField> fields = checked ? List.of() : found.result().fields();
          return answer(found, fields, plan, request.options(), System.nanoTime());
        });
  }

  private QueryAnswer nothing(ReadOptions options, long started) {
    long asOf = options.asOf().orElse(Math.max(1, cluster.clock().latest()));
    String message =
        "collection %s, which a search without a collection name reads, does not exist; name a collection"
            .formatted(QueryCoordinator.DEFAULT_COLLECTION);
    return new QueryAnswer(
        List.of(QueryPage.newBuilder().setExact(true).addStrategies("none").build()),
        ConsistencyInfo.ofNothing(options, asOf),
        TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - started),
        List.of(new Warning(Warning.COLLECTION_NOT_FOUND, "collection", message)));
  }

  /** It warns of those of the fields that no record has, if all shards have answered. */
  private QueryAnswer answer(
      Found found, List<NamedField> fields, ReadPlan plan, ReadOptions options, long started) {
    int answered = found.applied().length;
    long indexVersion = 0;
    for (long operations : found.applied()) {
      indexVersion += operations;
    }
    List<Warning> warnings =
        planner.fields().addSlow(found.result().warnings(), fields, plan, options);
    return new QueryAnswer(
        RoleFilter.of(plan, options).shown(found.result().pages()),
        ConsistencyInfo.of(plan, options, indexVersion, answered, found.cached()),
        TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - started),
        plan.warningsAnd(
            answered == plan.shardsTotal()
                ? planner.fields().add(warnings, fields, plan, options)
                : warnings));
  }

  /**
   * The result of the cache, or else that of the run.
   *
   * @param known operations applied by shard, if that is known before the run
   */
  private Found cachedOr(
      QuerySpec request, ReadPlan plan, Optional<long[]> known, Supplier<Found> run) {
    // Several trees would evict what single ones repeat.
    // A replica that takes over a read from before an erasure may not know of that yet.
    if (!cache.enabled()
        || request.trees().size() != 1
        || request.trees().getFirst().getUncached()
        || plan.asOf() < plan.collection().getErasureStamp()
        || mayMissErasure(plan)) {
      return run.get();
    }
    Optional<ResultCache.Key> key = known.flatMap(applied -> key(request, plan, applied));
    Optional<QueryExecutor.Result> cached = key.flatMap(cache::get);
    if (cached.isPresent()) {
      return new Found(cached.get(), known.orElseThrow(), true);
    }
    Found found = run.get();
    if (found.applied().length == plan.shardsTotal() && found.result().cacheable()) {
      // What a shard had applied at the plan's stamp is the same before and after the run.
      key.or(() -> key(request, plan, found.applied()))
          .ifPresent(k -> cache.put(k, found.result()));
    }
    return found;
  }

  /** Whether a storage node has a newer catalog, as when this process has lost the journal. */
  private boolean mayMissErasure(ReadPlan plan) {
    if (plan.synced() || cluster.startStamp() != 0) {
      return false;
    }
    long known = cluster.catalogs().current().stamp();
    return cluster.replicas().nodes().stream().anyMatch(node -> node.catalogStamp() > known);
  }

  private static Optional<ResultCache.Key> key(QuerySpec request, ReadPlan plan, long[] applied) {
    CollectionState collection = plan.collection();
    return plan.contents(applied)
        .map(contents ->
            new ResultCache.Key(
                collection.getId(),
                Longs.max(
                    collection.getSchemaStamp(),
                    collection.getSplitStamp(),
                    collection.getErasureStamp()),
                plan.tenant(),
                new ResultCache.Bytes(request.trees().getFirst()),
                RoleFilter.of(plan, request.options()).bytes(),

                // The same tree finds other records with another embedding.
                Longs.asList(
                    Longs.concat(
                        contents,
                        new long[] {
                          collection.getDefinition().getEmbeddingColumn().getNumber()
                        }))));
  }

  /** Runs the query while no compaction removes what it reads. */
  private Found pinned(QuerySpec request, ReadPlan plan) {
    var pins = new ArrayList<ShardReader.Pin>();
    try {
      for (ReadPlan.Target target : plan.targets()) {
        // A plain search of other processes takes one round, which checks the stamp itself.
        boolean oneRound = request.form() == QueryForm.PLAIN_SEARCH && target.reader().isRemote();
        if (!oneRound && mayExpire(target.reader(), plan.asOf(), request.options().deadline())) {
          pin(target.reader(), plan.asOf()).ifPresent(pins::add);
        }
      }
      return run(request.trees(), plan, request.options());
    } finally {
      pins.forEach(ShardReader.Pin::close);
    }
  }

  /**
   * Whether the end of the time-travel window, which follows the frontier, can pass the stamp
   * before the deadline. Most queries are far from that, and save the calls for their pins.
   */
  private static boolean mayExpire(ShardReader reader, long asOf, Deadline deadline) {
    long margin = Stamp.millis(asOf) - Stamp.millis(reader.safePoint());
    long lag = Stamp.millis(reader.knownStamp()) - Stamp.millis(reader.frontier());
    return !reader.isCurrent()
        || margin <= lag + TimeUnit.NANOSECONDS.toMillis(deadline.remainingNanos());
  }

  private static Optional<ShardReader.Pin> pin(ShardReader reader, long asOf) {
    try {
      return Optional.of(reader.within(Deadline.afterMillis(PIN_MILLIS)).pin(asOf));
    } catch (VecraftException e) {
      // Every round checks the stamp, and another replica may still have it.
      return Optional.empty();
    }
  }

  private Found run(List<QueryTree> trees, ReadPlan plan, ReadOptions options) {
    var shards = new ShardRounds(fanOut, plan, options);
    while (true) {
      try {
        QueryExecutor.Result result =
            QueryExecutor.run(trees, plan.collection(), shards, options.deadline());
        return new Found(result, shards.applied(), false);
      } catch (ShardRounds.ShardLost e) {
        // Each attempt has fewer shards, and the failure of the last one is thrown as it is.
        continue;
      }
    }
  }
}
