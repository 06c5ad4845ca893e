package io.vecraft.program.standalone;

import io.vecraft.common.DurableFiles;
import io.vecraft.journal.log.server.JournalSpace;
import io.vecraft.journal.log.server.SpaceSettings;
import io.vecraft.program.assembly.DataDirectory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How much of its journal a single server keeps where nothing needs it. For one thread. */
final class JournalBound {
  /** A data directory with this file was created with an archive, by a release that bounds it. */
  static final String MARKER = "journal-bounded";

  private static final Logger LOG = LoggerFactory.getLogger(JournalBound.class);

  /** 1 GiB with segments of the usual size. */
  private static final int SEGMENTS_MIN = 16;

  private static final double SHARE_OF_LIMIT = SpaceSettings.DEFAULTS.percent() / 100.0;

  private final StandaloneConfig config;
  private final long setting;
  private boolean warned;

  JournalBound(StandaloneConfig config) {
    this.config = config;
    boolean marked = Files.exists(config.dataDirectory().resolve(MARKER));
    this.setting =
        config
            .journalKeepBytes()
            .orElse(marked && config.archive().isPresent() ? StandaloneConfig.KEEP_AUTO : 0);
    if (config.journalKeepBytes().isEmpty() && config.archive().isPresent() && !marked) {
      LOG.info(
          "the journal keeps all writes, also archived ones; --journal-keep-bytes auto bounds it");
    }
  }

  /** Notes the default of a data directory that is being created. */
  static void markNew(StandaloneConfig config) {
    Path marker = config.dataDirectory().resolve(MARKER);
    try {
      if (config.archive().isPresent()) {
        String text = "With an archive, the default of --journal-keep-bytes is auto.\n";
        DurableFiles.write(marker, text.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + marker, e);
    }
  }

  /** Only an explicit setting gives up what the archive lacks, so that writes continue. */
  boolean keepsUnarchived() {
    return config.journalKeepBytes().isEmpty();
  }

  /** The bytes to keep of a partition by its size; empty if everything stays for now. */
  Optional<LongUnaryOperator> keepBytes(JournalSpace space) {
    if (setting > 0 && setting != StandaloneConfig.KEEP_AUTO) {
      return Optional.of(_ -> setting);
    }
    double room = space.limit() * SHARE_OF_LIMIT;
    if (setting == 0) {
      if (space.used() > room && !warned) {
        warned = true;
        LOG.warn(
            "the journal keeps all writes, and takes {}% of the {} MiB at which they are refused; enlarge the disk, or start with --journal-keep-bytes auto",
            100 * space.used() / Math.max(1, space.limit()), space.limit() >> 20);
      }
      return Optional.empty();
    }
    long least = (long) SEGMENTS_MIN * config.cleanup().segmentBytes();
    // Twice the checkpoints leave data that was loaded once its second copy.
    double bound =
        Math.min(room, space.used() <= least ? least : Math.max(least, 2 * checkpointBytes()));
    return space.used() <= bound
        ? Optional.empty()
        : Optional.of(bytes -> (long) (bytes * (bound / space.used())));
  }

  /** Every storage node of a single server has all shards. */
  private long checkpointBytes() {
    return bytesOf(
        config
            .dataDirectory()
            .resolve(DataDirectory.NODES)
            .resolve(DataDirectory.NODE + 1)
            .toFile());
  }

  /** Unlike a walk of paths, this takes a file that is deleted meanwhile as empty. */
  private static long bytesOf(File file) {
    File[] inside = file.listFiles();
    return inside == null
        ? file.length()
        : Arrays.stream(inside).mapToLong(JournalBound::bytesOf).sum();
  }
}
