package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ControlHost;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.access.IssuerFiles;
import io.vecraft.operator.cluster.etcd.EtcdObjects;
import io.vecraft.operator.cluster.etcd.EtcdTemplate;
import io.vecraft.operator.cluster.journal.JournalArchive;
import io.vecraft.operator.cluster.journal.JournalPools;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.OperatorPods;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Pool;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.cluster.pods.Monitoring;
import io.vecraft.operator.cluster.pods.Networks;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.cluster.pods.TrialSettings;
import io.vecraft.operator.cluster.pods.Workloads;
import io.vecraft.operator.cluster.storage.StorageHeap;
import io.vecraft.operator.cluster.storage.StoragePlan;
import io.vecraft.operator.cluster.storage.StorageSet;
import io.vecraft.operator.cluster.topology.TopologyStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The objects that run a cluster, as a pure function of its resource; {@code ClusterSecrets} has
 * the Secrets.
 */
final class ClusterObjects {

  private static final int QUERY_HEAP = 65;
  private static final int GATEWAY_HEAP = 60;
  private static final int CONTROL_HEAP = 50;

  private final ClusterNames names;
  private final ClusterSpec spec;
  private final Shape shape;
  private final RoleOptions roles;
  private final JournalPools pools;
  private final List<StorageSet.Planned> storage;
  private final List<PodGroup> storageParts;
  private final EtcdTemplate etcd;
  private final Optional<OperatorPods> operator;

  private ClusterObjects(
      ClusterNames names,
      ClusterSpec spec,
      Shape shape,
      JournalPools pools,
      List<StorageSet.Planned> storage,
      List<PodGroup> left,
      EtcdTemplate etcd,
      Optional<OperatorPods> operator) {
    this.names = names;
    this.spec = spec;
    this.shape = shape;
    this.roles = new RoleOptions(names, spec);
    this.pools = pools;
    this.storage = storage;
    this.storageParts =
        Stream.concat(storage.stream().map(p -> p.set().part()), left.stream()).toList();
    this.etcd = etcd;
    this.operator = operator;
  }

  /**
   * All objects, in the order in which they are applied.
   *
   * @param domain of the Kubernetes cluster's DNS
   * @param pools dedicated journal nodes of partitions; those to be removed keep their objects
   * @param storage the sets of storage nodes with their sizes
   * @param left pools whose nodes are being drained: they keep their objects
   * @param etcd what changes in etcd's Pods
   * @param operator the operator's Pods, admitted by network policies while the operator hosts the
   *     controller
   */
  static List<HasMetadata> of(
      VecraftCluster resource,
      String domain,
      Shape shape,
      JournalPools pools,
      List<StorageSet.Planned> storage,
      List<PodGroup> left,
      EtcdTemplate etcd,
      Optional<OperatorPods> operator) {
    var objects =
        new ClusterObjects(
            ClusterNames.of(resource, domain),
            resource.getSpec(),
            shape,
            pools,
            storage,
            left,
            etcd,
            operator);
    var journal =
        new JournalObjects(
            objects.names,
            objects.spec,
            shape,
            etcd,
            objects.journals(),
            objects.clients(),
            operator);
    return Stream.of(
            objects.etcd(),
            objects.withBudgetOfStorage(journal.shared()),
            pools.wanted().stream().flatMap(journal::pool),
            storage.stream().flatMap(objects::storage),
            objects.query(),
            objects.gateway(),
            objects.control(),
            Stream.<HasMetadata>of(Monitoring.service(objects.names)))
        .flatMap(s -> s)
        .filter(object ->
            switch (object) {
              case NetworkPolicy _ -> !Boolean.FALSE.equals(objects.spec.networkPolicies());
              case PodDisruptionBudget _ ->
                  !Boolean.FALSE.equals(objects.spec.podDisruptionBudgets());
              default -> true;
            })
        .toList();
  }

  private Stream<HasMetadata> etcd() {
    var managed = spec.etcd().managed();
    return managed == null
        ? Stream.empty()
        : EtcdObjects.of(names, spec, managed, shape, etcd, clients());
  }

