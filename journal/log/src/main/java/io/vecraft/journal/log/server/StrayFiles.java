package io.vecraft.journal.log.server;

import io.vecraft.common.DurableFiles;
import io.vecraft.journal.catalog.Findings;
import io.vecraft.journal.log.raft.RaftLog;
import io.vecraft.journal.log.segment.SegmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files in a journal's directory that may have records, and belong to no open log. */
final class StrayFiles {

  private static final Pattern WITH_RECORDS =
      Pattern.compile("partition-.*|damaged.*|\\d{20}\\..*|[0-9a-f-]{36}|removed");

  /** No copy or repair pauses that long. */
  private static final Duration ABANDONED = Duration.ofHours(1);

  private StrayFiles() {}

  static void find(JournalConfig config, Collection<Partition> partitions, Findings findings)
      throws IOException {
    var stray = new TreeSet<Path>(list(config.directory()));
    stray.addAll(list(RaftLogs.consensus(config)));
    for (Partition partition : partitions) {
      Path directory = config.directory().resolve("partition-%03d".formatted(partition.number()));
      stray.remove(directory);
      if (partition.log() instanceof RaftLog replica) {
        stray.remove(replica.files().directory());
      }
      String first = "%020d".formatted(partition.store().firstOffset());
      list(directory).stream()
          .filter(file -> !SegmentFile.isSegment(name(file)) || name(file).compareTo(first) < 0)
          .forEach(stray::add);
    }
    for (Path path : stray) {
      if (name(path).contains("damaged")) {
        findings.blocked(path + " is quarantined: delete it once it is no longer needed");
      } else if (Files.getLastModifiedTime(path)
          .toInstant()
          .plus(ABANDONED)
          .isBefore(Instant.now())) {
        findings.blocked(path + " is not in use: restart the process, and delete it if it stays");
      } else {
        findings.waiting(path + " is being copied or removed");
      }
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> found = files.filter(file -> WITH_RECORDS.matcher(name(file)).matches()).toList();
      // What was not found must not return with a loss of power, whichever process deleted it.
      DurableFiles.syncFolder(directory);
      return found;
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }
}
