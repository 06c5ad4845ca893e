package io.vecraft.operator;

import io.vecraft.operator.cluster.layout.OperatorPods;
import java.util.Optional;
import java.util.Set;

/**
 * Settings of the operator.
 *
 * @param namespaces to watch; empty: all
 * @param domain of the Kubernetes cluster's DNS
 * @param leaderNamespace namespace of the lease that elects one of several operators; empty: a
 *     single operator
 * @param name of this process
 * @param pods selects the operator's Pods, where it runs in Pods: clusters that it controls admit
 *     them
 * @param healthPort where {@code /healthz} and {@code /readyz} are served; 0 picks a free one
 */
public record OperatorSettings(
    Set<String> namespaces,
    String domain,
    Optional<String> leaderNamespace,
    String name,
    Optional<OperatorPods> pods,
    int healthPort) {
  public OperatorSettings {
    namespaces = Set.copyOf(namespaces);
  }
}
