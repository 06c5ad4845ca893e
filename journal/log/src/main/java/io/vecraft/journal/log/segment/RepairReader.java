package io.vecraft.journal.log.segment;

import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;

/**
 * Reads a segment that may be damaged or missing, and takes unreadable records from a copy. A
 * record of the copy has the size of the one that it replaces, which gives the position of the next
 * frame. Not thread-safe.
 */
final class RepairReader implements AutoCloseable {
  private final String name;
  private final Optional<OpenFile> file;
  private final long size;
  private final OptionalInt headerCrc;
  private final LongFunction<Optional<Record>> copy;
  private Optional<FrameReader> frames;
  private long position = SegmentHeader.BYTES;
  private boolean afterCopy;

  /**
   * A reader at the first record.
   *
   * @param copy returns the record with an offset, if it has it
   */
  RepairReader(
      SegmentSettings settings, FileAccess files, Path path, LongFunction<Optional<Record>> copy)
      throws IOException {
    this.name = path.toString();
    this.copy = copy;
    this.file = files.exists(path) ? Optional.of(files.open(path, false)) : Optional.empty();
    this.size = file.isPresent() ? file.get().size() : 0;
    this.headerCrc = file.isPresent() ? headerCrc(settings, file.get(), name) : OptionalInt.empty();
    this.frames = framesFromHere();
  }

  /** Empty if the header is damaged or foreign: no frame can be trusted then. */
  private static OptionalInt headerCrc(SegmentSettings settings, OpenFile file, String name)
      throws IOException {
    try {
      SegmentHeader header = Segment.readHeader(file, name);
      boolean own =
          header.clusterId().equals(settings.clusterId())
              && header.partition() == settings.partition();
      return own ? OptionalInt.of(Segment.crcOf(header)) : OptionalInt.empty();
    } catch (SegmentDamage e) {
      return OptionalInt.empty();
    }
  }

  private Optional<FrameReader> framesFromHere() {
    return file.filter(unused -> headerCrc.isPresent())
        .map(f ->
            new FrameReader(f, name, headerCrc.getAsInt(), position, size, OptionalInt.empty()));
  }

  /** The next record, which has this offset; empty if neither the file nor the copy has it. */
  Optional<Record> next(long offset) throws IOException {
    Optional<Record> stored = stored(offset);
    if (stored.isPresent()) {
      if (afterCopy
          && copy.apply(offset).filter(other -> !other.equals(stored.get())).isPresent()) {
        throw damage("the archive has another record " + offset + ": it is of another journal");
      }
      afterCopy = false;
      position = frames.orElseThrow().nextPosition();
      return stored;
    }
    Optional<Record> copied = copy.apply(offset);
    afterCopy = true;
    position += copied.map(Frames::size).orElse(0);
    frames = framesFromHere();
    return copied;
  }

  private Optional<Record> stored(long offset) throws IOException {
    try {
      return frames.isPresent() && frames.get().next()
          ? Optional.of(frames.get().record()).filter(record -> record.getOffset() == offset)
          : Optional.empty();
    } catch (SegmentDamage e) {
      return Optional.empty();
    }
  }

  /**
   * Whether all that follows is unacknowledged, by the rule of {@link SegmentRecovery}.
   *
   * @param flushed bytes of the file that are known to be flushed
   */
  boolean isAtEnd(long flushed) throws IOException {
    return position >= flushed
        && (frames.isPresent() ? frames.get().resync(position) < 0 : position >= size);
  }

  /** Damage at the current position. */
  SegmentDamage damage(String reason) {
    return new SegmentDamage(name, position, reason);
  }

  @Override
  public void close() throws IOException {
    if (file.isPresent()) {
      file.get().close();
    }
  }
}
