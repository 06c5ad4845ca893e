package io.vecraft.journal.archive;

import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.Upsert;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Journal records of one partition that create the present records of shards with their versions:
 * one for each version, with an unconditional upsert of every record that has it.
 *
 * <p>It has one journal record and a page of each shard in memory. Not thread-safe.
 */
final class StateRecords {
  private static final int PAGES_BYTES = 8 << 20;
  private static final int PAGE_BYTES_MAX = 1 << 20;

  private final int partition;
  private final boolean contents;
  private final int pageBytes;
  private final PriorityQueue<Cursor> cursors =
      new PriorityQueue<>(Comparator.comparingLong(Cursor::stamp).thenComparingInt(c -> c.order));

  /** A shard, and its state. */
  record Shard(CollectionState collection, ShardPlacement placement, ShardStates.State state) {
    /** Whether it may have versions that were written to a partition. */
    boolean wasIn(int partition) {
      return partition == Partitions.TRANSACTION
          || ShardHomes.partitions(placement).anyMatch(p -> p == partition);
    }

    /** A value that was attached to a version may be of a column that SYSTEM defines only later. */
    Upsert withColumns(Upsert record) {
      if (collection.getDefinition().getLastColumn() == 0) {
        return record;
      }
      Upsert.Builder described = record.toBuilder();
      for (Embedding one : Embedding.all(collection.getDefinition())) {
        described.getNamedVectorsBuilderList().stream()
            .filter(value -> value.getName().equals(one.name()))
            .forEach(value -> value.setColumn(one.column()));
      }
      return described.build();
    }

    int root() {
      return ShardSplits.root(placement);
    }

    Operation.Builder operation() {
      return Operation.newBuilder().setCollectionId(collection.getId()).setShard(root());
    }
  }

  /**
   * A reader before the first record.
   *
   * @param contents whether vectors and metadata are needed
   */
  StateRecords(List<Shard> shards, int partition, boolean contents) {
    this.partition = partition;
    this.contents = contents;
    List<Shard> here = shards.stream().filter(shard -> shard.wasIn(partition)).toList();
    this.pageBytes = Math.clamp(PAGES_BYTES / Math.max(1, here.size()), 1, PAGE_BYTES_MAX);
    for (Shard shard : here) {
      resume(new Cursor(shard, cursors.size()));
    }
  }

  boolean hasNext() {
    return !cursors.isEmpty();
  }

  /** The record of the next version, without an offset. */
  Record.Builder next() {
    long stamp = cursors.element().stamp();
    Record.Builder record = Record.newBuilder().setStamp(stamp).setClosed(stamp);
    while (hasNext() && cursors.element().stamp() == stamp) {
      Cursor cursor = cursors.remove();
      record.addOperations(
          cursor.shard.operation().setUpsert(cursor.shard.withColumns(cursor.take())));
      resume(cursor);
    }
    return record;
  }

  private void resume(Cursor cursor) {
    if (cursor.page.isEmpty()) {
      cursor.page.addAll(
          cursor.shard.state().read(partition, cursor.version, cursor.taken, pageBytes, contents));
    }
    if (!cursor.page.isEmpty()) {
      cursors.add(cursor);
    }
  }

  /** How far a shard has been read. */
  private static final class Cursor {
    final Shard shard;
    final int order;
    final Deque<ShardStates.Version> page = new ArrayDeque<>();
    long version = 1;

    /** Records of that version. */
    int taken;

    Cursor(Shard shard, int order) {
      this.shard = shard;
      this.order = order;
    }

    long stamp() {
      return page.getFirst().stamp();
    }

    Upsert take() {
      ShardStates.Version next = page.removeFirst();
      taken = next.stamp() == version ? taken + 1 : 1;
      version = next.stamp();
      return next.record();
    }
  }
}
