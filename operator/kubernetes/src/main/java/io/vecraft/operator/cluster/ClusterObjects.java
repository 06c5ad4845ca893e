package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ControlHost;
import io.vecraft.crd.cluster.ControlSpec;
import io.vecraft.crd.cluster.DataNodesSpec;
import io.vecraft.crd.cluster.GatewayEmbeddingSpec;
import io.vecraft.crd.cluster.GatewaySpec;
import io.vecraft.crd.cluster.PodSettings;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.cluster.VolumeSpec;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.access.AuditArguments;
import io.vecraft.operator.cluster.access.IssuerFiles;
import io.vecraft.operator.cluster.etcd.EtcdObjects;
import io.vecraft.operator.cluster.etcd.EtcdTemplate;
import io.vecraft.operator.cluster.journal.JournalArchive;
import io.vecraft.operator.cluster.journal.JournalPools;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.cluster.layout.OperatorPods;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Pool;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.pods.Monitoring;
import io.vecraft.operator.cluster.pods.Networks;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.cluster.pods.Workloads;
import io.vecraft.operator.cluster.storage.StorageHeap;
import io.vecraft.operator.cluster.storage.StoragePlan;
import io.vecraft.operator.cluster.storage.StorageSet;
import io.vecraft.operator.engine.EmbeddingKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that run a cluster, as a pure function of its resource; {@code ClusterSecrets} has
 * the Secrets.
 */
final class ClusterObjects {
  private static final int JOURNAL_HEAP = 55;
  private static final int QUERY_HEAP = 65;
  private static final int GATEWAY_HEAP = 60;
  private static final int CONTROL_HEAP = 50;
  private static final String KEY = "/etc/vecraft/key";
  private static final String HTTPS = "/etc/vecraft/https";

  private final ClusterNames names;
  private final ClusterSpec spec;
  private final JournalPools pools;
  private final List<StorageSet.Planned> storage;
  private final List<PodGroup> storageParts;
  private final EtcdTemplate etcd;
  private final Optional<OperatorPods> operator;

  private ClusterObjects(
      ClusterNames names,
      ClusterSpec spec,
      JournalPools pools,
      List<StorageSet.Planned> storage,
      List<Pool> left,
      EtcdTemplate etcd,
      Optional<OperatorPods> operator) {
    this.names = names;
    this.spec = spec;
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
      JournalPools pools,
      List<StorageSet.Planned> storage,
      List<Pool> left,
      EtcdTemplate etcd,
      Optional<OperatorPods> operator) {
    var objects =
        new ClusterObjects(
            ClusterNames.of(resource, domain),
            resource.getSpec(),
            pools,
            storage,
            left,
            etcd,
            operator);
    return Stream.of(
            objects.etcd(),
            objects.journal(),
            pools.wanted().stream().flatMap(objects::pool),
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
    return managed == null ? Stream.empty() : EtcdObjects.of(names, spec, managed, etcd, clients());
  }

  private Stream<HasMetadata> journal() {
    var journal = spec.journal();
    return journal(
        Component.JOURNAL,
        List.of(
            "--members=" + members(),
            // As many as wanted are added once it runs: Pods are the same however many there are.
            "--data-partitions=1"),
        journal.replicas(),
        set -> set,
        journal.volume(),
        journal.resources(),
        journal.pods());
  }

  /** The data nodes, or dedicated journal nodes of a partition. */
  private Stream<HasMetadata> pool(JournalPools.Wanted wanted) {
    JournalPool part = wanted.part();
    return journal(
        part,
        List.of(
            "--pool=" + part.name(),
            "--raft=$(POD_NAME)." + names.dns(names.of(part)) + ":" + Ports.REPLICATION,
            // If there are more nodes than replicas, replicas are spread.
            "--zone=$(NODE_NAME)"),
        wanted.nodes(),
        // A data node may get a replica just as it is found empty, so its volume outlives it.
        set ->
            part.equals(JournalPool.DATA)
                ? leaving(set, wanted.size())
                : Workloads.withVolumesOfNodes(set),
        wanted.spec().volume(),
        wanted.spec().resources(),
        wanted.spec().pods());
  }

  private Stream<HasMetadata> journal(
      PodGroup part,
      List<String> arguments,
      int replicas,
      UnaryOperator<StatefulSet> how,
      VolumeSpec volume,
      @Nullable ResourceRequirements resources,
      @Nullable PodSettings settings) {
    String self = "$(POD_NAME)." + names.dns(names.of(part));
    JournalArchive all = JournalArchive.of(spec);
    JournalArchive archive = part == Component.JOURNAL ? all : all.withoutRestore();
    // Any two data nodes may be the majority of a partition.
    int voters = part.equals(JournalPool.DATA) ? DataNodesSpec.PARTITION_REPLICAS : replicas;
    var process =
        new PodProcess(
            part,
            List.of("journal", "serve"),
            PodParts.concat(
                List.of(
                    "--data=" + PodParts.DATA,
                    "--listen=0.0.0.0:" + Ports.INTERNAL,
                    "--advertise=" + self + ":" + Ports.INTERNAL),
                Stream.of(arguments, archive.arguments(), AuditArguments.ofJournalNodes(spec))
                    .flatMap(List::stream)
                    .toList()),
            JOURNAL_HEAP,
            List.of(
                PodParts.port("internal", Ports.INTERNAL),
                PodParts.port("replication", Ports.REPLICATION)),
            PodParts.concat(
                List.of(PodParts.mount(PodParts.DATA_VOLUME, PodParts.DATA, false)),
                archive.mounts()),
            archive.volumes(),
            resources,
            settings);
    return Stream.concat(
        Stream.of(
            Networks.headless(
                names,
                part,
                Networks.port("internal", Ports.INTERNAL),
                Networks.port("replication", Ports.REPLICATION)),
            how.apply(
                Workloads.statefulSet(
                    names,
                    part,
                    replicas,
                    volume,
                    spec.deletionPolicy(),
                    archive.withAccount(process.template(names, spec)))),
            Networks.alsoFrom(
                operator,
                Ports.INTERNAL,
                Networks.policy(
                    names,
                    part,
                    Networks.from(names, clients(), Ports.INTERNAL),
                    Networks.from(names, journals(), Ports.REPLICATION),
                    Networks.fromAnywhere(Ports.OPS)))),
        Networks.budget(names, part, replicas, Math.max(1, (voters - 1) / 2)));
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

  private String members() {
    return names.pods(Component.JOURNAL, spec.journal().replicas()).stream()
        .map(pod -> {
          String host = names.podDns(Component.JOURNAL, pod);
          return pod + "=" + host + ":" + Ports.INTERNAL + "/" + host + ":" + Ports.REPLICATION;
        })
        .collect(Collectors.joining(","));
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
            StorageHeap.percent(wanted),
            List.of(PodParts.port("internal", Ports.INTERNAL)),
            PodParts.concat(
                List.of(PodParts.mount(PodParts.DATA_VOLUME, PodParts.DATA, false)),
                archive.mounts()),
            archive.volumes(),
            wanted.resources(),
            wanted.pods());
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
        Networks.budget(names, part, plan.replicas(), 1));
  }

