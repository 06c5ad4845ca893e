package io.vecraft.storage.node;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.HeldDirectory;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.OpenCheckpoint;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.CatalogFollower;
import io.vecraft.storage.node.feed.Linkers;
import io.vecraft.storage.node.feed.OutcomeResolver;
import io.vecraft.storage.node.feed.Replays;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.feed.VersionsAnywhere;
import io.vecraft.storage.node.fetch.JournalRetention;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.job.AutomaticLayouts;
import io.vecraft.storage.node.job.NodeParts;
import io.vecraft.storage.node.job.Upkeep;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.CheckpointFiles;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.node.supervisor.Job;
import io.vecraft.storage.node.supervisor.RestoredShards;
import io.vecraft.storage.node.supervisor.Supervisor;
import io.vecraft.storage.read.EachReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.read.StorageNodeView;
import io.vecraft.storage.shard.read.TenantSpread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A storage node: a replica of every shard that the SYSTEM log places on it, fed from the journal.
 * This class starts and stops the parts and answers for them. The {@link Supervisor} owns the
 * replicas, and {@link Upkeep} maintains them. Safe for concurrent use.
 */
public final class StorageNode implements StorageNodeView, CheckpointSource, AutoCloseable {
  private static final Duration FIRST_ANSWERS = Duration.ofSeconds(1);
  private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(1);
  private static final long EARLY_REPLAY_MS = 50;

  private final StorageConfig config;
  private final HeldDirectory directory;
  private final OutcomeResolver resolver;
  private final CatalogFollower follower;
  private final ReplicaRegistry registry;
  private final Linkers linkers;
  private final Replays replays;
  private final JournalRetention retention;
  private final Supervisor supervisor;
  private final Upkeep upkeep;
  private final BackgroundLoop measuring;

  /** Runs {@link #begin} after the first answers. */
  private final BackgroundLoop beginning;

  private boolean hasAppliedEarly; // of that loop

  private volatile boolean checkpointsAtClose;
  private volatile OptionalInt percentFull = OptionalInt.empty();

  /** Bytes that the next checkpoints will write, roughly. */
  private volatile long unsaved;

  private StorageNode(StorageConfig config, JournalApi journal, StampClock clock) {
    var opener = new ShardOpener(config, journal, journal.status());
    this.config = config;
    this.directory = HeldDirectory.open(config.directory());
    this.follower = new CatalogFollower(journal, config.partitions(), this::changed);
    this.registry =
        new ReplicaRegistry(config.name(), follower::catalog, Catalog.empty(config.partitions()));
    this.resolver =
        new OutcomeResolver(
            journal,
            clock,
            new VersionsAnywhere(registry::newest, registry::find, config.others()));
    this.linkers =
        new Linkers(
            config.linkers(),
            registry::all,
            registry.bulkTurns(),
            config.idleness(),
            config.onFailure());
    this.replays = new Replays(config, journal, clock, resolver, linkers);

    this.supervisor =
        new Supervisor(config, directory, registry, opener, replays, this::checkpointSoon);
    this.retention =
        new JournalRetention(
            registry, replays::undecidedOffsets, () -> !supervisor.restored().unopened().isEmpty());
    var parts = new NodeParts(config, directory, registry, supervisor, opener, retention, linkers);
    this.upkeep = new Upkeep(parts);
    this.measuring = parts.pacedLoop("measure", MEASURE_INTERVAL, this::measure);
    this.beginning = parts.loop("begin", FIRST_ANSWERS, this::beginStep);
  }

  /** {@link #prepare} and {@link #begin}. */
  public static StorageNode open(StorageConfig config, JournalApi journal, StampClock clock) {
    StorageNode node = prepare(config, journal, clock);
    node.begin();
    return node;
  }

