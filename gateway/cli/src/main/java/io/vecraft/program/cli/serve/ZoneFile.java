package io.vecraft.program.cli.serve;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.Deadline;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The zone in a file that may be filled late. On Kubernetes the operator fills it once the Pod has
 * a node, and a process must also start while the operator is away. Safe for concurrent use.
 */
final class ZoneFile implements Supplier<String> {
  private static final Logger LOG = LoggerFactory.getLogger(ZoneFile.class);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Path file;
  private final String fallback;
  private String zone = ""; // guarded by this

  private ZoneFile(Path file, String fallback) {
    this.file = file;
    this.fallback = fallback;
  }

  /** Waits some time for the zone, so that replicas are seldom placed by the fallback. */
  static ZoneFile await(Path file, String fallback, Duration patience) {
    var zoneFile = new ZoneFile(file, fallback);
    Deadline end = Deadline.afterMillis(patience.toMillis());
    try {
      while (zoneFile.read().isEmpty()) {
        if (end.passed()) {
          LOG.warn("{} is empty, so --zone holds until it is filled", file);
          break;
        }
        Uninterruptibles.sleepUninterruptibly(POLL);
      }
    } catch (IOException e) {
      throw new UsageException("--zone-file cannot be read: " + e);
    }
    return zoneFile;
  }

  @Override
  public String get() {
    try {
      String found = read();
      return found.isEmpty() ? fallback : found;
    } catch (IOException e) {
      LOG.warn("--zone-file cannot be read, so --zone still holds: {}", e.toString());
      return fallback;
    }
  }

  private synchronized String read() throws IOException {
    if (zone.isEmpty()) {
      zone = Files.readString(file).strip();
    }
    return zone;
  }
}
