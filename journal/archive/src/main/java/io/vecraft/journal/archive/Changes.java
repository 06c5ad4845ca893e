package io.vecraft.journal.archive;

import static io.vecraft.journal.api.OperationEffect.isConditional;
import static io.vecraft.journal.api.OperationEffect.writesRecord;

import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.catalog.CollectionHistory;
import io.vecraft.journal.catalog.CollectionHistory.Event;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TransactionOutcome;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Who changed which records and collections of a cluster, and when. Reads the whole archive, which
 * knows this longer than it has the vectors and metadata. Not thread-safe.
 */
public final class Changes {
  private final RecoverablePoint point;
  private final Filter filter;
  private final LongConsumer read;

  private final Consumer<Change> found;
  private final CollectionHistory collections = new CollectionHistory();

  /** The transactions whose outcome is in the log. */
  private final Map<Long, Boolean> committed = new HashMap<>();

  /** What became of an operation. */
  public enum Effect {
    APPLIED,
    /** It had a condition, or changed a record that may not have existed. */
    CONDITIONAL,
    /** Its transaction was not committed. */
    ABORTED
  }

  /**
   * One change.
   *
   * @param stamp the version that it gave the record
   * @param kind {@code upsert}, {@code patch}, {@code delete}, or that of a {@link Event}
   * @param collection its last name
   * @param id of the record; empty for a change of the collection itself
   * @param detail see {@link Event}
   */
  public record Change(
      long stamp,
      int partition,
      String kind,
      Effect effect,
      long collectionId,
      String collection,
      String id,
      String detail,
      String requestId,
      String principal) {
    private static final Comparator<Change> ORDER =
        Comparator.comparingLong(Change::stamp)
            .thenComparingLong(Change::collectionId)
            .thenComparing(Change::id)
            .thenComparing(Change::kind);

    private Change with(Effect other) {
      return new Change(
          stamp,
          partition,
          kind,
          other,
          collectionId,
          collection,
          id,
          detail,
          requestId,
          principal);
    }
  }

  /**
   * Which changes are wanted.
   *
   * @param collection its name at the time of the change, or its last name
   * @param from stamp
   * @param to stamp
   * @param limit the newest ones
   */
  public record Filter(
      Optional<String> collection,
      Optional<String> id,
      Optional<String> requestId,
      Optional<String> principal,
      long from,
      long to,
      int limit) {
    private boolean accepts(Record record) {
      return record.getStamp() >= from
          && record.getStamp() <= to
          && requestId.map(RequestParts.request(record.getRequestId())::equals).orElse(true)
          && principal.map(record.getPrincipal()::equals).orElse(true);
    }
  }

  private Changes(
      RecoverablePoint point, Filter filter, LongConsumer read, Consumer<Change> found) {
    this.point = point;
    this.filter = filter;
    this.read = read;
    this.found = found;
  }

  /** How many objects {@link #find} reads. */
  public static long objects(RecoverablePoint point) {
    return point.log().at(point.mark().stamp()).entrySet().stream()
        .filter(p -> p.getKey() != Partitions.AUDIT)
        .mapToLong(p ->
            p.getValue().objects().size()
                + new EarlierChanges(point).objects(p.getKey()).size()
                + point.archive().lineage(p.getKey()).size())
        .sum();
  }

  /**
   * Finds changes, the newest first.
   *
   * @param read gets the number of objects that were read since the last call
   */
  public static List<Change> find(RecoverablePoint point, Filter filter, LongConsumer read) {
    var newest = new TreeSet<Change>(Change.ORDER);
    var changes =
        new Changes(
            point,
            filter,
            read,
            change -> {
              newest.add(change);
              if (newest.size() > filter.limit()) {
                newest.pollFirst();
              }
            });
    changes.scan();
    return newest.descendingSet().stream().map(changes::decided).toList();
  }

  /**
   * Passes on all changes without holding them: in no order, some more than once, and without the
   * outcomes of their transactions. The limit of the filter does not apply.
   */
  public static void scan(
      RecoverablePoint point, Filter filter, LongConsumer read, Consumer<Change> found) {
    new Changes(point, filter, read, found).scan();
  }

