package io.vecraft.journal.archive;

import static io.vecraft.journal.archive.RecordWrites.isConditional;
import static io.vecraft.journal.archive.RecordWrites.writesRecord;

import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TransactionOutcome;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/**
 * Who changed which records of a cluster, and when. Reads the whole archive, which knows this
 * longer than it has the vectors and metadata. Not thread-safe.
 */
public final class Changes {
  private final RecoverablePoint point;
  private final Filter filter;
  private final LongConsumer read;

  /** The names of each collection, by the timestamp from which on it had them. */
  private final Map<Long, NavigableMap<Long, String>> names = new HashMap<>();

  /** The transactions whose outcome is in the log. */
  private final Map<Long, Boolean> committed = new HashMap<>();

  private final TreeMap<Key, Change> newest = new TreeMap<>(Key.ORDER);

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
   * @param kind {@code upsert}, {@code patch} or {@code delete}
   */
  public record Change(
      long stamp,
      String kind,
      Effect effect,
      String collection,
      String id,
      String requestId,
      String principal) {
    private Change with(Effect other) {
      return new Change(stamp, kind, other, collection, id, requestId, principal);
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
          && requestId.map(record.getRequestId()::equals).orElse(true)
          && principal.map(record.getPrincipal()::equals).orElse(true);
    }
  }

  private record Key(long stamp, long collection, String id, String kind) {
    static final Comparator<Key> ORDER =
        Comparator.comparingLong(Key::stamp)
            .thenComparingLong(Key::collection)
            .thenComparing(Key::id)
            .thenComparing(Key::kind);
  }

  private Changes(RecoverablePoint point, Filter filter, LongConsumer read) {
    this.point = point;
    this.filter = filter;
    this.read = read;
  }

  /** How many objects {@link #find} reads. */
  public static long objects(RecoverablePoint point) {
    return point.log().at(point.mark().stamp()).entrySet().stream()
        .mapToLong(p -> p.getValue().objects().size() + point.archive().lineage(p.getKey()).size())
        .sum();
  }

  /**
   * Finds changes, the newest first.
   *
   * @param read gets the number of objects that were read since the last call
   */
  public static List<Change> find(RecoverablePoint point, Filter filter, LongConsumer read) {
    return new Changes(point, filter, read).find();
  }

  private List<Change> find() {
    Map<Integer, Coverage> log = point.log().at(point.mark().stamp());
    readNames(reader(Partitions.SYSTEM, log));
    log.forEach((partition, coverage) -> {
      if (partition == Partitions.SYSTEM) {
        return;
      }
      for (LogName name : point.archive().lineage(partition)) {
        if (name.lastStamp() >= filter.from()) {
          add(point.archive().readLineage(partition, name).records());
        }
        read.accept(1);
      }
      ArchivedPartition reader = reader(partition, log);
      for (LogName name : coverage.objects()) {
        if (name.lastStamp() >= filter.from()) {
          add(reader.object(name).records());
        }
        read.accept(1);
      }
    });
    return newest.descendingMap().values().stream().map(this::decided).toList();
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

  private void readNames(ArchivedPartition system) {
    var made = new Partitions(point.mark().dataPartitions());
    var catalog = new AtomicReference<>(Catalog.empty(made));
    system.scan(
        0,
        record -> {
          Catalog now = catalog.updateAndGet(before -> before.apply(record));
          if (record.getOperationsList().stream()
              .anyMatch(o -> o.hasCreateCollection() || o.hasAlterCollection())) {
            now.collections().forEach(c -> addName(c, record.getStamp()));
          }
          return true;
        });
  }

  private void addName(CollectionState collection, long stamp) {
    String name = collection.getDefinition().getName();
    if (!names.containsKey(collection.getId()) || !name(collection.getId(), stamp).equals(name)) {
      names.computeIfAbsent(collection.getId(), id -> new TreeMap<>()).put(stamp, name);
    }
  }

  private String name(long collection, long stamp) {
    return Optional.ofNullable(names.get(collection))
        .map(all -> all.floorEntry(stamp))
        .map(Map.Entry::getValue)
        .orElseGet(() -> Long.toString(collection));
  }

  private void add(List<Record> records) {
    for (Record record : records) {
      if (record.getOperationsCount() == 1 && record.getOperations(0).hasTransactionOutcome()) {
        TransactionOutcome outcome = record.getOperations(0).getTransactionOutcome();
        // The first one counts.
        committed.putIfAbsent(outcome.getTransactionStamp(), outcome.getCommitted());
      } else if (filter.accepts(record)) {
        record.getOperationsList().forEach(operation -> add(record, operation));
      }
    }
  }

  private void add(Record record, Operation operation) {
    if (!writesRecord(operation)) {
      return;
    }
    String id =
        switch (operation.getKindCase()) {
          case UPSERT -> operation.getUpsert().getId();
          case PATCH -> operation.getPatch().getId();
          default -> operation.getDelete().getId();
        };
    String collection = name(operation.getCollectionId(), Stamp.INFINITY);
    String then = name(operation.getCollectionId(), record.getStamp());
    if (!filter.id().map(id::equals).orElse(true)
        || !filter
            .collection()
            .map(name -> name.equals(collection) || name.equals(then))
            .orElse(true)) {
      return;
    }
    String kind = operation.getKindCase().name().toLowerCase(Locale.ROOT);
    Effect effect = isConditional(operation) ? Effect.CONDITIONAL : Effect.APPLIED;
    var change =
        new Change(
            record.getStamp(),
            kind,
            effect,
            collection,
            id,
            record.getRequestId(),
            record.getPrincipal());
    newest.putIfAbsent(new Key(record.getStamp(), operation.getCollectionId(), id, kind), change);
    if (newest.size() > filter.limit()) {
      newest.pollFirstEntry();
    }
  }
}
