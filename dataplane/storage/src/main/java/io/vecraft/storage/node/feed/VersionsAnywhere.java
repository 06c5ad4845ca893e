package io.vecraft.storage.node.feed;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Versions of records at a stamp, from the replica here or, where there is none or it is far
 * behind, from another node's: they all have the same. Thread-safe.
 */
public final class VersionsAnywhere {
  private static final long TURN_MILLIS = 1_000;

  private final Supplier<Catalog> catalog;
  private final Function<ShardId, Optional<ShardReplica>> here;
  private final Supplier<List<? extends StorageNodeView>> others;

  public VersionsAnywhere(
      Supplier<Catalog> catalog,
      Function<ShardId, Optional<ShardReplica>> here,
      Supplier<List<? extends StorageNodeView>> others) {
    this.catalog = catalog;
    this.here = here;
    this.others = others;
  }

  /**
   * The version of a record; empty when there was none. Waits for the replica's frontier: the
   * partitions must have been closed at the stamp.
   *
   * @throws VecraftException when no replica can tell in time
   */
  OptionalLong version(ShardId then, String id, long asOf, Deadline deadline) {
    // The shard of that time may be retired. One that is newer than the catalog here is kept.
    ShardId shard =
        catalog
            .get()
            .collection(then.collectionId())
            .filter(c -> ShardSplits.hasChildren(c) && then.shard() < c.getPlacementsCount())
            .map(c -> new ShardId(c.getId(), ShardHash.shardOf(c, id)))
            .orElse(then);
    VecraftException last =
        new VecraftException(
            ErrorCode.UNAVAILABLE, "no replica of shard " + shard + " can be asked");
    List<Candidate> candidates = candidates(shard, asOf);
    for (Candidate candidate : candidates) {
      deadline.check("looking up a record of shard " + shard);
      Deadline turn = candidates.size() == 1 ? deadline : sooner(deadline);
      try {
        candidate.reader().awaitFrontier(asOf, turn);
        return version(candidate.reader().within(turn), id, asOf, turn);
      } catch (VecraftException e) {
        last = e;
      }
    }
    throw last;
  }

  /** A get leaves out erased records, but nodes of an earlier release know nothing else. */
  private OptionalLong version(ShardReader reader, String id, long asOf, Deadline deadline) {
    if (catalog.get().featureLevel() < FeatureLevels.DOCUMENTS) {
      return reader.get(List.of(id), asOf, Include.NOTHING).stream()
          .mapToLong(RecordView::version)
          .findFirst();
    }
    var tasks = ShardTasks.newBuilder();
    tasks.addTasksBuilder().getVersionsBuilder().addIds(id);
    return reader
        .run(tasks.build(), asOf, deadline)
        .getResults(0)
        .getRecords()
        .getRecordsList()
        .stream()
        .mapToLong(StoredRecord::getVersion)
        .findFirst();
  }

  /** A replica and how far it had come when it was looked at, at most the stamp. */
  private record Candidate(ShardReader reader, long reached) {}

  /** The furthest first, of several the one here. */
  private List<Candidate> candidates(ShardId shard, long asOf) {
    var found = new ArrayList<Candidate>();
    here.apply(shard).ifPresent(r -> found.add(new Candidate(r, Math.min(asOf, r.frontier()))));
    for (StorageNodeView node : others.get()) {
      node.reader(shard).ifPresent(r -> found.add(new Candidate(r, Math.min(asOf, r.frontier()))));
    }
    found.sort(Comparator.comparingLong(Candidate::reached).reversed());
    return found;
  }

  private static Deadline sooner(Deadline deadline) {
    long ends = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TURN_MILLIS);
    return ends - deadline.nanos() < 0 ? new Deadline(ends) : deadline;
  }
}
