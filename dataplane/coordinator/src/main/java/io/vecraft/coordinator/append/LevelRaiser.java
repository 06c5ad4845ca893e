package io.vecraft.coordinator.append;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.FeatureLevels.Need;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchResponse;
import io.vecraft.proto.journal.AppendOrBuilder;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.storage.read.ShardReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the feature level of the journal when a feature is first used. SYSTEM decides, if all
 * processes support the level; then the other partitions follow. Safe for concurrent use.
 *
 * <p>Invariant: each use repeats the second step for the partitions that have not confirmed it to
 * this process. That covers a crash between the steps, and partitions that were unavailable, were
 * added later or were restored from a full backup.
 */
public final class LevelRaiser implements LevelGate {
  private static final Logger LOG = LoggerFactory.getLogger(LevelRaiser.class);
  private static final long PATIENCE_MS = 5_000;

  private static final int SMALL_PATCH_BYTES = 1 << 10;

  /** So long a write does without a new default, before the processes are asked again. */
  private static final long DEFAULTS_PAUSE_MS = 5_000;

  private static final Waits.Errors NO_ANSWER =
      Waits.Errors.of(
          ErrorCode.UNAVAILABLE,
          "the metadata store does not answer",
          ErrorCode.UNAVAILABLE,
          "the metadata store");

  private final ClusterAccess cluster;
  private final NodeLevels nodes;
  private final Appender appender;

  /** The level that each partition has confirmed. */
  private final Map<Integer, Integer> confirmed = new ConcurrentHashMap<>();

  private volatile Deadline defaultsPause = Deadline.afterMillis(0);
  private volatile Deadline sharingPause = Deadline.afterMillis(0);

  public LevelRaiser(ClusterAccess cluster, NodeLevels nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.appender = new Appender(cluster.journal());
  }

  @Override
  public Append admit(int partition, Append append, Deadline deadline) {
    raiseForSharing(append, deadline);
    Need wanted = highest(append);
    if (isInForce(partition, wanted.level())) {
      return append;
    }
    var caller = new Caller(append.getPrincipal(), append.getTraceId(), deadline);
    Append.Builder former = append.toBuilder().clearOperations();
    append.getOperationsList().forEach(o -> former.addOperations(FeatureLevels.withoutDefaults(o)));
    Need needed = highest(former);
    if (!isInForce(partition, needed.level())) {
      require(caller, needed);
      if (!isInForce(partition, needed.level())) {
        throw new VecraftException(
            ErrorCode.UNAVAILABLE,
            "%s needs feature level %d, which partition %d has not confirmed; try again"
                .formatted(needed.feature(), needed.level(), partition));
      }
    }
    boolean due = isInForce(Partitions.SYSTEM, wanted.level()) || hasLargePatch(append);
    if (!isInForce(partition, wanted.level()) && due && defaultsPause.passed()) {
      raiseForDefault(caller, wanted.level());
      if (!isInForce(partition, wanted.level())) {
        defaultsPause = Deadline.afterMillis(DEFAULTS_PAUSE_MS);
      }
    }
    return isInForce(partition, wanted.level()) ? append : former.build();
  }

  /**
   * A raised level ends the way back to an earlier release, so the usual calls of a released
   * program do not raise it. Only a large patch is likely to need the larger limit of metadata.
   */
  private static boolean hasLargePatch(Append append) {
    return append.getOperationsList().stream()
        .anyMatch(operation -> operation.getPatch().getMetadata().size() > SMALL_PATCH_BYTES);
  }

  /** Likewise, only patches that waste memory raise the level at which versions share it. */
  private void raiseForSharing(Append append, Deadline deadline) {
    if (append.getOperationsList().stream().anyMatch(Operation::hasPatch)
        && !isInForce(Partitions.SYSTEM, FeatureLevels.SHARED_METADATA)
        && sharingPause.passed()
        && ShardIds.served(cluster, append.getOperationsList()).stream()
            .filter(Operation::hasPatch)
            .map(ShardIds::of)
            .distinct()
            .flatMap(shard -> cluster.replicas().of(shard).stream())
            .anyMatch(ShardReader::wantsToShareMetadata)) {
      sharingPause = Deadline.afterMillis(DEFAULTS_PAUSE_MS);
      var caller = new Caller(append.getPrincipal(), append.getTraceId(), deadline);
      raiseForDefault(caller, FeatureLevels.SHARED_METADATA);
    }
  }

  private void raiseForDefault(Caller caller, int level) {
    try {
      raise(caller, level).ifPresent(why -> LOG.debug("level {} is not raised: {}", level, why));
    } catch (VecraftException e) {
      LOG.debug("level {} is not raised: {}", level, e.reason());
    }
  }

  private static Need highest(AppendOrBuilder append) {
    Need highest = FeatureLevels.need(append.getOperations(0));
    for (int i = 1; i < append.getOperationsCount(); i++) {
      Need need = FeatureLevels.need(append.getOperations(i));
      highest = need.level() > highest.level() ? need : highest;
    }
    return highest;
  }

