package io.vecraft.coordinator.read;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.ReplicaFailures;
import io.vecraft.coordinator.query.Shards;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.read.AnswerSize;
import io.vecraft.storage.read.RecordReader;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The rounds of one query on the shards of its plan.
 *
 * <p>With {@code allow_partial} a shard may fail in any round. What earlier rounds have merged then
 * includes its statistics and records, so the query starts again without it.
 */
final class ShardRounds implements Shards {
  /** A shard has failed, and is no longer among the readable ones. */
  static final class ShardLost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ShardLost() {
      super(null, null, false, false);
    }
  }

  /** A merge gets one of so many parts of the time. */
  private static final int PARTS_OF_A_MERGE = 5;

  /** Each id and value of a list becomes several objects while the lists are merged. */
  private static final int LIST_COPIES = 8;

  private record Reply(int shard, TaskResults results) {}

  private final ShardFanOut fanOut;
  private final ReadOptions options;
  private final RoleFilter role;
  private final SortedMap<Integer, Long> applied = new TreeMap<>();
  private ReadPlan plan;
  private List<Integer> readable;

  /** What the shards were asked and have answered in the round that lost another one. */
  private Map<Integer, ShardTasks> lastTasks = Map.of();

  private Map<Integer, TaskResults> lastResults = Map.of();

  /** Of the records and values that earlier rounds have brought. */
  private long bytesBefore;

  ShardRounds(ShardFanOut fanOut, ReadPlan plan, ReadOptions options) {
    this.fanOut = fanOut;
    this.options = options;
    this.role = RoleFilter.of(plan, options);
    this.plan = plan;
    this.readable = numbers(plan);
  }

  private static List<Integer> numbers(ReadPlan plan) {
    return plan.targets().stream().map(target -> target.id().shard()).toList();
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
    return plan.isRemote();
  }

  /** Operations applied to each readable shard up to the stamp, after the rounds. */
  long[] applied() {
    var unasked = new HashMap<Integer, ShardTasks>();
    readable.stream()
        .filter(shard -> !applied.containsKey(shard))
        .forEach(shard -> unasked.put(shard, ShardTasks.getDefaultInstance()));
    if (!unasked.isEmpty()) {
      run(unasked);
    }
    return Longs.toArray(applied.values());
  }

  @Override
  public Map<Integer, TaskResults> run(Map<Integer, ShardTasks> tasks) {
    if (isWholeSearch(tasks.values()) && tasks.equals(lastTasks)) {
      return lastResults;
    }
    var round = new Round(tasks);
    var results = new HashMap<Integer, TaskResults>();
    try {
      ShardFanOut.Parts<Reply> parts =
          fanOut.run(
              plan.only(tasks::containsKey), round.options, kind(tasks.values()), round::ask);
      for (int i = 0; i < parts.parts().size(); i++) {
        Reply reply = parts.parts().get(i);
        results.put(reply.shard(), reply.results());
        applied.put(reply.shard(), parts.applied().get(i));
      }
    } catch (VecraftException e) {
      if (!options.allowPartial() || tasks.size() == readable.size()) {
        throw round.refusal.orElse(e);
      }
    }
    if (round.refusal.isPresent()) {
      throw round.refusal.get();
    }
    if (results.size() < tasks.size()) {
      plan = plan.only(shard -> results.containsKey(shard) || !tasks.containsKey(shard));
      readable = numbers(plan);
      applied.keySet().retainAll(readable);
      bytesBefore = 0;
      lastTasks = Maps.filterKeys(tasks, results::containsKey);
      lastResults = results;
      throw new ShardLost();
    }
    bytesBefore = round.bytes();
    return results;
  }

  /** Whether a round finds records and reads them, so that no other one has to follow. */
  private static boolean isWholeSearch(Collection<ShardTasks> round) {
    return round.stream()
        .allMatch(one ->
            one.getTasksCount() == 2 && one.getTasks(0).hasNearest() && one.getTasks(1).hasFetch());
  }

  /** Hedging compares a round with others that take about as long. */
  static PartKind kind(Collection<ShardTasks> round) {
    PartKind kind = PartKind.QUERY_LOOKUP;
    for (ShardTask task : round.iterator().next().getTasksList()) {
      if (task.hasCount() || task.hasFacet() || task.hasOrder() || task.getNearest().getExact()) {
        return PartKind.QUERY_SCAN;
      }
      if (task.hasText() || task.hasNearest()) {
        kind = PartKind.QUERY_SEARCH;
      }
    }
    return kind;
  }

  /** The calls of one round, which other threads may make. */
  private final class Round {
    final Map<Integer, ShardTasks> tasks;
    final ReadOptions options;
    final long asOf = plan.asOf();
    final long earlierBytes = bytesBefore;
    final Map<Integer, Long> bytesByShard = new ConcurrentHashMap<>();

    /** An error of the query itself, which a partial answer must not hide. */
    volatile Optional<VecraftException> refusal = Optional.empty();

    Round(Map<Integer, ShardTasks> tasks) {
      this.tasks = tasks;
      this.options = roundOptions(tasks.values());
    }

    Reply ask(ReadPlan.Target target, RecordReader reader) {
      int shard = target.id().shard();
      try {
        ShardTasks own = Objects.requireNonNull(tasks.get(shard));
        TaskResults results = role.run(own, reader, asOf, options.deadline());
        CurrentRequest.reserve(LIST_COPIES * listBytes(results));
        long content = contentBytes(own, results);
        if (content > 0) {
          bytesByShard.put(shard, content);
          AnswerSize.check(bytes());
        }
        return new Reply(shard, results);
      } catch (VecraftException e) {
        if (!ReplicaFailures.isOne(e) && e.code() != ErrorCode.DEADLINE_EXCEEDED) {
          refusal = Optional.of(e);
        }
        throw e;
      }
    }

    long bytes() {
      long sum = earlierBytes;
      for (long bytes : bytesByShard.values()) {
        sum += bytes;
      }
      return sum;
    }
  }

  /** Of what the shard has ranked or counted; it has reserved the records itself. */
  private static long listBytes(TaskResults results) {
    long bytes = 0;
    for (TaskResult result : results.getResultsList()) {
      bytes += result.hasRecords() ? 0 : result.getSerializedSize();
    }
    return bytes;
  }

  private static long contentBytes(ShardTasks tasks, TaskResults results) {
    long bytes = 0;
    for (int i = 0; i < results.getResultsCount(); i++) {
      if (!tasks.getTasks(i).getFetch().getOnlyLargeCount()) {
        TaskResult result = results.getResults(i);
        bytes += result.getRecords().getSerializedSize() + result.getValues().getSerializedSize();
      }
    }
    return bytes;
  }

  /** An unresponsive node must leave time to ask the others again, or to merge their answers. */
  private ReadOptions roundOptions(Collection<ShardTasks> round) {
    if (!options.allowPartial() || readable.size() == 1 || !plan.isRemote()) {
      return options;
    }
    Deadline due = options.deadline();
    long left = due.remainingNanos() / (isWholeSearch(round) ? PARTS_OF_A_MERGE : 2);
    return options.until(due.at(due.nanos() - left));
  }
}
