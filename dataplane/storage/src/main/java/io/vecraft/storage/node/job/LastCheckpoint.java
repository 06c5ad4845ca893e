package io.vecraft.storage.node.job;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionReplay;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints that a node writes when it stops, so that its next start has little to replay.
 * They are bounded in time: what is not written by then is replayed, as after a crash.
 */
final class LastCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(LastCheckpoint.class);

  /** Together less than the 10 s that container runtimes leave a process before they kill it. */
  private static final Duration REPLAYING = Duration.ofSeconds(2);

  private static final Duration WRITING = Duration.ofSeconds(5);

  private LastCheckpoint() {}

  /** Returns when no checkpoint is being written any more. */
  static void write(
      List<ReplicaGroup> groups, Collection<ShardReplica> replicas, Consumer<ShardId> checkpoint) {
    Deadline replayed = Deadline.afterMillis(REPLAYING.toMillis());
    groups.stream()
        .map(ReplicaGroup::replay)
        // A pull from another process may outlast the deadline.
        .filter(PartitionReplay::closesPartitions)
        .forEach(replay -> replay.applySome(replayed));
    Thread writer =
        Threads.startOnPlatform(
            "last-checkpoint",
            () ->
                replicas.stream()
                    .takeWhile(replica -> !Thread.currentThread().isInterrupted())
                    .map(ShardReplica::shard)
                    .forEach(checkpoint));
    try {
      if (!writer.join(WRITING)) {
        LOG.info(
            "checkpoints are not complete after {} s; the next start replays the rest",
            WRITING.toSeconds());
        // That closes the files of this checkpoint alone, and the previous one stays valid.
        writer.interrupt();
        writer.join();
      }
    } catch (InterruptedException e) {
      writer.interrupt();
      Thread.currentThread().interrupt();
    }
  }
}
