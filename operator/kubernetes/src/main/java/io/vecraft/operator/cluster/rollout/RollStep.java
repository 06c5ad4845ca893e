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
import java.util.stream.Stream;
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
    Decision decision = RollPlan.of(live(pods), gates());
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

  /** A gate that the engine closes. It asks the gateways at most once, for all Pods. */
  private final class EngineGate implements RollPlan.Gate {
    private final String name;
    private final Supplier<Answer> answer;

    EngineGate(String name, Question question) {
      this.name = name;
      answer = Suppliers.memoize(() -> ask(question));
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public Optional<String> closed(String pod) {
      return answer.get().closed(pod);
    }
  }

  private Answer ask(Question question) {
    try {
      Optional<Gateway> gateway =
          Gateways.of(client, cluster, "kubernetes/" + names.namespace() + "/" + names.cluster());
      return gateway.isEmpty()
          ? _ -> Optional.of("the cluster has no gateways yet")
          : question.ask(gateway.get());
    } catch (GatewayException e) {
      return _ -> Optional.of("the gateways do not report: " + e.getMessage());
    }
  }

  /** Reads what a gate depends on. */
  private interface Question {
    Answer ask(Gateway gateway) throws GatewayException;
  }

  /** Returns why a gate is closed for a Pod. */
  private interface Answer {
    Optional<String> closed(String pod);
  }

  private List<RollPlan.Gate> gates() {
    Map<String, Integer> nodes = new HashMap<>();
    storage.forEach(set ->
        nodes.put(
            set.part() instanceof Pool pool ? pool.name() : CaughtUp.SHARED,
            set.spec().replicas()));
    // While the topology changes, only the nodes that stay count.
    nodes.putIfAbsent(CaughtUp.SHARED, shape.compactStorageNodes());
    int usual = cluster.getSpec().control().shardReplicas();
    return List.of(
        new EngineGate(
            "every_partition_has_a_leader",
            g -> {
              var partitions = g.partitions();
              return _ -> CaughtUp.withoutLeader(partitions);
            }),
        new EngineGate(
            "storage_has_caught_up",
            g -> {
              var partitions = g.partitions();
              var collections = g.list();
              return pod ->
                  Stream.of(pod, ClusterNames.storageNodeIn(pod))
                      .flatMap(node ->
                          CaughtUp.problem(node, partitions, collections, nodes, usual).stream())
                      .findFirst();
            }));
  }
}
