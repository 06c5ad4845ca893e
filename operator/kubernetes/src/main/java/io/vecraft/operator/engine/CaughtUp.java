package io.vecraft.operator.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;

/**
 * Whether shards have their replicas and those have caught up: a ready Pod serves its last
 * checkpoints and may have much to replay. A pure function of the gateways' responses, independent
 * of machine clocks.
 */
public final class CaughtUp {
  /** The shared pool of storage nodes. */
  public static final String SHARED = "shared";

  private static final long BEHIND_MS = 10_000;

  /** The lower bits of a timestamp; the others are milliseconds. */
  private static final int COUNTER_AND_SLOT_BITS = 19;

  private CaughtUp() {}

  /**
   * Why a partition of the journal accepts no writes; empty when all do.
   *
   * @param partitions of the journal
   */
  public static Optional<String> withoutLeader(JsonNode partitions) {
    for (JsonNode partition : partitions) {
      if (partition.path("leader").asText().isEmpty()) {
        return Optional.of("partition %d has no leader".formatted(partition.path("id").asInt()));
      }
    }
    return Optional.empty();
  }

  /**
   * Why not all replicas of the shards that a node serves have caught up; empty when they have.
   * Other shards lose nothing by its restart, and may lack a replica until it has more memory.
   *
   * @param node that is to restart
   * @param partitions of the journal, read before the collections
   * @param collections descriptions of all collections
   * @param storages storage nodes of each pool
   * @param usual storage nodes with a replica of each shard, for collections that do not set {@code
   *     replicas}
   */
  public static Optional<String> problem(
      String node,
      JsonNode partitions,
      JsonNode collections,
      Map<String, Integer> storages,
      int usual) {
    long closed = 0;
    for (JsonNode partition : partitions) {
      closed = Math.max(closed, partition.path("closed_stamp").asLong());
    }
    for (JsonNode collection : collections) {
      int nodes = storages.getOrDefault(collection.path("pool").asText(SHARED), 0);
      int wanted = Math.min(nodes, collection.path("replicas").asInt(usual));
      for (JsonNode shard : collection.path("shard_states")) {
        if (!shard.path("replicas").findValuesAsText("node").contains(node)) {
          continue;
        }
        String of =
            "shard %d of %s"
                .formatted(shard.path("shard").asInt(), collection.path("name").asText());
        Optional<String> problem = problem(of, shard.path("replicas"), wanted, closed);
        if (problem.isPresent()) {
          return problem;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> problem(
      String shard, JsonNode replicas, int wanted, long closed) {
    if (replicas.size() < wanted) {
      return Optional.of("%s has %d of %d replicas".formatted(shard, replicas.size(), wanted));
    }
    for (JsonNode replica : replicas) {
      long behindMs = (closed - replica.path("frontier").asLong()) >> COUNTER_AND_SLOT_BITS;
      if (behindMs > BEHIND_MS) {
        return Optional.of(
            "%s is %d ms behind the journal on %s"
                .formatted(shard, behindMs, replica.path("node").asText()));
      }
    }
    return Optional.empty();
  }
}
