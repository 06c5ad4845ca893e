package io.vecraft.coordinator.append;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.api.FeatureLevels.Need;
import io.vecraft.proto.journal.Append;

/** Brings a partition to the feature level that an append needs. Safe for concurrent use. */
@FunctionalInterface
public interface LevelGate {
  /** For appends whose operations every partition takes. */
  LevelGate NONE = (partition, append, deadline) -> append;

  /**
   * The append as the partition can take it. While the level cannot be raised, that is without the
   * fields that are only new defaults. May block.
   *
   * @throws VecraftException {@code conflict} with the names of the processes that are too old;
   *     {@code unavailable} if the partition does not confirm the level. Nothing was appended.
   */
  Append admit(int partition, Append append, Deadline deadline);

  /**
   * Raises the level for a feature that the operations do not show. May block.
   *
   * @throws VecraftException {@code conflict} with the names of the processes that prevent it
   */
  default void require(WriteContext context, Need need) {}
}
