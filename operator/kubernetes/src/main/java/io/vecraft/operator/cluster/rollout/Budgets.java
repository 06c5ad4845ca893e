package io.vecraft.operator.cluster.rollout;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.engine.Health;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lowers the disruption budgets of StatefulSets while a ready Pod does not do its work. Kubernetes
 * counts the unready Pods itself, so those close no budget, and none has to be opened after them.
 *
 * @param sets by name
 * @param health empty if the gateways do not report it
 * @param kept the budgets that stay closed if they are, because the first report is awaited
 */
public record Budgets(
    Map<String, StatefulSet> sets, Optional<Health> health, Map<String, PodDisruptionBudget> kept) {

  /** The desired objects, with the budgets as they should be now. */
  public List<HasMetadata> in(List<HasMetadata> objects) {
    // The Pods of a set that is being recreated keep running.
    var all = new HashMap<>(sets);
    for (HasMetadata object : objects) {
      if (object instanceof StatefulSet set) {
        all.putIfAbsent(set.getMetadata().getName(), set);
      }
    }
    return objects.stream()
        .map(object ->
            object instanceof PodDisruptionBudget budget ? lowered(budget, all.values()) : object)
        .toList();
  }

  private HasMetadata lowered(PodDisruptionBudget budget, Collection<StatefulSet> all) {
    String name = budget.getMetadata().getName();
    List<StatefulSet> covered = all.stream().filter(set -> covers(budget, set)).toList();
    if (covered.isEmpty()) {
      return budget;
    }
    List<String> pods = covered.stream().flatMap(Budgets::pods).toList();
    int unready = covered.stream().mapToInt(Budgets::unready).sum();
    // The budget may be for a larger quorum than the set has yet.
    int usual = Math.min(away(budget), Math.max(1, (pods.size() - 1) / 2));
    boolean staysClosed = kept.containsKey(name) && away(kept.get(name)) == 0;
    int away =
        health.map(known -> away(pods, unready, known, usual)).orElse(staysClosed ? 0 : usual);
    if (covered.size() > 1 && hasLostAllPods(sets.get(name))) {
      away = 0;
    }
    return budget.edit().editSpec().withNewMaxUnavailable(away).endSpec().build();
  }

  /** Kubernetes finds the sets of a budget through their Pods, so it would overlook this one. */
  private static boolean hasLostAllPods(@Nullable StatefulSet set) {
    return set != null
        && set.getStatus() != null
        && Integer.valueOf(0).equals(set.getStatus().getReplicas());
  }

  private static boolean covers(PodDisruptionBudget budget, StatefulSet set) {
    String component = set.getMetadata().getLabels().get(Labels.COMPONENT);
    return budget.getMetadata().getName().equals(set.getMetadata().getName())
        || budget.getSpec().getSelector().getMatchExpressions().stream()
            .anyMatch(among -> among.getValues().contains(component));
  }

  private static Stream<String> pods(StatefulSet set) {
    return IntStream.range(0, set.getSpec().getReplicas())
        .mapToObj(n -> set.getMetadata().getName() + "-" + n);
  }

  /**
   * A new set has not counted the ready Pods that it adopts, so none of them passes for unready.
   */
  private static int unready(StatefulSet set) {
    return Optional.ofNullable(set.getStatus())
        .filter(status -> status.getObservedGeneration() != null)
        .map(status -> Objects.requireNonNullElse(status.getReadyReplicas(), 0))
        .map(ready -> Math.max(0, set.getSpec().getReplicas() - ready))
        .orElse(0);
  }

  /** Another client may have set a percentage, or {@code minAvailable}. */
  private static int away(PodDisruptionBudget budget) {
    return Optional.ofNullable(budget.getSpec().getMaxUnavailable())
        .map(away -> away.getIntVal())
        .orElse(1);
  }

  private static int away(List<String> pods, int unready, Health health, int usual) {
    if (unready < usual && pods.stream().anyMatch(pod -> health.obstacle(pod).isPresent())) {
      return 0;
    }
    // That each Pod may stop does not mean that two may.
    return pods.stream().filter(health::isIdle).count() > unready ? Math.min(1, usual) : usual;
  }
}
