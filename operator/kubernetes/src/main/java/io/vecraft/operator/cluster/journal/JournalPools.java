package io.vecraft.operator.cluster.journal;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.PartitionStorageSpec;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.JournalPool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Dedicated journal nodes of partitions.
 *
 * @param wanted pools that a resource requests
 * @param left existing pools that no resource requests
 */
public record JournalPools(List<Wanted> wanted, List<JournalPool> left) {
  /** No dedicated journal nodes. */
  static final JournalPools NONE = new JournalPools(List.of(), List.of());

  /**
   * A pool.
   *
   * @param part its Pods
   * @param spec what each has
   * @param nodes desired number; never smaller than the current one, because any node may have
   *     replicas
   */
  public record Wanted(JournalPool part, PartitionStorageSpec spec, int nodes) {}

  /**
   * Compares resources with existing sets.
   *
   * @param partitions resources of the cluster's partitions
   * @param sets of the cluster, from a cache, by name
   */
  public static JournalPools of(
      Stream<JournalPartition> partitions, Map<String, StatefulSet> sets, ClusterNames names) {
    var wanted = new ArrayList<Wanted>();
    partitions
        .filter(p -> p.getMetadata().getDeletionTimestamp() == null)
        .sorted(Comparator.comparingInt(p -> p.getSpec().partition()))
        .forEach(p ->
            p.getSpec()
                .ownStorage()
                .ifPresent(spec -> {
                  var part = new JournalPool(p.getSpec().partition());
                  int there =
                      Optional.ofNullable(sets.get(names.of(part)))
                          .map(set -> set.getSpec().getReplicas())
                          .orElse(0);
                  wanted.add(new Wanted(part, spec, Math.max(there, p.getSpec().wantedReplicas())));
                }));
    List<JournalPool> left =
        sets.values().stream()
            .flatMap(set -> JournalPool.of(set).stream())
            .filter(pool -> wanted.stream().noneMatch(w -> w.part().equals(pool)))
            .sorted(Comparator.comparingInt(JournalPool::partition))
            .toList();
    return new JournalPools(List.copyOf(wanted), left);
  }

  /** All desired and existing pools. */
  public List<JournalPool> parts() {
    return Stream.concat(wanted.stream().map(Wanted::part), left.stream()).toList();
  }
}
