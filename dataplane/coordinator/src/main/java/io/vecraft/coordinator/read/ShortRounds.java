package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.query.Shards;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.read.RecordReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * The rounds of a short query, as plain calls of shards in this process. It tries no other replica
 * and gives no partial answer: after any obstacle the query runs again with {@link ShardRounds}.
 */
final class ShortRounds implements Shards {
  /** A shard would have to wait, or has too much work. */
  static final class NotShort extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotShort() {
      super(null, null, false, false);
    }
  }

  private final ReadPlan plan;
  private final Deadline deadline;
  private final List<Integer> readable = new ArrayList<>();

  ShortRounds(ReadPlan plan, Deadline deadline) {
    this.plan = plan;
    this.deadline = deadline;
    for (ReadPlan.Target target : plan.targets()) {
      readable.add(target.id().shard());
    }
  }

  @Override
  public int total() {
    return plan.shardsTotal();
  }

  @Override
  public int shardOf(String id) {
    return plan.shardOf(id);
  }

  @Override
  public List<Integer> readable() {
    return readable;
  }

  @Override
  public long asOf() {
    return plan.asOf();
  }

  @Override
  public boolean areRemote() {
    return false;
  }

  @Override
  public Map<Integer, TaskResults> run(Map<Integer, ShardTasks> tasks) {
    var targets = new ArrayList<ReadPlan.Target>(tasks.size());
    for (ReadPlan.Target target : plan.targets()) {
      if (tasks.containsKey(target.id().shard())) {
        targets.add(target);
      }
    }
    IdleCores cores = IdleCores.OF_PROCESS;
    cores.enter();
    try {
      IntFunction<TaskResults> parts = i -> ask(targets.get(i), tasks);
      if (targets.size() > 1 && cores.wouldHelp(targets, ShardRounds.kind(tasks.values()))) {
        parts = cores.share(targets.size(), parts);
      }
      var results = new HashMap<Integer, TaskResults>();
      for (int i = 0; i < targets.size(); i++) {
        results.put(targets.get(i).id().shard(), parts.apply(i));
      }
      return results;
    } finally {
      cores.leave();
    }
  }

  private TaskResults ask(ReadPlan.Target target, Map<Integer, ShardTasks> tasks) {
    ShardTasks own = Objects.requireNonNull(tasks.get(target.id().shard()));
    return RecordReader.of(target.reader(), plan.tenant())
        .runAtOnce(own, plan.asOf(), deadline, ShortReads.postingsPerShard(plan))
        .orElseThrow(NotShort::new);
  }
}
