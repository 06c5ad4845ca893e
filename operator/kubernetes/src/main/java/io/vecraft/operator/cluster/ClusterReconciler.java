package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.IndexedResourceCache;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.inbound.SimpleInboundEventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.Mappers;
import io.vecraft.common.Threads;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.cluster.ManagedEtcdSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.operator.apply.ForeignObjects;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.apply.Refusals;
import io.vecraft.operator.cluster.access.IssuersStep;
import io.vecraft.operator.cluster.controller.ControlStep;
import io.vecraft.operator.cluster.etcd.EtcdStep;
import io.vecraft.operator.cluster.etcd.EtcdTemplate;
import io.vecraft.operator.cluster.journal.JournalArchive;
import io.vecraft.operator.cluster.journal.JournalPoolRemoval;
import io.vecraft.operator.cluster.journal.JournalPools;
import io.vecraft.operator.cluster.journal.PartitionLeaders;
import io.vecraft.operator.cluster.journal.PartitionsStep;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.cluster.layout.OperatorPods;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Pool;
import io.vecraft.operator.cluster.pods.Monitoring;
import io.vecraft.operator.cluster.pods.Zones;
import io.vecraft.operator.cluster.report.ClusterEvents;
import io.vecraft.operator.cluster.report.ClusterReport;
import io.vecraft.operator.cluster.report.ClusterReport.Observed;
import io.vecraft.operator.cluster.report.ClusterReport.Step;
import io.vecraft.operator.cluster.report.Finding;
import io.vecraft.operator.cluster.report.GatewayPolls;
import io.vecraft.operator.cluster.report.NodeReport;
import io.vecraft.operator.cluster.report.Troubles;
import io.vecraft.operator.cluster.rollout.ImageTrials;
import io.vecraft.operator.cluster.rollout.RollStep;
import io.vecraft.operator.cluster.rollout.VolumesStep;
import io.vecraft.operator.cluster.secrets.AuthorityRotation;
import io.vecraft.operator.cluster.secrets.ClusterSecrets;
import io.vecraft.operator.cluster.secrets.OperatorKeyStep;
import io.vecraft.operator.cluster.secrets.SecretsStep;
import io.vecraft.operator.cluster.storage.StoragePass;
import io.vecraft.operator.cluster.storage.StorageSet;
import io.vecraft.operator.control.ControlledCluster;
import io.vecraft.operator.control.ControllerState;
import io.vecraft.operator.control.ControllerSupervisors;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.Gateways;
import io.vecraft.operator.etcd.EtcdMembers;
import io.vecraft.operator.pki.PkiException;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.RollPlan.Decision;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.PodTrouble;
import io.vecraft.operator.status.Shutdown;
import io.vecraft.operator.status.Unreadable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles a cluster with its resource. Passes are level-triggered and keep no state: observe,
 * plan, apply, report.
 *
 * <ol>
 *   <li>Secrets: missing ones, and certificates and authorities that expire soon. Pods require
 *       roles in certificates once all have one ({@code RoleRequirement}).
 *   <li>A stop, or the start after it, takes the place of all further steps ({@link StopStep}).
 *   <li>Volumes grow to their desired size ({@link VolumesStep}).
 *   <li>etcd: a member that has lost its data is replaced ({@link EtcdStep}).
 *   <li>Storage: full sets grow ({@code StorageGrowth}), surplus nodes are drained ({@code
 *       StorageStep}), unused dedicated pools are removed ({@code PoolRemoval}).
 *   <li>Issuers: their files, with the keys of the API server ({@link IssuersStep}).
 *   <li>Objects that differ from {@link ClusterObjects} are applied.
 *   <li>Monitoring: a ServiceMonitor where Kubernetes has that kind.
 *   <li>Partitions: missing ones are added, each with a resource ({@link PartitionsStep}); unused
 *       dedicated journal nodes are removed ({@link JournalPoolRemoval}).
 *   <li>Control: the operator hosts the controller where configured, also of a paused cluster
 *       ({@link ControlStep}).
 *   <li>Roll: one Pod of an old revision is replaced, if the gates are open ({@link RollStep}).
 *   <li>Report: {@link ClusterReport}, written when it has changed, and {@link ClusterEvents}.
 *   <li>The operator's own key, once the cluster is ready ({@link OperatorKeyStep}).
 * </ol>
 *
 * A failed step does not prevent the others. A pass over an unchanged cluster writes nothing. All
 * created objects are owned by the resource, so that Kubernetes deletes them with it.
 */
