package io.vecraft.coordinator.read;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * How fresh and how whole an answer is.
 *
 * @param levelRequested the level asked for
 * @param levelAchieved the level that the answer has
 * @param asOf the stamp that everything in the answer was read at
 * @param sessionStamp what the session's next token holds: at least {@code asOf}, never below the
 *     token that came
 * @param stalenessMs upper bound: every write acknowledged longer than this before the read is in
 *     the answer
 * @param maxAllowedStalenessMs the bound asked for, 0 when there was none
 * @param indexVersion operations applied up to {@code asOf} to the shards that the read concerns; 0
 *     for a tenant, because they include those of its neighbours
 * @param cacheHit the answer came from the result cache
 * @param syncPerformed the journal was asked before reading
 * @param shardsAnswered shards whose part is in the answer
 * @param shardsTotal shards that the read concerns
 * @param source empty if no collection was read, or a process of an earlier release has answered
 */
public record ConsistencyInfo(
    ConsistencyLevel levelRequested,
    ConsistencyLevel levelAchieved,
    long asOf,
    long sessionStamp,
    long stalenessMs,
    long maxAllowedStalenessMs,
    long indexVersion,
    boolean cacheHit,
    boolean syncPerformed,
    int shardsAnswered,
    int shardsTotal,
    Optional<ReadSource> source) {

  /**
   * Of a read by a plan.
   *
   * @param answered shards whose part is in the answer
   */
  static ConsistencyInfo of(
      ReadPlan plan, ReadOptions options, long indexVersion, int answered, boolean cacheHit) {
    boolean bounded = options.level() == ConsistencyLevel.BOUNDED;
    return new ConsistencyInfo(
        options.level(),
        options.level(),
        plan.asOf(),
        Math.max(plan.asOf(), options.sessionStamp()),
        TimeUnit.NANOSECONDS.toMillis(plan.stalenessNanos()),
        bounded ? options.maxStalenessMs() : 0,
        plan.tenant().isPresent() ? 0 : indexVersion,
        cacheHit,
        plan.synced(),
        answered,
        plan.shardsTotal(),
        Optional.of(ReadSource.of(plan.collection().getDefinition())));
  }

  /** Of a read that has found no collection, and so no shard. */
  static ConsistencyInfo ofNothing(ReadOptions options, long asOf) {
    long session = Math.max(asOf, options.sessionStamp());
    ConsistencyLevel level = options.level();
    return new ConsistencyInfo(
        level,
        level,
        asOf,
        session,
        0,
        options.maxStalenessMs(),
        0,
        false,
        true,
        0,
        0,
        Optional.empty());
  }

  /** Of a read in several parts: that of the first, with the shards of the part that had fewest. */
  public ConsistencyInfo withShardsOf(ConsistencyInfo leastWhole) {
    return new ConsistencyInfo(
        levelRequested,
        levelAchieved,
        asOf,
        sessionStamp,
        stalenessMs,
        maxAllowedStalenessMs,
        leastWhole.indexVersion,
        false,
        syncPerformed,
        leastWhole.shardsAnswered,
        leastWhole.shardsTotal,
        source);
  }
}
