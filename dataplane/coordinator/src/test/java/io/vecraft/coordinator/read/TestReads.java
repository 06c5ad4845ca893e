package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.AliasGuard;
import java.util.Optional;
import java.util.OptionalLong;

/** Options of reads that otherwise only a client's request can set. */
public final class TestReads {
  private TestReads() {}

  static ReadOptions bounded(long maxStalenessMs, Deadline deadline) {
    return options(ConsistencyLevel.BOUNDED, maxStalenessMs, false, deadline, AliasGuard.NONE);
  }

  static ReadOptions partial(ConsistencyLevel level, Deadline deadline) {
    return options(level, 0, true, deadline, AliasGuard.NONE);
  }

  public static ReadOptions guarded(ConsistencyLevel level, Deadline deadline, AliasGuard guard) {
    return options(level, 0, false, deadline, guard);
  }

  private static ReadOptions options(
      ConsistencyLevel level, long staleMs, boolean partial, Deadline deadline, AliasGuard guard) {
    return new ReadOptions(
        level,
        staleMs,
        0,
        0,
        OptionalLong.empty(),
        partial,
        deadline,
        guard,
        Optional.empty(),
        false);
  }
}
