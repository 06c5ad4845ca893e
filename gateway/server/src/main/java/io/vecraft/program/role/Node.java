package io.vecraft.program.role;

import io.grpc.BindableService;
import io.vecraft.common.CloseStack;
import io.vecraft.common.Release;
import io.vecraft.common.Stalls;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.common.rpc.InternalTls;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.common.tls.ProcessRole;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.metrics.LoadMetrics;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.catalog.store.EtcdMetaStore;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.NodeLease;
import io.vecraft.journal.client.Attempts;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.program.assembly.Telemetry;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.NodeRegistration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process of a cluster, with any set of {@link Roles}. They share the metadata store, channels to
 * the others, the internal port, health and metrics, the memory for requests, and a {@link
 * ClusterClient}.
 *
 * <p>Closing it first runs what must precede that, and makes it not ready. Then the roles end in
 * the opposite order to their start: each withdraws its registration, so that no process finds it
 * any more, and lets what it has begun come to an end. Health and metrics are told until the last.
 */
public final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** How long a registration outlives its process. */
  private static final Duration LEASE = Duration.ofSeconds(10);

  private final Roles roles;
  private final NodeSettings settings;
  private final Tracing tracing;
  private final CloseStack ops = new CloseStack();
  private final CloseStack parts = new CloseStack();
  private final CloseStack leaving = new CloseStack();
  private final MetaStore meta;
  private final ClusterRegistry registry;
  private final Optional<InternalTls> tls;
  private final InternalChannels channels;
  private final Metrics metrics = new Metrics();
  private final MachineTime time;
  private final long startedMillis = System.currentTimeMillis();
  private final Map<String, Supplier<String>> pages = new ConcurrentHashMap<>();
  private final Readiness readiness;
  private final Admission admission;
  private final ClusterClient cluster;
  private volatile Optional<NodeLease> lastLease = Optional.empty();

  // Of the thread that starts the roles.
  private Optional<InternalServer> server = Optional.empty();
  private Optional<GatewayServer> gateway = Optional.empty();
  private boolean servesOps;

  /** A node whose roles have not started. It uses this store, and closes it. */
  Node(Roles roles, NodeSettings settings, MetaStore meta) {
    this.roles = roles;
    this.settings = settings;
    this.tracing =
        parts
            .add(
                Telemetry.ofEnvironment(
                    roles.areSeveral() ? "serve" : roles.all().getFirst().text(), settings.name()))
            .tracing();
    this.time = settings.time();
    metrics.gauge(
        "vecraft_machine_time_seconds",
        "The machine's clock as this process takes it, since the epoch",
        () -> time.millis() / 1e3);
    this.meta = parts.add(meta);
    this.registry = new ClusterRegistry(meta);
    this.tls = settings.tls().map(files -> parts.add(InternalTls.load(files)));
    this.channels = parts.add(new InternalChannels(tls, tracing));
    this.readiness = new Readiness(roles.all());
    this.admission =
        sharesHeapWithJournal() ? SharedLimits.ofProcess().admission() : Admission.ofProcess();
    this.cluster = new ClusterClient(this, roles.storage().map(StorageRole.Settings::name));
  }

  /** Starts a process; returns once its last role has started. */
  public static Node start(NodeSettings settings, Roles roles) {
    return start(settings, roles, () -> EtcdMetaStore.open(settings.etcd()));
  }

  static Node start(NodeSettings settings, Roles roles, Supplier<MetaStore> stores) {
    Supplier<Node> opener =
        () -> {
          var node = new Node(roles, settings, stores.get());
          // A probe would otherwise end a process whose first role waits for the others.
          return roles.areSeveral() ? node.assembled(Node::serveOps) : node;
        };
    return roles
        .journal()
        .map(journal -> JournalRole.start(opener, journal))
        .orElseGet(opener)
        .assembled(Node::startOtherRoles);
  }

  /** Runs a step of the start, and closes the node if that fails. */
  Node assembled(Consumer<Node> step) {
    try {
      step.accept(this);
      return this;
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  private void startOtherRoles() {
    roles.control().ifPresent(control -> ControlRole.start(this, control));
    roles.storage().ifPresent(storage -> StorageRole.start(this, storage));
    Optional<QueryProcessor> query = roles.query().map(limits -> QueryRole.start(this, limits));
    gateway = roles.gateway().map(config -> GatewayRole.start(this, config, query));
    // A gateway registers them itself.
    if (gateway.isEmpty() && (roles.storage().isPresent() || query.isPresent())) {
      LoadMetrics.register(metrics, admission);
    }
    List<String> withData =
        Stream.concat(
                roles.journal().map(_ -> settings.name()).stream(),
                roles.storage().map(StorageRole.Settings::name).stream())
            .toList();
    if (!withData.isEmpty()) {
      beforeLeaving(PlannedAbsence.end(registry, withData));
    }
  }

  /** Its gateway, if it has that role. */
  public Optional<GatewayServer> gateway() {
    return gateway;
  }

  /** Where the others find its internal services. */
  public HostAndPort address() {
    return settings.advertise(server().port());
  }

  Roles roles() {
    return roles;
  }

  boolean sharesHeapWithJournal() {
    return roles.journal().isPresent() && roles.areSeveral();
  }

  ClusterClient cluster() {
    return cluster;
  }

  Admission admission() {
    return admission;
  }

  NodeSettings settings() {
    return settings;
  }

  MetaStore meta() {
    return meta;
  }

  ClusterRegistry registry() {
    return registry;
  }

  InternalChannels channels() {
    return channels;
  }

  Metrics metrics() {
    return metrics;
  }

  Tracing tracing() {
    return tracing;
  }

  /** The clock of the machine. */
  MachineTime time() {
    return time;
  }

  /** A part that is closed with the node, before what was opened earlier. */
  <T extends AutoCloseable> T add(T part) {
    return parts.add(part);
  }

  /** Runs first when the node is closed, while it is still registered and ready. */
  void beforeLeaving(AutoCloseable action) {
    leaving.add(action);
  }

  /** The internal port, which is opened by the first call. */
  InternalServer server() {
    return server.orElseGet(() -> open(List.of()));
  }

  private InternalServer open(List<BindableService> services) {
    InternalServer opened =
        add(
            InternalServer.start(
                settings.listen(),
                tls,
                settings.plaintext(),
                tracing,
                InternalCallers::of,
                services));
    opened.expect(InternalCallers.services());
    server = Optional.of(opened);
    channels.keepInProcess(address(), opened);
    return opened;
  }

  /**
   * Serves until the parts that were added before are closed.
   *
   * @param inFlight counts the calls that must end before that
   */
  void serve(List<BindableService> services, IntSupplier inFlight) {
    if (server.isEmpty()) {
      open(services);
      return;
    }
    InternalServer shared = server.get();
    services.forEach(shared::add);
    add(() -> shared.withdraw(services, inFlight));
  }

  /** Sets the checks of a role, and serves health and metrics where that is wanted. */
  void report(ProcessRole role, List<Health.Check> checks, Health.Check... ofDamage) {
    readiness.set(role, checks, List.of(ofDamage));
    serveOps();
  }

  /** Adds a check that only {@code /readyz?role=} answers for, and not the process. */
  void reportOnRequest(ProcessRole role, Health.Check check) {
    readiness.setOnRequest(role, check);
  }

  /** Serves JSON beside health and metrics. */
  void servePage(String path, Supplier<String> json) {
    pages.put(path, json);
  }

  private void serveOps() {
    if (!servesOps && settings.ops().isPresent()) {
      servesOps = true;
      HostAndPort listen = settings.ops().get();
      OpsServer opened = ops.add(OpsServer.start(listen, readiness, metrics, pages));
      LOG.info("health and metrics at {}", listen.withPort(opened.port()));
    }
  }

  /** Tells the others of a role of this process until the node is closed. */
  void register(ProcessRole role, HostAndPort address) {
    register(role, address, NodeRegistration.newBuilder());
  }

  /**
   * The same, with what else there is to tell, such as another name than that of the process.
   *
   * @return takes the registration back earlier, when closed; idempotent
   */
  AutoCloseable register(ProcessRole role, HostAndPort address, NodeRegistration.Builder more) {
    NodeRegistration fixed =
        more.setRole(role.text())
            .setName(more.getName().isEmpty() ? settings.name() : more.getName())
            .setAddress(address.toString())
            .setVersion(Release.VERSION)
            .setFeatureLevel(FeatureLevels.SUPPORTED)
            .setStartedMs(startedMillis)
            .build();
    // A journal node reports the stalls of its process itself.
    LongSupplier stallMs =
        role == ProcessRole.STORAGE && roles.journal().isEmpty()
            ? add(Stalls.start())::usualMillis
            : () -> 0;
    NodeLease lease =
        registry.register(
            () ->
                fixed.toBuilder()
                    .setZone(settings.zone().get())
                    .setStallMs(stallMs.getAsLong())
                    .build(),
            LEASE,
            time);
    lastLease = Optional.of(lease);
    return add(lease);
  }

  /** Why the metadata store has refused the last write of this process's registration. */
  Optional<String> refusal() {
    return lastLease.flatMap(NodeLease::refusal);
  }

  /** The cluster's record; waits until a journal node has made it. */
  ClusterRecord awaitCluster() {
    return Attempts.cluster(registry);
  }

  /** Leaves the cluster, lets calls end, and makes everything durable. Idempotent. */
  @Override
  public void close() {
    leaving.close();
    readiness.end();
    parts.close();
    ops.close();
  }
}
