package io.vecraft.operator.cluster.storage;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Pool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A desired set of storage nodes: the shared one, or a dedicated one of a collection.
 *
 * @param part their Pods
 * @param spec size, volume and resources
 */
public record StorageSet(PodGroup part, StorageSpec spec) {
  /**
   * A set with its size in this pass.
   *
   * @param set that is wanted
   * @param plan for this pass
   * @param present empty if it does not exist yet
   */
  public record Planned(StorageSet set, StoragePlan plan, Optional<StatefulSet> present) {}

  /**
   * All desired sets, the shared one first.
   *
   * @param collections resources of the cluster's collections
   */
  public static List<StorageSet> of(VecraftCluster cluster, Stream<Collection> collections) {
    var sets = new ArrayList<StorageSet>();
    sets.add(new StorageSet(Component.STORAGE, cluster.getSpec().storage()));
    collections
        .filter(c -> c.getMetadata().getDeletionTimestamp() == null)
        .sorted(Comparator.comparing(c -> c.getMetadata().getName()))
        .forEach(c ->
            c.ownStorage()
                .ifPresent(
                    spec -> sets.add(new StorageSet(new Pool(c.getMetadata().getName()), spec))));
    return List.copyOf(sets);
  }

  /**
   * Existing pools that no resource requests.
   *
   * @param there existing StatefulSets of the cluster
   */
  static List<Pool> left(Stream<StatefulSet> there, List<StorageSet> wanted) {
    return there
        .flatMap(set -> Pool.of(set).stream())
        .filter(pool -> wanted.stream().noneMatch(w -> w.part().equals(pool)))
        .sorted(Comparator.comparing(Pool::name))
        .toList();
  }
}
