package io.vecraft.storage.node;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionProgress;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.replay.ReplaySettings;
import io.vecraft.storage.replay.Undecided;
import io.vecraft.storage.shard.state.ShardText;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * The replays of a storage node and the replicas that they feed: for each DATA partition a shared
 * one, which takes the shards of new collections, and dedicated ones for replicas that have not
 * caught up with the others yet. Safe for concurrent use.
 *
 * <p>Invariant: one replay at a time feeds a replica; while the replica is handed from one to the
 * next, {@link #feeding} finds one of both.
 */
final class Replays implements AutoCloseable {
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

  Replays(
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
    this.progress = new PartitionProgress(journal);
  }

  /**
   * A replay that is not kept or started yet.
   *
   * @param takesNew whether it is the shared one
   * @param from where it continues
   * @param frontier everything up to here lies below
   */
  ReplicaGroup make(
      int partition,
      ReplicaGroup.Owner owner,
      boolean takesNew,
      PartitionMerge.Offsets from,
      long frontier) {
    return make(journal, partition, owner, takesNew, from, frontier, catalogBelow(from.system()));
  }

  /**
   * A dedicated replay that is not kept or started yet.
   *
   * @param opened a shard that it is for; the others have the same partition and journal
   * @param from where it continues
   */
  ReplicaGroup make(
      ShardOpener.Opened opened, PartitionMerge.Offsets from, ReplicaGroup.Owner owner) {
    return make(
        opened.journal().orElse(journal),
        opened.partition(),
        owner,
        false,
        from,
        opened.stamp(),
        catalogBelow(from.system()));
  }

  /**
   * A replay that is not kept or started yet.
   *
   * @param source the journal that it follows
   * @param catalogThere the catalog where it continues
   */
  ReplicaGroup make(
      JournalApi source,
      int partition,
      ReplicaGroup.Owner owner,
      boolean takesNew,
      PartitionMerge.Offsets from,
      long frontier,
      Catalog catalogThere) {
    var target = new ReplicaGroup(partition, owner, takesNew, catalogThere);
    var merge = new PartitionMerge(partition, from, catalogThere, frontier, target);
    target.attach(
        new PartitionReplay(
            source,
            progress,
            clock,
            merge,
            ReplaySettings.of(config.idleClose()),
            config.gate(),
            new Hooks(target)));
    return target;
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
        throw new VecraftException(
            ErrorCode.DATA_DAMAGED,
            "SYSTEM ends at " + response.getLastOffset() + ", a checkpoint knows " + (offset - 1));
      }
      next = response.getNextOffset();
    }
    return catalog;
  }

  /** Keeps one until {@link #endIfIdle} or the end. */
  void keep(ReplicaGroup target) {
    targets.add(target);
  }

  List<ReplicaGroup> all() {
    return List.copyOf(targets);
  }

  /** The shared replay of a partition. */
  Optional<ReplicaGroup> common(int partition) {
    return targets.stream().filter(t -> t.takesNew() && t.partition() == partition).findFirst();
  }

  Optional<ReplicaGroup> feeding(ShardReplica replica) {
    return targets.stream().filter(target -> target.feeds(replica)).findFirst();
  }

  /** Takes a replica away from the replay that feeds it, and from any that it is handed to. */
  void feedNoMore(ShardReplica replica) {
    for (Optional<ReplicaGroup> feeding = feeding(replica);
        feeding.isPresent();
        feeding = feeding(replica)) {
      ReplicaGroup target = feeding.get();
      var unused =
          target
              .replay()
              .whileStill(merge -> {
                target.release(replica);
                return true;
              });
    }
  }

  /** Hands a replica with a dedicated replay over to the shared one if it has caught up. */
  void settle(ShardReplica replica) {
    Optional<ReplicaGroup> apart = feeding(replica);
    Optional<ReplicaGroup> common = apart.flatMap(a -> common(a.partition()));
    if (common.isPresent() && ReplayHandover.handOver(replica, apart.get(), common.get())) {
      endIfIdle(apart.get().replay());
    }
  }

  /** Ends a dedicated replay that no longer feeds a replica. */
  void endIfIdle(PartitionReplay replay) {
    for (ReplicaGroup target : targets) {
      if (target.replay() == replay && !target.takesNew() && target.fed().isEmpty()) {
        targets.remove(target);
        replay.close();
      }
    }
  }

  /** Ends a replay that the journal was cut behind; what it fed is left without one. */
  void end(ReplicaGroup target) {
    targets.remove(target);
    target.replay().close();
  }

  /** Decides a transaction that one of them has met; the partitions are closed at its stamp. */
  void decide(long transactionStamp, Deadline deadline) {
    for (ReplicaGroup target : targets) {
      // One that is far behind would hold the caller up, and decides by itself when it gets there.
      long behind = Stamp.millis(transactionStamp) - Stamp.millis(target.replay().frontier());
      if (target.fed().isEmpty() || (!target.takesNew() && behind > FAR_BEHIND_MILLIS)) {
        continue;
      }
      Optional<Undecided> held = target.replay().awaitTransaction(transactionStamp, deadline);
      if (held.isPresent()) {
        resolver.resolve(held.get(), deadline);
        return;
      }
    }
  }

  /** Offsets in TRANSACTION of the transactions that hold a replay back. */
  LongStream undecidedOffsets() {
    return targets.stream()
        .flatMap(target -> target.replay().undecided().stream())
        .mapToLong(waiting -> waiting.transaction().transaction().getOffset());
  }

  /** Ends all; nothing is applied afterwards. */
  @Override
  public void close() {
    closed = true;
    var ended = new HashSet<ReplicaGroup>();
    // One that ends may still hand a shard over to a new one.
    while (ended.size() < targets.size()) {
      for (ReplicaGroup target : targets) {
        if (ended.add(target)) {
          target.replay().close();
        }
      }
    }
    progress.close();
  }

  /** What surrounds a replay. */
  private final class Hooks implements PartitionReplay.Hooks {
    private final ReplicaGroup target;

    Hooks(ReplicaGroup target) {
      this.target = target;
    }

    @Override
    public void applied() {
      if (target.fed().stream()
          .anyMatch(replica -> unlinked(replica) > 0 || text(replica).backlog() > 0)) {
        linkers.announce();
      }
    }

    @Override
    public boolean helpToLink() {
      long end = System.nanoTime() + HELP_NANOS;
      for (ShardReplica replica : target.fed()) {
        while ((unlinked(replica) > config.unlinkedMax() || text(replica).isOverloaded())
            && !closed) {
          if (System.nanoTime() - end >= 0) {
            return true;
          }
          Linkers.turn(replica, text(replica).isOverloaded());
        }
      }
      return false;
    }

    private ShardText text(ShardReplica replica) {
      return replica.mounted().state().text();
    }

    private int unlinked(ShardReplica replica) {
      return replica.mounted().state().unlinkedVectors();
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