  /** Records the nodes that the operator drains. */
  private static StatefulSet leaving(StatefulSet set, StoragePlan plan) {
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
            List.of("query"),
            List.of(
                "--listen=0.0.0.0:" + Ports.INTERNAL, "--advertise=$(POD_IP):" + Ports.INTERNAL),
            QUERY_HEAP,
            List.of(PodParts.port("internal", Ports.INTERNAL)),
            List.of(),
            List.of(),
            query.resources(),
            query.pods());
    return Stream.concat(
        Stream.of(
            Workloads.deployment(
                names, Component.QUERY, query.replicas(), process.template(names, spec)),
            Networks.policy(
                names,
                Component.QUERY,
                Networks.from(names, List.of(Component.GATEWAY), Ports.INTERNAL),
                Networks.fromAnywhere(Ports.OPS))),
        Networks.budget(names, Component.QUERY, query.replicas(), 1));
  }

  private Stream<HasMetadata> gateway() {
    var gateway = spec.gateway();
    List<ServicePort> ports = publicPorts(gateway);
    int[] open =
        IntStream.concat(ports.stream().mapToInt(ServicePort::getPort), IntStream.of(Ports.OPS))
            .toArray();
    var process =
        new PodProcess(
            Component.GATEWAY,
            List.of("gateway"),
            gatewayArguments(),
            GATEWAY_HEAP,
            ports.stream().map(port -> PodParts.port(port.getName(), port.getPort())).toList(),
            gatewayMounts(),
            gatewayVolumes(),
            gateway.resources(),
            gateway.pods());
    return Stream.concat(
        Stream.of(
            Networks.service(
                names,
                Component.GATEWAY,
                names.of(Component.GATEWAY),
                gateway.service(),
                ports.toArray(ServicePort[]::new)),
            Workloads.deployment(
                names,
                Component.GATEWAY,
                gateway.replicas(),
                IssuerFiles.mountedIn(process.template(names, spec), names, spec.authentication())),
            Networks.policy(names, Component.GATEWAY, Networks.fromAnywhere(open))),
        // An autoscaler may add Pods to a single one.
        Networks.budget(
            names, Component.GATEWAY, gateway.followsAutoscaler() ? 2 : gateway.replicas(), 1));
  }

  private static List<ServicePort> publicPorts(GatewaySpec gateway) {
    ServicePort port = Networks.port("http", Ports.PUBLIC);
    port.setNodePort(gateway.service().nodePort());
    return gateway.servesQdrant()
        ? List.of(
            port,
            Networks.port("qdrant-http", Ports.QDRANT_REST),
            Networks.port("qdrant-grpc", Ports.QDRANT_GRPC))
        : List.of(port);
  }

  private List<String> gatewayArguments() {
    var all = new ArrayList<String>();
    all.add("--host=0.0.0.0");
    all.add("--port=" + Ports.PUBLIC);
    all.add("--admin-key-file=" + KEY + "/key");
    if (spec.gateway().https().isPresent()) {
      all.add("--tls-cert=" + HTTPS + "/tls.crt");
      all.add("--tls-key=" + HTTPS + "/tls.key");
    }
    spec.gateway()
        .embeddings()
        .ifPresent(e -> {
          e.allowedUrls().forEach(url -> all.add("--embedding-url=" + url));
          // Also without keys: collections must not name other files of a gateway.
          all.add("--embedding-key-dir=" + EmbeddingKeys.DIRECTORY);
        });
    spec.gateway().localModels().forEach(model -> all.add("--model=" + model));
    if (Boolean.FALSE.equals(spec.gateway().console())) {
      all.add("--no-console");
    }
    if (spec.gateway().servesQdrant()) {
      all.add("--qdrant");
    }
    all.addAll(AuditArguments.ofGateways(spec));
    Optional.ofNullable(spec.erasureIntervalSeconds())
        .ifPresent(s -> all.add("--erasure-interval-s=" + s));
    return List.copyOf(all);
  }

  private List<VolumeMount> gatewayMounts() {
    var all = new ArrayList<VolumeMount>();
    all.add(PodParts.mount("key", KEY, true));
    if (spec.gateway().https().isPresent()) {
      all.add(PodParts.mount("https", HTTPS, true));
    }
    if (embeddingKeys().isPresent()) {
      all.add(PodParts.mount("embedding", EmbeddingKeys.DIRECTORY, true));
    }
    return List.copyOf(all);
  }

  private List<Volume> gatewayVolumes() {
    var all = new ArrayList<Volume>();
    all.add(PodParts.secret("key", spec.authentication().secret().orElse(names.bootstrapKey())));
    spec.gateway()
        .https()
        .map(t -> PodParts.secret("https", t.given().orElse(names.publicCertificate())))
        .ifPresent(all::add);
    // Optional for gateways: a request that needs a missing key is refused.
    embeddingKeys().map(s -> PodParts.optionalSecret("embedding", s)).ifPresent(all::add);
    return List.copyOf(all);
  }

  private Optional<String> embeddingKeys() {
    return spec.gateway().embeddings().flatMap(GatewayEmbeddingSpec::keys);
  }

  private List<String> controlArguments(ControlSpec control) {
    var all = new ArrayList<String>();
    all.add("--listen=0.0.0.0:" + Ports.INTERNAL);
    all.add("--advertise=$(POD_IP):" + Ports.INTERNAL);
    all.add("--replicas=" + control.shardReplicas());
    all.add("--grace-s=" + control.graceSeconds());
    Optional.ofNullable(control.repairs()).ifPresent(n -> all.add("--repairs=" + n));
    Optional.ofNullable(control.moves()).ifPresent(n -> all.add("--moves=" + n));
    Optional.ofNullable(control.splitRecords()).ifPresent(n -> all.add("--split-records=" + n));
    if (!control.spreads()) {
      all.add("--spread=off");
    }
    if (spec.journal().dataNodes() != null) {
      all.add("--data-pool=" + JournalPool.DATA.name());
    }
    return List.copyOf(all);
  }

  private Stream<HasMetadata> control() {
    var control = spec.control();
    // Also for Pods that are terminating.
    var policy = Networks.policy(names, Component.CONTROL, Networks.fromAnywhere(Ports.OPS));
    if (control.host() == ControlHost.OPERATOR) {
      return Stream.of(policy);
    }
    var process =
        new PodProcess(
            Component.CONTROL,
            List.of("control"),
            controlArguments(control),
            CONTROL_HEAP,
            List.of(PodParts.port("internal", Ports.INTERNAL)),
            List.of(),
            List.of(),
            control.resources(),
            control.pods());
    return Stream.concat(
        Stream.of(
            Workloads.deployment(
                names, Component.CONTROL, control.replicas(), process.template(names, spec)),
            policy),
        Networks.budget(names, Component.CONTROL, control.replicas(), 1));
  }
}
