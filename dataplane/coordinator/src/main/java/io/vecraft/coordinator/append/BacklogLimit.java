package io.vecraft.coordinator.append;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Holds a write back while the text index or the graph of its shard is far behind, so that searches
 * stay quick during an import. It does so before the journal: the shards of many collections share
 * a replay, and slowing that would delay them all.
 *
 * <p>The fastest replica sets the pace, so one that is unresponsive holds no write up. Deletes
 * never wait. Safe for concurrent use.
 */
public final class BacklogLimit {
  private static final long POLL_MILLIS = 5;

  /** A write of fewer vectors is no import, and does not wait for the graph because of one. */
  public static final int IMPORT_VECTORS_MIN = 10;

  private final ClusterAccess cluster;

  public BacklogLimit(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  /**
   * Waits for room in both.
   *
   * @throws VecraftException {@code back_pressure} if the text index has none, unless the journal
   *     has the request already
   */
  public void await(WriteContext context, List<Operation> operations) {
    awaitGraphs(context, operations);
    awaitTexts(context, operations);
  }

  /**
   * For a quarter of the time that the request has left. It then goes on: searches stay right with
   * any backlog, and an import must not fail because it is fast.
   */
  public void awaitGraphs(WriteContext context, List<Operation> operations) {
    List<Operation> vectors = new ArrayList<>();
    int passages = 0;
    for (Operation operation : operations) {
      if (hasVector(operation)) {
        vectors.add(operation);
        passages += operation.getEmbed().getValue().getPassagesCount();
        for (NamedVector named : operation.getUpsert().getNamedVectorsList()) {
          passages += named.getPassagesCount();
        }
      }
    }
    if (Math.max(vectors.size(), passages) < IMPORT_VECTORS_MIN) {
      return;
    }
    long until = System.nanoTime() + context.deadline().remainingNanos() / 4;
    for (ShardId shard : vectors.stream().map(ShardIds::of).distinct().toList()) {
      while (isGraphOverloaded(shard) && System.nanoTime() - until < 0) {
        pause();
      }
    }
  }

  private static boolean hasVector(Operation operation) {
    Upsert upsert = operation.getUpsert();
    return !upsert.getVector().isEmpty()
        || upsert.getNamedVectorsCount() > 0
        || operation.hasEmbed();
  }

  /** For half of the time that the request has left. */
  private void awaitTexts(WriteContext context, List<Operation> operations) {
    long until = System.nanoTime() + context.deadline().remainingNanos() / 2;
    Set<ShardId> shards = new LinkedHashSet<>();
    for (Operation operation : operations) {
      if (!operation.hasDelete()) {
        shards.add(ShardIds.of(operation));
      }
    }
    for (ShardId shard : shards) {
      while (isTextOverloaded(shard)) {
        if (System.nanoTime() - until < 0) {
          pause();
        } else if (VersionLimit.isRetry(cluster, context)) {
          return;
        } else {
          throw new VecraftException(
              ErrorCode.BACK_PRESSURE,
              ("texts are written faster than shard %d indexes them: retry, with fewer writes at a"
                      + " time or a longer timeout")
                  .formatted(shard.shard()));
        }
      }
    }
  }

  /** A replica that postpones its graph is not fast, so it does not set the pace for the others. */
  private boolean isGraphOverloaded(ShardId shard) {
    boolean any = false;
    for (ShardReader replica : cluster.replicas().of(shard)) {
      if (replica.isGraphOverloaded()) {
        any = true;
      } else if (!replica.isGraphPostponed()) {
        return false;
      }
    }
    return any;
  }

  private boolean isTextOverloaded(ShardId shard) {
    List<ShardReader> replicas = cluster.replicas().of(shard);
    return !replicas.isEmpty() && replicas.stream().allMatch(ShardReader::isTextOverloaded);
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(ErrorCode.UNAVAILABLE, "interrupted while waiting for an index");
    }
  }
}
