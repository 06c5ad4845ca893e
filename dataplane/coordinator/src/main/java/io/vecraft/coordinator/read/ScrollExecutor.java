package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.ServedRecords;
import io.vecraft.coordinator.read.ReadPlanner.ShardChoice;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.read.LargeRecords;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Scrolls: pages of all records as of one stamp, which stays readable while the scroll is open.
 * Safe for concurrent use.
 */
final class ScrollExecutor implements AutoCloseable {
  /** A scroll does not wait for an unresponsive replica: it is left without a pin. */
  private static final long PIN_MILLIS = 500;

  private final ClusterAccess cluster;
  private final ReadPlanner planner;
  private final ShardFanOut reads;
  private final ScrollPins pins;

  ScrollExecutor(ClusterAccess cluster, ReadPlanner planner, ShardFanOut reads, ScrollPins pins) {
    this.cluster = cluster;
    this.planner = planner;
    this.reads = reads;
    this.pins = pins;
  }

  ScrollAnswer scroll(ScrollRequestSpec request) {
    return request.cursor().isEmpty()
        ? firstPage(request)
        : nextPage(request, ScrollCursor.decode(request.cursor().get()));
  }

  private ScrollAnswer firstPage(ScrollRequestSpec request) {
    ReadPlan plan =
        planner.plan(request.collection(), request.options().withAllShards(), ShardChoice.ALL);
    if (!plan.synced() && plan.collection().getDefinition().hasStandby()) {
      // Later pages know every switch up to the timestamp, so the first must too.
      plan =
          planner.plan(
              request.collection(),
              request.options().at(plan.asOf()).withAllShards(),
              ShardChoice.ALL);
    }
    CheckedFilter checked = planner.fields().checked(plan, request.filter(), request.options());
    long filter = digest(request, plan);
    var start =
        new ScrollCursor(
            plan.collection().getId(), plan.asOf(), 0, filter, new ScrollOrder(plan).first(), "");
    long name = pin(plan, request);
    return page(request, checked, plan, start, name);
  }

  private ScrollAnswer nextPage(ScrollRequestSpec request, ScrollCursor cursor) {
    ReadOptions options = request.options().at(cursor.asOf()).withAllShards();
    Optional<CollectionState> known =
        cluster.catalogs().current().collection(cursor.collectionId());
    if (known.isPresent() && !ScrollOrder.knows(known.get(), cursor.shard())) {
      // The process that made the cursor may have known of a split earlier.
      cluster.catalogs().refresh();
    }
    ReadPlan plan = planner.plan(collection(request, cursor), options, ShardChoice.ALL);
    if (plan.collection().getId() != cursor.collectionId()
        || cursor.filterDigest() != digest(request, plan)
        || new ScrollOrder(plan).targets(cursor.shard()).isEmpty()) {
      throw ScrollCursor.invalid();
    }
    CheckedFilter checked = planner.fields().checked(plan, request.filter(), request.options());
    long name =
        pins.touch(cursor.pins(), plan.collection().getSplitStamp())
            ? cursor.pins()
            : pin(plan, request);
    if (name != cursor.pins()) {
      pins.drop(cursor.pins());
    }
    return page(request, checked, plan, cursor, name);
  }

  private long pin(ReadPlan plan, ScrollRequestSpec request) {
    return pins.open(
        replicas(plan, request.options().deadline()),
        plan.asOf(),
        plan.collection().getSplitStamp(),
        request.share());
  }

  /** It covers the filter of the caller's roles, so a scroll ends when they change. */
  private static long digest(ScrollRequestSpec request, ReadPlan plan) {
    return ScrollCursor.digest(
        plan.tenant(), RoleFilter.of(plan, request.options()).and(request.filter()));
  }

  /** A scroll through an alias stays with the collection in which it began. */
  private String collection(ScrollRequestSpec request, ScrollCursor cursor) {
    Catalog catalog = cluster.catalogs().current();
    String name = request.collection();
    return catalog
        .collection(cursor.collectionId())
        .filter(began -> catalog.isAlias(name))
        .map(began -> request.options().aliases().check(name, began).getDefinition().getName())
        .orElse(name);
  }

  private List<List<ShardReader>> replicas(ReadPlan plan, Deadline deadline) {
    Deadline due = soonest(deadline, PIN_MILLIS);
    return plan.targets().stream()
        .map(t ->
            cluster.replicas().of(t.id()).stream()
                .filter(r -> r.safePoint() <= plan.asOf())
                .map(r -> r.within(due))
                .toList())
        .toList();
  }

  private static Deadline soonest(Deadline deadline, long millis) {
    Deadline soon = Deadline.afterMillis(millis);
    return soon.nanos() - deadline.nanos() < 0 ? soon : deadline;
  }

  private ScrollAnswer page(
      ScrollRequestSpec request,
      CheckedFilter checked,
      ReadPlan plan,
      ScrollCursor from,
      long pinsName) {
    var records = new ArrayList<RecordView>();
    var order = new ScrollOrder(plan);
    OptionalInt shard = OptionalInt.of(from.shard());
    String after = from.afterId();
    var large = new LargeRecords();
    try {
      while (shard.isPresent() && records.size() < request.limit() && !large.fillPage()) {
        request.options().deadline().check("reading a page");
        int wanted = request.limit() - records.size();
        Optional<String> afterId = after.isEmpty() ? Optional.empty() : Optional.of(after);
        var pages = new ArrayList<List<RecordView>>();
        for (ReadPlan.Target target : order.targets(shard.getAsInt())) {
          pages.add(
              reads.read(
                  plan,
                  target,
                  PartKind.PAGE,
                  request.options().deadline(),
                  r ->
                      r.scroll(
                          checked.filter(),
                          afterId,
                          wanted,
                          plan.asOf(),
                          request.include(),
                          request.options().deadline())));
        }
        List<RecordView> page = ScrollOrder.merge(pages, wanted);
        records.addAll(page);
        page.forEach(large::add);
        // A page that large records fill is short also before the end of its shard.
        if (page.isEmpty() || (page.size() < wanted && !large.fillPage())) {
          shard = order.after(shard.getAsInt());
          after = "";
        } else {
          after = page.getLast().id();
        }
      }
    } catch (RuntimeException e) {
      if (from.pins() != pinsName) {
        pins.drop(pinsName);
      }
      throw e;
    }
    Optional<String> cursor = Optional.empty();
    if (shard.isPresent()) {
      pins.keep(pinsName);
      cursor =
          Optional.of(
              new ScrollCursor(
                      from.collectionId(),
                      from.asOf(),
                      pinsName,
                      from.filterDigest(),
                      shard.getAsInt(),
                      after)
                  .encode());
    } else {
      pins.drop(pinsName);
    }
    long indexVersion = reads.indexVersion(plan, request.options().deadline());
    int shards = plan.targets().size();
    return new ScrollAnswer(
        ServedRecords.of(records, plan.collection().getDefinition()),
        cursor,
        ConsistencyInfo.of(plan, request.options(), indexVersion, shards, false),
        plan.warningsAnd(
            planner
                .fields()
                .addSlow(checked.warnings(), checked.undeclared(), plan, request.options())));
  }

  /** Unpins the stamps of open scrolls. */
  @Override
  public void close() {
    pins.close();
  }
}
