package io.vecraft.edge.body;

import io.vecraft.coordinator.request.Ack;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.write.Writes;
import io.vecraft.edge.write.Writes.Change;
import io.vecraft.index.filter.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Batches of several operations on one collection. */
public final class BatchBody {
  private static final String ONE_KIND =
      "exactly one of upsert, patch, delete, patch_matching and delete_matching is needed";

  private final Bodies bodies;

  public BatchBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** What is to happen, in order. */
  public record Request(List<Change> changes, Ack ack) {}

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Table<Operation> OPERATION =
        new Table<Operation>("BatchOperation")
            .about("Exactly one of upsert, patch, delete, patch_matching and delete_matching")
            .oneOf("upsert", "patch", "delete", "patch_matching", "delete_matching")
            .field(
                "upsert",
                items(RecordBody.Parts.RECORD, RecordBody.Parts::record),
                (p, v) -> p.kinds.add(onlyIf -> new Change.Upsert(v, onlyIf)),
                "Records to write; no id twice")
            .field(
                "patch",
                items(RecordBody.Parts.TRANSACTION_PATCH, RecordBody.Parts::patch),
                (p, v) -> p.kinds.add(onlyIf -> new Change.Patch(v, onlyIf)),
                "Changes of records; no id twice")
            .field(
                "delete",
                items(RecordBody.Parts.TRANSACTION_DELETE, RecordBody.Parts::delete),
                (p, v) -> p.kinds.add(_ -> new Change.Delete(v)),
                "Records to delete; no id twice")
            .field(
                "patch_matching",
                Type.of(Schemas.ref(RecordBody.Parts.MATCHING_PATCH), BatchBody::patchMatching),
                (p, v) -> p.kinds.add(_ -> v),
                "Changes all records that match")
            .field(
                "delete_matching",
                Types.FILTER,
                (p, v) -> p.kinds.add(_ -> new Change.DeleteMatching(v)),
                "Deletes all records that match")
            .field(
                "if_matches",
                Types.FILTER,
                (p, v) -> p.onlyIf = Optional.of(v),
                "With upsert or patch: a record that exists is written only if it matches");

    public static final Table<Parts> TABLE =
        new Table<Parts>("WriteBatchRequest")
            .example(
                """
                {"operations": [
                  {"upsert": [{"id": "doc-3", "vector": [0.1, 0.2, 0.3, 0.4]}]},
                  {"patch": [{"id": "doc-3", "at": "review", "metadata": {"stars": 4}}]},
                  {"delete_matching": {"year": {"$lt": 1900}}}]}
                """)
            .field(
                "operations",
                Type.of(
                    Shapes.array(Schemas.ref(OPERATION), Writes.CHANGES_MAX), BatchBody::changes),
                (p, v) -> p.changes = v,
                "Applied in order; each sees the effects of those before it")
            .needsByLaterCheck("operations")
            .field("ack", Types.ACK, (p, v) -> p.ack = v, RecordBody.ABOUT_ACK);

    private List<Change> changes = List.of();
    private Ack ack = Ack.JOURNAL;
  }

  /** The fields of one operation while they are read; its condition may come last. */
  private static final class Operation {
    private final List<Function<Optional<Filter>, Change>> kinds = new ArrayList<>();
    private Optional<Filter> onlyIf = Optional.empty();
  }

  /** Makes the item of an object that was read. */
  @FunctionalInterface
  private interface Item<V> {
    V of(RecordBody.Parts parts, Checks checks, String path);
  }

  public Request read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    return new Request(counted(p.changes, bodies.checks()), p.ack);
  }

  /** The one change among the fields of the operation at {@code path}. */
  static Change one(List<Change> given, boolean hasCondition, String path) {
    if (given.size() != 1) {
      throw Checks.invalid(ONE_KIND, path);
    }
    Change change = given.getFirst();
    if (hasCondition && !(change instanceof Change.Upsert || change instanceof Change.Patch)) {
      throw Checks.invalid("if_matches needs upsert or patch", path + ".if_matches");
    }
    return change;
  }

  /** Refuses a batch without operations, or with too many items in all. */
  static List<Change> counted(List<Change> changes, Checks checks) {
    checks.items(changes.stream().mapToInt(BatchBody::itemsOf).sum(), "operations");
    return changes;
  }

  private static int itemsOf(Change change) {
    return switch (change) {
      case Change.Upsert upsert -> upsert.records().size();
      case Change.Patch patch -> patch.patches().size();
      case Change.Delete delete -> delete.items().size();
      case Change.PatchMatching _, Change.DeleteMatching _ -> 1;
    };
  }

  /** Counts after each operation: all of them, each within its limit, would fill the memory. */
  private static List<Change> changes(JsonIn in, Bodies bodies) {
    var changes = new ArrayList<Change>();
    var items = new AtomicInteger();
    Runnable one =
        () -> {
          changes.add(change(in, bodies));
          bodies.checks().items(items.addAndGet(itemsOf(changes.getLast())), "operations");
        };
    Shapes.each(in, Writes.CHANGES_MAX, "operations", one);
    return changes;
  }

  private static Change change(JsonIn in, Bodies bodies) {
    String path = in.path();
    Operation p = Parts.OPERATION.read(in, bodies, new Operation());
    return one(
        p.kinds.stream().map(kind -> kind.apply(p.onlyIf)).toList(), p.onlyIf.isPresent(), path);
  }

  private static Change patchMatching(JsonIn in, Bodies bodies) {
    String path = in.path();
    RecordBody.Parts p = RecordBody.Parts.MATCHING_PATCH.read(in, bodies, new RecordBody.Parts());
    return new Change.PatchMatching(p.filter().orElseThrow(), p.patch(bodies.checks(), path));
  }

  private static <V> Type<List<V>> items(Table<RecordBody.Parts> table, Item<V> item) {
    return Type.of(
        Schemas.list(Schemas.ref(table), Limit.BATCH_ITEMS),
        (in, bodies) -> {
          String list = in.path();
          var items = new ArrayList<V>();
          in.array();
          while (in.element()) {
            String path = list + "[" + items.size() + "]";
            items.add(
                item.of(table.read(in, bodies, new RecordBody.Parts()), bodies.checks(), path));
            bodies.bounded(in, Limit.BATCH_ITEMS, items.size(), list);
          }
          bodies.checks().items(items.size(), list);
          return items;
        });
  }
}