  private boolean isInForce(int partition, int level) {
    if (level == FeatureLevels.FIRST) {
      return true;
    }
    return partition == Partitions.SYSTEM
        ? cluster.catalogs().current().featureLevel() >= level
        : confirmed.getOrDefault(partition, 0) >= level;
  }

  /** On whose behalf a level is raised. */
  private record Caller(String principal, String traceId, Deadline deadline) {
    static Caller of(WriteContext context) {
      return new Caller(context.principal(), context.traceId(), context.deadline());
    }
  }

  /**
   * Brings SYSTEM to a level, and the other partitions as far as they answer.
   *
   * @return why the level cannot be raised; empty if it is in force
   */
  public Optional<String> raise(WriteContext context, int level) {
    return raise(Caller.of(context), level);
  }

  /** Raises the level at which a cluster closes partitions in memory, unless a process is older. */
  public void raiseForCluster(WriteContext context) {
    if (nodes.isCluster() && !isInForce(Partitions.SYSTEM, FeatureLevels.GROWTH)) {
      raiseForDefault(Caller.of(context), FeatureLevels.GROWTH);
    }
  }

  /** Why a level could not be raised now; it raises nothing. */
  public Optional<String> obstacle(WriteContext context, int level) {
    Catalog catalog = cluster.catalogs().current();
    return catalog.featureLevel() >= level
        ? Optional.empty()
        : olderNodes(Caller.of(context), level, catalog);
  }

  private Optional<String> raise(Caller caller, int level) {
    Catalog catalog = cluster.catalogs().current();
    if (catalog.featureLevel() < level) {
      catalog = cluster.catalogs().refresh();
    }
    if (catalog.featureLevel() < level) {
      Optional<String> obstacle = olderNodes(caller, level, catalog);
      if (obstacle.isEmpty()) {
        obstacle = raiseSystem(caller, level);
      }
      if (obstacle.isPresent()) {
        return obstacle;
      }
      catalog = cluster.catalogs().refresh();
    }
    raiseOthers(caller, level, catalog.partitions());
    return Optional.empty();
  }

  /**
   * As {@link #raise}, for a feature that the request names.
   *
   * @throws VecraftException {@code conflict} with the names of the processes that prevent it
   */
  @Override
  public void require(WriteContext context, Need need) {
    if (need.level() > FeatureLevels.FIRST) {
      require(Caller.of(context), need);
    }
  }

  private void require(Caller caller, Need need) {
    Optional<String> obstacle = raise(caller, need.level());
    if (obstacle.isPresent()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "%s needs feature level %d in all processes of the cluster, but %s"
              .formatted(need.feature(), need.level(), obstacle.get()),
          need.field());
    }
  }

  private Optional<String> olderNodes(Caller caller, int level, Catalog catalog) {
    CompletableFuture<List<String>> asked =
        CompletableFuture.supplyAsync(
            () -> nodes.below(level, catalog), Threads.executor("levels"));
    try {
      List<String> older = Waits.await(asked, patience(caller), NO_ANSWER);
      return older.isEmpty()
          ? Optional.empty()
          : Optional.of(String.join(", ", older) + ": finish the upgrade first");
    } catch (VecraftException e) {
      return Optional.of("their levels are unknown: " + e.reason());
    }
  }

  private Optional<String> raiseSystem(Caller caller, int level) {
    Outcome outcome = appender.append(Partitions.SYSTEM, append(caller, level), caller.deadline());
    if (outcome instanceof Outcome.Failed(VecraftException error)) {
      if (error.code() != ErrorCode.INVALID_ARGUMENT) {
        throw error;
      }
      return Optional.of("the journal node that leads SYSTEM is older: upgrade it first");
    }
    LOG.info("the journal is at feature level {}; releases below it cannot use it any more", level);
    return Optional.empty();
  }

  /** A partition that does not answer fails no request: it refuses by itself what it lacks. */
  private void raiseOthers(Caller caller, int level, Partitions partitions) {
    var sent = new TreeMap<Integer, CompletableFuture<AppendBatchResponse>>();
    for (int partition : partitions.all()) {
      if (partition != Partitions.SYSTEM && confirmed.getOrDefault(partition, 0) < level) {
        sent.put(partition, appender.send(partition, append(caller, level)));
      }
    }
    Deadline patience = patience(caller);
    sent.forEach((partition, answer) -> {
      if (Appender.await(answer, patience) instanceof Outcome.Failed(VecraftException error)) {
        LOG.info(
            "partition {} is not at feature level {} yet: {}", partition, level, error.reason());
      } else {
        confirmed.merge(partition, level, Math::max);
      }
    });
  }

  /** Leaves the request most of its time. */
  private static Deadline patience(Caller caller) {
    long remainingMs = TimeUnit.NANOSECONDS.toMillis(caller.deadline().remainingNanos());
    return Deadline.afterMillis(Math.clamp(remainingMs / 3, 0, PATIENCE_MS));
  }

  private static Append append(Caller caller, int level) {
    return Append.newBuilder()
        .setPrincipal(caller.principal())
        .setTraceId(caller.traceId())
        .addOperations(
            Operation.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)))
        .build();
  }
}
