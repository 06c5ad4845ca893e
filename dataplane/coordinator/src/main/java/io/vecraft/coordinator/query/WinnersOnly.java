package io.vecraft.coordinator.query;

import io.vecraft.proto.storage.Estimates;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.TaskResult;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * A search of many shards, of which most have none of the results. Shards that would read the disk
 * for their hits first answer with estimates. Those that may have some of the nearest are searched
 * again, each for so many. No shard keeps anything between the rounds, so any replica can answer.
 */
final class WinnersOnly {
  /** With fewer, most would have to walk their graph twice. */
  static final int SHARDS_MIN = 16;

  private WinnersOnly() {}

  /** Hands over the results of both rounds, which together have the nearest records of all. */
  static void search(NearestTask task, TreeState tree, Consumer<List<TaskResult>> then) {
    SortedMap<Integer, ShardTask> all =
        tree.rounds()
            .forAll(ShardTask.newBuilder().setNearest(task.toBuilder().setEstimatesSuffice(true)));
    tree.rank(
        all,
        first -> {
          SortedMap<Integer, ShardTask> winners = winners(task, all.keySet(), first);
          if (winners.isEmpty()) {
            then.accept(first);
          } else {
            tree.rank(
                winners,
                second -> then.accept(Stream.concat(first.stream(), second.stream()).toList()));
          }
        });
  }

  /** Each shard is asked for as many records as it has estimates that may be among the nearest. */
  private static SortedMap<Integer, ShardTask> winners(
      NearestTask task, Set<Integer> shards, List<TaskResult> first) {
    double bound = bound(first, task.getLimit());
    var winners = new TreeMap<Integer, ShardTask>();
    Iterator<TaskResult> results = first.iterator();
    for (int shard : shards) {
      Estimates estimates = results.next().getRanked().getEstimates();
      int wanted = 0;
      for (int i = 0; i < estimates.getDistancesCount(); i++) {
        // What is not a number stays in doubt.
        wanted += (double) estimates.getDistances(i) - estimates.getError() > bound ? 0 : 1;
      }
      if (wanted > 0) {
        winners.put(
            shard, ShardTask.newBuilder().setNearest(task.toBuilder().setLimit(wanted)).build());
      }
    }
    return winners;
  }

  /** The distance within which there are certainly so many records. */
  private static double bound(List<TaskResult> shards, int count) {
    DoubleStream.Builder atWorst = DoubleStream.builder();
    for (TaskResult shard : shards) {
      Estimates estimates = shard.getRanked().getEstimates();
      estimates.getDistancesList().forEach(d -> atWorst.add((double) d + estimates.getError()));
      shard.getRanked().getDistancesList().forEach(atWorst::add);
    }
    return atWorst.build().sorted().skip(count - 1).findFirst().orElse(Double.POSITIVE_INFINITY);
  }
}