  /**
   * Opens the directory and maps the checkpoints in it. Readers exist when it returns: they answer
   * from the checkpoints, or wait and replay what is missing on their own threads. Nothing runs in
   * the background before {@link #begin}, so that a process that still has other parts to start has
   * its cores for them.
   */
  public static StorageNode prepare(StorageConfig config, JournalApi journal, StampClock clock) {
    StorageNode node = new StorageNode(config, journal, clock);
    try {
      node.follower.start();
      node.supervisor.load();
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
    return node;
  }

  private void changed(Catalog catalog) {
    supervisor.announce(catalog);
  }

  private void checkpointSoon(ShardId shard) {
    upkeep.checkpoints().soon(shard);
  }

  /** Starts to replay, to put vectors into the graph and to write checkpoints. Called once. */
  public void begin() {
    supervisor.start();
    linkers.start();
    upkeep.start();
    measuring.startOnPlatform();
  }

  /**
   * {@link #begin}, after a moment if there are checkpoints to answer from and much to replay: the
   * first clients after a restart need the cores more, as the code that answers them is not
   * compiled yet.
   */
  public void beginAfterFirstAnswers() {
    if (registry.all().stream().allMatch(replica -> replica.files().last().isEmpty())) {
      begin();
      return;
    }
    beginning.wake();
    beginning.startOnPlatform();
  }

  /** Reads and verifies the files of all replicas. An interrupt ends it. */
  public void verifyIndexes() {
    ShardReplica.preload(registry.serving(), config.resources().get());
  }

  /** The first step applies a short log at once, and the second begins. */
  private void beginStep() {
    if (hasAppliedEarly) {
      beginning.stop();
      try {
        begin();
      } catch (RuntimeException | Error e) {
        config.onFailure().accept(e);
      }
      return;
    }
    hasAppliedEarly = true;
    Deadline soon = Deadline.afterMillis(EARLY_REPLAY_MS);
    replays.all().forEach(group -> group.replay().applySome(soon));
  }

  /**
   * No replica is {@linkplain ShardReader#isCurrent current} before it has reached the stamp.
   *
   * @param stamp not below what was acknowledged before the start; {@link Long#MAX_VALUE} until
   *     that is known
   */
  public void catchUpTo(long stamp) {
    registry.catchUpTo(stamp);
  }

  /** Keeps the replicas of these shards from being current, until the next call. */
  public void holdBack(Set<ShardId> shards) {
    registry.holdBack(shards);
  }

  /** Has {@link #close} write checkpoints, as far as that takes only a few seconds. */
  public void checkpointAtClose() {
    checkpointsAtClose = true;
  }

  /** A replica differs from the others of its shard: it is rebuilt from the journal. */
  void diverged(ShardId shard, String how) {
    supervisor.diverged(shard, how);
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public List<ResourceUse> resources() {
    return config.resources().get().stream().map(use -> use.withDiskPromised(unsaved)).toList();
  }

  @Override
  public Optional<ShardReader> reader(ShardId shard) {
    return registry.serving(shard).map(r -> r);
  }

  @Override
  public boolean isInProcess() {
    return true;
  }

  @Override
  public List<ShardReader> readers() {
    return List.copyOf(registry.serving());
  }

  /** All replicas, including those that do not serve yet. */
  public List<ShardReader> replicas() {
    return List.copyOf(registry.all());
  }

  /** The figures of the replicas that serve. */
  public List<ShardStats> stats() {
    return EachReplica.read(this::readers, ShardReader::stats);
  }

  /** The figures of its replicas, each with the name of its collection, unless that was dropped. */
  public List<Map.Entry<String, ShardStats>> statsByCollection() {
    Catalog catalog = registry.newest();
    return EachReplica.read(
            this::replicas,
            replica ->
                catalog
                    .collection(replica.shard().collectionId())
                    .map(one -> Map.entry(one.getDefinition().getName(), replica.stats())))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  /** The size of the journal records that it has received for its replays. */
  public long pulledBytes() {
    return replays.pulledBytes();
  }

  /** The memory that the replicas need by formula, and what the node has for them. */
  public MemoryBudget memoryBudget() {
    return upkeep.layouts().budget();
  }

  /** How the records of a replica are spread over its tenants. */
  public TenantSpread tenantSpread(ShardId shard) {
    return registry.find(shard).map(ShardReplica::tenantSpread).orElse(TenantSpread.UNKNOWN);
  }

  /** See {@link ShardReplica#passages}. */
  public long passages(ShardId shard) {
    return registry.find(shard).map(ShardReplica::passages).orElse(0L);
  }

  public RestoredShards restored() {
    return supervisor.restored();
  }

  /** What the replicas take and what the node has for them. */
  public NodeSizes sizes() {
    return NodeSizes.of(registry.all(), config.resources().get());
  }

  @Override
  public OptionalInt percentFull() {
    return percentFull;
  }

  private void measure() {
    unsaved = registry.all().stream().mapToLong(r -> r.measure(r.files()::behind).orElse(0L)).sum();
    Catalog catalog = registry.newest();
    percentFull =
        OptionalInt.of(
            sizes()
                .percentFull(
                    shard -> stays(catalog, shard),
                    restored().expectedBytes(config.others().get().size() + 1)));
  }

  /** A replica that moves counts on one of its two nodes, and records that are split count once. */
  private boolean stays(Catalog catalog, ShardId shard) {
    return catalog
        .collection(shard.collectionId())
        .map(c -> c.getPlacements(shard.shard()))
        .map(this::stays)
        .orElse(true);
  }

  private boolean stays(ShardPlacement shard) {
    return !ShardSplits.isRetired(shard)
        && !ShardSplits.isBuilding(shard)
        && ReplicaMap.find(shard, config.name())
            .map(replica -> replica.getStage() == ReplicaStage.SERVING)
            .orElse(true);
  }

  AutomaticLayouts layouts() {
    return upkeep.layouts();
  }

  ReplicaRegistry registry() {
    return registry;
  }

  Supervisor supervisor() {
    return supervisor;
  }

  List<ReplicaGroup> groups() {
    return replays.all();
  }

  /** The number of replays: one for each DATA partition, and the dedicated ones. */
  int replays() {
    return replays.all().size();
  }

  @Override
  public Catalog catalog() {
    return follower.catalog();
  }

  @Override
  public void awaitCatalog(long stamp, Deadline deadline) {
    follower.await(stamp, deadline);
  }

  @Override
  public void decide(long transactionStamp, Deadline deadline) {
    // All partitions, including those that are replayed here: a replay has to meet the transaction.
    Set<Integer> known = Set.copyOf(follower.catalog().partitions().all());
    resolver.close(known, transactionStamp, deadline);
    replays.decide(transactionStamp, deadline);
  }

  @Override
  public Optional<Manifest> copyCheckpoint(ShardId shard, ShardDirectory into) throws IOException {
    return lend(shard, files -> files.copyTo(into));
  }

  @Override
  public Optional<Manifest> lastCheckpoint(ShardId shard) {
    return lendable(shard).flatMap(replica -> replica.files().last());
  }

  /**
   * Opens the last checkpoint of a replica for reading; empty if none exists.
   *
   * @param withoutReplay whether the reader needs none of the journal that follows the checkpoint
   */
  public Optional<OpenCheckpoint> openCheckpoint(ShardId shard, boolean withoutReplay)
      throws IOException {
    Optional<OpenCheckpoint> open = lend(shard, CheckpointFiles::open);
    if (!withoutReplay) {
      open.ifPresent(checkpoint -> checkpoint.onClose(retention.lend(checkpoint.manifest())));
    }
    return open;
  }

  private interface Reading<T> {
    Optional<T> read(CheckpointFiles files) throws IOException;
  }

  private <T> Optional<T> lend(ShardId shard, Reading<T> reading) throws IOException {
    Optional<Job> loan = lendable(shard).flatMap(_ -> supervisor.begin(shard, JobKind.LOAN));
    if (loan.isEmpty()) {
      return Optional.empty();
    }
    try (Job job = loan.get()) {
      return reading.read(job.replica().files());
    }
  }

  /** The replica whose checkpoint another node may copy. */
  private Optional<ShardReplica> lendable(ShardId shard) {
    Optional<ShardReplica> whole =
        registry.find(shard).filter(replica -> replica.damage().isEmpty());
    // Children cannot be built from a checkpoint that is older than their split.
    if (whole.filter(r -> r.files().stamp() < registry.splitBegun(shard)).isPresent()) {
      upkeep.checkpoints().write(shard);
    }
    return whole;
  }

  /**
   * The first offset of a partition that any shard of this node may need again, were its last
   * checkpoint lost; 1 if one of them has to replay the whole log.
   */
  public long neededOffset(int partition) {
    return retention.neededOffset(partition);
  }

  /** Writes checkpoints of all shards that have changed and returns when they are durable. */
  public void checkpoint() {
    upkeep.checkpoints().writeAll();
  }

  /**
   * Removes versions that no read may need from every shard where they are many, and returns the
   * number of these shards.
   */
  public int compact() {
    return upkeep.compactor().compactAll();
  }

  @Override
  public List<ErasureFinding> inspect(List<PendingErasure> erasures, Deadline deadline) {
    return upkeep.erased().of(erasures);
  }

  @Override
  public void compact(long collectionId) {
    upkeep.compactor().request(collectionId);
  }

  /** Reads all files of all checkpoints and compares them with their checksums. */
  public void scrub() {
    upkeep.checkpoints().scrub();
  }

  @Override
  public void close() {
    beginning.close();
    supervisor.beginClosing();
    measuring.close();
    upkeep.close();
    linkers.close();
    if (checkpointsAtClose) {
      checkpointsAtClose = false;
      upkeep.checkpoints().writeLast(replays.all());
    }
    follower.close();
    supervisor.close();
    directory.close();
  }
}
