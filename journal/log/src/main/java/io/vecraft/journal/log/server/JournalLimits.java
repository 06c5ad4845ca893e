package io.vecraft.journal.log.server;

import io.vecraft.journal.log.segment.FileAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * What a journal server holds at most; all in bytes.
 *
 * @param appendBytes one append, serialised; of a node with replicas at most 16 MiB
 * @param batchBytes appends that are proposed together; a larger append goes alone
 * @param inFlightBytes appends accepted and not yet answered, of the whole server; above it {@code
 *     back_pressure}
 * @param diskBytes all segments; above it {@code back_pressure}
 * @param diskReserveBytes free space of the disk below which appends get {@code back_pressure}
 * @param tailCacheBytes newest records of one partition kept in memory for pulls and tails
 * @param pullBytes one answer to a pull, and one message of a tail
 * @param tails open tails of the whole server (a count)
 * @param diskParts the segments take at most one of so many parts of their file system
 */
public record JournalLimits(
    long appendBytes,
    long batchBytes,
    long inFlightBytes,
    long diskBytes,
    long diskReserveBytes,
    long tailCacheBytes,
    long pullBytes,
    int tails,
    int diskParts) {
  public static final JournalLimits DEFAULTS =
      new JournalLimits(
          /* appendBytes= */ 64L << 20,
          /* batchBytes= */ 1L << 20,
          /* inFlightBytes= */ 256L << 20,
          /* diskBytes= */ 1L << 40,
          /* diskReserveBytes= */ 256L << 20,
          /* tailCacheBytes= */ 16L << 20,
          /* pullBytes= */ 4L << 20,
          /* tails= */ 1024,
          /* diskParts= */ 1);

  /** Of a node with replicas: each partition has a buffer for the largest append. */
  public static final JournalLimits REPLICA_DEFAULTS = DEFAULTS.withAppendBytes(16L << 20);

  public JournalLimits {
    if (appendBytes < 1
        || batchBytes < 1
        || inFlightBytes < 1
        || diskBytes < 1
        || diskReserveBytes < 0
        || tailCacheBytes < 0
        || pullBytes < 1
        || tails < 1
        || diskParts < 1) {
      throw new IllegalArgumentException("a limit is not positive");
    }
  }

  /** The most that the segments may take now. A file system can grow while it is in use. */
  long diskBytes(FileAccess files, Path directory) throws IOException {
    return diskParts == 1
        ? diskBytes
        : Math.min(diskBytes, files.totalBytes(directory) / diskParts);
  }

  public JournalLimits withDiskParts(int value) {
    return with(c -> c.diskParts = value);
  }

  public JournalLimits withAppendBytes(long value) {
    return with(c -> c.appendBytes = value);
  }

  public JournalLimits withDiskBytes(long value) {
    return with(c -> c.diskBytes = value);
  }

  public JournalLimits withInFlightBytes(long value) {
    return with(c -> c.inFlightBytes = value);
  }

  public JournalLimits withDiskReserveBytes(long value) {
    return with(c -> c.diskReserveBytes = value);
  }

  public JournalLimits withTailCacheBytes(long value) {
    return with(c -> c.tailCacheBytes = value);
  }

  public JournalLimits withTails(int value) {
    return with(c -> c.tails = value);
  }

  private JournalLimits with(Consumer<Change> change) {
    var changed = new Change(this);
    change.accept(changed);
    return changed.done();
  }

  /** The limits while some of them are changed. */
  private static final class Change {
    private long appendBytes;
    private long batchBytes;
    private long inFlightBytes;
    private long diskBytes;
    private long diskReserveBytes;
    private long tailCacheBytes;
    private long pullBytes;
    private int tails;
    private int diskParts;

    Change(JournalLimits from) {
      appendBytes = from.appendBytes;
      batchBytes = from.batchBytes;
      inFlightBytes = from.inFlightBytes;
      diskBytes = from.diskBytes;
      diskReserveBytes = from.diskReserveBytes;
      tailCacheBytes = from.tailCacheBytes;
      pullBytes = from.pullBytes;
      tails = from.tails;
      diskParts = from.diskParts;
    }

    JournalLimits done() {
      return new JournalLimits(
          appendBytes,
          batchBytes,
          inFlightBytes,
          diskBytes,
          diskReserveBytes,
          tailCacheBytes,
          pullBytes,
          tails,
          diskParts);
    }
  }
}