  private void scan() {
    Map<Integer, Coverage> log = point.log().at(point.mark().stamp());
    readCollections(reader(Partitions.SYSTEM, log));
    log.forEach((partition, coverage) -> {
      if (partition == Partitions.SYSTEM || partition == Partitions.AUDIT) {
        return;
      }
      for (LogName name : point.archive().lineage(partition)) {
        if (name.lastStamp() >= filter.from()) {
          add(partition, point.archive().readLineage(partition, name).records());
        }
        read.accept(1);
      }
      var earlier = new EarlierChanges(point);
      for (String object : earlier.objects(partition)) {
        add(partition, earlier.read(object));
        read.accept(1);
      }
      ArchivedPartition reader = reader(partition, log);
      for (LogName name : coverage.objects()) {
        if (name.lastStamp() >= filter.from()) {
          add(partition, reader.object(name).records());
        }
        read.accept(1);
      }
    });
  }

  /** The change with the outcome of its transaction, which is later in the log. */
  private Change decided(Change change) {
    Boolean outcome = committed.get(change.stamp());
    return outcome == null ? change : change.with(outcome ? Effect.APPLIED : Effect.ABORTED);
  }

  private ArchivedPartition reader(int partition, Map<Integer, Coverage> log) {
    return ArchivedPartition.sequential(
        partition,
        point.archive(),
        log.getOrDefault(partition, Coverage.NONE),
        point.mark().stamp());
  }

  private void readCollections(ArchivedPartition system) {
    var accepted = new LinkedHashMap<Record, List<Event>>();
    system.scan(
        0,
        record -> {
          FeatureLevels.requireKnown(Partitions.SYSTEM, record);
          List<Event> events = collections.add(record);
          if (!events.isEmpty() && filter.id().isEmpty() && filter.accepts(record)) {
            accepted.put(record, events);
          }
          return true;
        });
    // Only now are the last names known.
    accepted.forEach((record, events) ->
        events.forEach(event -> add(Partitions.SYSTEM, record, event, Effect.APPLIED, "")));
  }

  private String name(long collection, long stamp) {
    return collections.name(collection, stamp).orElseGet(() -> Long.toString(collection));
  }

  private void add(int partition, List<Record> records) {
    for (Record record : records) {
      FeatureLevels.requireKnown(partition, record);
      if (record.getOperationsCount() == 1 && record.getOperations(0).hasTransactionOutcome()) {
        TransactionOutcome outcome = record.getOperations(0).getTransactionOutcome();
        // The first one counts.
        committed.putIfAbsent(outcome.getTransactionStamp(), outcome.getCommitted());
      } else if (filter.accepts(record) && EarlierChanges.isOfRequest(record)) {
        record.getOperationsList().forEach(operation -> add(partition, record, operation));
      }
    }
  }

  private void add(int partition, Record record, Operation operation) {
    if (!writesRecord(operation) || operation.hasEmbed()) {
      return;
    }
    String id = OperationEffect.id(operation);
    if (filter.id().map(id::equals).orElse(true)) {
      String kind = operation.getKindCase().name().toLowerCase(Locale.ROOT);
      Effect effect = isConditional(operation) ? Effect.CONDITIONAL : Effect.APPLIED;
      add(partition, record, new Event(operation.getCollectionId(), kind, ""), effect, id);
    }
  }

  private void add(int partition, Record record, Event event, Effect effect, String id) {
    long collection = event.collection();
    String last = name(collection, Stamp.INFINITY);
    // A swap concerns the name that it takes away, too.
    boolean wanted =
        filter
            .collection()
            .map(name ->
                name.equals(last)
                    || name.equals(name(collection, record.getStamp()))
                    || name.equals(name(collection, record.getStamp() - 1)))
            .orElse(true);
    if (wanted) {
      found.accept(
          new Change(
              record.getStamp(),
              partition,
              event.kind(),
              effect,
              collection,
              last,
              id,
              event.detail(),
              RequestParts.request(record.getRequestId()),
              record.getPrincipal()));
    }
  }
}
