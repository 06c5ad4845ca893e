package io.vecraft.program.role;

import io.grpc.BindableService;
import io.vecraft.common.CloseStack;
import io.vecraft.common.Release;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.common.rpc.InternalTls;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.control.ControllerContext;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.catalog.store.EtcdMetaStore;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.client.Attempts;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.program.assembly.Telemetry;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.NodeRegistration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the processes of all roles have: the metadata store, channels to the others, the internal
 * port, health and metrics, and the registration.
 *
 * <p>Closing it first runs what must precede that, then makes it not ready and withdraws its
 * registration, so that no process finds it any more; then its parts end, each letting what it has
 * begun come to an end; health and metrics are told until the last.
 */
final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** How long a registration outlives its process. */
  private static final Duration LEASE = Duration.ofSeconds(10);

  private final String role;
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
  private volatile boolean closing;
  private volatile Optional<Health> health = Optional.empty();

  /** A node that uses this store instead of the one in its settings, and closes it. */
  Node(String role, NodeSettings settings, MetaStore meta) {
    this.role = role;
    this.settings = settings;
    this.tracing = parts.add(Telemetry.ofEnvironment(role, settings.name())).tracing();
    this.time = settings.time();
    metrics.gauge(
        "vecraft_machine_time_seconds",
        "The machine's clock as this process takes it, since the epoch",
        () -> time.millis() / 1e3);
    this.meta = parts.add(meta);
    this.registry = new ClusterRegistry(meta);
    this.tls = settings.tls().map(files -> parts.add(InternalTls.load(files)));
    this.channels = parts.add(new InternalChannels(tls, tracing));
  }

  /** What a process of the role needs. */
  static Node open(String role, NodeSettings settings) {
    return new Node(role, settings, EtcdMetaStore.open(settings.etcd()));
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

  /** Opens the internal port. */
  InternalServer serve(List<BindableService> services) {
    return add(
        InternalServer.start(
            settings.listen(), tls, settings.plaintext(), tracing, InternalCallers::of, services));
  }

  /** Serves health and metrics, where that is wanted. A further call replaces only the checks. */
  void serveOps(List<Health.Check> readiness, OpsServer.Page... pages) {
    var all = new ArrayList<>(readiness);
    all.add(staying());
    boolean isFirst = health.isEmpty();
    health = Optional.of(new Health(all));
    settings
        .ops()
        .filter(_ -> isFirst)
        .ifPresent(listen -> {
          OpsServer server =
              ops.add(OpsServer.start(listen, () -> health.orElseThrow(), metrics, List.of(pages)));
          LOG.info("health and metrics at {}", listen.withPort(server.port()));
        });
  }

  /** A process that is to end takes nothing new. */
  Health.Check staying() {
    return new Health.Check(
        "process", () -> closing ? Optional.of("the process is ending") : Optional.empty());
  }

  /** Tells the others of this process until the node is closed. */
  void register(HostAndPort address) {
    register(address, NodeRegistration.newBuilder());
  }

  /**
   * The same, with what else there is to tell.
   *
   * @return takes the registration back earlier, when closed; idempotent
   */
  AutoCloseable register(HostAndPort address, NodeRegistration.Builder more) {
    NodeRegistration fixed =
        more.setRole(role)
            .setName(settings.name())
            .setAddress(address.toString())
            .setVersion(Release.VERSION)
            .setFeatureLevel(FeatureLevels.SUPPORTED)
            .setStartedMs(startedMillis)
            .build();
    return add(
        registry.register(
            () -> fixed.toBuilder().setZone(settings.zone().get()).build(), LEASE, time));
  }

  /** The cluster's record; waits until a journal node has made it. */
  ClusterRecord awaitCluster() {
    return Attempts.cluster(registry);
  }

  /** What control needs of it. */
  ControllerContext surroundings() {
    return new ControllerContext(settings.name(), meta, channels, time, Optional.empty());
  }

  @Override
  public void close() {
    leaving.close();
    closing = true;
    parts.close();
    ops.close();
  }
}
