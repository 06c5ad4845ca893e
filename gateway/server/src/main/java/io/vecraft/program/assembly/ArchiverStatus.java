package io.vecraft.program.assembly;

import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.archive.ArchiveHealer;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.Archiver;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.server.ArchiveProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far an archiver is, for the journal and as metrics.
 *
 * @param clock of the cluster
 * @param time of the machine: the other clock advances only when this process asks it
 */
public record ArchiverStatus(
    Archiver archiver,
    ArchiveRetention retention,
    ArchiveHealer healer,
    StampClock clock,
    MachineTime time)
    implements ArchiveProgress {
  private static final double MILLIS = Duration.ofSeconds(1).toMillis();

  /** Registers the metrics. */
  public void register(Metrics metrics) {
    metrics.gauge(
        "vecraft_archive_lag_seconds",
        "Age of the oldest write of a partition that may be missing in the archive",
        "partition",
        () -> {
          var lags = new HashMap<String, Double>();
          lags()
              .forEach((partition, lag) ->
                  lags.put(Integer.toString(partition), lag.toMillis() / MILLIS));
          return lags;
        });
    metrics.gauge(
        "vecraft_archive_recoverable_seconds",
        "Newest moment that can be restored from the archive, in seconds since 1970; 0: none is known",
        () -> healer.recoverable().map(Instant::toEpochMilli).orElse(0L) / MILLIS);
    metrics.gauge(
        "vecraft_archive_cleaning_failures",
        "Hourly cleanings of the archive that have failed since the last one that succeeded",
        () -> retention.outcome().failures());
    metrics.gauge(
        "vecraft_archive_gap",
        "1 if a gap in the archive prevents a restore of the newest moment",
        () -> healer.gap().isPresent() ? 1 : 0);
    metrics.counter("vecraft_archive_bytes_total", "Bytes written to the archive", archiver::bytes);
  }

  @Override
  public Map<Integer, Duration> lags() {
    long now = Math.max(time.millis(), Stamp.millis(clock.latest()));
    var lags = new HashMap<Integer, Duration>();
    archiver
        .archivedStamps()
        .forEach((partition, stamp) ->
            lags.put(partition, Duration.ofMillis(Math.max(0, now - Stamp.millis(stamp)))));
    return lags;
  }

  @Override
  public long next(int partition) {
    return archiver.next(partition);
  }

  @Override
  public Optional<String> problem() {
    return Stream.concat(archiver.problem().stream(), healer.gap().stream())
        .reduce((upload, gap) -> upload + "; " + gap);
  }

  @Override
  public boolean isWritingSince(long nanos) {
    return archiver.isRunningSince(nanos)
        || healer.isRunningSince(nanos)
        || retention.isLingering();
  }
}
