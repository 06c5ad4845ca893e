package io.vecraft.storage.node.job;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.node.supervisor.Job;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** When the checkpoints of a node are written and verified. Safe for concurrent use. */
public final class Checkpoints {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final Duration URGENT_INTERVAL = Duration.ofSeconds(1);
  private static final int INTERVALS_DURING_IMPORT = 5;

  private final NodeParts node;
  private final Predicate<ShardState> releasesMemory;
  private final Set<ShardId> requested = ConcurrentHashMap.newKeySet();
  private final BackgroundLoop urgent;
  private final BooleanSupplier pace;

  /**
   * @param releasesMemory whether a checkpoint would release memory that the node needs
   */
  Checkpoints(NodeParts node, Predicate<ShardState> releasesMemory) {
    this.node = node;
    this.pace = node.config().idleness().pace();
    this.releasesMemory = releasesMemory;
    this.urgent = node.loop("urgent-checkpoint", URGENT_INTERVAL, this::writeUrgent);
  }

  List<BackgroundLoop> loops() {
    return List.of(
        urgent,
        node.loop("checkpoint", node.config().checkpointInterval(), this::writeDue),
        node.loop("scrub", node.config().scrubInterval(), this::scrub));
  }

  /** Writes a checkpoint of a shard if it has changed. */
  public void write(ShardId shard) {
    node.supervisor()
        .run(
            shard,
            JobKind.CHECKPOINT,
            job -> {
              // Files are written by name, and a directory in the place of ours is another node's.
              node.directory().requireInPlace();
              // An erasure waits for the journal to be cut, which idle shards would prevent.
              if (job.replica().files().isFallbackBehind()
                  && !node.registry().newest().erasures().cleaning().isEmpty()) {
                job.replica().files().force();
              }
              job.replica().files().write(job.replica());
              return true;
            });
  }

  /** Writes a checkpoint that leaves nothing to a later one. */
  void writeWhole(ShardId shard) {
    node.registry()
        .find(shard)
        .flatMap(ShardReplica::lease)
        .ifPresent(lease -> {
          try (lease) {
            lease.state().endGrowth();
          }
        });
    write(shard);
  }

  public void writeAll() {
    node.registry().all().forEach(replica -> write(replica.shard()));
  }

  private void writeDue() {
    node.registry().all().stream()
        .filter(replica -> !awaitsMoreOfImport(replica))
        .forEach(replica -> write(replica.shard()));
  }

  /**
   * New ids change pages all over their table, so each checkpoint of an import writes all of it.
   * The bytes that a restart replays stay bounded by {@link #writeUrgent}.
   */
  private boolean awaitsMoreOfImport(ShardReplica replica) {
    long age = Stamp.millis(replica.frontier()) - Stamp.millis(replica.files().stamp());
    return age < INTERVALS_DURING_IMPORT * node.config().checkpointInterval().toMillis()
        && replica.measure(ShardState::isGrowing).orElse(false);
  }

  /** Has one written on another thread. */
  public void soon(ShardId shard) {
    requested.add(shard);
    urgent.wake();
  }

  /** Writes as many as a few seconds allow, when the node closes. */
  public void writeLast(List<ReplicaGroup> groups) {
    LastCheckpoint.write(groups, node.registry().all(), this::writeWhole);
  }

  private void writeUrgent() {
    if (requested.isEmpty() && !pace.getAsBoolean()) {
      return;
    }
    for (ShardReplica replica : node.registry().all()) {
      long bytesMax = node.config().checkpointBytes();
      if (requested.remove(replica.shard())
          || replica
              .measure(state ->
                  replica.files().behind(state) > bytesMax
                      || releasesMemory.test(state)
                      || state.graphs().stream().anyMatch(ShardVectors::awaitsCheckpoint))
              .orElse(false)) {
        write(replica.shard());
      }
    }
  }

  /** Compares all files of all checkpoints with their checksums. */
  public void scrub() {
    node.registry().all().forEach(replica -> scrub(replica.shard()));
  }

  /** The same for one shard; returns whether it was done and found no reason for a repair. */
  boolean scrub(ShardId shard) {
    return node.supervisor().run(shard, JobKind.SCRUB, Checkpoints::verify);
  }

  private static boolean verify(Job job) throws IOException {
    ShardReplica replica = job.replica();
    try {
      replica.files().verify(job::isCancelled);
    } catch (DamagedBlockException e) {
      if (!replica.files().isOfText(e)) {
        throw e;
      }
      LOG.error("the text index of shard {} is rebuilt: {}", replica.shard(), e.getMessage());
      try (Lease lease = job.lease()) {
        lease.state().text().rebuild();
      }
    }
    return true;
  }
}
