package io.vecraft.coordinator.query;

import com.google.common.base.Ascii;
import io.vecraft.common.error.Warning;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Values;
import io.vecraft.proto.storage.Matches;
import io.vecraft.proto.storage.OrderTask;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.proto.storage.SortedIds;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.storage.read.NumericIds;
import io.vecraft.storage.read.ValueOrder;
import io.vecraft.storage.read.WireFilters;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The {@code order_by} of a tree or a node.
 *
 * @param keys none orders by id
 * @param numericIds without keys, whether ids that are numbers come first, by value
 * @param fromId without keys, the first id that is wanted
 * @param place of the option
 * @param tree gets the warnings
 */
record Order(
    List<SortKey> keys, boolean numericIds, Optional<String> fromId, Place place, TreeState tree) {
  Order {
    place.atMost(keys.size(), QueryLimits.SORT_KEYS_MAX, "the number of sort keys");
    for (int i = 0; i < keys.size(); i++) {
      int depth = keys.get(i).getFieldCount();
      boolean shuffles = keys.size() == 1 && keys.get(i).hasShuffle();
      if ((depth == 0 && !shuffles) || depth > FieldPath.KEYS_MAX) {
        throw place
            .at(i)
            .at("field")
            .invalid("a field path has 1 to %d keys".formatted(FieldPath.KEYS_MAX));
      }
      checkEachValue(keys.get(i), keys.size(), place.at(i));
      if (!shuffles) {
        tree.names(
            WireFilters.field(keys.get(i).getFieldList(), keys.get(i).getStepsList()), place.at(i));
      }
    }
  }

  private static void checkEachValue(SortKey key, int keys, Place place) {
    if (key.getEachValue() && keys > 1) {
      throw place.at("each_value").invalid("an order by each value has no other sort key");
    }
    if (key.hasStartFrom() && !key.getEachValue()) {
      throw place.at("start_from").invalid("start_from is an option of each_value; set that too");
    }
    if (key.hasStartFrom() && Values.asNumber(WireFilters.fromWire(key.getStartFrom())).isEmpty()) {
      throw place
          .at("start_from")
          .invalid("start_from is a number, or a time such as 2026-03-01T12:00:00Z");
    }
  }

  /** Whether a record may come several times. */
  boolean repeats() {
    return keys.size() == 1 && keys.getFirst().getEachValue();
  }

  /** What a shard is asked for its first records in this order. */
  ShardTask.Builder task(Matches matches, int limit) {
    var task = OrderTask.newBuilder().setMatches(matches).addAllKeys(keys).setLimit(limit);
    fromId.ifPresent(task::setFromId);
    return ShardTask.newBuilder().setOrder(task.setNumericIds(numericIds));
  }

  /** The hit at the place of an entry. */
  Candidate placed(Candidate hit, SortedIds.Entry entry) {
    return repeats() ? hit.at(entry.getKeys(0)) : hit;
  }

  /** The entries of all shards in this order. */
  List<SortedIds.Entry> merged(List<TaskResult> shards) {
    return shards.stream()
        .flatMap(shard -> shard.getSorted().getEntriesList().stream())
        .sorted(
            numericIds
                ? Comparator.comparing(SortedIds.Entry::getId, NumericIds.TEXTS)
                : ValueOrder.entries(keys))
        .toList();
  }

  /**
   * Warns of keys that order nothing, as a mistyped name does.
   *
   * @param complete whether these are all records; otherwise they show that of the first key only
   */
  void warnOfMissing(List<SortedIds.Entry> first, boolean complete) {
    int known = first.isEmpty() ? 0 : complete ? keys.size() : Math.min(1, keys.size());
    for (int i = 0; i < known; i++) {
      int key = i;
      if (first.stream().allMatch(entry -> entry.getKeys(key).equals(Groups.NO_VALUE))) {
        String field = Ascii.truncate(String.join(".", keys.get(i).getFieldList()), 64, "...");
        tree.warn(
            Warning.FIELD_MISSING,
            place.at(i),
            ("no matching record has a value in field \"%s\", so it orders nothing; order_by takes"
                    + " NAME, or -NAME to descend")
                .formatted(field));
      }
    }
  }
}
