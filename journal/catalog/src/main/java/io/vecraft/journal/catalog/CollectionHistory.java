package io.vecraft.journal.catalog;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the SYSTEM log did to collections, also to those that are dropped. Not thread-safe. */
public final class CollectionHistory {
  /** The names of each collection, by the timestamp from which on it had them. */
  private final Map<Long, NavigableMap<Long, String>> names = new HashMap<>();

  /** Every name and alias that a collection has had. */
  private final SetMultimap<Long, String> everyName = HashMultimap.create();

  private final SetMultimap<String, Long> bearers = HashMultimap.create();

  /** Has only the collections; where their shards are is of no interest here. */
  private Catalog catalog = Catalog.empty(new Partitions(1));

  /**
   * What a record did to one collection.
   *
   * @param kind {@code create_collection}, {@code alter_collection}, {@code swap_collections},
   *     {@code change_aliases} or {@code drop_collection}
   * @param detail the settings that were changed, or the names; may be empty
   */
  public record Event(long collection, String kind, String detail) {}

  /** Adds the next record of SYSTEM. */
  public List<Event> add(Record record) {
    List<Operation> operations =
        record.getOperationsList().stream()
            .filter(o ->
                o.hasCreateCollection()
                    || o.hasAlterCollection()
                    || o.hasDropCollection()
                    || o.hasChangeAliases())
            .toList();
    if (operations.isEmpty()) {
      return List.of();
    }
    Catalog before = catalog;
    catalog =
        before.apply(record.toBuilder().clearOperations().addAllOperations(operations).build());
    var events = new ArrayList<Event>();
    for (CollectionState old : before.collections()) {
      if (catalog.collection(old.getId()).isEmpty()) {
        events.add(new Event(old.getId(), "drop_collection", ""));
      }
    }
    for (CollectionState now : catalog.collections()) {
      if (now.getSchemaStamp() == record.getStamp()) {
        everyName.put(now.getId(), now.getDefinition().getName());
        everyName.putAll(now.getId(), now.getAliasesList());
        everyName.get(now.getId()).forEach(name -> bearers.put(name, now.getId()));
        names
            .computeIfAbsent(now.getId(), id -> new TreeMap<>())
            .put(record.getStamp(), now.getDefinition().getName());
        events.add(
            before
                .collection(now.getId())
                .map(old -> changed(old, now, operations.getFirst()))
                .orElseGet(() -> new Event(now.getId(), "create_collection", "")));
      }
    }
    return events;
  }

  private static Event changed(CollectionState old, CollectionState now, Operation first) {
    if (!first.hasChangeAliases()) {
      return altered(now.getId(), old.getDefinition(), now.getDefinition());
    }
    String aliases = String.join(", ", now.getAliasesList());
    return new Event(
        now.getId(), "change_aliases", aliases.isEmpty() ? "has no alias" : "has " + aliases);
  }

  private static Event altered(long id, CollectionDefinition old, CollectionDefinition now) {
    if (!old.getName().equals(now.getName())) {
      return new Event(id, "swap_collections", old.getName() + " became " + now.getName());
    }
    return new Event(
        id,
        "alter_collection",
        CollectionDefinition.getDescriptor().getFields().stream()
            .filter(f -> !old.getField(f).equals(now.getField(f)))
            // Unlike the values of their fields, messages compare maps without regard to order.
            .filter(f -> !old.toBuilder().setField(f, now.getField(f)).build().equals(old))
            .filter(f -> f.getNumber() != CollectionDefinition.ROOT_SHARDS_FIELD_NUMBER)
            .map(field -> field.getName())
            .collect(Collectors.joining(", ")));
  }

  /** The name that a collection had at a timestamp; after its drop, its last name. */
  public Optional<String> name(long collection, long stamp) {
    return Optional.ofNullable(names.get(collection))
        .map(all -> all.floorEntry(stamp))
        .map(Map.Entry::getValue);
  }

  /** The other collections that have had one of its names or aliases, the newest first. */
  public List<Long> namesakes(long collection) {
    return everyName.get(collection).stream()
        .flatMap(name -> bearers.get(name).stream())
        .filter(id -> id != collection)
        .distinct()
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Whether the records that were added have dropped the collection. */
  public boolean isDropped(long collection) {
    return names.containsKey(collection) && catalog.collection(collection).isEmpty();
  }
}
