package io.vecraft.operator.cluster.storage;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.cluster.StorageSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The number of nodes of a set with a maximum. It grows by one while its nodes are too full on
 * average, and only by the word of all of them: an old report, which lacks the newest node, adds no
 * further one.
 *
 * @param percentFull of each storage node that reports it, by name
 */
public record StorageGrowth(Map<String, Integer> percentFull) {
  public static final StorageGrowth UNKNOWN = new StorageGrowth(Map.of());

  private static final int PERCENT_MAX = 70;

  /** From the response to {@code GET /v1/cluster}. */
  public static StorageGrowth of(JsonNode cluster) {
    Map<String, Integer> percentFull = new HashMap<>();
    for (JsonNode node : cluster.path("nodes")) {
      if (node.has("percent_full")) {
        percentFull.put(node.path("name").asText(), node.path("percent_full").asInt());
      }
    }
    return new StorageGrowth(Map.copyOf(percentFull));
  }

  /**
   * The desired number of nodes.
   *
   * @param set name of the StatefulSet
   * @param there existing nodes
   */
  int wanted(StorageSpec spec, String set, int there) {
    int most = Math.max(spec.replicas(), Objects.requireNonNullElse(spec.maxReplicas(), 0));
    return Math.clamp(isTooFull(set, there) ? there + 1 : there, spec.replicas(), most);
  }

  private boolean isTooFull(String set, int there) {
    int[] reported =
        IntStream.range(0, there)
            .mapToObj(n -> percentFull.get(set + "-" + n))
            .filter(Objects::nonNull)
            .mapToInt(Integer::intValue)
            .toArray();
    return reported.length == there && IntStream.of(reported).sum() > PERCENT_MAX * there;
  }
}
