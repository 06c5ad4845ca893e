package io.vecraft.journal.log.server;

import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.PartitionLog;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.raft.EntryPosition;
import io.vecraft.journal.log.raft.RaftConfig;
import io.vecraft.journal.log.raft.RaftLog;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.journal.log.raft.RaftNode;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that are replicated; this process has one replica of each. */
final class RaftLogs implements LogOpener {
  private static final Logger log = LoggerFactory.getLogger(RaftLogs.class);

  /** The consensus logs keep this part of the disk for members that lag. */
  private static final long LOG_PART = 8;

  private static final long LOG_BYTES_MIN = 1L << 20;
  private static final long LOG_BYTES_MAX = 4L << 30;

  /** Entries of a partition that are not decided take at most this part of the logs. */
  private static final long PENDING_PART = 16;

  private static final long PENDING_BYTES_MAX = 64L << 20;

  /**
   * The largest append with what frames it. Ratis also reads its log with this limit, so no setting
   * may lower it. Every partition has a buffer of that size.
   */
  private static final int ENTRY_BYTES =
      Math.toIntExact(JournalLimits.REPLICA_DEFAULTS.appendBytes()) + (64 << 10);

  private static final Duration STORE_AGAIN_AFTER = Duration.ofMillis(200);

  private final JournalConfig config;
  private final ReplicaConfig replica;
  private final StampClock clock;
  private final FileAccess files;
  private final RaftNode node;
  private final Map<Integer, RaftLog> logs = new ConcurrentHashMap<>();
  private volatile PartitionAssignments held;
  private volatile Optional<Ticker> ticker = Optional.empty();
  private volatile boolean closed;
  private volatile boolean closesInMemory;

