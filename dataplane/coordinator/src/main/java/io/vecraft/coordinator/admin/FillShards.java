package io.vecraft.coordinator.admin;

import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.RecordView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the filling of an embedding reads and writes. Records have their stored ids, so all tenants
 * are covered. Calls block.
 */
public interface FillShards {
  /** The value that was made of a record's text. */
  record Filled(String text, NamedVector value) {}

  /** The records that wait for an embedding, as far as this process knows. It never blocks. */
  long pending(FillTarget target);

  /** Whether the collection still exists, and no erasure has been acknowledged since this state. */
  boolean isUnerased(CollectionState collection);

  /** After this, no partition takes a write that was prepared without the standby. */
  void fence(CollectionState collection);

  /** How many records of a shard lack their value. */
  long countMissing(FillTarget target, int shard);

  /** The next of them by id, with their metadata. */
  List<RecordView> missing(FillTarget target, int shard, Optional<String> after, int limit);

  /** The value of an earlier version of a record, whose unchanged passages need no model. */
  NamedVector earlierValue(FillTarget target, int shard, String id);

  /** Gives records of a shard their values, by id, if they still have these texts. */
  void attach(FillTarget target, int shard, Map<String, Filled> values);

  /** Records that nothing was missing in any shard after the {@link #fence}. */
  void markReady(CollectionState collection);
}
