package io.vecraft.journal.catalog.store;

import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.NodeRegistration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The feature levels of a cluster's processes, as their registrations report them. A node that has
 * replicas and is not registered counts as the release that created the cluster.
 */
public record RegisteredLevels(ClusterRegistry registry, ClusterRecord cluster) {
  /** One phrase for each process that is not known to support a level, with its name. */
  public List<String> below(int level, Catalog catalog) {
    var running = new ArrayList<>(registry.nodes(""));
    registry.leadingControl().ifPresent(running::add);
    var below = new TreeSet<String>();
    Set<String> absent = withReplicas(catalog);
    for (NodeRegistration node : running) {
      String name = name(node.getRole(), node.getName());
      absent.remove(name);
      int supported = FeatureLevels.reported(node.getFeatureLevel());
      if (supported < level) {
        below.add("%s supports level %d".formatted(name, supported));
      }
    }
    if (FeatureLevels.reported(cluster.getFeatureLevel()) < level) {
      absent.forEach(name -> below.add(name + " is down and may be older"));
    }
    return List.copyOf(below);
  }

  private Set<String> withReplicas(Catalog catalog) {
    var names = new HashSet<String>();
    JournalLayout journal = JournalLayout.of(catalog.cluster(), cluster);
    catalog.partitionsWanted().all().stream()
        .flatMap(partition -> journal.members(partition).stream())
        .forEach(member -> names.add(name("journal", member.getName())));
    catalog.collections().stream()
        .flatMap(collection -> collection.getPlacementsList().stream())
        .flatMap(shard -> shard.getReplicasList().stream())
        .forEach(replica -> names.add(name("storage", replica.getNode())));
    return names;
  }

  private static String name(String role, String node) {
    return role + " node " + node;
  }
}