  /** While the topology changes, a shard may have a replica in each set, so they share a budget. */
  private boolean sharesBudget(PodGroup part) {
    return part == Component.STORAGE && shape.hasAllRoles();
  }

  private Stream<HasMetadata> withBudgetOfStorage(Stream<HasMetadata> journal) {
    return storageParts.stream().anyMatch(this::sharesBudget)
        ? Stream.concat(
            journal.filter(object -> !(object instanceof PodDisruptionBudget)),
            Stream.of(Networks.budgetWithStorage(names)))
        : journal;
  }

  /** All journal nodes: replicas of a partition may move between any of them. */
  private List<PodGroup> journals() {
    var parts = new ArrayList<PodGroup>();
    parts.add(Component.JOURNAL);
    parts.addAll(pools.parts());
    return List.copyOf(parts);
  }

  /** Clients of etcd and of the journal. */
  private List<PodGroup> clients() {
    var parts = new ArrayList<>(journals());
    parts.addAll(storageParts);
    parts.addAll(List.of(Component.QUERY, Component.GATEWAY, Component.CONTROL));
    return List.copyOf(parts);
  }

  private Stream<HasMetadata> storage(StorageSet.Planned planned) {
    PodGroup part = planned.set().part();
    StorageSpec wanted = planned.set().spec();
    StoragePlan plan = planned.plan();
    String self = "$(POD_NAME)." + names.dns(names.of(part));
    JournalArchive archive = JournalArchive.of(spec).ofStorage(planned.present());
    List<String> pooled = part instanceof Pool pool ? List.of("--pool=" + pool.name()) : List.of();
    var process =
        new PodProcess(
            part,
            List.of("storage"),
            PodParts.concat(
                List.of(
                    // Replicas of a shard are on different machines if there are enough.
                    "--zone=$(NODE_NAME)",
                    "--data=" + PodParts.DATA,
                    "--listen=0.0.0.0:" + Ports.INTERNAL,
                    "--advertise=" + self + ":" + Ports.INTERNAL),
                PodParts.concat(pooled, archive.storageArguments())),
            StorageHeap.percent(wanted.resources()),
            List.of(PodParts.port("internal", Ports.INTERNAL)),
            PodParts.concat(
                List.of(PodParts.mount(PodParts.DATA_VOLUME, PodParts.DATA, false)),
                archive.mounts()),
            archive.volumes(),
            wanted.resources(),
            PodProcess.settings(wanted.pods()));
    StatefulSet set =
        Workloads.statefulSet(
            names,
            part,
            plan.replicas(),
            wanted.volume(),
            spec.deletionPolicy(),
            archive.withAccount(process.template(names, spec)));
    return Stream.concat(
        Stream.of(
            Networks.headless(names, part, Networks.port("internal", Ports.INTERNAL)),
            leaving(part instanceof Pool ? Workloads.withVolumesOfNodes(set) : set, plan),
            Networks.alsoFrom(
                operator,
                Ports.INTERNAL,
                Networks.policy(
                    names,
                    part,
                    // Storage nodes copy checkpoints from each other. Journal nodes read full
                    // backups.
                    Networks.from(
                        names,
                        PodParts.concat(
                            storageParts,
                            List.of(
                                Component.QUERY,
                                Component.GATEWAY,
                                Component.CONTROL,
                                Component.JOURNAL)),
                        Ports.INTERNAL),
                    Networks.fromAnywhere(Ports.OPS)))),
        sharesBudget(part) ? Stream.empty() : Networks.budget(names, part, plan.replicas(), 1));
  }

  /** Records the nodes that the operator drains. */
  static StatefulSet leaving(StatefulSet set, StoragePlan plan) {
    return plan.draining().isEmpty()
        ? set
        : new StatefulSetBuilder(set)
            .editMetadata()
            .addToAnnotations(Labels.LEAVING, String.join(",", new TreeSet<>(plan.draining())))
            .endMetadata()
            .build();
  }

