package io.vecraft.program.cli.serve;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.FileIdentity;
import io.vecraft.common.HeldDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a server whose data was deleted, moved or replaced under it: it would answer from files that
 * are gone, and write into those that took their place. The journal checks before every
 * acknowledgement; this is for a server that gets no writes.
 */
final class DirectoryWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryWatch.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Exit status of a process that must not continue. */
  private static final int EXIT_FATAL = 70;

  private final List<HeldDirectory> directories;
  private final BackgroundLoop loop;

  private DirectoryWatch(List<HeldDirectory> directories) {
    this.directories = directories;
    this.loop = new BackgroundLoop("directory-watch", INTERVAL, this::check).startOnPlatform();
  }

  /** Watches until the server that it guards is closed. */
  static DirectoryWatch start(Path... directories) {
    return new DirectoryWatch(Stream.of(directories).map(HeldDirectory::open).toList());
  }

  /** The server, which is closed only while its directories are in place: closing writes files. */
  AutoCloseable guarding(AutoCloseable server) {
    return () -> {
      check();
      server.close();
      loop.close();
      directories.forEach(HeldDirectory::close);
    };
  }

  private void check() {
    for (HeldDirectory directory : directories) {
      try {
        directory.requireInPlace();
      } catch (FileIdentity.Lost e) {
        LOG.error(
            "fatal: {}; the process ends. Stop a server before its data is changed",
            e.getMessage());
        Runtime.getRuntime().halt(EXIT_FATAL);
      } catch (IOException e) {
        // A file system that fails for a moment is no proof; a write that fails ends the process.
        LOG.debug("the data directory cannot be checked", e);
      }
    }
  }
}
