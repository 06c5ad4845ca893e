package io.vecraft.journal.log.segment;

import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/** Reads of stored data. A bad sector gives an error instead of wrong bytes, and is damage too. */
public final class SectorReads {
  /** Each attempt at a bad sector may take a disk many seconds. */
  private static final int ATTEMPTS = 2;

  private static final int COPY_BYTES = 1 << 20;

  private SectorReads() {}

  /**
   * As {@link OpenFile#read}.
   *
   * @throws SegmentDamage where a read fails repeatedly; the buffer has the bytes before that place
   */
  public static int read(OpenFile file, String name, ByteBuffer target, long position)
      throws IOException {
    int start = target.position();
    long failedAt = -1;
    int failures = 0;
    while (true) {
      try {
        file.read(target, position + target.position() - start);
        return target.position() - start;
      } catch (ClosedChannelException e) {
        // The thread was interrupted or the file was closed, which says nothing about the disk.
        throw e;
      } catch (IOException e) {
        long at = position + target.position() - start;
        failures = at == failedAt ? failures + 1 : 1;
        failedAt = at;
        if (failures == ATTEMPTS) {
          throw new SegmentDamage(name, at, "cannot be read: " + e.getMessage());
        }
      }
    }
  }

  /** Writes bytes {@code start} to {@code end - 1} of a file to the same place in a file. */
  static void copy(OpenFile from, String name, OpenFile to, long start, long end)
      throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.clamp(end - start, 0, COPY_BYTES));
    for (long at = start; at < end; at += COPY_BYTES) {
      read(from, name, chunk.clear().limit((int) Math.min(COPY_BYTES, end - at)), at);
      to.write(chunk.flip(), at);
    }
  }
}
