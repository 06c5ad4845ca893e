package io.vecraft.storage.node.feed;

import io.vecraft.common.Deadline;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.Feed;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionProgress;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.replay.ReplaySettings;
import io.vecraft.storage.replay.Undecided;
import io.vecraft.storage.shard.state.ShardState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * The replays of a storage node and the replicas that they feed: for each DATA partition a shared
 * one, which takes the shards of new collections, and dedicated ones for replicas that have not
 * caught up with the others yet. Safe for concurrent use.
 */
public final class Replays implements AutoCloseable {
  private static final int PULL_RECORDS = 1_000;
  private static final long PULL_BYTES = 8L << 20;

  /** How long a replay links before it looks for new records again. */
  private static final long HELP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long FAR_BEHIND_MILLIS = 2_000;

  private final StorageConfig config;
  private final JournalApi journal;
  private final StampClock clock;
  private final OutcomeResolver resolver;
  private final Linkers linkers;
  private final PartitionProgress progress;
  private final List<ReplicaGroup> targets = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  public Replays(
      StorageConfig config,
      JournalApi journal,
      StampClock clock,
      OutcomeResolver resolver,
      Linkers linkers) {
    this.config = config;
    this.journal = journal;
    this.clock = clock;
    this.resolver = resolver;
    this.linkers = linkers;
    this.progress = new PartitionProgress(journal, config.idleness());
  }

  /**
   * A replay that is not kept or started yet.
   *
   * @param source the journal that it follows; empty for the node's own
   * @param from where it continues
   * @param frontier everything up to here lies below
   */
  public ReplicaGroup make(
      Optional<JournalApi> source,
      int partition,
      ReplicaGroup.Owner owner,
      boolean isShared,
      PartitionMerge.Offsets from,
      long frontier) {
    Catalog there = catalogBelow(from.system());
    return make(source.orElse(journal), partition, owner, isShared, from, frontier, there);
  }

  /** The same, where the catalog at that place is known. */
  public ReplicaGroup make(
      JournalApi source,
      int partition,
      ReplicaGroup.Owner owner,
      boolean isShared,
      PartitionMerge.Offsets from,
      long frontier,
      Catalog there) {
    return new ReplicaGroup(
        partition,
        owner,
        isShared,
        there,
        group ->
            new PartitionReplay(
                source,
                progress,
                clock,
                new PartitionMerge(partition, from, there, frontier, group),
                ReplaySettings.of(config.idleClose()),
                config.gate(),
                new Hooks(group)));
  }

  /** The catalog of all SYSTEM records below an offset. */
  private Catalog catalogBelow(long offset) {
    Catalog catalog = Catalog.empty(config.partitions());
    long next = 1;
    while (next < offset) {
      PullResponse response =
          journal.pull(
              PullRequest.newBuilder()
                  .setPartition(Partitions.SYSTEM)
                  .setFromOffset(next)
                  .setMaxRecords(PULL_RECORDS)
                  .setMaxBytes(PULL_BYTES)
                  .build());
      for (Record record : response.getRecordsList()) {
        if (record.getOffset() < offset) {
          catalog = catalog.apply(record);
        }
      }
      if (response.getNextOffset() <= next) {
        // This replica may only be behind. The call finds one that is not, or reports the loss.
        var _ =
            journal.pull(
                PullRequest.newBuilder()
                    .setPartition(Partitions.SYSTEM)
                    .setFromOffset(offset)
                    .setMaxRecords(1)
                    .build());
      }
      next = response.getNextOffset();
    }
    return catalog;
  }

  /** Keeps one until it is ended. */
  public void keep(ReplicaGroup target) {
    targets.add(target);
    if (closed) {
      end(target);
    }
  }

  public List<ReplicaGroup> all() {
    return List.copyOf(targets);
  }

  /** The shared replay of a partition. */
  public Optional<ReplicaGroup> shared(int partition) {
    return targets.stream().filter(t -> t.isShared() && t.partition() == partition).findFirst();
  }

