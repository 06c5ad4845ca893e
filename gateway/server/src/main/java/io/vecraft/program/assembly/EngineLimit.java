package io.vecraft.program.assembly;

import io.vecraft.control.plan.SplitPlan;
import io.vecraft.edge.limits.ConfigurableLimit;
import io.vecraft.journal.archive.ArchiveRetention;
import java.util.EnumMap;
import java.util.Map;

/**
 * Limits of the parts behind the gateway: each a flag, and a line of the metric {@code
 * vecraft_limit}. What the gateway refuses is {@link io.vecraft.edge.limits.Limit}.
 */
public enum EngineLimit implements ConfigurableLimit {
  APPEND_BYTES(
      "max-append-bytes", 64L << 20, 1L << 16, 1L << 30, "bytes of one record of the journal"),
  JOURNAL_IN_FLIGHT_BYTES(
      "max-journal-in-flight-bytes",
      256L << 20,
      1L << 20,
      1L << 40,
      "bytes of appends that the journal has accepted and not answered"),
  DISK_RESERVE_BYTES(
      "disk-reserve-bytes",
      256L << 20,
      0,
      1L << 50,
      "bytes that stay free on the journal's disk; below, writes are refused"),
  TAIL_CACHE_BYTES(
      "max-tail-cache-bytes",
      16L << 20,
      0,
      1L << 32,
      "bytes of the newest records of a partition in memory"),
  JOURNAL_TAILS("max-journal-tails", 1_024, 1, 1_000_000, "tails that storage nodes keep open"),
  DEDUP_WINDOW_S(
      "dedup-window-s", 1_800, 1, 604_800, "seconds that a request id is kept for deduplication"),
  DEDUP_BYTES(
      "max-dedup-bytes",
      64L << 20,
      1L << 16,
      1L << 36,
      "bytes of deduplication entries a partition"),
  AUDIT_KEEP_DAYS(
      "audit-keep-days",
      ArchiveRetention.Rules.AUDIT_DAYS_DEFAULT,
      1,
      36_500,
      "days that audit events are kept, in the journal and in its archive"),
  CACHE_BYTES("max-cache-bytes", 64L << 20, 0, 1L << 40, "bytes of cached results; 0: no cache"),
  CURSORS("max-cursors", 1_000, 1, 1_000_000, "scrolls that are kept readable at one time"),
  CURSOR_IDLE_S(
      "cursor-idle-s",
      300,
      1,
      86_400,
      "seconds that a scroll is kept readable after its last page"),
  MEMORY_PERCENT(
      "max-memory-percent",
      90,
      10,
      100,
      "percent of the memory and of the Java heap in use from which on new data is refused"),
  PINS("max-pins", 10_000, 1, 10_000_000, "moments of a shard that are held at one time"),
  SPLIT_RECORDS(
      "split-records",
      SplitPlan.DEFAULT_RECORDS,
      0,
      1_000_000_000,
      "records of a shard at which it is split; 0: only on request"),
  UNLINKED_VECTORS(
      "max-unlinked-vectors",
      4_096,
      1,
      1_000_000,
      "vectors of a shard that wait for the graph and are scanned exactly");

  private final Definition definition;

  EngineLimit(String flag, long byDefault, long min, long max, String help) {
    this.definition = new Definition(flag, byDefault, min, max, help);
  }

  @Override
  public Definition definition() {
    return definition;
  }

  /**
   * Every limit, with these changed.
   *
   * @throws IllegalArgumentException when a value is outside of the range of its limit
   */
  public static Map<EngineLimit, Long> with(Map<EngineLimit, Long> changes) {
    var values = new EnumMap<EngineLimit, Long>(EngineLimit.class);
    for (EngineLimit limit : values()) {
      values.put(limit, limit.requireInRange(changes.getOrDefault(limit, limit.byDefault())));
    }
    return values;
  }
}
