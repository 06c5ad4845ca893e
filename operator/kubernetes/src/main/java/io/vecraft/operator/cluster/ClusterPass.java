package io.vecraft.operator.cluster;

import com.google.common.base.Suppliers;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.operator.apply.ForeignObjects;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.apply.Refusals;
import io.vecraft.operator.cluster.controller.ControlStep;
import io.vecraft.operator.cluster.etcd.EtcdMembership;
import io.vecraft.operator.cluster.journal.JournalPools;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Pool;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.cluster.report.ClusterReport.Step;
import io.vecraft.operator.cluster.report.Finding;
import io.vecraft.operator.cluster.rollout.ImageTrials;
import io.vecraft.operator.cluster.secrets.ClusterSecrets;
import io.vecraft.operator.cluster.topology.ObservedShape;
import io.vecraft.operator.etcd.EtcdMembers;
import io.vecraft.operator.pki.PkiException;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.Shutdown;
import io.vecraft.operator.status.Verdict;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over a cluster: what it has observed, and what its steps have found. Only the thread of
 * the pass uses it.
 */
final class ClusterPass {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterPass.class);

  final VecraftCluster resource;
  final Context<VecraftCluster> context;
  final KubernetesClient client;
  final ClusterNames names;
  final Clock clock;
  final Events events;

  /** By name, as the cache had them when the pass began. */
  final Map<String, StatefulSet> sets;

  final JournalPools pools;
  final ObservedShape observedShape;

  /** As it was observed, until the topology has had its step. */
  Shape shape;

  final ClusterSecrets secrets;
  final ImageTrials trials;
  final Map<Step, String> problems = new EnumMap<>(Step.class);
  final List<Finding> findings = new ArrayList<>();

  private final Shutdown shutdown;

  ClusterPass(
      VecraftCluster resource,
      Context<VecraftCluster> context,
      String domain,
      Clock clock,
      Shutdown shutdown) {
    this.resource = resource;
    this.context = context;
    this.clock = clock;
    this.shutdown = shutdown;
    client = context.getClient();
    names = ClusterNames.of(resource, domain);
    events = new Events(client, clock);
    sets = owned(StatefulSet.class);
    pools =
        JournalPools.of(
            resource.getSpec().journal(),
            owned(JournalPartition.class).values().stream(),
            sets,
            names);
    observedShape =
        new ObservedShape(
            resource.getSpec(),
            names,
            sets,
            owned(Deployment.class),
            Suppliers.memoize(this::mountedClaims),
            () -> pods(Component.JOURNAL));
    shape = observedShape.shape();
    if (lacksResources()) {
      shape = shape.withSpecifiedResources();
    }
    secrets = new ClusterSecrets(names, resource.getSpec(), shape, pools.parts(), clock);
    trials =
        new ImageTrials(
            names, resource.getSpec().image(), owned(Deployment.class), this::pods, clock);
  }

  /** Whether a Pod of the journal has stalled the cluster by its requests or limits. */
  private boolean lacksResources() {
    return Optional.ofNullable(resource.getStatus())
        .flatMap(status -> status.condition(Verdict.STALLED))
        .filter(stalled ->
            stalled.holds() && Set.of("Unschedulable", "OutOfMemory").contains(stalled.reason()))
        .filter(stalled ->
            names.pods(Component.JOURNAL, Shape.JOURNAL_NODES_MAX).stream()
                .anyMatch(stalled.message()::contains))
        .isPresent();
  }

  /** Runs a step, unless the operator is stopping. The result is empty if it has not succeeded. */
  <T> Optional<T> attempt(Step step, Supplier<T> action) {
    if (shutdown.hasBegun()) {
      return Optional.empty();
    }
    try {
      return Optional.of(action.get());
    } catch (RuntimeException e) {
      LOG.warn("{} failed and will be retried", step, e);
      problems.merge(
          e instanceof ForeignObjects ? Step.FOREIGN : step,
          Refusals.message(e),
          (a, b) -> a + "; " + b);
      return Optional.empty();
    }
  }

  /** The same for a step without a result; returns whether it succeeded. */
  boolean run(Step step, Runnable action) {
    return attempt(
            step,
            () -> {
              action.run();
              return true;
            })
        .isPresent();
  }

  /** Reports a completed action as an Event. */
  void done(String reason, String action, String text) {
    events.done(resource, reason, action, text);
  }

  /** The cluster's objects of a kind, by name, as the cache has them now. */
  <T extends HasMetadata> Map<String, T> owned(Class<T> type) {
    return OwnedObjects.byName(context, type);
  }

  /** The set in whose Pods a managed etcd runs. */
  Optional<StatefulSet> etcd() {
    return Optional.ofNullable(sets.get(names.of(shape.founding().etcdPods())))
        .filter(_ -> resource.getSpec().etcd().managed() != null);
  }

  EtcdMembership etcdMembership(EtcdMembers.Connector connector) {
    Component group = shape.founding().etcdPods();
    return new EtcdMembership(
        client,
        names,
        group,
        () -> pods(group),
        connector,
        () -> ControlStep.identity(operatorCertificate()));
  }

  private Secret operatorCertificate() {
    return Optional.ofNullable(owned(Secret.class).get(names.certificate(Component.CONTROL)))
        .orElseThrow(() -> new PkiException("the operator's certificate is missing"));
  }

  /** The name of the StatefulSet of a collection's dedicated storage nodes. */
  String setOf(Collection collection) {
    return names.of(new Pool(collection.getMetadata().getName()));
  }

  /** Reads the Pods of one part from the API server. */
  List<Pod> pods(PodGroup part) {
    return client
        .pods()
        .inNamespace(names.namespace())
        .withLabels(names.selector(part))
        .list()
        .getItems();
  }

  /** Reads all claims of the cluster from the API server. */
  List<PersistentVolumeClaim> claims() {
    return client
        .persistentVolumeClaims()
        .inNamespace(names.namespace())
        .withLabels(Labels.ofInstance(names.cluster()))
        .withLabel(Labels.MANAGED_BY, Labels.OPERATOR)
        .list()
        .getItems();
  }

  /** A set mounts the claims that have its names, also those made by hand without labels. */
  private List<PersistentVolumeClaim> mountedClaims() {
    if (!sets.containsKey(names.of(Component.JOURNAL))) {
      return claimsOfNamespace();
    }
    List<PersistentVolumeClaim> labelled = claims();
    var missing = new HashSet<String>();
    for (Component part : List.of(Component.JOURNAL, Component.ETCD)) {
      StatefulSet set = sets.get(names.of(part));
      names
          .pods(part, set == null ? 0 : set.getSpec().getReplicas())
          .forEach(pod -> missing.add(PodParts.DATA_VOLUME + "-" + pod));
    }
    labelled.forEach(claim -> missing.remove(claim.getMetadata().getName()));
    return missing.isEmpty()
        ? labelled
        : Stream.concat(
                labelled.stream(),
                claimsOfNamespace().stream()
                    .filter(claim -> missing.contains(claim.getMetadata().getName())))
            .toList();
  }

  private List<PersistentVolumeClaim> claimsOfNamespace() {
    return client.persistentVolumeClaims().inNamespace(names.namespace()).list().getItems();
  }

  /** Reads all Pods of the cluster from the API server. */
  List<Pod> allPods() {
    return client
        .pods()
        .inNamespace(names.namespace())
        .withLabels(Labels.ofInstance(names.cluster()))
        .withLabel(Labels.MANAGED_BY, Labels.OPERATOR)
        .list()
        .getItems();
  }
}
