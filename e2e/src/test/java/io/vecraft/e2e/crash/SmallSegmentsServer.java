package io.vecraft.e2e.crash;

import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.MovedClock;
import io.vecraft.program.standalone.CleanupSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.config.CompactionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A single-node server whose journal is cut after a few writes, which no option of the command line
 * allows. Arguments: the data directory, the file with the offset of its clock, and the archive if
 * it has one.
 */
final class SmallSegmentsServer {
  private static final long SEGMENT_BYTES = 64 << 10;
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration UPLOADS = Duration.ofSeconds(1);

  private SmallSegmentsServer() {}

  public static void main(String[] arguments) throws InterruptedException {
    Optional<String> archive = arguments.length > 2 ? Optional.of(arguments[2]) : Optional.empty();
    Standalone server =
        Standalone.start(
            StandaloneConfig.builder(Path.of(arguments[0]))
                .port(0)
                .time(new MovedClock(Path.of(arguments[1])))
                .archive(
                    archive.map(place -> new ArchiveSettings(place, UPLOADS, Optional.empty())))
                .checkpointInterval(PAUSE)
                .journalKeepBytes(1)
                .cleanup(
                    new CleanupSettings(
                        SEGMENT_BYTES, PAUSE, CompactionSettings.DEFAULTS, ArchiveRetention.PAUSE))
                .build());
    Runtime.getRuntime().addShutdownHook(new Thread(server::close));
    System.out.println("ready at http://127.0.0.1:" + server.port());
    Thread.currentThread().join();
  }
}