public final class ClusterReconciler implements Reconciler<VecraftCluster> {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterReconciler.class);

  /** Time until the next pass while something is in progress. */
  private static final Duration SOON = Duration.ofSeconds(5);

  private final String domain;
  private final Clock clock;
  private final Shutdown shutdown;
  private final Monitoring monitoring;
  private final Zones zones;
  private final ControllerSupervisors controls;
  private final Optional<OperatorPods> pods;
  private final EtcdMembers.Connector etcd;

  private final GatewayPolls<NodeReport> reports;

  /** Notifies about changed states of hosted controllers and of disks. */
  private final SimpleInboundEventSource<VecraftCluster> changes =
      new SimpleInboundEventSource<>("engine");

  /**
   * For all clusters.
   *
   * @param domain of the Kubernetes cluster's DNS
   * @param controls hosted controllers
   * @param pods of the operator, if known
   * @param etcd connects to a managed etcd
   */
  public ClusterReconciler(
      String domain,
      Clock clock,
      Shutdown shutdown,
      ControllerSupervisors controls,
      Optional<OperatorPods> pods,
      EtcdMembers.Connector etcd) {
    this.domain = domain;
    this.clock = clock;
    this.shutdown = shutdown;
    this.monitoring = new Monitoring(clock);
    this.controls = controls;
    this.zones = new Zones(clock);
    this.pods = pods;
    this.etcd = etcd;
    this.reports = new GatewayPolls<>(clock, Threads.executor("node-reports"));
  }

  @Override
  public List<EventSource<?, VecraftCluster>> prepareEventSources(
      EventSourceContext<VecraftCluster> context) {
    var sources = new ArrayList<EventSource<?, VecraftCluster>>();
    OwnedObjects.TYPES.forEach(type -> sources.add(informer(type, context)));
    sources.add(collections(context));
    sources.add(changes);
    return List.copyOf(sources);
  }

  /** Collections may have dedicated storage nodes. */
  private static EventSource<Collection, VecraftCluster> collections(
      EventSourceContext<VecraftCluster> context) {
    return new InformerEventSource<>(
        InformerEventSourceConfiguration.from(Collection.class, VecraftCluster.class)
            .withSecondaryToPrimaryMapper(
                c -> Set.of(new ResourceID(c.getSpec().cluster(), c.getMetadata().getNamespace())))
            .build(),
        context);
  }

  /** By owner; Secrets that outlive their cluster have none, and are found by their label. */
  private static <T extends HasMetadata> Set<ResourceID> cluster(T object) {
    return object instanceof Secret
        ? Stream.ofNullable(object.getMetadata().getLabels())
            .flatMap(labels -> Stream.ofNullable(labels.get(Labels.INSTANCE)))
            .map(name -> new ResourceID(name, object.getMetadata().getNamespace()))
            .collect(Collectors.toSet())
        : Mappers.<T>fromOwnerReferences(VecraftCluster.class).toPrimaryResourceIDs(object);
  }

  private static <T extends HasMetadata> EventSource<T, VecraftCluster> informer(
      Class<T> type, EventSourceContext<VecraftCluster> context) {
    return new InformerEventSource<>(
        InformerEventSourceConfiguration.from(type, VecraftCluster.class)
            .withLabelSelector(Labels.SELECTOR)
            .withSecondaryToPrimaryMapper(ClusterReconciler::cluster)
            .build(),
        context);
  }

  @Override
  public UpdateControl<VecraftCluster> reconcile(
      VecraftCluster resource, Context<VecraftCluster> context) {
    ClusterNames names = ClusterNames.of(resource, domain);
    var events = new Events(context.getClient(), clock);
    var problems = new EnumMap<Step, String>(Step.class);
    Map<String, StatefulSet> sets = OwnedObjects.byName(context, StatefulSet.class);
    JournalPools pools =
        JournalPools.of(
            resource.getSpec().journal(),
            OwnedObjects.byName(context, JournalPartition.class).values().stream(),
            sets,
            names);
    var secrets = new ClusterSecrets(names, resource.getSpec(), pools.parts(), clock);
    var trust = new AtomicReference<>(trust(Optional.ofNullable(sets.get(etcd(names)))));
    var replacing = new AtomicBoolean();
    attempt(
        Step.SECRETS,
        problems,
        () -> {
          Secret authority = secrets(resource, names, secrets, sets, context, events);
          trust.set(AuthorityRotation.mark(authority));
          replacing.set(AuthorityRotation.phase(authority) != AuthorityRotation.Phase.STEADY);
        });
    NodeReport nodes = report(resource, names, context.getClient());
    var storage =
        new StoragePass(
            context.getClient(),
            resource,
            names,
            sets,
            // The nodes of a collection that cannot be read are neither created nor changed.
            context
                .getSecondaryResourcesAsStream(Collection.class)
                .filter(one ->
                    Unreadable.problem(one).isEmpty() || sets.containsKey(setOf(one, names))),
            nodes.growth(),
            done -> events.done(resource, "StorageNode", "Storage", done));
    var controlled =
        new ControlStep(
            context.getClient(),
            controls,
            resource,
            names,
            Optional.ofNullable(
                OwnedObjects.byName(context, Deployment.class).get(names.of(Component.CONTROL))));
    Supplier<List<Pod>> all =
        () ->
            context
                .getClient()
                .pods()
                .inNamespace(names.namespace())
                .withLabels(Labels.ofInstance(names.cluster()))
                .withLabel(Labels.MANAGED_BY, Labels.OPERATOR)
                .list()
                .getItems();
    Optional<ClusterStatus> stop = stop(resource, context, all);
    if (stop.isPresent()) {
      controlled.end();
      ClusterEvents.write(resource, stop.get(), Optional.empty(), events);
      return report(resource, stop.get(), false);
    }
    var findings = new ArrayList<Finding>();
    var kept = new ArrayList<String>();
    attempt(
        Step.SECRETS,
        problems,
        () -> missingSecret(resource, context.getClient()).ifPresent(findings::add));
    attempt(Step.ZONES, problems, () -> zones.annotate(sets, all, context.getClient()));
    var partitions = new AtomicReference<Optional<String>>(Optional.empty());
    var emptying = new ArrayList<String>();
    var trials =
        new ImageTrials(
            names,
            resource.getSpec().image(),
            OwnedObjects.byName(context, Deployment.class),
            part -> pods(context.getClient(), names, part),
            clock);
    var objects = new ObjectsStep(resource, context, trials, clock);
    Optional<StatefulSet> etcdSet = Optional.ofNullable(sets.get(etcd(names)));
    var lostMember = new AtomicReference<Optional<String>>(Optional.empty());
    if (!resource.getSpec().paused()) {
      Set<String> leaving = new HashSet<>();
      context
          .getSecondaryResourcesAsStream(Collection.class)
          .filter(one -> Unreadable.problem(one).isPresent())
          .forEach(one -> leaving.add(setOf(one, names)));
      context
          .getSecondaryResourcesAsStream(JournalPartition.class)
          .filter(one -> Unreadable.problem(one).isPresent())
          .forEach(one -> leaving.add(names.of(new JournalPool(one.getSpec().partition()))));
      attempt(
          Step.VOLUMES,
          problems,
          () ->
              new VolumesStep(
                      context.getClient(),
                      names,
                      resource.getSpec(),
                      pools.wanted(),
                      storage.wanted(),
                      done -> events.done(resource, "VolumeGrows", "Volumes", done))
                  .run(sets, leaving, kept)
                  .ifPresent(small ->
                      findings.add(new Finding(ClusterReport.VOLUMES, false, "Resizing", small))));
      attempt(
          Step.ETCD,
          problems,
          () -> lostMember.set(lostMember(resource, names, etcdSet, context, events)));
      List<StorageSet.Planned> planned =
          storage.run(leaving, step -> attempt(Step.STORAGE, problems, step));
      JournalPools drained =
          pools.drained(count ->
              storage.resize(
                  JournalPool.DATA,
                  count,
                  leaving,
                  step -> attempt(Step.PARTITIONS, problems, step)));
      drained.wanted().forEach(pool -> pool.size().waiting().ifPresent(emptying::add));
      attempt(
          Step.ISSUERS,
          problems,
          () -> IssuersStep.run(context.getClient(), names, resource.getSpec().authentication()));
      attempt(
          Step.OBJECTS,
          problems,
          () ->
              objects.run(
                  zones.in(
                      ClusterObjects.of(
                          resource,
                          domain,
                          drained,
                          planned,
                          storage.left(),
                          new EtcdTemplate(trust.get(), pods),
                          pods.filter(p -> controlled.hosted())),
                      sets,
                      context.getClient()),
                  leaving,
                  secrets));
      attempt(Step.MONITORING, problems, () -> monitoring.run(context.getClient(), names));
      attempt(
          Step.PARTITIONS,
          problems,
          () ->
              partitions.set(
                  new PartitionsStep(context.getClient(), names)
                      .run(
                          resource,
                          planned.stream().mapToInt(set -> set.plan().replicas()).sum(),
                          pools,
                          OwnedObjects.byName(context, JournalPartition.class))));
      PartitionsStep.kept(
              resource.getSpec().journal(),
              planned.stream().mapToInt(set -> set.plan().replicas()).sum(),
              OwnedObjects.byName(context, JournalPartition.class).size())
          .ifPresent(kept::add);
      if (!kept.isEmpty()) {
        findings.add(new Finding("Kept", true, "CannotShrink", String.join("; ", kept)));
      }
      for (JournalPool pool : pools.left()) {
        StatefulSet set = Objects.requireNonNull(sets.get(names.of(pool)));
        attempt(
            Step.PARTITIONS,
            problems,
            () ->
                emptying.add(
                    pool.equals(JournalPool.DATA)
                        ? storage.remove(pool)
                        : new JournalPoolRemoval(context.getClient(), resource, names)
                            .run(pool, set)));
      }
    }
    var control = new AtomicReference<Optional<ControllerState>>(Optional.empty());
    attempt(
        Step.CONTROL,
        problems,
        () ->
            control.set(
                controlled.run(OwnedObjects.byName(context, Secret.class), resources(context))));
    var roll = new AtomicReference<Decision>(new RollPlan.Settled());
    if (!resource.getSpec().paused()) {
      attempt(
          Step.ROLL,
          problems,
          () ->
              roll.set(
                  new RollStep(
                          context.getClient(),
                          resource,
                          names,
                          pools.wanted(),
                          storage.wanted(),
                          trials,
                          events,
                          lostMember.get())
                      .run(sets, trials.held())));
    }
    PartitionLeaders leaders =
        PartitionLeaders.of(
            OwnedObjects.byName(context, JournalPartition.class).values(), clock.instant());
    var observed =
        new Observed(
            objects.withChanges(sets, StatefulSet.class),
            objects.withChanges(OwnedObjects.byName(context, Deployment.class), Deployment.class),
            roll.get(),
            partitions.get(),
            emptying.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", emptying)),
            leaders,
            Stream.concat(
                    Stream.<PodGroup>of(Component.JOURNAL),
                    pools.wanted().stream().map(JournalPools.Wanted::part))
                .toList(),
            storage.waiting(),
            storage.wanted().stream().map(StorageSet::part).toList(),
            control.get(),
            lostMember.get(),
            nodes,
            Optional.empty(),
            problems,
            findings);
    if (shutdown.hasBegun()) {
      return UpdateControl.noUpdate();
    }
    ClusterStatus status = ClusterReport.of(resource, names, observed, clock);
    Optional<PodTrouble> trouble =
        isReady(status) ? Optional.empty() : trouble(context.getClient(), names, observed);
    if (trouble.isPresent()) {
      status = ClusterReport.of(resource, names, observed.with(trouble.get()), clock);
    }
    ClusterEvents.write(resource, status, trouble, events);
    var key =
        new OperatorKeyStep(
            context.getClient(),
            secrets,
            names,
            (reason, text) -> events.done(resource, reason, "Secrets", text));
    boolean keyless =
        isReady(status)
            && !resource.getSpec().paused()
            && key.isDue(OwnedObjects.byName(context, Secret.class));
    if (keyless) {
      key.run(resource);
    }
    return report(
        resource,
        status,
        replacing.get()
            || leaders.electing()
            || keyless
            || status.database() == null
            || status.condition(ClusterReport.ARCHIVE).filter(c -> !c.holds()).isPresent());
  }

  private Optional<ClusterStatus> stop(
      VecraftCluster resource, Context<VecraftCluster> context, Supplier<List<Pod>> all) {
    List<HasMetadata> workloads =
        Stream.<HasMetadata>concat(
                context.getSecondaryResourcesAsStream(StatefulSet.class),
                context.getSecondaryResourcesAsStream(Deployment.class))
            .toList();
    return resource.getSpec().paused() || shutdown.hasBegun()
        ? Optional.empty()
        : new StopStep(context.getClient(), resource.getSpec(), all, clock)
            .run(workloads)
            .map(ready -> ClusterReport.ofStop(resource, ready, clock));
  }

  private static String setOf(Collection collection, ClusterNames names) {
    return names.of(new Pool(collection.getMetadata().getName()));
  }

  /** The Secrets of a restore are needed only until the cluster has been ready once. */
  private static Optional<Finding> missingSecret(VecraftCluster resource, KubernetesClient client) {
    JournalArchive archive = JournalArchive.of(resource.getSpec());
    boolean exists = resource.getStatus() != null && resource.getStatus().version() != null;
    return (exists ? archive.withoutRestore() : archive)
        .missingSecret(name ->
            client.secrets().inNamespace(resource.getMetadata().getNamespace()).withName(name).get()
                != null)
        .map(message -> new Finding(ClusterReport.ARCHIVE, false, "SecretMissing", message));
  }

  private NodeReport report(VecraftCluster resource, ClusterNames names, KubernetesClient client) {
    return reports
        .of(
            names.uid(),
            () -> {
              Optional<Gateway> gateway =
                  Gateways.of(
                      client, resource, "kubernetes/" + names.namespace() + "/" + names.cluster());
              return gateway.isPresent()
                  ? Optional.of(NodeReport.of(gateway.get().cluster(), names))
                  : Optional.empty();
            },
            () -> changes.propagateEvent(ResourceID.fromResource(resource)))
        .orElse(NodeReport.NONE);
  }

  private static boolean isReady(ClusterStatus status) {
    return status.condition(ClusterReport.READY).filter(ConditionState::holds).isPresent();
  }

  /** Why Pods are not ready; empty where that is unknown or the API server does not respond. */
  private static Optional<PodTrouble> trouble(
      KubernetesClient client, ClusterNames names, Observed observed) {
    try {
      return new Troubles(
              part -> pods(client, names, part),
              object -> Troubles.events(client, names.namespace(), object))
          .first(observed.groups(), names, observed.statefulSets(), observed.deployments())
          // A member without data ends after each start, until it is replaced.
          .filter(found ->
              !found.reason().equals("Crashing")
                  || observed.replaced().filter(found.message()::contains).isEmpty());
    } catch (KubernetesClientException e) {
      LOG.warn("{}/{}: Pods cannot be read", names.namespace(), names.cluster(), e);
      return Optional.empty();
    }
  }

  private static List<Pod> pods(KubernetesClient client, ClusterNames names, PodGroup part) {
    return client
        .pods()
        .inNamespace(names.namespace())
        .withLabels(names.selector(part))
        .list()
        .getItems();
  }

  /** Runs a step, unless the operator is stopping; returns whether it succeeded. */
  private boolean attempt(Step step, Map<Step, String> problems, Runnable action) {
    if (shutdown.hasBegun()) {
      return false;
    }
    try {
      action.run();
      return true;
    } catch (RuntimeException e) {
      LOG.warn("{} failed and will be retried", step, e);
      problems.merge(
          e instanceof ForeignObjects ? Step.FOREIGN : step,
          Refusals.message(e),
          (a, b) -> a + "; " + b);
      return false;
    }
  }

  private Secret secrets(
      VecraftCluster resource,
      ClusterNames names,
      ClusterSecrets secrets,
      Map<String, StatefulSet> sets,
      Context<VecraftCluster> context,
      Events events) {
    return new SecretsStep(
            context.getClient(),
            secrets,
            names,
            OwnedObjects.byName(context, Secret.class),
            trust -> etcdHasRead(trust, Optional.ofNullable(sets.get(etcd(names)))),
            (reason, text) -> events.done(resource, reason, "Secrets", text))
        .run();
  }

  private Optional<String> lostMember(
      VecraftCluster resource,
      ClusterNames names,
      Optional<StatefulSet> set,
      Context<VecraftCluster> context,
      Events events) {
    ManagedEtcdSpec managed = resource.getSpec().etcd().managed();
    return managed == null
        ? Optional.empty()
        : new EtcdStep(
                context.getClient(),
                names,
                managed,
                set,
                () -> pods(context.getClient(), names, Component.ETCD))
            .run(
                etcd,
                () ->
                    ControlStep.identity(
                        Optional.ofNullable(
                                OwnedObjects.byName(context, Secret.class)
                                    .get(names.certificate(Component.CONTROL)))
                            .orElseThrow(
                                () -> new PkiException("the operator's certificate is missing"))),
                done -> events.done(resource, "EtcdMemberReplaced", "Etcd", done));
  }

  /** Whether all Pods of a managed etcd have this mark. */
  private static boolean etcdHasRead(Optional<String> trust, Optional<StatefulSet> etcd) {
    return etcd.map(set -> RollStep.settled(set) && trust(etcd).equals(trust)).orElse(true);
  }

  /** The mark in the current template of etcd's Pods. */
  private static Optional<String> trust(Optional<StatefulSet> etcd) {
    return etcd.map(set -> set.getSpec().getTemplate().getMetadata().getAnnotations())
        .map(all -> all.get(Labels.TRUST));
  }

  private static String etcd(ClusterNames names) {
    return names.of(Component.ETCD);
  }

  private ControllerSupervisors.Resources resources(Context<VecraftCluster> context) {
    IndexedResourceCache<VecraftCluster> known = context.getPrimaryCache();
    return new ControllerSupervisors.Resources() {
      @Override
      public boolean isThere(ControlledCluster cluster) {
        return known
            .get(id(cluster))
            .map(VecraftCluster::getMetadata)
            .filter(m -> m.getUid().equals(cluster.uid()) && m.getDeletionTimestamp() == null)
            .isPresent();
      }

      @Override
      public void changed(ControlledCluster cluster) {
        changes.propagateEvent(id(cluster));
      }
    };
  }

  private static ResourceID id(ControlledCluster cluster) {
    return new ResourceID(cluster.name(), cluster.namespace());
  }

  private static UpdateControl<VecraftCluster> report(
      VecraftCluster resource, ClusterStatus status, boolean inProgress) {
    UpdateControl<VecraftCluster> control =
        status.equals(resource.getStatus())
            ? UpdateControl.noUpdate()
            : UpdateControl.patchStatus(fresh(resource, status));
    // Disks and the Secrets of given authorities send no notifications.
    return control.rescheduleAfter(!isReady(status) || inProgress ? SOON : GatewayPolls.EVERY);
  }

  /** Only the part of the resource that the operator owns: its status. */
  private static VecraftCluster fresh(VecraftCluster resource, ClusterStatus status) {
    var fresh = new VecraftCluster();
    fresh.getMetadata().setName(resource.getMetadata().getName());
    fresh.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    fresh.setStatus(status);
    return fresh;
  }
}
