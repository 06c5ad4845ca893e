package io.vecraft.program.assembly;

import io.vecraft.coordinator.read.QueryConfig;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Settings of the parts from the values of the limits, the same however the parts are composed. */
public final class EngineConfigs {
  private static final int CACHE_HEAP_PARTS = 16;

  private EngineConfigs() {}

  /** The value of a limit, or its default. */
  public static long value(Map<EngineLimit, Long> limits, EngineLimit limit) {
    return limits.getOrDefault(limit, limit.byDefault());
  }

  /**
   * Settings of a journal.
   *
   * @param bytesMax of all its segments; above it writes get {@code back_pressure}
   */
  public static JournalConfig journal(
      Path directory, Partitions partitions, Map<EngineLimit, Long> limits, long bytesMax) {
    return JournalConfig.defaults(directory)
        .withPartitions(partitions)
        .withDedup(
            Duration.ofSeconds(value(limits, EngineLimit.DEDUP_WINDOW_S)),
            value(limits, EngineLimit.DEDUP_BYTES))
        .withLimits(
            JournalLimits.DEFAULTS
                .withAppendBytes(value(limits, EngineLimit.APPEND_BYTES))
                .withInFlightBytes(value(limits, EngineLimit.JOURNAL_IN_FLIGHT_BYTES))
                .withDiskBytes(bytesMax)
                .withDiskReserveBytes(value(limits, EngineLimit.DISK_RESERVE_BYTES))
                .withTailCacheBytes(value(limits, EngineLimit.TAIL_CACHE_BYTES))
                .withTails((int) value(limits, EngineLimit.JOURNAL_TAILS)));
  }

  /** Settings of a query processor. */
  public static QueryConfig query(Map<EngineLimit, Long> limits) {
    long cacheBytes = value(limits, EngineLimit.CACHE_BYTES);
    // The default is for a heap of 1 GiB, and would leave a small one nothing for requests.
    if (cacheBytes == EngineLimit.CACHE_BYTES.byDefault()) {
      cacheBytes = Math.min(cacheBytes, Runtime.getRuntime().maxMemory() / CACHE_HEAP_PARTS);
    }
    return new QueryConfig(
        cacheBytes,
        Duration.ofSeconds(value(limits, EngineLimit.CURSOR_IDLE_S)),
        (int) value(limits, EngineLimit.CURSORS));
  }
}
