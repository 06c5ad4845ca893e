package io.vecraft.coordinator.read;

import io.vecraft.storage.read.SearchHits;
import io.vecraft.storage.read.SearchSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

/**
 * A search of many shards, of which most have none of the results. Shards that would read the disk
 * for their hits first answer with estimates. Those that may have some of the nearest are searched
 * again, each for so many. No shard keeps anything between the rounds, so any replica can answer.
 */
final class WinnersOnly {

  /** With fewer, most would have to walk their graph twice. */
  static final int SHARDS_MIN = 16;

  private WinnersOnly() {}

  static boolean suits(SearchSpec search, ReadPlan plan, ReadOptions options) {
    // A shard that failed between the rounds would have displaced hits of others.
    return plan.targets().size() >= SHARDS_MIN
        && !options.allowPartial()
        && !search.options().getExact();
  }

  /** The hits of each shard, as far as they may be among the nearest of all. */
  static ShardFanOut.Parts<SearchHits> search(
      ShardFanOut reads, SearchSpec search, ReadPlan plan, ReadOptions options) {
    ShardFanOut.Parts<SearchHits> first =
        reads.run(
            plan,
            options,
            PartKind.SEARCH,
            (_, reader) -> reader.searchOrEstimate(search, plan.asOf(), options.deadline()));
    Map<Integer, Integer> wanted = wanted(plan, first.parts(), search.options().getK());
    if (wanted.isEmpty()) {
      return first;
    }
    Iterator<SearchHits> second =
        reads
            .run(
                plan.only(wanted::containsKey),
                options,
                PartKind.SEARCH,
                (target, reader) -> {
                  int k = wanted.getOrDefault(target.id().shard(), 1);
                  SearchSpec fewer = search.with(search.options().toBuilder().setK(k).build());
                  return reader.search(fewer, plan.asOf(), options.deadline());
                })
            .parts()
            .iterator();
    List<SearchHits> parts = new ArrayList<>(first.parts());
    for (int i = 0; i < parts.size(); i++) {
      if (wanted.containsKey(plan.targets().get(i).id().shard())) {
        SearchHits read = second.next();
        long visited = parts.get(i).visited() + read.visited();
        parts.set(i, new SearchHits(read.hits(), false, read.strategy(), visited));
      }
    }
    return new ShardFanOut.Parts<>(parts, first.applied());
  }

  /** By shard, how many of its estimates may be among the nearest {@code k}; none with 0. */
  private static Map<Integer, Integer> wanted(ReadPlan plan, List<SearchHits> shards, int k) {
    Map<Integer, Integer> wanted = new HashMap<>();
    if (shards.stream().allMatch(shard -> shard.estimates().isEmpty())) {
      return wanted;
    }
    double bound =
        shards.stream()
            .flatMapToDouble(WinnersOnly::atWorst)
            .sorted()
            .skip(k - 1)
            .findFirst()
            .orElse(Double.POSITIVE_INFINITY);
    for (int i = 0; i < shards.size(); i++) {
      int shard = plan.targets().get(i).id().shard();
      shards
          .get(i)
          .estimates()
          .ifPresent(e ->
              e.distances().stream()
                  // So that what is not a number stays in doubt.
                  .filter(distance -> !((double) distance - e.error() > bound))
                  .forEach(_ -> wanted.merge(shard, 1, Integer::sum)));
    }
    return wanted;
  }

  private static DoubleStream atWorst(SearchHits shard) {
    return shard
        .estimates()
        .map(e -> e.distances().stream().mapToDouble(distance -> (double) distance + e.error()))
        .orElseGet(() -> shard.hits().stream().mapToDouble(SearchHits.Hit::distance));
  }
}
