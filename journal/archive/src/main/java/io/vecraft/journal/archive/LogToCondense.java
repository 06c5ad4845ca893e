package io.vecraft.journal.archive;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The writes of the shards that have been in exactly one set of DATA partitions, by timestamp, up
 * to the last one that is condensed. A move leaves old versions in one partition and what replaces
 * them in another, so these are read together. It has one object of each in memory.
 */
final class LogToCondense {
  private static final Comparator<Entry> ORDER =
      Comparator.comparingLong(entry -> entry.record().getStamp());

  private final Catalog catalog;
  private final ArchivedPartition transactions;
  private final List<LogName> transactionObjects;
  private final Map<Integer, ArchivedPartition> data = new TreeMap<>();
  private final List<PlannedObject> objects = new ArrayList<>();

  /** Positions in {@link #objects}, by partition. */
  private final ListMultimap<Integer, Integer> numbers = ArrayListMultimap.create();

  private final Map<ShardPlacement, Boolean> included = new IdentityHashMap<>();
  private final long end;
  private final boolean isComplete;

  /**
   * A record of one of the partitions.
   *
   * @param object the number of its {@link #object}
   * @param position of its first operation in that object
   */
  record Entry(int partition, Record record, int object, int position) {}

  /**
   * @param catalog the newest
   * @param planned all objects of each partition
   */
  LogToCondense(
      Set<Integer> partitions,
      Catalog catalog,
      ListMultimap<Integer, PlannedObject> planned,
      IntFunction<ArchivedPartition> readers) {
    this.catalog = catalog;
    this.transactions = readers.apply(Partitions.TRANSACTION);
    this.transactionObjects =
        Lists.transform(planned.get(Partitions.TRANSACTION), PlannedObject::name);
    this.end =
        partitions.stream()
            .flatMap(partition -> planned.get(partition).stream())
            .filter(PlannedObject::isCondensed)
            .mapToLong(object -> object.name().lastStamp())
            .max()
            .orElse(0);
    for (int partition : partitions) {
      data.put(partition, readers.apply(partition));
      for (PlannedObject object : planned.get(partition)) {
        if (object.after() < end) {
          numbers.put(partition, objects.size());
          objects.add(object);
        }
      }
    }
    this.isComplete = data.values().stream().allMatch(partition -> partition.firstOffset() == 1);
  }

  /** The sets of partitions whose logs together have each write once. */
  static Set<Set<Integer>> partitionSets(Catalog catalog) {
    Set<Set<Integer>> sets = new LinkedHashSet<>();
    catalog.partitionsWanted().data().forEach(partition -> sets.add(Set.of(partition)));
    catalog
        .collections()
        .forEach(
            collection -> ShardSplits.serving(collection).forEach(shard -> sets.add(homes(shard))));
    return sets;
  }

  private static Set<Integer> homes(ShardPlacement shard) {
    return ShardHomes.partitions(shard).collect(Collectors.toSet());
  }

  /** Whether it is one of the writes. Those of dropped collections are taken by partition. */
  boolean has(Operation operation) {
    return OperationEffect.writesRecord(operation)
        && catalog
            .collection(operation.getCollectionId())
            .map(c ->
                ShardSplits.hasChildren(c)
                    ? ShardHash.placementOf(c, OperationEffect.id(operation))
                    : c.getPlacements(operation.getShard()))
            .map(shard -> included.computeIfAbsent(shard, _ -> homes(shard).equals(data.keySet())))
            .orElse(data.size() == 1);
  }

  /** Whether it has all that was ever written to the record of one of its writes. */
  boolean hasWholeHistory(Operation write) {
    return isComplete && catalog.collection(write.getCollectionId()).isPresent();
  }

  PlannedObject object(int number) {
    return objects.get(number);
  }

  /** Passes on the records and the transactions before them, the oldest first. */
  void forward(Consumer<Entry> entries, Consumer<Record> transaction) {
    var reader = new ForwardReader(transactions, transactionObjects);
    merged(false)
        .forEachRemaining(entry -> {
          reader.below(entry.record().getStamp(), transaction);
          entries.accept(entry);
        });
  }

  /** The same, the newest first. */
  void backward(Consumer<Entry> entries, Consumer<Record> transaction) {
    var reader = new BackwardReader(transactions, transactionObjects, end);
    merged(true)
        .forEachRemaining(entry -> {
          reader.above(entry.record().getStamp(), transaction);
          entries.accept(entry);
        });
    reader.above(0, transaction);
  }

  private Iterator<Entry> merged(boolean backward) {
    var each = new ArrayList<Iterator<Entry>>();
    data.forEach((partition, reader) ->
        each.add(
            Iterators.concat(
                Iterators.transform(
                    iterator(numbers.get(partition), backward),
                    number -> iterator(read(partition, reader, number), backward)))));
    return Iterators.mergeSorted(each, backward ? ORDER.reversed() : ORDER);
  }

  private static <T> Iterator<T> iterator(List<T> list, boolean backward) {
    return (backward ? list.reversed() : list).iterator();
  }

  private List<Entry> read(int partition, ArchivedPartition reader, int number) {
    var entries = new ArrayList<Entry>();
    int position = 0;
    for (Record record : reader.object(object(number).name()).records()) {
      if (record.getOffset() >= object(number).first() && record.getStamp() <= end) {
        entries.add(new Entry(partition, record, number, position));
      }
      position += record.getOperationsCount();
    }
    return entries;
  }
}
