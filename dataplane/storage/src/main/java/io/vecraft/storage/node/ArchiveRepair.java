package io.vecraft.storage.node;

import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.WholeJournal;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.ShardOpener.Opened;
import io.vecraft.storage.replay.PartitionMerge;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds replicas that were lost from the archive of the journal. This takes as long as writing
 * the data did, or longer, so that it is the last resort. One replay feeds all replicas of a
 * partition. Safe for concurrent use.
 */
final class ArchiveRepair {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveRepair.class);

  /** Every attempt lists the archive. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A replica that is lost again so soon has met damage in the archive, mostly. */
  private static final long REBUILD_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final ShardOpener opener;
  private final ReplicaLoader loader;
  private final Replays replays;

  /** When a replica may be tried again, in monotonic nanoseconds. */
  private final Map<ShardReplica, Long> notBefore =
      Collections.synchronizedMap(new WeakHashMap<>());

  ArchiveRepair(ShardOpener opener, ReplicaLoader loader, Replays replays) {
    this.opener = opener;
    this.loader = loader;
    this.replays = replays;
  }

  /** Begins to rebuild replicas, as far as there is an archive that has them. */
  void restore(Map<ShardReplica, CollectionState> lost) {
    long now = System.nanoTime();
    lost.keySet().removeIf(replica -> now - notBefore.getOrDefault(replica, now) < 0);
    if (lost.isEmpty()) {
      return;
    }
    lost.keySet().forEach(replica -> notBefore.put(replica, now + RETRY_NANOS));
    try {
      opener.archived().ifPresent(archived -> restore(lost, archived));
    } catch (VecraftException e) {
      LOG.warn("{} shards cannot be rebuilt from the archive for now: {}", lost.size(), e.reason());
    }
  }

  private void restore(Map<ShardReplica, CollectionState> lost, WholeJournal archived) {
    var byPartition = new TreeMap<Integer, Map<ShardReplica, Opened>>();
    lost.forEach((replica, collection) ->
        opener
            .fromArchive(collection, replica.shard(), archived)
            .ifPresent(opened ->
                byPartition
                    .computeIfAbsent(opened.partition(), p -> new LinkedHashMap<>())
                    .put(replica, opened)));
    byPartition.values().forEach(this::rebuild);
  }

  private void rebuild(Map<ShardReplica, Opened> opened) {
    PartitionMerge.Offsets from =
        opened.values().stream()
            .map(Opened::offsets)
            .reduce(PartitionMerge.Offsets::min)
            .orElseThrow();
    ReplicaGroup group = loader.separate(opened.values().iterator().next(), from);
    // Readers may find the replay with the first replica, and would apply what the next one misses.
    group
        .replay()
        .whileStill(merge -> {
          opened.forEach((replica, state) -> rebuild(replica, state, group));
          return Optional.empty();
        });
    replays.keep(group);
    group.replay().start();
  }

  private void rebuild(ShardReplica replica, Opened opened, ReplicaGroup group) {
    replica.files().restored(opened.manifest());
    group.feed(replica);
    CollectionState collection = group.withEarlierChanges(opened.collection());
    if (replica.rebuild(opened.state(), collection, group.replay())) {
      notBefore.put(replica, System.nanoTime() + REBUILD_NANOS);
      LOG.warn(
          "shard {} of collection {} is rebuilt from the archive",
          replica.shard().shard(),
          replica.shard().collectionId());
    } else {
      group.release(replica);
      opened.state().close();
    }
  }
}