  /**
   * Logs of a node.
   *
   * @throws VecraftException {@code unavailable} if its Raft port is taken
   */
  RaftLogs(
      JournalConfig config,
      ReplicaConfig replica,
      StampClock clock,
      FileAccess files,
      FatalError fatal,
      MachineTime time) {
    if (config.acceptLoss()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "a replica that has lost data is replaced by another; it cannot continue without it",
          "accept_loss");
    }
    this.config = config;
    this.replica = replica;
    this.clock = clock;
    this.files = files;
    try {
      this.held = PartitionAssignments.read(files, config.directory());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read which partitions are here", e);
    }
    this.node =
        RaftNode.open(raftConfig(config, replica, logBytes(config, files)), files, fatal, time);
  }

  /**
   * What the consensus logs of all partitions keep together for members that lag: {@code L =
   * min(disk / 8, 4 GiB)}, where the disk is the file system, or {@code --journal-bytes-max} where
   * that is less. A member that was away for longer gets the files of a peer.
   *
   * <p>On disk, the logs of {@code P} partitions exceed that by
   *
   * <ul>
   *   <li>entries since the last checkpoint: at most {@code L / 4}
   *   <li>entries that are not decided: at most {@code P * L / 16}, or one append of each partition
   *   <li>files that are purged as a whole: at most {@code P * L / 32}
   * </ul>
   *
   * With six partitions, all take less than {@code 2 * L}, a quarter of the disk. They do so only
   * while a member is away; else the logs have what follows the last checkpoint. They count as used
   * space ({@link JournalSpace}): old segments are removed the earlier.
   */
  private static long logBytes(JournalConfig config, FileAccess files) {
    try {
      long disk =
          Math.min(
              files.totalBytes(config.directory()),
              config.limits().diskBytes(files, config.directory()));
      return Math.clamp(disk / LOG_PART, LOG_BYTES_MIN, LOG_BYTES_MAX);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the size of the disk", e);
    }
  }

  /** Where the consensus logs are. */
  static Path consensus(JournalConfig config) {
    return config.directory().resolve("raft");
  }

  private static RaftConfig raftConfig(JournalConfig config, ReplicaConfig replica, long logBytes) {
    return RaftConfig.defaults(
            replica.self(), replica.members(), replica.cluster().clusterId(), consensus(config))
        .withElectionTimeout(replica.electionTimeoutMin(), replica.electionTimeoutMax())
        .withEntryBytes(ENTRY_BYTES)
        .withLogBytes(logBytes)
        .withPendingBytes(Math.min(PENDING_BYTES_MAX, logBytes / PENDING_PART))
        // Leaders refuse appends at the whole reserve: this is for a follower with less space.
        .withReserveBytes(config.limits().diskReserveBytes() / 2)
        .withTls(replica.tls());
  }

  @Override
  public long bytes() throws IOException {
    return files.treeBytes(consensus(config));
  }

  @Override
  public ClusterIdentity newIdentity() {
    return replica.cluster();
  }

  @Override
  public ClusterIdentity check(ClusterIdentity found) {
    ClusterIdentity given = replica.cluster();
    if (!found.clusterId().equals(given.clusterId())
        || !found.partitions().equals(given.partitions())
        || found.incarnation() > given.incarnation()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "%s belongs to cluster %s, incarnation %d, %d data partitions; the configuration says %s, %d, %d"
              .formatted(
                  config.directory(),
                  found.clusterId(),
                  found.incarnation(),
                  found.partitions().dataPartitions(),
                  given.clusterId(),
                  given.incarnation(),
                  given.partitions().dataPartitions()));
    }
    return given;
  }

  @Override
  public Set<Integer> held(Collection<Integer> made) {
    return held.held(replica.begins() ? made : List.of());
  }

  /** Partitions that were here, and of which something may be left. */
  Set<Integer> left() {
    return held.left();
  }

  /** Epoch of a partition's nodes that this node has last acted upon; 0 for none. */
  long epoch(int partition) {
    return held.of(partition).map(PartitionAssignments.Entry::epoch).orElse(0L);
  }

  /**
   * Names a partition that is added, before it is opened for the first time.
   *
   * @param members the replicas that it is made with, the same on every node
   */
  void add(int partition, List<RaftMember> members) {
    keep(held.added(partition, members));
  }

  /** Names a partition that comes here, before it is opened. */
  void join(int partition, long epoch) {
    keep(held.joined(partition, epoch));
  }

  /** Names a partition that was here, before anything of it is deleted. */
  void leave(int partition, long epoch) {
    RaftLog here = logs.get(partition);
    keep(held.left(partition, epoch, here == null ? EntryPosition.NONE : here.last()));
  }

  private void keep(PartitionAssignments changed) {
    try {
      changed.write(files, config.directory());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot keep which partitions are here", e);
    }
    held = changed;
  }

  /** Deletes what there is of a partition that was here. */
  void delete(SegmentSettings segments, PartitionSettings partition) {
    logs.remove(partition.partition());
    node.remove(partition);
    try {
      files.deleteTree(segments.directory());
      // A copy from a peer that was interrupted.
      files.deleteTree(Path.of(segments.directory() + ".incoming"));
      files.syncDirectory(config.directory());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + segments.directory(), e);
    }
  }

  @Override
  public PartitionLog open(SegmentSettings segments, PartitionSettings partition) {
    int number = partition.partition();
    RaftLog opened =
        node.add(
            segments,
            partition,
            held.of(number).map(PartitionAssignments.Entry::first).orElseGet(replica::members),
            held.floor(number),
            config.limits().tailCacheBytes(),
            () -> Threads.start("journal-lead-" + number, () -> beginTerm(number)));
    logs.put(number, opened);
    return opened;
  }

  /**
   * A leader that ends may have committed records whose stamps it had not stored yet. The next one
   * stores them, so that the clock does not stay behind what readers see.
   *
   * <p>It then logs a close at a new stamp. That covers what its predecessor had closed in memory,
   * and sends the tails at all replicas a message with the new leader.
   */
  private void beginTerm(int partition) {
    RaftLog led = logs.get(partition);
    while (led != null && !closed && led.leads()) {
      try {
        clock.store(led.lastStamp()).get();
        long now = clock.ask().get();
        clock.store(now).get();
        led.barrier(now).get();
        return;
      } catch (ExecutionException e) {
        log.debug("partition {}: the first close of the term has failed", partition, e);
      } catch (InterruptedException e) {
        return;
      }
      try {
        Thread.sleep(STORE_AGAIN_AFTER);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  @Override
  public void opened(long stamp) {
    node.start();
    ticker = Optional.of(new Ticker(logs, clock, this::closesInMemory));
  }

  void closeInMemory() {
    closesInMemory = true;
  }

  @Override
  public boolean closesInMemory() {
    return closesInMemory;
  }

  /** Lets others lead, as far as they will within an election timeout or two. */
  @Override
  public void drain() {
    ticker.ifPresent(Ticker::close);
    CompletableFuture<?>[] transfers =
        logs.values().stream()
            .filter(RaftLog::leads)
            .map(led -> led.transferLeadership(Optional.empty()))
            .toArray(CompletableFuture[]::new);
    try {
      CompletableFuture.allOf(transfers)
          .get(2 * replica.electionTimeoutMax().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      log.info("not every partition has another leader yet: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Strong readers wait for it in other processes; without it each would pull. */
  @Override
  public Duration closesToldAfter() {
    return Duration.ofMillis(2);
  }

  /** Whether there is a replica of a partition here that takes part, or waits to. */
  boolean takesPart(int partition) {
    RaftLog found = logs.get(partition);
    return found != null && !found.hasEnded();
  }

  /** The replica of a partition. */
  RaftLog log(int partition) {
    RaftLog found = logs.get(partition);
    if (found == null) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, "no partition " + partition, "partition");
    }
    return found;
  }

  /** The node closes them in parallel, because each takes up to a second. */
  @Override
  public boolean closesItsLogs() {
    return true;
  }

  @Override
  public void close() {
    closed = true;
    ticker.ifPresent(Ticker::close);
    node.close();
  }
}
