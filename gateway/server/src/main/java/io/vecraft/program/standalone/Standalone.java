package io.vecraft.program.standalone;

import io.vecraft.common.CloseStack;
import io.vecraft.common.Idleness;
import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.Admission;
import io.vecraft.control.LocalSplits;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.SamplingClock;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.read.QueryCoordinator;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.GatewayServer;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.assembly.DataDirectory;
import io.vecraft.program.assembly.EngineConfigs;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.assembly.GatewayAssembly;
import io.vecraft.program.assembly.HealthFacts;
import io.vecraft.program.assembly.ProcessMetrics;
import io.vecraft.program.assembly.Telemetry;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.node.ReplicaComparison;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.budget.ProcessResources;
import io.vecraft.storage.node.budget.Sharers;
import io.vecraft.storage.node.config.CheckpointArchiving;
import io.vecraft.storage.node.config.StorageConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A whole Vecraft in one process: journal, metadata store, storage nodes, query processor and
 * gateway, with the code and the files on disk that separate processes use; only the calls between
 * them are in-process.
 *
 * <p>Below the data directory: {@code journal/} (segments, identity, the clock's bound), {@code
 * meta.db} (a projection, made again when lost), {@code nodes/NAME/} (checkpoints of each storage
 * node), {@code admin.key} (where keys are required).
 *
 * <p>Parts start in the order of the arrows between them and end in the opposite order; a start
 * that fails half-way closes what it had opened.
 */
public final class Standalone implements AutoCloseable {
  /** How often replicas of a shard are compared, which reads all of their records. */
  private static final Duration COMPARISON_INTERVAL = Duration.ofMinutes(10);

  private final CloseStack opened;
  private final GatewayServer gateway;
  private final List<StorageNode> nodes;
  private final GatewayAssembly assembly;
  private final Optional<Warming> warming;

  private Standalone(
      CloseStack opened,
      GatewayServer gateway,
      List<StorageNode> nodes,
      GatewayAssembly assembly,
      Optional<Warming> warming) {
    this.warming = warming;
    this.opened = opened;
    this.assembly = assembly;
    this.gateway = gateway;
    this.nodes = nodes;
  }

  /**
   * Starts it; returns once the port is open. Reads wait until what was acknowledged before the
   * start is replayed.
   *
   * @throws VecraftException {@code data_damaged} when the journal is damaged and the loss is not
   *     accepted, {@code unavailable} when another process uses the directory
   */
  public static Standalone start(StandaloneConfig config) {
    return start(config, /* traced= */ true);
  }

  /**
   * Starts a server like {@link #start(StandaloneConfig)}.
   *
   * @param traced false keeps the server from sending spans, even if the environment names a
   *     collector
   */
  public static Standalone start(StandaloneConfig config, boolean traced) {
    var opened = new CloseStack();
    try {
      return assemble(config, traced, opened);
    } catch (RuntimeException | Error e) {
      opened.close();
      throw e;
    }
  }

  private static Standalone assemble(StandaloneConfig config, boolean traced, CloseStack opened) {
    CompletableFuture<Void> preloaded = GatewayServer.preload();
    ServedJournal served =
        config
            .past()
            .<ServedJournal>map(past -> PastJournal.open(past, config, opened))
            .orElseGet(() -> LiveJournal.open(config, opened));
    JournalApi journal = served.journal();
    SamplingClock clock = served.clock();
    // The clock of a new database shows 0, which would stand for a cluster of processes.
    long startStamp = Math.max(1, clock.latest());
    var resources =
        new ProcessResources(
            (int) config.limit(EngineLimit.MEMORY_PERCENT),
            new ProcessResources.Disk(config.dataDirectory(), /* reserve= */ false));
    List<StorageNode> nodes = new CopyOnWriteArrayList<>();
    var metrics = new Metrics();
    Idleness idleness = Idleness.ofSingleServer();
    CheckpointArchiving archiving = served.archiving(nodes, metrics);
    for (int n = 1; n <= config.replicas(); n++) {
      String name = DataDirectory.NODE + n;
      StorageConfig storage =
          StorageConfig.of(
                  name,
                  DataDirectory.createFolder(served.nodesDirectory().resolve(name)),
                  served.partitions(),
                  Standalone::endProcess)
              .withCompaction(config.cleanup().compaction())
              .withReadMax(Duration.ofMillis(config.gateway().limits().get(Limit.TIMEOUT_MS)))
              .withPeers(() -> nodes)
              .withArchived(served::whole)
              .withArchiving(archiving)
              .withCheckpointInterval(config.checkpointInterval())
              .withLimits(
                  (int) config.limit(EngineLimit.UNLINKED_VECTORS),
                  (int) config.limit(EngineLimit.PINS),
                  Duration.ofSeconds(config.limit(EngineLimit.DEDUP_WINDOW_S)))
              .withResources(resources)
              .withSharers(() -> Sharers.inOneProcess(config.replicas()))
              .withIdleness(idleness)
              .withGate(config.gates().apply(name));
      nodes.add(opened.add(StorageNode.prepare(storage, journal, clock)));
    }
    if (config.replicas() > 1) {
      opened.add(new ReplicaComparison(nodes, COMPARISON_INTERVAL)).start();
    }

    ProcessMetrics.singleNode(metrics, journal, clock, nodes, resources);
    ProcessMetrics.limits(metrics, config.engineLimits(), config.journalBytesMax());
    served.beforeServing(nodes, metrics);
    var cluster = new ClusterAccess(journal, clock, served.catalogs(), () -> nodes, startStamp);
    cluster.supersededIf(served::isSuperseded);
    var query =
        opened.add(new QueryCoordinator(EngineConfigs.query(config.engineLimits()), cluster));
    StatusResponse status = journal.status();
    var assembly =
        new GatewayAssembly(
            cluster,
            new GatewayAssembly.Identity(
                status.getClusterId(), status.getIncarnation(), served.ancestors()),
            query,
            RequestIdGuard.with(journal),
            NodeLevels.ONE_PROCESS,
            served.archive(),
            () -> nodes,
            readiness(journal),
            HealthFacts.ofSingleServer(journal, served.catalogs(), nodes),
            served.store(),
            served.places(nodes),
            idleness,
            Admission.ofProcess(),
            Optional.empty());
    preloaded.join();
    var telemetry =
        opened.add(traced ? Telemetry.ofEnvironment("standalone", "standalone") : Telemetry.NONE);
    opened.add(config.gateway().models());
    GatewayConfig settings = gatewayConfig(config);
    GatewayServer gateway = opened.add(assembly.start(settings, metrics, telemetry.tracing()));
    served.serving(nodes);
    if (config.past().isEmpty()) {
      nodes.forEach(StorageNode::checkpointAtClose);
      opened.add(assembly.startExpiry(metrics));
      opened.add(assembly.startErasures(settings.limits(), metrics));
      opened.add(assembly.startFiller(settings, metrics));
      opened.add(
          LocalSplits.start(
              journal,
              served.catalogs(),
              nodes,
              config.limit(EngineLimit.SPLIT_RECORDS),
              idleness));
    }
    Optional<Warming> warming = Optional.empty();
    if (config.warmUp().isPositive()) {
      var apart = new ClusterAccess(journal, clock, served.catalogs(), () -> nodes, startStamp);
      warming =
          Optional.of(
              new Warming(
                  config.warmUp(),
                  nodes.getFirst(),
                  served.catalogs(),
                  idleness,
                  gateway::wasBusy,
                  () -> new WarmingGateway(assembly, apart)));
      opened.add(warming.get()).start();
    }
    return new Standalone(opened, gateway, nodes, assembly, warming);
  }

