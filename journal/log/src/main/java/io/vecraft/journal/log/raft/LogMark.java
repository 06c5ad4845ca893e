package io.vecraft.journal.log.raft;

import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A file with the index of an entry that is committed, and synced on this node: eight bytes and
 * their CRC32C. A committed entry is never replaced, so the mark only rises.
 *
 * <p>The file itself is not synced. After a power loss it may be old or unreadable, and then proves
 * less; it never claims too much. One thread uses it.
 */
final class LogMark implements AutoCloseable {
  static final String NAME = "synced";
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  private final OpenFile file;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BYTES);
  private long index;

  private LogMark(OpenFile file, long index) {
    this.file = file;
    this.index = index;
  }

  /** The index in the file; -1 if there is none. */
  static long read(FileAccess files, Path path) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    if (files.exists(path)) {
      try (OpenFile file = files.open(path, false)) {
        file.read(bytes, 0);
      }
    }
    return bytes.getInt(Long.BYTES) == checksum(bytes) ? bytes.getLong(0) : -1;
  }

  /** Opens or creates the file. It is written at once, so that it needs no space later. */
  static LogMark open(FileAccess files, Path path, long index) throws IOException {
    var mark = new LogMark(files.exists(path) ? files.open(path, true) : files.create(path), index);
    try {
      mark.write();
      return mark;
    } catch (IOException e) {
      mark.close();
      throw e;
    }
  }

  void raise(long to) throws IOException {
    if (to > index) {
      index = to;
      write();
    }
  }

  private void write() throws IOException {
    buffer.clear().putLong(0, index);
    file.write(buffer.putInt(Long.BYTES, checksum(buffer)), 0);
  }

  private static int checksum(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes.slice(0, Long.BYTES));
    return (int) crc.getValue();
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException _) {
      // A mark that is lost only proves less.
    }
  }
}
