package io.vecraft.coordinator.query;

import com.google.common.base.Ascii;
import io.vecraft.coordinator.Warning;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.proto.storage.SortedIds;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.storage.read.ValueOrder;
import java.util.List;

/**
 * The {@code order_by} of a tree.
 *
 * @param keys none orders by id
 * @param place of the option
 * @param tree gets the warnings
 */
record Order(List<SortKey> keys, Place place, TreeState tree) {
  Order {
    place.atMost(keys.size(), QueryLimits.SORT_KEYS_MAX, "the number of sort keys");
    for (int i = 0; i < keys.size(); i++) {
      int depth = keys.get(i).getFieldCount();
      if (depth == 0 || depth > FieldPath.KEYS_MAX) {
        throw place
            .at(i)
            .at("field")
            .invalid("a field path has 1 to %d keys".formatted(FieldPath.KEYS_MAX));
      }
    }
  }

  /** The entries of all shards in this order. */
  List<SortedIds.Entry> merged(List<TaskResult> shards) {
    return shards.stream()
        .flatMap(shard -> shard.getSorted().getEntriesList().stream())
        .sorted(ValueOrder.entries(keys))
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
