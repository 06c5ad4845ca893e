package io.vecraft.storage.node;

import io.vecraft.common.Deadline;
import io.vecraft.common.HeldDirectory;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.OpenCheckpoint;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.read.EachReplica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.read.StorageNodeView;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.shard.read.TenantSpread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A storage node: a replica of every shard that the SYSTEM log places on it, fed from the journal.
 * This class starts and stops the parts and answers for them:
 *
 * <ul>
 *   <li>{@link ReplicaRegistry}: which replicas exist and serve
 *   <li>{@link ReplicaLoader}: creates replicas and connects them to their replays
 *   <li>{@link ReplicaRepair}: rebuilds damaged replicas
 *   <li>{@link ReplicaMoves}: opens and closes replicas as the map in SYSTEM says
 *   <li>{@link ChildBuilder}: builds the children of shards that are split
 *   <li>{@link DroppedFiles}: removes what is left of dropped collections
 *   <li>{@link AutomaticLayouts}: fits the layouts of replicas to the memory
 *   <li>{@link JournalRetention}: what the node still needs of the journal
 * </ul>
 *
 * <p>For each DATA partition one {@link PartitionReplay} feeds the shards that are placed there; a
 * shard that is rebuilt after damage gets a dedicated replay, and so does one that joins, until it
 * has caught up. Safe for concurrent use.
 */
