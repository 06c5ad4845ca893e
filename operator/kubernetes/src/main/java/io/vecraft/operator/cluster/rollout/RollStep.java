package io.vecraft.operator.cluster.rollout;

import com.google.common.base.Suppliers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.cluster.journal.JournalPools;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Pool;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.cluster.storage.StorageSet;
import io.vecraft.operator.engine.CaughtUp;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import io.vecraft.operator.engine.OpsPorts;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.RollPlan.Decision;
import io.vecraft.operator.roll.SetState;
import io.vecraft.operator.status.Events;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Pods of StatefulSets that have an old revision: first etcd, then the journal, then
 * storage, one Pod at a time. A cache may be outdated, so the decision is based on a fresh read,
 * and only the observed version of a Pod is deleted.
 */
public final class RollStep {
  private static final Logger LOG = LoggerFactory.getLogger(RollStep.class);
  private final KubernetesClient client;
  private final VecraftCluster cluster;
  private final ClusterNames names;
  private final Shape shape;
  private final List<StorageSet> storage;
  private final List<PodGroup> order = new ArrayList<>();
  private final ImageTrials trials;
  private final Events events;
  private final Optional<String> replaced;

  /**
   * For one pass.
   *
   * @param journals sets of dedicated journal nodes
   * @param storage sets of storage nodes, in the order in which they are rolled
   * @param replaced Pod of an etcd member that has lost its data
   */
  public RollStep(
      KubernetesClient client,
      VecraftCluster cluster,
      ClusterNames names,
      Shape shape,
      List<JournalPools.Wanted> journals,
      List<StorageSet> storage,
      ImageTrials trials,
      Events events,
      Optional<String> replaced) {
    this.client = client;
    this.cluster = cluster;
    this.names = names;
    this.shape = shape;
    this.storage = List.copyOf(storage);
    order.add(Component.ETCD);
    order.add(Component.JOURNAL);
    journals.forEach(set -> order.add(set.part()));
    storage.forEach(set -> order.add(set.part()));
    this.trials = trials;
    this.events = events;
    this.replaced = replaced;
  }

  /**
   * Replaces the next Pod, if there is one to replace.
   *
   * @param sets from a cache, by name
   * @param held sets that do not get a new image yet
   */
  public Decision run(Map<String, StatefulSet> sets, List<String> held) {
    if (order.stream()
        .flatMap(c -> Optional.ofNullable(sets.get(names.of(c))).stream())
        .allMatch(RollStep::settled)) {
      return held.isEmpty() ? new RollPlan.Settled() : RollPlan.untried(cluster.getSpec().image());
    }
    Map<String, Pod> pods = new HashMap<>();
    List<SetState> states = live(pods);
    Decision decision =
        RollPlan.of(states, gates(states, pods), shape.growing() || shape.etcd().growing());
    if (decision instanceof RollPlan.Replace(var name, var reason)) {
      Pod pod = pods.get(name);
      if (pod != null && pod.getMetadata().getDeletionTimestamp() == null) {
        LOG.info("replacing Pod {}/{}: {}", names.namespace(), name, reason);
        client.resource(pod).lockResourceVersion().delete();
        events.done(
            cluster, "PodReplaced", "Roll", "Pod %s is replaced: %s".formatted(name, reason));
      }
    }
    return decision;
  }

  /** Whether all Pods of a set have the newest revision, according to its status. */
  public static boolean settled(StatefulSet set) {
    var status = set.getStatus();
    return status != null
        && set.getMetadata().getGeneration().equals(status.getObservedGeneration())
        && status.getUpdateRevision() != null
        && status.getUpdatedReplicas() != null
        && status.getUpdatedReplicas() >= set.getSpec().getReplicas();
  }

  private List<SetState> live(Map<String, Pod> byName) {
    var states = new ArrayList<SetState>();
    for (PodGroup part : order) {
      StatefulSet set =
          client
              .apps()
              .statefulSets()
              .inNamespace(names.namespace())
              .withName(names.of(part))
              .get();
      if (set != null) {
        List<Pod> pods =
            client
                .pods()
                .inNamespace(names.namespace())
                .withLabels(names.selector(part))
                .list()
                .getItems();
        pods.forEach(p -> byName.put(p.getMetadata().getName(), p));
        states.add(
            SetState.of(
                set,
                pods,
                trials::of,
                trials.now(),
                replaced.filter(pod -> part == Component.ETCD)));
      }
    }
    return List.copyOf(states);
  }

  /** The gateways are asked at most once, and only if a running Pod would be replaced. */
  private List<RollPlan.Gate> gates(List<SetState> states, Map<String, Pod> pods) {
    Optional<SetState> journal =
        states.stream().filter(set -> set.name().equals(names.of(Component.JOURNAL))).findFirst();
    List<Pod> members =
        journal.stream()
            .flatMap(set -> set.pods().stream())
            .map(pod -> pods.get(pod.name()))
            .toList();
    var gates = new EngineGates(journal, Suppliers.memoize(() -> OpsPorts.workOfJournal(members)));
    Supplier<RollPlan.Gate> engine = Suppliers.memoize(() -> ask(gates));
    return List.of(pod -> engine.get().closed(pod));
  }

  private RollPlan.Gate ask(EngineGates gates) {
    Map<String, Integer> nodes = new HashMap<>();
    storage.forEach(set ->
        nodes.put(
            set.part() instanceof Pool pool ? pool.name() : CaughtUp.SHARED,
            set.spec().replicas()));
    // While the topology changes, only the nodes that stay count.
    nodes.putIfAbsent(CaughtUp.SHARED, shape.compactStorageNodes());
    try {
      Optional<Gateway> gateway =
          Gateways.of(client, cluster, "kubernetes/" + names.namespace() + "/" + names.cluster());
      return gateway.isEmpty()
          ? gates.closed("the cluster has no gateways yet")
          : gates.ask(gateway.get(), nodes, cluster.getSpec().control().shardReplicas());
    } catch (GatewayException e) {
      return gates.closed("the gateways do not report: " + e.getMessage());
    }
  }
}
