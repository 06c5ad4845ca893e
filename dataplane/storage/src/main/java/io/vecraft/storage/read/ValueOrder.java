package io.vecraft.storage.read;

import io.vecraft.index.filter.Values;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.proto.storage.SortedIds;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The order of result pages, for shards and coordinators alike.
 *
 * <p>Shards send each value in one form: equal values are equal messages, and each is a valid
 * operand of a filter that finds its records again.
 */
public final class ValueOrder {
  /** Values in the ascending order of {@link Values#ORDER}. */
  public static final Comparator<FilterValue> VALUES =
      (a, b) -> Values.ORDER.compare(WireFilters.fromWire(a), WireFilters.fromWire(b));

  /** Ids by their bytes in UTF-8. */
  public static final Comparator<String> IDS = Values.TEXT_ORDER;

  private ValueOrder() {}

  /** Records by their sort keys, missing values last in both directions, then by id. */
  public static Comparator<SortedIds.Entry> entries(List<SortKey> keys) {
    Comparator<SortedIds.Entry> order = (a, b) -> 0;
    for (int i = 0; i < keys.size(); i++) {
      int at = i;
      order = order.thenComparing(key(entry -> present(entry.getKeys(at)), VALUES, keys.get(i)));
    }
    return order.thenComparing(SortedIds.Entry::getId, IDS);
  }

  /**
   * The order by one key.
   *
   * @param value returns null for a record without a value
   */
  public static <R, V> Comparator<R> key(
      Function<R, @Nullable V> value, Comparator<V> ascending, SortKey key) {
    boolean descending = key.getDescending();
    return (first, second) -> {
      V a = value.apply(first);
      V b = value.apply(second);
      if (a == null || b == null) {
        return Boolean.compare(a == null, b == null);
      }
      return descending ? ascending.compare(b, a) : ascending.compare(a, b);
    };
  }

  private static @Nullable FilterValue present(FilterValue value) {
    return value.getValueCase() == FilterValue.ValueCase.VALUE_NOT_SET ? null : value;
  }
}
