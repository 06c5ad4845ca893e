package io.vecraft.operator.cluster.report;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.apply.Labels;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Whether every quorum survives the loss of a node or a zone. The scheduler only prefers to spread
 * Pods, and their volumes then keep them where they are.
 */
public final class Spread {
  static final String TYPE = "Spread";

  private Spread() {}

  /**
   * The condition; empty if no quorum has several members.
   *
   * @param sets all StatefulSets of the cluster
   * @param pods reads all of its Pods
   * @param zones of nodes, by their names; empty if there is only one zone or they are unknown
   * @param before the stored conditions, of which this one stays while a member has no node
   */
  public static Optional<Finding> of(
      Collection<StatefulSet> sets,
      Supplier<List<Pod>> pods,
      Map<String, String> zones,
      List<ConditionState> before) {
    List<StatefulSet> quorums =
        sets.stream()
            .filter(set -> component(set).matches("etcd|journal(-.*)?"))
            .filter(set -> set.getSpec().getReplicas() > 1)
            .sorted(Comparator.comparing(Spread::component))
            .toList();
    if (quorums.isEmpty()) {
      return Optional.empty();
    }
    List<Pod> all = pods.get();
    boolean placed = true;
    for (StatefulSet set : quorums) {
      List<String> nodes =
          all.stream()
              .filter(pod -> component(pod).equals(component(set)))
              .flatMap(pod -> Stream.ofNullable(pod.getSpec().getNodeName()))
              .toList();
      List<String> inZones =
          nodes.stream().flatMap(node -> Stream.ofNullable(zones.get(node))).toList();
      Optional<Finding> found =
          majority(set, nodes, "node", "MajorityOnOneNode")
              .or(() -> majority(set, inZones, "zone", "MajorityInOneZone"));
      if (found.isPresent()) {
        return found;
      }
      placed &= nodes.size() >= set.getSpec().getReplicas();
    }
    return placed
        ? Optional.of(
            new Finding(
                TYPE, true, TYPE, "no node or zone has a majority of etcd or of the journal"))
        : before.stream()
            .filter(c -> c.type().equals(TYPE))
            .findFirst()
            .map(c -> new Finding(TYPE, c.holds(), c.reason(), c.message()));
  }

  /** The place without which the other members are no majority. */
  private static Optional<Finding> majority(
      StatefulSet set, List<String> places, String kind, String reason) {
    int members = set.getSpec().getReplicas();
    return places.stream()
        .filter(place -> 2 * Collections.frequency(places, place) >= members)
        .min(Comparator.naturalOrder())
        .map(place ->
            new Finding(
                TYPE,
                false,
                reason,
                "%s %s has %d of the %d Pods of %s, which would not survive its loss: move Pods and their volumes to other %ss"
                    .formatted(
                        kind,
                        place,
                        Collections.frequency(places, place),
                        members,
                        set.getMetadata().getName(),
                        kind)));
  }

  private static String component(HasMetadata object) {
    return object.getMetadata().getLabels().getOrDefault(Labels.COMPONENT, "");
  }
}