  private Stream<HasMetadata> query() {
    var query = spec.query();
    var process =
        new PodProcess(
            Component.QUERY,
            // An image passes its trial only if it has the command of the Pods with data.
            shape.founding().compact() ? List.of("serve", "--roles=query") : List.of("query"),
            List.of(
                "--listen=0.0.0.0:" + Ports.INTERNAL, "--advertise=$(POD_IP):" + Ports.INTERNAL),
            QUERY_HEAP,
            List.of(PodParts.port("internal", Ports.INTERNAL)),
            List.of(),
            List.of(),
            query.resources(),
            PodProcess.settings(shape.separate() ? null : TrialSettings.of(spec), query.pods()));
    int replicas =
        shape.separate() && !query.runsInGateways() ? query.replicas() : shape.trial() ? 1 : 0;
    return Stream.of(
            deployment(Component.QUERY, replicas, process.template(names, spec)),
            Stream.of(
                Networks.policy(
                    names,
                    Component.QUERY,
                    Networks.from(names, List.of(Component.GATEWAY), Ports.INTERNAL),
                    Networks.fromAnywhere(Ports.OPS))),
            Networks.budget(names, Component.QUERY, replicas, 1))
        .flatMap(objects -> objects);
  }

  /** A role without Pods has none. Its network policy stays, for Pods that are terminating. */
  private Stream<HasMetadata> deployment(Component role, int replicas, PodTemplateSpec pod) {
    return replicas == 0
        ? Stream.empty()
        : Stream.of(Workloads.deployment(names, role, replicas, pod));
  }

  private Stream<HasMetadata> gateway() {
    var gateway = spec.gateway();
    boolean hasQuery = spec.query().runsInGateways();
    var process =
        new PodProcess(
            Component.GATEWAY,
            hasQuery ? List.of("serve", TopologyStep.GATEWAY_WITH_QUERY) : List.of("gateway"),
            roles.gatewayArguments(),
            GATEWAY_HEAP,
            roles.gatewayPorts(),
            roles.gatewayMounts(),
            roles.gatewayVolumes(),
            gateway.resources(),
            PodProcess.settings(hasQuery ? spec.query().pods() : null, gateway.pods()));
    PodTemplateSpec pod =
        IssuerFiles.mountedIn(process.template(names, spec), names, spec.authentication());
    Service service =
        Networks.service(
            names,
            Component.GATEWAY,
            names.of(Component.GATEWAY),
            gateway.service(),
            roles.publicPorts().toArray(ServicePort[]::new));
    if (shape.founding().compact()) {
      // While the topology changes, the Service has Pods of both kinds.
      pod.getMetadata().getLabels().put(Labels.GATEWAY, "true");
      service.getSpec().getSelector().remove(Labels.COMPONENT);
      service.getSpec().getSelector().put(Labels.GATEWAY, "true");
    }
    // An autoscaler may add Pods to a single one.
    int most = gateway.followsAutoscaler() ? 2 : gateway.replicas();
    return Stream.of(
            Stream.of(service),
            deployment(Component.GATEWAY, shape.separate() ? gateway.replicas() : 0, pod),
            Stream.of(
                Networks.policy(
                    names, Component.GATEWAY, Networks.fromAnywhere(roles.openPorts()))),
            Networks.budget(names, Component.GATEWAY, shape.separate() ? most : 0, 1))
        .flatMap(objects -> objects);
  }

  private Stream<HasMetadata> control() {
    var control = spec.control();
    // Also for Pods that are terminating.
    var policy = Networks.policy(names, Component.CONTROL, Networks.fromAnywhere(Ports.OPS));
    if (control.host() == ControlHost.OPERATOR || !shape.separate()) {
      return Stream.of(policy);
    }
    var process =
        new PodProcess(
            Component.CONTROL,
            List.of("control"),
            PodParts.concat(
                List.of(
                    "--listen=0.0.0.0:" + Ports.INTERNAL,
                    "--advertise=$(POD_IP):" + Ports.INTERNAL),
                roles.controlArguments()),
            CONTROL_HEAP,
            List.of(PodParts.port("internal", Ports.INTERNAL)),
            List.of(),
            List.of(),
            control.resources(),
            PodProcess.settings(control.pods()));
    return Stream.concat(
        Stream.of(
            Workloads.deployment(
                names, Component.CONTROL, control.replicas(), process.template(names, spec)),
            policy),
        Networks.budget(names, Component.CONTROL, control.replicas(), 1));
  }
}
