package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.ClockBound;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.journal.log.segment.SectorReads;
import io.vecraft.journal.log.segment.SegmentDamage;
import io.vecraft.journal.log.segment.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bound of a clock member in the journal's directory, file {@value #FILE}: two slots, a page
 * apart, written in turns, so that one is whole whatever happens to the other.
 *
 * <p>Not safe for concurrent use; a lock keeps other processes out.
 */
public final class FileClockBound implements ClockBound, AutoCloseable {
  static final String FILE = "clock";
  private static final Logger LOG = LoggerFactory.getLogger(FileClockBound.class);
  private static final int SLOT_BYTES = 40;
  private static final int SLOT_DISTANCE = 4096;
  private static final int FORMAT = 1;

  private final OpenFile file;
  private final FatalError fatal;
  private final DirectoryLock lock;
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(SLOT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private Saved saved;
  private long sequence;

  // Guarded by this.
  private boolean closed;

  private FileClockBound(
      OpenFile file, FatalError fatal, DirectoryLock lock, Saved saved, long sequence) {
    this.file = file;
    this.fatal = fatal;
    this.lock = lock;
    this.saved = saved;
    this.sequence = sequence;
  }

  /**
   * Opens the bound in a journal's directory, making it for a directory that holds no journal yet.
   *
   * @throws VecraftException {@code data_damaged} if a journal's bound is missing or damaged:
   *     stamps that were given might be given again
   */
  public static FileClockBound open(Path directory) {
    return open(directory, new DiskFiles(), FatalError.HALT);
  }

  /** As {@link #open(Path)}, over a given file system. */
  public static FileClockBound open(Path directory, FileAccess files, FatalError fatal) {
    DirectoryLock lock = DirectoryLock.take(directory, "clock.lock");
    try {
      return open(directory, files, fatal, lock);
    } catch (IOException e) {
      lock.close();
      throw new UncheckedIOException("cannot open " + directory.resolve(FILE), e);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static FileClockBound open(
      Path directory, FileAccess files, FatalError fatal, DirectoryLock lock) throws IOException {
    Path path = directory.resolve(FILE);
    if (!files.exists(path)) {
      if (files.exists(directory.resolve(ClusterIdentity.FILE))) {
        throw new VecraftException(
            ErrorCode.DATA_DAMAGED, path + " is missing: stamps might be given a second time");
      }
      files.makeDirectories(directory);
      create(files, directory, Saved.NEW);
    }
    OpenFile file = files.open(path, true);
    ByteBuffer newest = ByteBuffer.allocate(0);
    long sequence = 0;
    long newestAt = 0;
    boolean hasBadSector = false;
    for (long at = 0; at <= SLOT_DISTANCE; at += SLOT_DISTANCE) {
      ByteBuffer b = ByteBuffer.allocate(SLOT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      try {
        SectorReads.read(file, path.toString(), b, at);
      } catch (SegmentDamage e) {
        LOG.warn("{}; the other slot is used", e.line());
        hasBadSector = true;
      }
      if (b.flip().limit() == SLOT_BYTES
          && b.getInt(SLOT_BYTES - 4) == checksum(b)
          && b.getInt(0) == FORMAT
          && b.getLong(8) > sequence) {
        newest = b;
        newestAt = at;
        sequence = b.getLong(8);
      }
    }
    if (sequence == 0) {
      file.close();
      throw new VecraftException(ErrorCode.DATA_DAMAGED, path + ": both slots are damaged");
    }
    var saved = new Saved(newest.getLong(16), newest.getLong(24), newest.getInt(4) != 0);
    if (hasBadSector) {
      file.close();
      create(files, directory, saved);
      return new FileClockBound(files.open(path, true), fatal, lock, saved, 1);
    }
    // If its sync has failed, the slot is only in memory, and no later sync writes it.
    file.write(newest, newestAt);
    file.sync();
    return new FileClockBound(file, fatal, lock, saved, sequence);
  }

  private static void create(FileAccess files, Path directory, Saved saved) throws IOException {
    WholeFile.write(files, directory, FILE, slot(saved, 1, ByteBuffer.allocate(SLOT_BYTES)));
  }

  @Override
  public Saved load() {
    return saved;
  }

  @Override
  public synchronized void persist(Saved next) {
    if (closed) {
      // The clock moves its bound ahead in the background: at the end of a process, perhaps now.
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the clock's bound is closed");
    }
    try {
      buffer.clear();
      file.write(slot(next, sequence + 1, buffer), sequence % 2 * SLOT_DISTANCE);
      file.sync();
    } catch (IOException e) {
      fatal.die("cannot persist the clock's bound", e);
      throw new UncheckedIOException("cannot persist the clock's bound", e);
    }
    sequence++;
    saved = next;
  }

  private static ByteBuffer slot(Saved saved, long sequence, ByteBuffer target) {
    ByteBuffer b = target.order(ByteOrder.LITTLE_ENDIAN);
    b.putInt(FORMAT).putInt(saved.sealed() ? 1 : 0).putLong(sequence);
    b.putLong(saved.bound()).putLong(saved.epoch()).putInt(0);
    b.putInt(checksum(b));
    return b.flip();
  }

  private static int checksum(ByteBuffer slot) {
    var crc = new CRC32C();
    crc.update(slot.slice(0, SLOT_BYTES - 4));
    return (int) crc.getValue();
  }

  /** Lets a bound that is being written become durable; none is written afterwards. */
  @Override
  public synchronized void close() {
    closed = true;
    try (lock) {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
