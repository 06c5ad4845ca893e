package io.vecraft.coordinator.read;

import com.google.common.collect.Iterables;
import io.vecraft.coordinator.read.ReadPlan.Target;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.storage.read.LargeRecords;
import io.vecraft.storage.read.RecordView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;

/**
 * The order of a scroll: shard by shard in the order of their hashes, and within a shard by id. A
 * shard that is split while a scroll is in it is still read as one, by merging its children.
 */
final class ScrollOrder {
  private final CollectionState collection;
  private final List<Target> targets;

  ScrollOrder(ReadPlan plan) {
    this.collection = plan.collection();
    this.targets = plan.targets();
  }

  /** Whether a cursor may stand in the shard by a catalog that has this collection. */
  static boolean knows(CollectionState collection, int shard) {
    return shard >= 0
        && shard < collection.getPlacementsCount()
        && !ShardSplits.isBuilding(collection.getPlacements(shard));
  }

  int first() {
    return from(0).orElseThrow();
  }

  /** The shard after one; empty after the last. */
  OptionalInt after(int shard) {
    return from(range(shard).getTo());
  }

  private OptionalInt from(long hash) {
    return targets.stream()
        .map(target -> target.id().shard())
        .filter(shard -> range(shard).getFrom() >= hash)
        .min(Comparator.comparingLong(shard -> range(shard).getFrom()))
        .map(OptionalInt::of)
        .orElse(OptionalInt.empty());
  }

  /** The targets that have the records of a shard; none if the scroll cannot be in it. */
  List<Target> targets(int shard) {
    if (!knows(collection, shard)) {
      return List.of();
    }
    HashRange whole = range(shard);
    return targets.stream()
        .filter(target -> RecordHashes.contains(whole, range(target.id().shard()).getFrom()))
        .toList();
  }

  private HashRange range(int shard) {
    return ShardHash.range(collection, collection.getPlacements(shard));
  }

  /**
   * The first records of several pages by id. As a shard's own page, it is shorter than the limit
   * only at the end, or if large records fill it.
   */
  static List<RecordView> merge(List<List<RecordView>> pages, int limit) {
    if (pages.size() == 1) {
      return pages.getFirst();
    }
    // So it ends no later than any page that has ended early, and nothing is passed over.
    var merged = new ArrayList<RecordView>();
    var large = new LargeRecords();
    Iterator<RecordView> all = Iterables.mergeSorted(pages, RecordView.BY_ID).iterator();
    while (all.hasNext() && merged.size() < limit && !large.fillPage()) {
      merged.add(all.next());
      large.add(merged.getLast());
    }
    return merged;
  }
}
