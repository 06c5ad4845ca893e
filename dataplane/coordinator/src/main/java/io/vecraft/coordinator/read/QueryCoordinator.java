package io.vecraft.coordinator.read;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.ServedRecords;
import io.vecraft.coordinator.read.ReadPlanner.ShardChoice;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.storage.read.LargeRecords;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.VersionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The query processor of this process, over storage nodes here or in other processes.
 *
 * <p>Every read is a plan (a stamp, and a replica of each shard that has reached it), then a part
 * of each shard, then the merge. What is eventual or fresh enough runs without waiting and without
 * changing threads.
 */
public final class QueryCoordinator implements QueryProcessor, AutoCloseable {
  /** The collection that inserts without a name go to. */
  public static final String DEFAULT_COLLECTION = "default";

  private final ClusterAccess cluster;
  private final ReadPlanner planner;
  private final ShardFanOut reads;
  private final ReplicaChecksums checksums;

  private final TreeReads trees;
  private final ScrollExecutor scrolls;
  private final CollectionDescriber descriptions;

  public QueryCoordinator(QueryConfig config, ClusterAccess cluster) {
    this.cluster = cluster;
    this.planner = new ReadPlanner(cluster);
    this.reads = new ShardFanOut(cluster.replicas());
    this.checksums = new ReplicaChecksums(cluster.replicas());
    this.trees = new TreeReads(cluster, planner, reads, new ResultCache(config.cacheBytes()));
    this.scrolls = new ScrollExecutor(cluster, planner, reads, new ScrollPins(config));
    this.descriptions = new CollectionDescriber(cluster, planner);
  }

  /** Whether a read with these options needs no barrier just now, however long it may take. */
  public boolean answersAtOnce(String collection, ReadOptions options) {
    try {
      return planner.atOnce(collection, options, ShardChoice.ALL, System.nanoTime()).isPresent();
    } catch (VecraftException e) {
      return true;
    }
  }

  @Override
  @SuppressWarnings("unchecked") // Each case gives the answer that its kind of read declares.
  public <A> A read(Read<A> read) {
    ReadCosts.takeTurn(read);
    return (A)
        switch (read) {
          case Read.OfRecords<?> records -> cluster.acrossSplits(() -> answer(records));
          case Read.Describe one -> descriptions.describe(one.collection(), one.deadline());
          case Read.DescribeAll all -> descriptions.list(all.deadline());
        };
  }

  private Read.Answer answer(Read.OfRecords<?> read) {
    return switch (read) {
      case QuerySpec query -> trees.query(query);
      case GetRequestSpec get -> get(get);
      case ScrollRequestSpec scroll -> scrolls.scroll(scroll);
      case CountRequestSpec count -> count(count);
      case HistoryRequestSpec history -> history(history);
      case TenantsSpec tenants -> TenantListing.page(planner, reads, tenants);
      case ChecksumRequestSpec sums -> checksums(sums);
    };
  }

  @Override
  public Optional<QueryAnswer> atOnce(QuerySpec request) {
    return trees.atOnce(request);
  }

  private GetAnswer get(GetRequestSpec request) {
    ReadPlan plan =
        planner.plan(
            request.collection(),
            request.options(),
            collection -> {
              var shards = new HashSet<Integer>();
              request.ids().forEach(id -> shards.add(ShardHash.shardOfKey(collection, id)));
              return shards::contains;
            });

    Map<Integer, List<String>> idsByShard =
        request.ids().stream().collect(Collectors.groupingBy(plan::shardOf));
    RoleFilter role = RoleFilter.of(plan, request.options());
    record Part(List<String> asked, List<RecordView> found) {}
    ShardFanOut.Parts<Part> parts =
        reads.run(
            plan,
            request.options(),
            PartKind.GET,
            (target, reader) -> {
              List<String> asked = idsByShard.getOrDefault(target.id().shard(), List.of());
              List<String> visible =
                  role.visible(asked, reader, plan.asOf(), request.options().deadline());
              return new Part(asked, reader.get(visible, plan.asOf(), request.include()));
            });
    var found = new HashMap<String, RecordView>();
    var asked = new HashSet<String>();
    for (Part part : parts.parts()) {
      asked.addAll(part.asked());
      part.found().forEach(r -> found.put(r.id(), r));
    }
    var records = new ArrayList<RecordView>(found.size());
    var missing = new ArrayList<String>();
    var all = new LargeRecords();
    for (String id : request.ids()) {
      RecordView record = found.get(id);
      if (record != null) {
        records.add(all.admit(record, "ids"));
      } else if (asked.contains(id)) {
        missing.add(id);
      }
    }
    return new GetAnswer(
        ServedRecords.of(records, plan.collection().getDefinition()),
        missing,
        ConsistencyInfo.of(
            plan, request.options(), parts.indexVersion(), parts.parts().size(), false),
        plan.warnings());
  }