  /** Its other replays. */
  public List<ReplicaGroup> dedicated(int partition) {
    return targets.stream().filter(t -> !t.isShared() && t.partition() == partition).toList();
  }

  /** Ends the leases of feeds that have stopped, and the dedicated replays that feed nothing. */
  public void endUnused() {
    for (ReplicaGroup target : targets) {
      // A compaction leaves a group without a feed for a moment, while it holds the replay's lock.
      if (!target.isShared()
          && target.feeds().isEmpty()
          && target.replay().whileStill(_ -> target.feeds().isEmpty())) {
        end(target);
      } else {
        target.endLeases();
      }
    }
  }

  /** Ends a replay that feeds nothing. */
  public void end(ReplicaGroup target) {
    assert target.feeds().isEmpty() : "a replay that feeds replicas is ended";
    target.replay().close();
    target.endLeases();
    targets.remove(target);
  }

  /** Decides a transaction that one of them has met; the partitions are closed at its stamp. */
  public void decide(long transactionStamp, Deadline deadline) {
    for (ReplicaGroup target : targets) {
      // One that is far behind would hold the caller up, and decides by itself when it gets there.
      long behind = Stamp.millis(transactionStamp) - Stamp.millis(target.replay().frontier());
      if (target.feeds().isEmpty() || (!target.isShared() && behind > FAR_BEHIND_MILLIS)) {
        continue;
      }
      Optional<Undecided> held = target.replay().awaitTransaction(transactionStamp, deadline);
      if (held.isPresent()) {
        resolver.resolve(held.get(), deadline);
        return;
      }
    }
  }

  public long pulledBytes() {
    return progress.pulledBytes();
  }

  /** Offsets in TRANSACTION of the transactions that hold a replay back. */
  public LongStream undecidedOffsets() {
    return targets.stream()
        .flatMap(target -> target.replay().undecided().stream())
        .mapToLong(waiting -> waiting.transaction().transaction().getOffset());
  }

  /** Ends all, once they feed nothing. */
  @Override
  public void close() {
    closed = true;
    targets.forEach(this::end);
    progress.close();
  }

  /** What surrounds a replay. */
  private final class Hooks implements PartitionReplay.Hooks {
    private final ReplicaGroup target;
    private final BooleanSupplier pace = config.idleness().pace();

    /** Guarded by the lock of the replay. */
    private Optional<PartitionMerge.Offsets> seen = Optional.empty();

    Hooks(ReplicaGroup target) {
      this.target = target;
    }

    @Override
    public void applied() {
      var now = Optional.of(target.replay().whileStill(PartitionMerge::resumeOffsets));
      if (!now.equals(seen)) {
        seen = now;
        config.idleness().noticeChange();
      }
      if (pace.getAsBoolean() && hasBacklog()) {
        linkers.announce();
      }
    }

    private boolean hasBacklog() {
      for (Feed feed : target.feeds()) {
        ShardState state = feed.lease().state();
        if (state.unlinkedVectors() > 0
            || state.text().backlog() > 0
            || state.fields().isBehind()) {
          return true;
        }
      }
      return false;
    }

    @Override
    public boolean helpToLink() {
      if (config.idleness().isUnchanged()) {
        return false;
      }
      long end = System.nanoTime() + HELP_NANOS;
      for (Feed feed : target.feeds()) {
        ShardReplica replica = feed.replica();
        while (!feed.isStopped() && (replica.needsHelpToLink() || replica.isTextOverloaded())) {
          if (System.nanoTime() - end >= 0) {
            return true;
          }
          if (!Linkers.turn(replica, replica.isTextOverloaded())
              && replica.indexingFailures().isAnyPaused()) {
            break;
          }
        }
      }
      return false;
    }

    @Override
    public void decide(Undecided transaction, Deadline deadline) {
      resolver.resolve(transaction, deadline);
    }

    @Override
    public long decideAfterNanos() {
      return config.outcomeDelay().toNanos();
    }

    @Override
    public void cutOff(String why) {
      target.cutOff(why);
    }

    @Override
    public void failed(Throwable cause) {
      config.onFailure().accept(cause);
    }
  }
}
