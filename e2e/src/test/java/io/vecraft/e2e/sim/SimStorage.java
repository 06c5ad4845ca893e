package io.vecraft.e2e.sim;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.OmittedWrites;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.CommittedLog;
import io.vecraft.journal.log.Position;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.OperationOutcome;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.Undecided;
import io.vecraft.storage.shard.read.ShardReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A storage node with a replica of every shard: the product's merge and shards, fed in pieces from
 * whatever replica of a partition it reaches. A crash loses all of it, or all since a checkpoint;
 * the logs bring it back.
 */
final class SimStorage implements AutoCloseable {
  private static final int PULL_RECORDS = 3;
  private static final long DECIDE_AGAIN_TICKS = 300;

  private final SimWorld world;
  private final List<SimSlot> slots = new ArrayList<>();
  private final List<Wait> waits = new ArrayList<>();
  private final TreeMap<Long, Long> decideAgainAt = new TreeMap<>();

  private record Wait(SimSlot slot, long stamp, CompletableFuture<Void> reached) {
    boolean isOver() {
      return slot.frontier() >= stamp || !slot.advances();
    }

    void end() {
      if (slot.frontier() >= stamp) {
        reached.complete(null);
      } else {
        reached.completeExceptionally(
            new VecraftException(ErrorCode.UNAVAILABLE, "nothing feeds " + slot.id()));
      }
    }
  }

  SimStorage(SimWorld world) {
    this.world = world;
    for (int shard = 0; shard < SimCollection.SHARDS; shard++) {
      slots.add(new SimSlot(world, new ShardId(SimCollection.ID, shard)));
    }
  }

  /** Starts again: from nothing, or from a checkpoint that was cut at the frontier just before. */
  void crash() {
    boolean checkpoint = world.loop().chance(0.5);
    slots.forEach(slot -> slot.crash(checkpoint));
    var lost = new VecraftException(ErrorCode.UNAVAILABLE, "the storage node has crashed");
    List<Wait> failed = List.copyOf(waits);
    waits.clear();
    failed.forEach(w -> w.reached.completeExceptionally(lost));
  }

  /** Pulls some of what is new and applies what is complete. */
  void pull() {
    for (SimSlot slot : slots) {
      slot.tick().ifPresent(this::pull);
    }
    if (waits.isEmpty()) {
      return;
    }
    List<Wait> done = waits.stream().filter(Wait::isOver).toList();
    waits.removeAll(done);
    done.forEach(Wait::end);
  }

  private void pull(SimShard shard) {
    int data = shard.merge().dataPartition();
    for (int partition : List.of(Partitions.SYSTEM, Partitions.TRANSACTION, data)) {
      if (world.loop().chance(0.7)) {
        world
            .journal()
            .partition(partition)
            .any()
            .ifPresent(replica -> offer(shard.merge(), partition, replica.committed()));
      }
    }
    while (shard.advance(2)) {
      // In small steps, as replays take them.
    }
    shard.split();
    shard.merge().undecided().ifPresent(this::decide);
  }

  List<SimSlot> slots() {
    return slots;
  }

  private void offer(PartitionMerge merge, int partition, CommittedLog log) {
    Position end = log.position();
    long from = merge.nextOffset(partition);
    if (from > end.offset() + 1) {
      // This replica is behind the one that was pulled from before.
      return;
    }
    if (from > end.offset() && end.closed() <= merge.closed(partition)) {
      return;
    }
    List<Record> records = log.read(from, PULL_RECORDS, Long.MAX_VALUE);
    long next = from + records.size();
    long closed = next <= end.offset() ? records.getLast().getClosed() : end.closed();
    PullResponse response =
        PullResponse.newBuilder()
            .addAllRecords(records)
            .setNextOffset(next)
            .setClosedStamp(closed)
            .setFirstOffset(1)
            .setLastOffset(end.offset())
            .build();
    var pull = PullRequest.newBuilder().setPartition(partition);
    merge.narrow(pull);
    // Some pulls reach a node of an earlier release, which omits nothing.
    boolean omits = world.loop().now() % 4 != 0;
    merge.offer(pull.build(), omits ? OmittedWrites.omit(response, pull.build()) : response);
  }

  private void decide(Undecided undecided) {
    long now = world.loop().now();
    if (decideAgainAt.getOrDefault(undecided.stamp(), 0L) <= now) {
      decideAgainAt.put(undecided.stamp(), now + DECIDE_AGAIN_TICKS);
      world.resolver().decide(undecided);
    }
  }

  /** The history up to here is complete in this node's replica of a shard. */
  long frontier(ShardId shard) {
    return slots.get(shard.shard()).frontier();
  }

  /** Whether all replicas answer, and have reached a stamp. */
  boolean reached(long stamp) {
    boolean reached = true;
    for (SimSlot slot : slots) {
      reached &= slot.answers() && slot.frontier() >= stamp;
    }
    return reached;
  }

  /** Completes once the frontier has reached a stamp. */
  CompletableFuture<Void> await(ShardId shard, long stamp) {
    var wait = new Wait(slots.get(shard.shard()), stamp, new CompletableFuture<>());
    if (wait.isOver()) {
      wait.end();
    } else {
      waits.add(wait);
    }
    return wait.reached;
  }

  /** Completes once the frontiers of all shards have reached a stamp. */
  CompletableFuture<Void> awaitAll(long stamp) {
    return CompletableFuture.allOf(
        slots.stream().map(slot -> await(slot.id(), stamp)).toArray(CompletableFuture[]::new));
  }

  /** A record as of a stamp that the frontier has reached. */
  Optional<RecordView> read(String key, long stamp) {
    ShardId shard = SimCollection.shard(key);
    requireFrontier(shard, stamp);
    return reads(shard).get(List.of(key), stamp, Include.METADATA).stream().findFirst();
  }

  /** Its version. */
  OptionalLong version(ShardId shard, String key, long stamp) {
    requireFrontier(shard, stamp);
    return reads(shard).version(key, stamp);
  }

  /** A node that has crashed since it was waited for has to be waited for again. */
  private void requireFrontier(ShardId shard, long stamp) {
    if (frontier(shard) < stamp) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the storage node has crashed");
    }
  }

  /** What became of a record's operations on a shard. */
  List<OperationOutcome> outcomes(ShardId shard, long stamp) {
    requireFrontier(shard, stamp);
    return reads(shard).outcomes(stamp).orElse(List.of());
  }

  /** Checksum of a shard's records. */
  long checksum(ShardId shard, long stamp) {
    return reads(shard).checksum(stamp);
  }

  private ShardReads reads(ShardId shard) {
    return slots.get(shard.shard()).reads();
  }

  @Override
  public void close() {
    slots.forEach(SimSlot::close);
  }
}