public final class StorageNode implements StorageNodeView, CheckpointSource, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);
  private static final Duration FIRST_ANSWERS = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration RESTORE_INTERVAL = Duration.ofSeconds(5);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);
  private static final long EARLY_REPLAY_MS = 50;

  private final StorageConfig config;
  private final HeldDirectory directory;
  private final OutcomeResolver resolver;
  private final CatalogFollower follower;
  private final ReplicaRegistry registry;
  private final Linkers linkers;
  private final Replays replays;
  private final BackgroundTasks tasks;

  /** Apart from the others: a checkpoint that is copied may take hours. */
  private final BackgroundTasks repairs;

  private final Compactor compactor;
  private final AutomaticLayouts layouts;
  private final ReplicaLoader loader;
  private final ReplicaRepair repair;
  private final ReplicaMoves moves;
  private final JournalRetention retention;
  private final ChildBuilder children;
  private final DroppedFiles dropped;

  /**
   * The groups that exist when {@link #begin} is called; a shard rebuilt since starts its own
   * replay. Written once, by {@link #prepare()}.
   */
  private volatile List<ReplicaGroup> prepared = List.of();

  private volatile boolean checkpointsAtClose;
  private volatile OptionalInt percentFull = OptionalInt.empty();

  /** Bytes that the next checkpoints will write, roughly. */
  private volatile long unsaved;

  private StorageNode(StorageConfig config, JournalApi journal, StampClock clock) {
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
    this.dropped = new DroppedFiles(config.directory(), directory, registry);
    this.linkers = new Linkers(config.linkers(), registry::all);
    this.replays = new Replays(config, journal, clock, resolver, linkers);
    this.tasks =
        new BackgroundTasks(
            config.name(),
            List.of(
                new BackgroundTasks.Task(config.checkpointInterval(), this::checkpoint),
                new BackgroundTasks.Task(Duration.ofSeconds(1), this::checkpointUrgent),
                new BackgroundTasks.Task(Duration.ofSeconds(1), this::measure),
                new BackgroundTasks.Task(SWEEP_INTERVAL, dropped::sweep),
                new BackgroundTasks.Task(config.scrubInterval(), this::scrub)));
    var opener = new ShardOpener(config, journal, journal.status());
    this.compactor =
        new Compactor(
            config,
            directory,
            new SharedCompaction(config, directory, opener),
            registry::all,
            linkers,
            this::checkpoint,
            shard -> registry.splitBegun(shard) != 0);
    this.layouts =
        new AutomaticLayouts(config, registry::all, compactor::waitsForMemory, linkers::announce);

    this.loader = new ReplicaLoader(config, opener, registry, replays, new ForLoader());
    this.repairs =
        new BackgroundTasks(
            "repair-" + config.name(),
            List.of(new BackgroundTasks.Task(RESTORE_INTERVAL, this::restoreLost)));
    this.repair = new ReplicaRepair(registry, opener, loader, replays, repairs);
    this.moves = new ReplicaMoves(config.name(), new ForMoves());
    this.retention = new JournalRetention(registry, replays::undecidedOffsets);
    this.children =
        new ChildBuilder(
            config,
            new ChildBuilder.Node(
                directory,
                registry,
                opener,
                retention,
                compactor,
                linkers,
                () -> moves.announce(0)));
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
      node.prepare();
    } catch (RuntimeException e) {
      node.directory.close();
      throw e;
    }
    return node;
  }

  /** Called by the follower with each newer catalog, one call at a time. */
  private void changed(Catalog catalog) {
    boolean grown = !catalog.partitions().equals(registry.newest().partitions());
    registry.announce(catalog);
    replays.all().forEach(group -> group.announced(catalog));
    moves.announce(catalog.stamp());
    if (grown && !prepared.isEmpty()) {
      tasks.later(this::openAdded);
    }
  }

  /** Replays partitions that were added while this node runs, from their beginning. */
  private void openAdded() {
    try {
      synchronized (replays) {
        for (int partition : registry.newest().partitions().data()) {
          if (replays.common(partition).isEmpty() && !registry.isClosing()) {
            // Shards that were placed there since the partition was added are opened by it.
            follow(loader.addPartition(partition, 0));
            LOG.info("partition {} is replayed", partition);
          }
        }
      }
      moves.announce(registry.newest().stamp());
    } catch (VecraftException e) {
      LOG.info("partitions that were added cannot be read yet: {}", e.reason());
      tasks.later(RETRY, this::openAdded);
    }
  }

  private void follow(ReplicaGroup group) {
    group.announced(registry.newest());
    group.replay().start();
  }

  private void restoreLost() {
    repair.restoreLost();
  }

  /** The journal was cut while this node was away: what the group fed starts from other nodes. */
  private void cutOff(ReplicaGroup group, String why) {
    LOG.warn("partition {} cannot be replayed from where it was: {}", group.partition(), why);
    synchronized (replays) {
      replays.end(group);
      group.fed().forEach(replica -> repair.cutOff(replica, why));
      if (group.takesNew() && !registry.isClosing()) {
        follow(loader.addPartition(group.partition(), registry.newest().stamp()));
      }
    }
  }

  private void prepare() {
    follower.start();
    Catalog first = follower.catalog();
    dropped.sweep();
    loader.loadAll(first);
    // SYSTEM may have grown since.
    replays.all().forEach(group -> group.announced(follower.catalog()));
    prepared = replays.all();
    if (!follower.catalog().partitions().equals(first.partitions())) {
      tasks.later(this::openAdded);
    }
  }

  /** Starts to replay, to put vectors into the graph and to write checkpoints. Called once. */
  public void begin() {
    prepared.forEach(group -> group.replay().start());
    linkers.start();
    tasks.start();
    repairs.start();
    repairs.later(this::restoreLost);
    compactor.start();
    children.start();
    layouts.start();
    moves.start();
    moves.announce(0);
  }

  /**
   * {@link #begin}, after a moment if there are checkpoints to answer from and much to replay: the
   * first clients after a restart need the cores more, as the code that answers them is not
   * compiled yet.
   */
  public void beginAfterFirstAnswers() {
    if (!loader.restored()) {
      begin();
      return;
    }
    tasks.later(() -> {
      Deadline soon = Deadline.afterMillis(EARLY_REPLAY_MS);
      prepared.forEach(group -> group.replay().applySome(soon));
    });
    tasks.later(FIRST_ANSWERS, this::begin);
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

  /** Has {@link #close} write checkpoints, as far as that takes only a few seconds. */
  public void checkpointAtClose() {
    checkpointsAtClose = true;
  }

  /** What the loader of replicas asks for. */
  private final class ForLoader implements ReplicaLoader.Node {
    @Override
    public void later(Runnable action) {
      tasks.later(action);
    }

    @Override
    public void checkpoint(ShardReplica replica) {
      StorageNode.this.checkpoint(replica);
    }

    @Override
    public void damaged(ShardReplica replica, DamagedBlockException damage) {
      repair.damaged(replica, damage);
    }

    @Override
    public void damagedUnfed(ShardReplica replica, DamagedBlockException damage) {
      repair.damagedUnfed(replica, damage);
    }

    @Override
    public void cutOff(ReplicaGroup group, String why) {
      repairs.later(() -> StorageNode.this.cutOff(group, why));
    }

    @Override
    public void separated(long catalogStamp) {
      moves.announce(catalogStamp);
    }
  }

  /** What the moves of replicas ask for. */
  private final class ForMoves implements ReplicaMoves.Host {
    @Override
    public Catalog catalog() {
      return follower.catalog();
    }

    @Override
    public List<ShardReplica> replicas() {
      return List.copyOf(registry.all());
    }

    @Override
    public boolean hasReplica(ShardId shard) {
      return registry.find(shard).isPresent();
    }

    @Override
    public boolean awaitsBuild(ShardId shard, ShardPlacement placement) {
      return children.isDue(shard, placement);
    }

    @Override
    public boolean join(CollectionState collection, ShardId shard) {
      return loader.join(collection, shard);
    }

    @Override
    public boolean isApart(ShardReplica replica) {
      return replays.feeding(replica).filter(group -> !group.takesNew()).isPresent()
          && replica.damage().isEmpty();
    }

    @Override
    public void settle(ShardReplica replica) {
      replays.settle(replica);
    }

    @Override
    public void release(ShardReplica replica) {
      registry.beginLeaving(replica);
      replays.feedNoMore(replica);
    }

    @Override
    public void remove(ShardReplica replica) {
      replica.drop();
      ReplicaLoader.removeFiles(replica);
      replays.endIfIdle(replica.replay());
      registry.endLeaving(replica.shard());
    }
  }

  /** A replica differs from the others of its shard: it is rebuilt from the journal. */
  void diverged(ShardId shard, String how) {
    repair.diverged(shard, how);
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

  /** The memory that the replicas need by formula, and what the node has for them. */
  public MemoryBudget memoryBudget() {
    return layouts.budget();
  }

  /** How the records of a replica are spread over its tenants. */
  public TenantSpread tenantSpread(ShardId shard) {
    return registry.find(shard).map(ShardReplica::tenantSpread).orElse(TenantSpread.UNKNOWN);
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
    unsaved = registry.all().stream().mapToLong(r -> r.files().behind(r.state())).sum();
    Catalog catalog = registry.newest();
    percentFull = OptionalInt.of(sizes().percentFull(shard -> stays(catalog, shard)));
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
    return layouts;
  }

  ReplicaRegistry registry() {
    return registry;
  }

  Optional<ReplicaGroup> feeding(ShardReplica replica) {
    return replays.feeding(replica);
  }

  ReplicaLoader loader() {
    return loader;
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
    Optional<ShardReplica> whole = whole(shard);
    return whole.isPresent() ? whole.get().files().copyTo(into) : Optional.empty();
  }

  @Override
  public Optional<Manifest> lastCheckpoint(ShardId shard) {
    return whole(shard).flatMap(replica -> replica.files().last());
  }

  /**
   * Opens the last checkpoint of a replica for reading; empty if none exists.
   *
   * @param withoutReplay whether the reader needs none of the journal that follows the checkpoint
   */
  public Optional<OpenCheckpoint> openCheckpoint(ShardId shard, boolean withoutReplay)
      throws IOException {
    Optional<ShardReplica> whole = whole(shard);
    Optional<OpenCheckpoint> open =
        whole.isPresent() ? whole.get().files().open() : Optional.empty();
    if (!withoutReplay) {
      open.ifPresent(checkpoint -> checkpoint.onClose(retention.lend(checkpoint.manifest())));
    }
    return open;
  }

  /** The replica whose checkpoint another node may copy. */
  private Optional<ShardReplica> whole(ShardId shard) {
    Optional<ShardReplica> whole =
        registry.find(shard).filter(replica -> replica.damage().isEmpty());
    // Children cannot be built from a checkpoint that is older than their split.
    whole.filter(r -> r.files().stamp() < registry.splitBegun(shard)).ifPresent(this::checkpoint);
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
    registry.all().forEach(this::checkpoint);
  }

  private void checkpoint(ShardReplica replica) {
    try {
      // Files are written by name, and a directory that took the place of ours is another node's.
      directory.requireInPlace();
      replica.checkpoint();
    } catch (DamagedBlockException e) {
      repair.damaged(replica, e);
    } catch (IOException | VecraftException e) {
      LOG.warn("no checkpoint of shard {}: {}", replica.shard(), e.toString());
    }
  }

  private void checkpointUrgent() {
    for (ShardReplica replica : registry.all()) {
      if (replica.files().behind(replica.state()) > config.checkpointBytes()
          || layouts.needsCheckpoint(replica)) {
        checkpoint(replica);
      }
    }
  }

  /**
   * Removes versions that no read may need from every shard where they are many, and returns the
   * number of these shards.
   */
  public int compact() {
    return compactor.compactAll();
  }

  @Override
  public void compact(long collectionId) {
    compactor.request(collectionId);
  }

  /** Reads all files of all checkpoints and compares them with their checksums. */
  public void scrub() {
    repair.scrub();
  }

  @Override
  public void close() {
    registry.beginClosing();
    moves.close();
    compactor.close();
    children.close();
    layouts.close();
    repairs.close();
    tasks.close();
    linkers.close();
    if (checkpointsAtClose) {
      checkpointsAtClose = false;
      LastCheckpoint.write(replays.all(), registry.all(), this::checkpoint);
    }
    follower.close();
    replays.close();
    registry.dropAll();
    directory.close();
  }
}