  /** Adds what follows from the data directory and the engine to the settings of the gateway. */
  private static GatewayConfig gatewayConfig(StandaloneConfig config) {
    GatewayConfig given = config.gateway();
    Path keyFile = config.dataDirectory().resolve("admin.key");
    if (given.requireKeys()) {
      AdminKey.createIfAbsent(keyFile);
    }
    // An earlier start may have made the key: clients that send it still work without keys.
    boolean hasKey = given.requireKeys() || Files.exists(keyFile);
    long passageBytes =
        Math.min(given.limits().get(Limit.PASSAGE_BYTES), config.limit(EngineLimit.APPEND_BYTES));
    return given.toBuilder()
        .adminKey(hasKey ? Optional.of(keyFile) : Optional.empty())
        .limits(given.limits().with(Limit.PASSAGE_BYTES, passageBytes))
        .audit(config.past().isPresent() ? AuditSettings.READ_ONLY : given.audit())
        .build();
  }

  private static List<Health.Check> readiness(JournalApi journal) {
    return List.of(
        new Health.Check(
            "journal",
            () ->
                journal.status().getPartitionsList().stream()
                    .filter(p -> p.getDamageCount() > 0)
                    .map(p -> "partition " + p.getPartition() + ": " + p.getDamage(0))
                    .findFirst()));
  }

  private static void endProcess(Throwable cause) {
    Threads.halt("a storage node has failed", cause);
  }

  /** The port it listens on. */
  public int port() {
    return gateway.port();
  }

  /** The ports of Qdrant's API; none if it is not served. */
  public List<Integer> qdrantPorts() {
    return gateway.furtherPorts();
  }

  /** The moment that the server is at: for one of the past, the moment that it shows. */
  public Instant now() {
    return Stamp.instant(assembly.cluster().clock().latest());
  }

  /** Whether it has had no work for a while, and rests. */
  public boolean isIdle() {
    return assembly.idleness().isIdle();
  }

  /** The storage nodes, for tests and measurements that look at replicas. */
  public List<StorageNode> nodes() {
    return List.copyOf(nodes);
  }

  /**
   * Waits for the first round of warming, which begins when a collection has vectors or texts.
   *
   * @return the number of its searches; 0 at once without warming
   */
  public int awaitWarm() throws InterruptedException {
    if (warming.isPresent()) {
      warming.get().awaitFirstRound();
    }
    return warmingSearches();
  }

  /** How many searches of warming were answered so far. */
  public int warmingSearches() {
    return warming.map(Warming::searches).orElse(0);
  }

  /** Whether the first round of warming is still to come, or in progress. */
  public boolean isCold() {
    return warming.filter(found -> !found.hadFirstRound()).isPresent();
  }

  /** The definitions of its collections. */
  public List<CollectionDefinition> collections() {
    return assembly.cluster().catalogs().current().collections().stream()
        .map(CollectionState::getDefinition)
        .toList();
  }

  /** What its gateway is built from, for tests. */
  GatewayAssembly assembly() {
    return assembly;
  }

  /** Stops taking requests, lets those in flight end, makes everything durable. Idempotent. */
  @Override
  public void close() {
    opened.close();
  }
}
