package io.vecraft.operator.cluster.storage;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The storage nodes of a cluster in one pass: {@link StorageStep} for every desired set, {@link
 * PoolRemoval} for each unused pool. The journal's data nodes are drained in the same way. For one
 * thread.
 */
public final class StoragePass {
  private final KubernetesClient client;
  private final VecraftCluster cluster;
  private final ClusterNames names;
  private final Map<String, StatefulSet> sets;
  private final Consumer<String> report;
  private final List<StorageSet> wanted;
  private final List<PodGroup> left;
  private final Shape shape;
  private final List<String> waiting = new ArrayList<>();
  private boolean refused;

  /**
   * What delays the desired number of nodes.
   *
   * @param refused whether the cluster has refused to shrink a desired set. Unused pools do not
   *     count: their collection may not have been moved or dropped yet
   */
  public record Waiting(String message, boolean refused) {}

  /** Runs a step and records its failure. */
  public interface Attempt {
    /** Returns whether the step succeeded. */
    boolean run(Runnable step);
  }

  /**
   * For one pass.
   *
   * @param sets from a cache, by name
   * @param collections resources of the cluster's collections
   * @param growth how full the nodes are
   * @param report receives a description of each completed action
   */
  public StoragePass(
      KubernetesClient client,
      VecraftCluster cluster,
      ClusterNames names,
      Map<String, StatefulSet> sets,
      Stream<Collection> collections,
      StorageGrowth growth,
      Shape shape,
      Consumer<String> report) {
    this.shape = shape;
    this.client = client;
    this.cluster = cluster;
    this.names = names;
    this.sets = sets;
    this.report = report;
    this.wanted =
        StorageSet.of(cluster, collections).stream()
            .filter(set -> shape.separate() || set.part() != Component.STORAGE)
            .map(set -> grown(set, growth))
            .toList();
    Stream<PodGroup> merged =
        Stream.<PodGroup>of(Component.STORAGE)
            .filter(part -> !shape.separate() && sets.containsKey(names.of(part)));
    this.left =
        Stream.concat(merged, StorageSet.left(sets.values().stream(), wanted).stream()).toList();
  }

  /** The set with the nodes that it has or gets beyond its {@code replicas}. */
  private StorageSet grown(StorageSet wanted, StorageGrowth growth) {
    String name = names.of(wanted.part());
    StatefulSet set = sets.get(name);
    int there = set == null ? 0 : set.getSpec().getReplicas();
    return new StorageSet(
        wanted.part(), wanted.spec().withReplicas(growth.wanted(wanted.spec(), name, there)));
  }

  /** The desired sets, the shared one first. */
  public List<StorageSet> wanted() {
    return wanted;
  }

  /** Sets that are being drained. */
  public List<PodGroup> left() {
    return left;
  }

  /** What delays the desired number of nodes. */
  public Optional<Waiting> waiting() {
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(new Waiting(String.join("; ", waiting), refused));
  }

  /**
   * Runs the steps.
   *
   * @param leaving names of sets that are not applied in this pass; receives more of them
   * @return the size of each desired set
   */
  public List<StorageSet.Planned> run(Set<String> leaving, Attempt attempt) {
    var planned = new ArrayList<StorageSet.Planned>();
    for (StorageSet set : wanted) {
      StoragePlan plan = plan(set.part(), step(set.part(), set.spec()), leaving, attempt);
      plan.waiting().ifPresent(waiting::add);
      refused |= plan.refused();
      planned.add(
          new StorageSet.Planned(set, plan, Optional.ofNullable(sets.get(names.of(set.part())))));
    }
    for (PodGroup pool : left) {
      attempt.run(() -> waiting.add(remove(pool)));
    }
    return List.copyOf(planned);
  }

  /** Runs the next step of the removal of an existing set; returns what it waits for. */
  public String remove(PodGroup part) {
    StatefulSet set = Objects.requireNonNull(sets.get(names.of(part)));
    return new PoolRemoval(client, names, part, step(part, 0, 0)).run(set);
  }

  /** Drains the nodes of a set beyond a number, and returns its size; see {@link #run}. */
  public StoragePlan resize(PodGroup part, int nodes, Set<String> leaving, Attempt attempt) {
    return plan(part, step(part, nodes, 0), leaving, attempt);
  }

  /**
   * The size of a set. If that is unknown, an existing set keeps its size and a missing one is not
   * created, because it could have fewer Pods than exist.
   */
  private StoragePlan plan(PodGroup part, StorageStep step, Set<String> leaving, Attempt attempt) {
    String name = names.of(part);
    Optional<StatefulSet> set = Optional.ofNullable(sets.get(name));
    var plan = new AtomicReference<StoragePlan>(step.untaken(set));
    boolean taken = attempt.run(() -> plan.set(step.run(set, !leaving.contains(name))));
    if (set.isEmpty() && !taken) {
      leaving.add(name);
    }
    return plan.get();
  }

  private StorageStep step(PodGroup part, StorageSpec spec) {
    return step(part, spec.replicas(), Objects.requireNonNullElse(spec.maxReplicas(), 0));
  }

  private StorageStep step(PodGroup part, int nodes, int kept) {
    int elsewhere = part == Component.STORAGE && !shape.separate() ? shape.journalNodes() : 0;
    return new StorageStep(client, cluster, names, part, nodes, kept, elsewhere, report);
  }
}
