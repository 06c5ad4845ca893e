package io.vecraft.storage.read;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The checksums of the replicas of a shard at one timestamp. They must be equal, because all
 * replicas have applied the same logs.
 */
public record ReplicaSums(Map<String, Long> byNode) {
  /** The nodes that differ from the majority; all of them if there is no majority. */
  public List<String> suspects() {
    return byNode.keySet().stream()
        .filter(
            node -> 2 * Collections.frequency(byNode.values(), byNode.get(node)) <= byNode.size())
        .sorted()
        .toList();
  }

  @Override
  public String toString() {
    return byNode.entrySet().stream()
        .map(sum -> "%016x on %s".formatted(sum.getValue(), sum.getKey()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
