package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.ReplicaFailures;
import io.vecraft.coordinator.Replicas;
import io.vecraft.coordinator.read.HedgedParts.Result;
import io.vecraft.coordinator.read.ReadPlan.Target;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.ShardReader;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Runs the parts of a read on the shards of its plan.
 *
 * <p>In one process they run one after the other on the caller's thread, with the help of {@link
 * IdleCores} for large searches. Where replicas are in other processes all run at the same time
 * ({@link HedgedParts}). Either way a replica that fails is replaced by another one. Safe for
 * concurrent use.
 */
final class ShardFanOut {
  private final Replicas replicas;
  private final Map<PartKind, HedgeBudget> budgets = new EnumMap<>(PartKind.class);

  ShardFanOut(Replicas replicas) {
    this.replicas = replicas;
    for (PartKind kind : PartKind.values()) {
      budgets.put(kind, new HedgeBudget());
    }
  }

  /**
   * Parts of an answer.
   *
   * @param parts of the shards that answered, in the order of the plan
   * @param applied operations applied to each of these shards up to the plan's stamp
   */
  record Parts<T>(List<T> parts, List<Long> applied) {
    /** Operations applied to these shards. */
    long indexVersion() {
      long sum = 0;
      for (long operations : applied) {
        sum += operations;
      }
      return sum;
    }
  }

  private record Answered<T>(T part, long operationsApplied) {}

  /** All parts, or with {@code allow_partial} at least one. */
  <T> Parts<T> run(
      ReadPlan plan, ReadOptions options, PartKind kind, BiFunction<Target, RecordReader, T> part) {
    // The count comes with the answer where the replica is in another process: so after it.
    BiFunction<Target, ShardReader, Answered<T>> answered =
        (target, r) ->
            new Answered<>(
                part.apply(target, RecordReader.of(r, plan.tenant())),
                r.operationsApplied(plan.asOf()));
    List<Result<Answered<T>>> results =
        results(plan, plan.targets(), kind, options.deadline(), !options.allowPartial(), answered);
    var parts = new ArrayList<T>(results.size());
    var applied = new ArrayList<Long>(results.size());
    Optional<VecraftException> failure = Optional.empty();
    for (Result<Answered<T>> result : results) {
      if (result.answer().isPresent()) {
        parts.add(result.answer().get().part());
        applied.add(result.answer().get().operationsApplied());
      } else {
        failure = result.failure();
      }
    }
    if (failure.isPresent() && (!options.allowPartial() || parts.isEmpty())) {
      throw failure.get();
    }
    return new Parts<>(parts, applied);
  }

  /** One part, from the target's replica or another one. */
  <T> T read(
      ReadPlan plan,
      Target target,
      PartKind kind,
      Deadline deadline,
      Function<RecordReader, T> part) {
    return ask(plan, target, kind, deadline, r -> part.apply(RecordReader.of(r, plan.tenant())));
  }

  private <T> T ask(
      ReadPlan plan,
      Target target,
      PartKind kind,
      Deadline deadline,
      Function<ShardReader, T> part) {
    Result<T> result =
        results(plan, List.of(target), kind, deadline, true, (t, r) -> part.apply(r)).getFirst();
    if (result.failure().isPresent()) {
      throw result.failure().get();
    }
    return result.answer().orElseThrow();
  }

  private <T> List<Result<T>> results(
      ReadPlan plan,
      List<Target> targets,
      PartKind kind,
      Deadline deadline,
      boolean needsAll,
      BiFunction<Target, ShardReader, T> part) {
    for (Target target : targets) {
      if (target.reader().isRemote()) {
        HedgeBudget budget = budgets.getOrDefault(kind, new HedgeBudget());
        return new HedgedParts<>(replicas, budget, plan.asOf(), deadline, needsAll, part)
            .read(targets);
      }
    }
    IntFunction<T> parts = i -> here(plan, targets.get(i), deadline, part);
    IdleCores cores = IdleCores.OF_PROCESS;
    cores.enter();
    try {
      boolean shares = cores.wouldHelp(targets, kind);
      return collect(targets.size(), shares ? cores.share(targets.size(), parts) : parts, needsAll);
    } finally {
      cores.leave();
    }
  }

  private static <T> List<Result<T>> collect(int count, IntFunction<T> parts, boolean needsAll) {
    var results = new ArrayList<Result<T>>(count);
    for (int i = 0; i < count; i++) {
      try {
        results.add(new Result<>(Optional.of(parts.apply(i)), Optional.empty()));
      } catch (VecraftException e) {
        results.add(new Result<>(Optional.empty(), Optional.of(e)));
        if (needsAll) {
          return results;
        }
      }
    }
    return results;
  }

  /** A part of a shard in this process. */
  private <T> T here(
      ReadPlan plan, Target target, Deadline deadline, BiFunction<Target, ShardReader, T> part) {
    deadline.check("reading the shards");
    try {
      return counted(target, target.reader(), part);
    } catch (VecraftException e) {
      if (!ReplicaFailures.isOne(e)) {
        throw e;
      }
      for (ShardReader other : replicas.of(target.id())) {
        if (other != target.reader() && other.frontier() >= plan.asOf()) {
          try {
            return counted(target, other.within(deadline), part);
          } catch (VecraftException again) {
            continue;
          }
        }
      }
      throw e;
    }
  }

  private <T> T counted(
      Target target, ShardReader reader, BiFunction<Target, ShardReader, T> part) {
    replicas.loads().begin(reader);
    long began = System.nanoTime();
    try {
      return part.apply(target, reader);
    } finally {
      replicas.loads().end(reader);
      CurrentRequest.spentInShard(target.id().shard(), reader.node(), began);
    }
  }

  /** Operations applied to all shards of the plan up to its stamp. */
  long indexVersion(ReadPlan plan, Deadline deadline) {
    long sum = 0;
    for (Target target : plan.targets()) {
      OptionalLong known =
          target.reader().isRemote()
              ? target.reader().operationsAppliedIfKnown(plan.asOf())
              : OptionalLong.empty();
      sum +=
          known.isPresent()
              ? known.getAsLong()
              : ask(
                  plan, target, PartKind.VERSION, deadline, r -> r.operationsApplied(plan.asOf()));
    }
    return sum;
  }
}
