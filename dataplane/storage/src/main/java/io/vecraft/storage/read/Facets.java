package io.vecraft.storage.read;

import io.vecraft.index.filter.Filter.Value;
import io.vecraft.index.filter.Values;
import io.vecraft.proto.storage.FacetCounts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The counts of a facet: their order, and their sum over shards. */
public final class Facets {
  /** The most values that a shard sends; a facet with more in one shard is not exact. */
  public static final int VALUES_MAX = 10_000;

  /** The most frequent value first; equal counts by value. */
  public static final Comparator<Map.Entry<Value, Long>> ORDER =
      Map.Entry.<Value, Long>comparingByValue()
          .reversed()
          .thenComparing(Map.Entry.comparingByKey(Values.ORDER));

  private Facets() {}

  /** The {@code limit} most frequent values of all shards; exact if each shard's counts are. */
  public static FacetCounts merge(List<FacetCounts> shards, int limit) {
    return merge(shards, limit, _ -> true);
  }

  /** The same among the wanted values. */
  public static FacetCounts merge(List<FacetCounts> shards, int limit, Predicate<Value> wanted) {
    Map<Value, Long> sums = new HashMap<>();
    for (FacetCounts shard : shards) {
      for (int i = 0; i < shard.getValuesCount(); i++) {
        sums.merge(WireFilters.fromWire(shard.getValues(i)), shard.getCounts(i), Long::sum);
      }
    }
    sums.keySet().removeIf(wanted.negate());
    return of(
        sums.entrySet().stream().sorted(ORDER).limit(limit).toList(),
        shards.stream().allMatch(FacetCounts::getExact));
  }

  /** The message of counts that are in {@link #ORDER}. */
  public static FacetCounts of(List<Map.Entry<Value, Long>> counts, boolean exact) {
    var facet = FacetCounts.newBuilder().setExact(exact);
    for (Map.Entry<Value, Long> count : counts) {
      facet.addValues(WireFilters.toWire(count.getKey())).addCounts(count.getValue());
    }
    return facet.build();
  }
}
