package io.vecraft.program.local;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The last writes of a cluster that is being stopped. A single journal node archives them when it
 * stops. Several nodes need each other for that, so they must archive before the first one stops.
 */
final class LastWrites {
  /** The default interval of the archive is 10 s. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final int PROBE_MS = 2_000;

  /** The leader of SYSTEM reports the age of the newest moment that can be restored. */
  private static final Pattern LAG =
      Pattern.compile("vecraft_archive_lag_seconds\\{partition=\"1\",?} (\\S+)");

  private final long endedNanos = System.nanoTime();

  /** Returns false if the archive has not reached the creation of this object in time. */
  boolean awaitArchived(List<LocalProcess> journals) throws IOException {
    while (journals.size() > 1 && isArchiveBehind(journals)) {
      if (ageSeconds() > TIMEOUT.toSeconds()) {
        return false;
      }
      LocalCluster.pause();
    }
    return true;
  }

  private double ageSeconds() {
    return (System.nanoTime() - endedNanos) / 1e9;
  }

  /** A new leader reports no lag until its first run, so a missing lag counts as behind. */
  private boolean isArchiveBehind(List<LocalProcess> journals) {
    double age = ageSeconds();
    String metrics = journals.stream().map(LastWrites::metrics).collect(Collectors.joining("\n"));
    return metrics.contains("vecraft_archive_")
        && LAG.matcher(metrics).results().noneMatch(lag -> Double.parseDouble(lag.group(1)) <= age);
  }

  private static String metrics(LocalProcess journal) {
    if (journal.handle().isEmpty()) {
      return "";
    }
    try {
      URLConnection metrics =
          URI.create(journal.health()).resolve("/metrics").toURL().openConnection();
      metrics.setConnectTimeout(PROBE_MS);
      metrics.setReadTimeout(PROBE_MS);
      try (InputStream text = metrics.getInputStream()) {
        return new String(text.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      // A node that is paused or still starting archives nothing, however long one waits.
      return "";
    }
  }
}
