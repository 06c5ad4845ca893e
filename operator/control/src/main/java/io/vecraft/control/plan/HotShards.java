package io.vecraft.control.plan;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The shards whose graphs cannot keep up with their writes. For one thread.
 *
 * <p>Gateways hold writes back until a graph is no longer overloaded, so it never is without a
 * break. Time without overload is therefore subtracted, and does not restart the count.
 */
public final class HotShards {
  static final Duration AFTER = Duration.ofMinutes(5);

  /** Nothing is known of a longer time between two observations. */
  private static final Duration STEP_MAX = Duration.ofMinutes(1);

  private final Map<PlacedShard, Long> overloadedNanos = new HashMap<>();
  private OptionalLong lastNanos = OptionalLong.empty();

  /** Takes an observation at a monotonic time, and returns the shards that are hot. */
  public Set<PlacedShard> observe(Collection<ObservedNode> nodes, long nanos) {
    long step = Math.min(STEP_MAX.toNanos(), nanos - lastNanos.orElse(nanos));
    lastNanos = OptionalLong.of(nanos);
    // The fastest replica sets the pace of the writes.
    Map<PlacedShard, Boolean> overloaded = new HashMap<>();
    for (ObservedNode node : nodes) {
      node.replicas()
          .forEach((shard, replica) -> {
            if (replica.serves() && replica.caughtUp()) {
              overloaded.merge(shard, replica.overloaded(), Boolean::logicalAnd);
            }
          });
    }
    overloadedNanos.keySet().retainAll(overloaded.keySet());
    overloaded.forEach((shard, is) ->
        overloadedNanos.put(
            shard,
            Math.clamp(
                overloadedNanos.getOrDefault(shard, 0L) + (is ? step : -step),
                0,
                AFTER.toNanos())));
    return Set.copyOf(Maps.filterValues(overloadedNanos, sum -> sum == AFTER.toNanos()).keySet());
  }
}
