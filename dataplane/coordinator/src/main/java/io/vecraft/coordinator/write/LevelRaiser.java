package io.vecraft.coordinator.write;

import io.vecraft.common.Deadline;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.write.Appender.Outcome;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchResponse;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.RaiseFeatureLevel;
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
final class LevelRaiser {
  private static final Logger LOG = LoggerFactory.getLogger(LevelRaiser.class);
  private static final long PATIENCE_MS = 5_000;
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

  LevelRaiser(ClusterAccess cluster, NodeLevels nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.appender = new Appender(cluster.journal());
  }

  /**
   * Brings SYSTEM to a level, and the other partitions as far as they answer.
   *
   * @return why the level cannot be raised; empty if it is in force
   */
  Optional<String> raise(WriteContext context, int level) {
    Catalog catalog = cluster.catalogs().current();
    if (catalog.featureLevel() < level) {
      catalog = cluster.catalogs().refresh();
    }
    if (catalog.featureLevel() < level) {
      Optional<String> obstacle = olderNodes(context, level, catalog);
      if (obstacle.isEmpty()) {
        obstacle = raiseSystem(context, level);
      }
      if (obstacle.isPresent()) {
        return obstacle;
      }
      catalog = cluster.catalogs().refresh();
    }
    raiseOthers(context, level, catalog.partitions());
    return Optional.empty();
  }

  /**
   * As {@link #raise}, for a feature that the request names.
   *
   * @throws VecraftException {@code conflict} with the names of the processes that prevent it
   */
  void require(WriteContext context, int level, String feature, String field) {
    Optional<String> obstacle = raise(context, level);
    if (obstacle.isPresent()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "%s needs feature level %d in all processes of the cluster, but %s"
              .formatted(feature, level, obstacle.get()),
          field);
    }
  }

  private Optional<String> olderNodes(WriteContext context, int level, Catalog catalog) {
    CompletableFuture<List<String>> asked =
        CompletableFuture.supplyAsync(
            () -> nodes.below(level, catalog), Thread::startVirtualThread);
    try {
      List<String> older = Waits.await(asked, patience(context), NO_ANSWER);
      return older.isEmpty()
          ? Optional.empty()
          : Optional.of(String.join(", ", older) + ": finish the upgrade first");
    } catch (VecraftException e) {
      return Optional.of("their levels are unknown: " + e.reason());
    }
  }

  private Optional<String> raiseSystem(WriteContext context, int level) {
    Outcome outcome =
        appender.append(Partitions.SYSTEM, append(context, level), context.deadline());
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
  private void raiseOthers(WriteContext context, int level, Partitions partitions) {
    var sent = new TreeMap<Integer, CompletableFuture<AppendBatchResponse>>();
    for (int partition : partitions.all()) {
      if (partition != Partitions.SYSTEM && confirmed.getOrDefault(partition, 0) < level) {
        sent.put(partition, appender.send(partition, append(context, level)));
      }
    }
    Deadline patience = patience(context);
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
  private static Deadline patience(WriteContext context) {
    long remainingMs = TimeUnit.NANOSECONDS.toMillis(context.deadline().remainingNanos());
    return Deadline.afterMillis(Math.clamp(remainingMs / 3, 0, PATIENCE_MS));
  }

  private static Append append(WriteContext context, int level) {
    return Append.newBuilder()
        .setPrincipal(context.principal())
        .setTraceId(context.traceId())
        .addOperations(
            Operation.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)))
        .build();
  }
}
