package io.vecraft.operator.cluster.layout;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the operator's Pods in network policies.
 *
 * @param namespace where they are
 * @param labels of the Pods, in a deterministic order
 */
public record OperatorPods(String namespace, SortedMap<String, String> labels) {
  public OperatorPods {
    if (labels.isEmpty()) {
      throw new IllegalArgumentException(
          "labels are missing: all Pods of " + namespace + " would be selected");
    }
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /** Creates it from unordered labels. */
  public static OperatorPods of(String namespace, Map<String, String> labels) {
    return new OperatorPods(namespace, new TreeMap<>(labels));
  }
}
