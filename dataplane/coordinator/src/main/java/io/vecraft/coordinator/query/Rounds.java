package io.vecraft.coordinator.query;

import io.vecraft.common.Deadline;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.proto.storage.TaskResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Collects the tasks of all trees of a call, and sends them with one message to each shard.
 *
 * <p>A task comes with what is to happen to its results. That may ask for more tasks, which form
 * the next round. So a call takes as many rounds as its longest chain of dependent tasks has. All
 * of it runs on the thread that calls {@link #finish}.
 */
final class Rounds {
  private final Shards shards;
  private final Deadline deadline;
  private List<Request> pending = new ArrayList<>();
  private boolean usedNow;

  private record Request(SortedMap<Integer, ShardTask> tasks, Consumer<List<TaskResult>> then) {}

  Rounds(Shards shards, Deadline deadline) {
    this.shards = shards;
    this.deadline = deadline;
  }

  Deadline deadline() {
    return deadline;
  }

  /** The time of the read's stamp. */
  Instant now() {
    usedNow = true;
    return Stamp.instant(shards.asOf());
  }

  /** Whether the results depend on the stamp itself, and not only on the records that it shows. */
  boolean usedNow() {
    return usedNow;
  }

  /** Runs a step once all tasks that were asked so far have their results. */
  void afterRound(Runnable step) {
    if (pending.isEmpty()) {
      step.run();
    } else {
      ask(new TreeMap<>(), _ -> step.run());
    }
  }

  /** How many shards are read. */
  int shards() {
    return shards.readable().size();
  }

  /** Whether the statistics of one shard are those of all records that are read. */
  boolean hasOneShard() {
    return shards() == 1;
  }

  /** Whether the shard of a record is read. */
  boolean reaches(String id) {
    return shards.readable().contains(shards.shardOf(id));
  }

  /** Whether a further round costs calls of other processes. */
  boolean areRemote() {
    return shards.areRemote();
  }

  /** The task for every shard, by its number. */
  SortedMap<Integer, ShardTask> forAll(ShardTask.Builder task) {
    ShardTask built = task.build();
    var tasks = new TreeMap<Integer, ShardTask>();
    shards.readable().forEach(shard -> tasks.put(shard, built));
    return tasks;
  }

  /** Asks each of some shards its task; the results come in the order of the shards. */
  void ask(SortedMap<Integer, ShardTask> tasks, Consumer<List<TaskResult>> then) {
    pending.add(new Request(tasks, then));
  }

  /** Asks every shard. */
  void askAll(ShardTask.Builder task, Consumer<List<TaskResult>> then) {
    ask(forAll(task), then);
  }

  /** Asks each shard about those of the records that belong to it; no round without records. */
  void askOwners(
      Collection<String> ids,
      Function<List<String>, ShardTask.Builder> task,
      Consumer<List<TaskResult>> then) {
    if (ids.isEmpty()) {
      then.accept(List.of());
      return;
    }
    if (shards.total() == 1) {
      askAll(task.apply(List.copyOf(ids)), then);
      return;
    }
    var tasks = new TreeMap<Integer, ShardTask>();
    ids.stream()
        .collect(Collectors.groupingBy(shards::shardOf))
        .forEach((shard, own) -> tasks.put(shard, task.apply(own).build()));
    ask(tasks, then);
  }

  /** Reads records, as the task without its ids says. */
  void fetch(Collection<String> ids, FetchTask task, Consumer<Map<String, StoredRecord>> then) {
    askOwners(
        ids,
        own -> ShardTask.newBuilder().setFetch(task.toBuilder().addAllIds(own)),
        results -> then.accept(byId(results, HashMap.newHashMap(ids.size()))));
  }

  /** Reads the records that the tasks which were asked last rank, in their round. */
  void fetchRanked(FetchTask task, Map<String, StoredRecord> into) {
    ShardTask built = ShardTask.newBuilder().setFetch(task).build();
    var tasks = new TreeMap<>(pending.getLast().tasks());
    tasks.replaceAll((_, _) -> built);
    ask(tasks, results -> byId(results, into));
  }

  private static Map<String, StoredRecord> byId(
      List<TaskResult> results, Map<String, StoredRecord> records) {
    for (TaskResult result : results) {
      result.getRecords().getRecordsList().forEach(r -> records.put(r.getId(), r));
    }
    return records;
  }

  /** Runs rounds until nothing more is asked. */
  void finish() {
    while (!pending.isEmpty()) {
      List<Request> round = pending;
      pending = new ArrayList<>();
      var results = new HashMap<Integer, Iterator<TaskResult>>();
      shards
          .run(messages(round))
          .forEach((shard, answer) -> results.put(shard, answer.getResultsList().iterator()));
      for (Request request : round) {
        deadline.check("merging the results of a query");
        var own = new ArrayList<TaskResult>(request.tasks().size());
        for (int shard : request.tasks().keySet()) {
          own.add(Objects.requireNonNull(results.get(shard)).next());
        }
        request.then().accept(own);
      }
    }
  }

  private static Map<Integer, ShardTasks> messages(List<Request> round) {
    var builders = new HashMap<Integer, ShardTasks.Builder>();
    for (Request request : round) {
      for (Map.Entry<Integer, ShardTask> task : request.tasks().entrySet()) {
        builders
            .computeIfAbsent(task.getKey(), _ -> ShardTasks.newBuilder())
            .addTasks(task.getValue());
      }
    }
    var messages = new HashMap<Integer, ShardTasks>();
    builders.forEach((shard, tasks) -> messages.put(shard, tasks.build()));
    return messages;
  }
}
