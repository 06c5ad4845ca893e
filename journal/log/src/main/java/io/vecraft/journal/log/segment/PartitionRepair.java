package io.vecraft.journal.log.segment;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.partition.PartitionState;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.journal.log.segment.FlushMark.Mark;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites a damaged partition of a journal with one replica, with the unreadable records from its
 * archive. Frames are chained by their checksums, so they cannot be replaced in place.
 *
 * <p>Invariant: the result has every acknowledged record, or the partition stays as it is. Offsets
 * and timestamps do not change, and so neither does the incarnation. The new directory counts once
 * it is renamed to {@value #REPAIRED}; {@link #complete} finishes from there, also after a crash.
 */
public final class PartitionRepair {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionRepair.class);
  private static final String UNFINISHED = ".repairing";
  private static final String REPAIRED = ".repaired";
  private static final String DAMAGED = ".damaged";

  private final SegmentSettings settings;
  private final PartitionSettings partition;
  private final FileAccess files;
  private final Path directory;
  private final Path unfinished;

  /** For a partition that no process has open. */
  public PartitionRepair(SegmentSettings settings, PartitionSettings partition, FileAccess files) {
    this.settings = settings;
    this.partition = partition;
    this.files = files;
    this.directory = settings.directory();
    this.unfinished = Path.of(directory + UNFINISHED);
  }

  /** Reads all records; returns whether one of them is damaged or missing. */
  public boolean isNeeded() {
    try (SegmentStore store = open(directory).store()) {
      return !store.scrub().isEmpty();
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.DATA_DAMAGED) {
        throw e;
      }
      return true;
    }
  }

  /**
   * Writes the new directory, for {@link #complete}.
   *
   * @param archive returns the record with an offset, if it has it
   * @throws VecraftException {@code data_damaged} if an acknowledged record may be missing
   */
  public void write(LongFunction<Optional<Record>> archive) throws IOException {
    files.deleteTree(unfinished);
    try {
      files.makeDirectory(unfinished);
      Mark mark = mark();
      NavigableMap<Long, Path> segments = segments(mark);
      copyBeginning(segments);
      SegmentStore.Opened target = open(unfinished);
      try (SegmentStore store = target.store()) {
        for (Map.Entry<Long, Path> segment :
            segments.tailMap(target.state().lastOffset() + 1).entrySet()) {
          try (var reader = new RepairReader(settings, files, segment.getValue(), archive)) {
            Optional<Long> next = Optional.ofNullable(segments.higherKey(segment.getKey()));
            long flushed = segment.getKey() == mark.firstOffset() ? mark.position() : 0;
            rewrite(reader, next, flushed, target);
          }
        }
        store.sync();
      }
      files.syncDirectory(unfinished);
      files.rename(unfinished, Path.of(directory + REPAIRED));
    } catch (SegmentDamage e) {
      throw e.toVecraft();
    } finally {
      files.deleteTree(unfinished);
    }
  }

  private Mark mark() throws IOException {
    try (FlushMark mark = FlushMark.open(files, directory)) {
      return mark.read(directory)
          .orElseThrow(() ->
              new SegmentDamage(
                  directory.resolve(FlushMark.NAME).toString(),
                  0,
                  "the end of the log is unknown"));
    }
  }

  /** By first offset, with the first and the newest one even if their files are missing. */
  private NavigableMap<Long, Path> segments(Mark mark) throws IOException {
    long first = LogStart.read(files, directory).firstOffset();
    var segments = new TreeMap<Long, Path>();
    segments.put(first, Segment.sealed(directory, first));
    segments.put(mark.firstOffset(), Segment.open(directory, mark.firstOffset()));
    for (Path path : files.list(directory)) {
      if (Segment.isSealed(path) || Segment.isOpen(path)) {
        LogStart.offset(path).ifPresent(offset -> segments.put(offset, path));
      }
    }
    return segments.tailMap(first, true);
  }

  /**
   * The state of a log that was cut cannot be replayed: it is in the footer of its first segment.
   */
  private void copyBeginning(NavigableMap<Long, Path> segments) throws IOException {
    List<String> losses = new Salvage(settings, files).losses();
    if (!losses.isEmpty()) {
      Salvage.write(files, unfinished, losses);
    }
    if (segments.firstKey() == 1) {
      return;
    }
    Path first = segments.firstEntry().getValue();
    if (!files.exists(first)) {
      throw new SegmentDamage(first.toString(), 0, "the first segment of a cut log is missing");
    }
    SealedSegment sealed = SealedSegment.open(files, first);
    sealed.verify(files);
    copy(first);
    copy(directory.resolve(LogStart.NAME));
    long next = sealed.footer().lastOffset() + 1;
    segments.putIfAbsent(next, Segment.sealed(directory, next));
  }

  private void copy(Path path) throws IOException {
    try (OpenFile from = files.open(path, false);
        OpenFile to = files.create(unfinished.resolve(path.getFileName()))) {
      SectorReads.copy(from, path.toString(), to, 0, from.size());
      to.sync();
    }
  }

  /**
   * Appends the records of one segment, and of missing ones after it.
   *
   * @param next first offset of the next segment; empty for the last one
   * @param flushed bytes of the segment that are known to be flushed
   */
  private void rewrite(
      RepairReader reader, Optional<Long> next, long flushed, SegmentStore.Opened target)
      throws IOException {
    PartitionState state = target.state();
    for (long offset = state.lastOffset() + 1; offset < next.orElse(Long.MAX_VALUE); offset++) {
      Optional<Record> record = reader.next(offset);
      if (record.isEmpty()) {
        if (next.isEmpty() && reader.isAtEnd(flushed)) {
          return;
        }
        throw reader.damage("record " + offset + " is damaged, and not in the archive");
      }
      if (target.store().due()) {
        target.store().seal(state.snapshot());
      }
      try {
        state.restore(record.get());
      } catch (IllegalArgumentException e) {
        throw reader.damage("record " + offset + " does not fit the log: " + e.getMessage());
      }
      target
          .store()
          .write(
              List.of(record.get()),
              PartitionState.requestEntries(settings.partition(), record.get()));
    }
  }

  private SegmentStore.Opened open(Path at) {
    return SegmentStore.open(
        new SegmentSettings(
            at,
            settings.clusterId(),
            settings.incarnation(),
            settings.partition(),
            settings.segmentBytes(),
            settings.segmentAge(),
            false),
        partition,
        files,
        (what, cause) -> {
          throw new UncheckedIOException(what, new IOException(cause.getMessage(), cause));
        },
        MachineTime.SYSTEM);
  }

  /** Puts repaired partitions of a journal in the place of the damaged ones, which are kept. */
  public static void complete(FileAccess files, Path journal) throws IOException {
    for (Path repaired : files.list(journal)) {
      String name = repaired.toString();
      if (!name.endsWith(REPAIRED)) {
        continue;
      }
      Path place = Path.of(name.substring(0, name.length() - REPAIRED.length()));
      files.syncDirectory(journal);
      if (files.exists(place)) {
        Path aside = Path.of(place + DAMAGED);
        for (int i = 2; files.exists(aside); i++) {
          aside = Path.of(place + DAMAGED + "-" + i);
        }
        files.rename(place, aside);
        files.syncDirectory(journal);
        LOG.warn("{} was repaired from the archive; its old files are in {}", place, aside);
      }
      files.rename(repaired, place);
      files.syncDirectory(journal);
    }
  }
}
