package io.vecraft.control;

import io.vecraft.common.CloseStack;
import io.vecraft.control.plan.DataPool;
import io.vecraft.control.plan.ReplicaPlan;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.store.LeaderElection;
import io.vecraft.journal.catalog.store.RegisteredLevels;
import io.vecraft.journal.client.Attempts;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.proto.journal.ClusterRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps the replicas of shards where they are wanted, the shards in the partitions where they are
 * wanted, and the journal's nodes as many as there are to be: it observes, plans, applies and
 * reports, again and again ({@link ControlLoop}, {@link ShardMoveLoop}, {@link JournalLoop}, {@link
 * RetentionLoop}). Of several processes, the elected one does so. Reads and writes continue without
 * any.
 *
 * <p>Safe for concurrent use.
 */
public final class Control implements AutoCloseable {
  /** How long one that is gone is not followed. */
  private static final Duration LEADERSHIP = Duration.ofSeconds(10);

  private final LeaderElection election;
  private final ControlLoop loop;
  private final ShardMoveLoop shards;
  private final ClockOffsets offsets;
  private final ComparisonLoop comparison;
  private final CloseStack parts;

  private Control(
      LeaderElection election,
      ControlLoop loop,
      ShardMoveLoop shards,
      ClockOffsets offsets,
      ComparisonLoop comparison,
      CloseStack parts) {
    this.election = election;
    this.loop = loop;
    this.shards = shards;
    this.offsets = offsets;
    this.comparison = comparison;
    this.parts = parts;
  }

  /**
   * How it controls.
   *
   * @param plan what is wanted
   * @param grace how long a storage node may be away before its replicas are made elsewhere, and a
   *     journal node before a spare gets its place
   * @param interval from the end of one pass to the beginning of the next
   * @param maxClockOffset machine clocks further apart than this are warned of, and a journal node
   *     with such a clock is to lead nothing
   * @param retentionInterval between two reports to the journal nodes of what is needed of them
   * @param comparisonInterval between two comparisons of the replicas of a shard; zero: none
   * @param splitRecords of a shard at which it is split; 0: none is split by itself
   * @param spread whether the children of splits are moved to further partitions
   * @param dataPool of the journal nodes that share the DATA partitions; empty: there are none
   */
  public record Settings(
      ReplicaPlan.Settings plan,
      Duration grace,
      Duration interval,
      Duration maxClockOffset,
      Duration retentionInterval,
      Duration comparisonInterval,
      long splitRecords,
      boolean spread,
      Optional<String> dataPool) {
    public static final Duration COMPARISON_INTERVAL = Duration.ofDays(1);
    private static final Duration RETENTION_INTERVAL = Duration.ofSeconds(30);

    public Settings {
      if (grace.isNegative() || interval.toMillis() < 1 || retentionInterval.toMillis() < 1) {
        throw new IllegalArgumentException("grace is at least 0 and an interval at least 1 ms");
      }
      if (comparisonInterval.isNegative()) {
        throw new IllegalArgumentException("--comparison-interval-s must be at least 0");
      }
      if (splitRecords < 0) {
        throw new IllegalArgumentException("the records of a split are at least 0");
      }
      dataPool.ifPresent(DataPool::requireName);
    }

    /** With the usual intervals of retention and comparison. */
    public Settings(
        ReplicaPlan.Settings plan,
        Duration grace,
        Duration interval,
        Duration maxClockOffset,
        long splitRecords,
        boolean spread,
        Optional<String> dataPool) {
      this(
          plan,
          grace,
          interval,
          maxClockOffset,
          RETENTION_INTERVAL,
          COMPARISON_INTERVAL,
          splitRecords,
          spread,
          dataPool);
    }
  }

  /**
   * Starts it; returns once it stands for election. Waits until the cluster has a record and its
   * journal answers, and ends with an exception when it is interrupted meanwhile.
   */
  public static Control start(ControllerContext around, Settings settings) {
    return closingOnFailure(parts -> {
      ClusterRecord cluster = Attempts.cluster(around.registry());
      JournalConnection journal =
          parts.add(JournalConnection.open(cluster, around.channels(), settings.maxClockOffset()));
      FollowedCatalog catalog = parts.add(FollowedCatalog.open(around.meta(), journal));
      return assemble(around, settings, cluster, journal, catalog, parts);
    });
  }

  /** The same in a process that has the journal and the catalog, which stay the caller's. */
  public static Control start(
      ControllerContext around,
      Settings settings,
      ClusterRecord cluster,
      JournalConnection journal,
      FollowedCatalog catalog) {
    return closingOnFailure(parts -> assemble(around, settings, cluster, journal, catalog, parts));
  }

  private static Control closingOnFailure(Function<CloseStack, Control> assembly) {
    var parts = new CloseStack();
    try {
      return assembly.apply(parts);
    } catch (RuntimeException | Error e) {
      parts.close();
      throw e;
    }
  }

  private static Control assemble(
      ControllerContext around,
      Settings settings,
      ClusterRecord cluster,
      JournalConnection journal,
      FollowedCatalog catalog,
      CloseStack parts) {
    var offsets =
        parts.add(ClockOffsets.follow(around.registry(), around.time(), settings.maxClockOffset()));
    var observer = parts.add(StorageObserver.follow(around, journal.clock(), settings.grace()));
    LeaderElection election = parts.add(around.registry().electControl(around.name(), LEADERSHIP));
    var levels = new RegisteredLevels(around.registry(), cluster);
    var growth =
        new LevelRaise(FeatureLevels.GROWTH, now -> levels.below(FeatureLevels.GROWTH, now));
    var writer = new ReplicaMapWriter(journal.journal(), around.name(), growth);
    var splitter =
        new Splitter(
            journal.journal(),
            "control/" + around.name(),
            new SplitPlan.Settings(settings.splitRecords(), true),
            now -> levels.below(FeatureLevels.SPLITS, now),
            Optional.of(growth).filter(_ -> settings.spread()));
    ControlLoop loop =
        parts.add(
            ControlLoop.start(around, election, catalog, observer, writer, splitter, settings));
    parts.add(JournalLoop.start(around, cluster, catalog, loop, writer, offsets, settings));
    parts.add(
        RetentionLoop.start(around, cluster, catalog, loop::epoch, settings.retentionInterval()));
    ShardMoveLoop shards =
        parts.add(ShardMoveLoop.start(around, journal.journal(), catalog, loop, settings));
    var comparison =
        parts.add(
            new ComparisonLoop(
                around, journal.clock(), catalog, loop::epoch, settings.comparisonInterval()));
    return new Control(election, loop, shards, offsets, comparison, parts);
  }

  /** Whether the metadata store answers; without it nobody can lead. */
  public boolean isAnswered() {
    return election.isAnswered();
  }

  /** Whether this one was elected. */
  public boolean leads() {
    return election.leads();
  }

  /** What was last observed; empty while this one does not lead. */
  public Optional<Observation> observed() {
    return loop.observed();
  }

  /** What it counts. */
  public ControlFigures figures() {
    Optional<Observation> observed = observed();
    return new ControlFigures(
        leads(),
        loop.changes(),
        shards.moved(),
        loop.failures(),
        comparison.diverged(),
        observed.map(ControlFigures::stages).orElse(Map.of()),
        observed.map(ControlFigures::presences).orElse(Map.of()),
        offsets.seconds());
  }

  /** Ends the pass under way and gives leadership back. Idempotent. */
  @Override
  public void close() {
    parts.close();
  }
}
