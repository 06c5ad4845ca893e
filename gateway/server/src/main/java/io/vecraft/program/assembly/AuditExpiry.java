package io.vecraft.program.assembly;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.server.JournalServer;
import java.time.Duration;
import java.util.Map;

/** Removes the segments of a node's AUDIT partition whose events are older than they are kept. */
public final class AuditExpiry {
  private AuditExpiry() {}

  /** How long events are kept. */
  public static Duration keep(Map<EngineLimit, Long> limits) {
    return Duration.ofDays(EngineConfigs.value(limits, EngineLimit.AUDIT_KEEP_DAYS));
  }

  /**
   * Starts to remove them. The caller closes the loop.
   *
   * @param pause between two removals
   */
  public static BackgroundLoop start(
      JournalServer journal, Duration keep, MachineTime time, Duration pause) {
    return new BackgroundLoop("audit-expiry", pause, () -> remove(journal, keep, time)).start();
  }

  private static void remove(JournalServer journal, Duration keep, MachineTime time) {
    if (journal.partitions().contains(Partitions.AUDIT)) {
      long below = Stamp.of(Math.max(0, time.millis() - keep.toMillis()), 0, 0);
      journal.truncate(Partitions.AUDIT, Long.MAX_VALUE, below, 0);
    }
  }
}
