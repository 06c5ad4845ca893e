package io.vecraft.operator.cluster.journal;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.cluster.DataNodesSpec;
import io.vecraft.crd.cluster.JournalSpec;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.PartitionStorageSpec;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.cluster.storage.StoragePlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The data nodes, and the dedicated journal nodes of partitions.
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
   * @param size of their set. Only data nodes are drained: the others never become fewer, because
   *     any of them may have replicas
   */
  public record Wanted(JournalPool part, PartitionStorageSpec spec, StoragePlan size) {
    Wanted(JournalPool part, PartitionStorageSpec spec, int nodes) {
      this(part, spec, StoragePlan.settled(nodes, Set.of()));
    }

    public int nodes() {
      return size.replicas();
    }
  }

  /**
   * Compares resources with existing sets.
   *
   * @param partitions resources of the cluster's partitions
   * @param sets of the cluster, from a cache, by name
   */
  public static JournalPools of(
      JournalSpec journal,
      Stream<JournalPartition> partitions,
      Map<String, StatefulSet> sets,
      ClusterNames names) {
    var wanted = new ArrayList<Wanted>();
    DataNodesSpec data = journal.dataNodes();
    if (data != null) {
      var each = new PartitionStorageSpec(data.volume(), data.resources(), data.pods());
      wanted.add(new Wanted(JournalPool.DATA, each, data.replicas()));
    }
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
            .sorted(Comparator.comparingInt(pool -> pool.partition().orElse(0)))
            .toList();
    return new JournalPools(List.copyOf(wanted), left);
  }

  /** All desired and existing pools. */
  public List<JournalPool> parts() {
    return Stream.concat(wanted.stream().map(Wanted::part), left.stream()).toList();
  }

  /**
   * The pools as they may be applied: surplus data nodes stay until they are empty.
   *
   * @param drain plans the set of the data nodes for their desired number
   */
  public JournalPools drained(IntFunction<StoragePlan> drain) {
    return new JournalPools(
        wanted.stream()
            .map(pool ->
                pool.part().equals(JournalPool.DATA)
                    ? new Wanted(pool.part(), pool.spec(), drain.apply(pool.nodes()))
                    : pool)
            .toList(),
        left);
  }
}