  private CountAnswer count(CountRequestSpec request) {
    ReadPlan plan = planner.plan(request.collection(), request.options(), ShardChoice.ALL);
    CheckedFilter checked = planner.fields().checked(plan, request.filter(), request.options());
    ShardFanOut.Parts<Long> parts =
        reads.run(
            plan,
            request.options(),
            PartKind.COUNT,
            (target, reader) ->
                reader.count(checked.filter(), plan.asOf(), request.options().deadline()));
    long count = parts.parts().stream().mapToLong(Long::longValue).sum();
    return new CountAnswer(
        count,
        ConsistencyInfo.of(
            plan, request.options(), parts.indexVersion(), parts.parts().size(), false),
        plan.warningsAnd(
            planner
                .fields()
                .addSlow(checked.warnings(), checked.undeclared(), plan, request.options())),
        request.deleteTimes()
            ? DeleteTimes.of(plan, checked, reads, request.options())
            : List.of());
  }

  private ChecksumAnswer checksums(ChecksumRequestSpec request) {
    ReadOptions options = request.options().withAllShards();
    ReadPlan plan = planner.plan(request.collection(), options, ShardChoice.EVERY_TENANT);
    List<ChecksumAnswer.Shard> shards = checksums.of(plan, options);
    long indexVersion = reads.indexVersion(plan, options.deadline());
    return new ChecksumAnswer(
        shards, ConsistencyInfo.of(plan, options, indexVersion, shards.size(), false));
  }

  private HistoryAnswer history(HistoryRequestSpec request) {
    long before = request.cursor().map(QueryCoordinator::stampOf).orElse(Stamp.INFINITY);
    ReadPlan plan =
        planner.plan(
            request.collection(),
            request.options(),
            collection -> {
              int shard = ShardHash.shardOfKey(collection, request.id());
              return candidate -> candidate == shard;
            });
    long bound = Math.min(before, plan.asOf() + 1);
    ShardFanOut.Parts<List<VersionView>> parts =
        reads.run(
            plan,
            request.options(),
            PartKind.HISTORY,
            (target, reader) -> reader.history(request.id(), bound, request.limit() + 1));
    List<VersionView> versions = parts.parts().getFirst();
    if (versions.isEmpty() && request.cursor().isEmpty()) {
      throw new VecraftException(
          ErrorCode.RECORD_NOT_FOUND,
          Warning.appended(
              "collection %s has no history of record %s"
                  .formatted(request.collection(), request.id()),
              plan.warnings()),
          "id");
    }
    Optional<String> cursor = Optional.empty();
    var large = new LargeRecords();
    int size = 0;
    while (size < Math.min(versions.size(), request.limit()) && !large.fillPage()) {
      large.add(versions.get(size++).metadata());
    }
    if (versions.size() > size) {
      versions = versions.subList(0, size);
      cursor = Optional.of(Long.toString(versions.getLast().version()));
    }
    return new HistoryAnswer(
        versions,
        cursor,
        ConsistencyInfo.of(plan, request.options(), parts.indexVersion(), 1, false),
        plan.warnings());
  }

  private static long stampOf(String cursor) {
    try {
      long stamp = Long.parseLong(cursor);
      if (stamp > 0) {
        return stamp;
      }
    } catch (NumberFormatException e) {
      throw invalidHistoryCursor();
    }
    throw invalidHistoryCursor();
  }

  private static VecraftException invalidHistoryCursor() {
    return new VecraftException(
        ErrorCode.INVALID_ARGUMENT, "the cursor is not one of a history", "cursor");
  }

  /** Ends open scrolls. */
  @Override
  public void close() {
    scrolls.close();
    planner.close();
  }
}
