package io.vecraft.journal.log.segment;

import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operator asks for with "accept the loss": the log is ended before the first damage. The
 * files with the damage and all that follow are renamed, not deleted, and the loss is written down
 * in the file {@value #FILE} before anything is moved.
 */
final class Salvage {
  static final String FILE = "losses";
  private static final String ASIDE = ".damaged";
  private static final String PREFIX = "incarnation ";
  private static final Logger log = LoggerFactory.getLogger(Salvage.class);
  private static final String KEPT = ".prefix";
  private static final int LOSSES_BYTES_MAX = 1 << 20;

  private final SegmentSettings settings;
  private final FileAccess files;

  Salvage(SegmentSettings settings, FileAccess files) {
    this.settings = settings;
    this.files = files;
  }

  /** The losses that were ever accepted, one line each. */
  List<String> losses() throws IOException {
    Path path = settings.directory().resolve(FILE);
    try {
      return WholeFile.read(files, path, LOSSES_BYTES_MAX)
          .map(b -> StandardCharsets.UTF_8.decode(b).toString().lines().toList())
          .orElse(List.of());
    } catch (SegmentDamage e) {
      log.warn("{}; the list of accepted losses is ignored", e.line());
      return List.of();
    }
  }

  static void write(FileAccess files, Path directory, List<String> losses) throws IOException {
    ByteBuffer lines = StandardCharsets.UTF_8.encode(String.join("\n", losses) + "\n");
    WholeFile.write(files, directory, FILE, lines);
  }

  /** Puts the kept records in place if a crash came after their segment was quarantined. */
  void complete() throws IOException {
    List<Path> paths = files.list(settings.directory());
    for (Path copy : paths) {
      long first = LogStart.offset(copy).orElse(0L);
      if (copy.toString().endsWith(KEPT)
          && paths.stream()
              .filter(path -> Segment.isSealed(path) || Segment.isOpen(path))
              .allMatch(path -> LogStart.offset(path).orElse(0L) < first)) {
        files.rename(copy, Segment.open(settings.directory(), first));
        files.syncDirectory(settings.directory());
      }
    }
  }

  /** The incarnation in which a loss was accepted. */
  static long incarnationOf(String loss) {
    int end = loss.indexOf(':');
    return loss.startsWith(PREFIX) && end > 0
        ? Long.parseLong(loss.substring(PREFIX.length(), end))
        : 0;
  }

  /** Ends the log before the damage. */
  void setAside(SegmentDamage damage) throws IOException {
    var losses = new ArrayList<>(losses());
    losses.add(PREFIX + settings.incarnation() + ": " + damage.line());
    write(files, settings.directory(), losses);
    log.error("accepted loss: {}", damage.line());
    Path damaged = Path.of(damage.file());
    var later = new ArrayList<Path>();
    for (Path path : files.list(settings.directory())) {
      if ((Segment.isSealed(path) || Segment.isOpen(path))
          && path.getFileName().compareTo(damaged.getFileName()) > 0) {
        later.add(path);
      }
    }
    for (Path path : later.reversed()) {
      aside(path);
    }
    Path mark = settings.directory().resolve(FlushMark.NAME);
    try (OpenFile file = files.open(mark, true)) {
      file.truncate(0);
      file.sync();
    }
    if (files.exists(damaged) && !damaged.equals(mark)) {
      keepPrefix(damaged, damage.position());
    }
    files.syncDirectory(settings.directory());
  }

  /** Leaves the whole records before a position, as an open segment. */
  private void keepPrefix(Path damaged, long before) throws IOException {
    if (before < SegmentHeader.BYTES) {
      aside(damaged);
      return;
    }
    Path copy = damaged.resolveSibling(damaged.getFileName() + KEPT);
    if (files.exists(copy)) {
      files.delete(copy);
    }
    long first;
    try (OpenFile from = files.open(damaged, false)) {
      SegmentHeader header = Segment.readHeader(from, damaged.toString());
      first = header.firstOffset();
      long end = Math.min(before, wholeRecords(from, damaged, header));
      try (OpenFile to = files.create(copy)) {
        SectorReads.copy(from, damaged.toString(), to, 0, end);
        to.sync();
      }
    } catch (SegmentDamage header) {
      if (files.exists(copy)) {
        files.delete(copy);
        files.syncDirectory(settings.directory());
      }
      aside(damaged);
      return;
    }
    files.syncDirectory(settings.directory());
    aside(damaged);
    files.rename(copy, Segment.open(settings.directory(), first));
  }

  private static long wholeRecords(OpenFile file, Path path, SegmentHeader header)
      throws IOException {
    FrameReader reader =
        new FrameReader(
            file,
            path.toString(),
            Segment.crcOf(header),
            SegmentHeader.BYTES,
            file.size(),
            OptionalInt.of(header.previousCrc()));
    try {
      while (reader.next()) {
        reader.record();
      }
    } catch (SegmentDamage end) {
      log.warn("{}: kept up to byte {}", path, end.position());
    }
    return reader.nextPosition();
  }

  private void aside(Path path) throws IOException {
    Path target = path.resolveSibling(path.getFileName() + ASIDE);
    for (int i = 2; files.exists(target); i++) {
      target = path.resolveSibling(path.getFileName() + ASIDE + "-" + i);
    }
    files.rename(path, target);
    // A loss of power must not keep a later rename without this one.
    files.syncDirectory(settings.directory());
    log.error("{} is quarantined as {}", path, target.getFileName());
  }
}
