package io.vecraft.journal.log.raft;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the end of a consensus log before Ratis opens it. Ratis refuses a torn entry that zeros
 * follow, accepts a log that has lost its end, and counts all that it reads as synced.
 *
 * <p>Only the newest file can hold unsynced entries. An entry there is cut off if it is not known
 * to have been synced and also {@linkplain LogFrames#looksTorn looks torn}. Everything else that is
 * wrong is damage. A recovery that is interrupted can be repeated.
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  /** The JDK keeps a native buffer as large as the largest transfer of a thread. */
  private static final int TRANSFER_BYTES = 256 << 10;

  private final FileAccess files;
  private final Path directory;
  private final long checkpoint;
  private final long marked;

  /**
   * A recovery of the files in a directory.
   *
   * @param checkpoint the last entry that the replica's segments hold durably
   * @param marked the index of the {@link LogMark}
   */
  LogRecovery(FileAccess files, Path directory, long checkpoint, long marked) {
    this.files = files;
    this.directory = directory;
    this.checkpoint = checkpoint;
    this.marked = marked;
  }

  /**
   * Leaves only intact entries, and all of them on the disk.
   *
   * @throws VecraftException {@code data_damaged}, before anything is changed
   */
  void run() throws IOException {
    List<LogFile> all = LogFile.list(files, directory);
    if (all.isEmpty()) {
      requireMarked(directory, -1);
      return;
    }
    LogFile newest = all.getLast();
    byte[] bytes = read(files, newest.path());
    var frames = new LogFrames(bytes);
    long synced = Math.max(checkpoint, marked);
    long last = newest.first() - 1;
    int syncedBytes = 0;
    while (last < newest.last() && frames.next()) {
      if (++last <= synced) {
        syncedBytes = frames.position();
      }
    }
    boolean broken = last < newest.last() && !frames.isAtEnd();
    if (broken && (last < synced || !newest.isOpen() || !frames.looksTorn())) {
      throw damaged(
          newest.path(), "entry %d at byte %d is damaged".formatted(last + 1, frames.position()));
    }
    requireMarked(newest.path(), last);
    if (broken) {
      LOG.warn("{}: entry {} was written only in part, and is cut off", newest.path(), last + 1);
    }

    if (last < checkpoint) {
      // The files of a peer were adopted. Ratis would keep the open file, and fail at the gap.
      for (LogFile file : all) {
        files.delete(file.path());
      }
    } else if (last < newest.first()) {
      files.delete(newest.path());
    } else if (newest.isOpen()) {
      rewrite(newest.path(), bytes, syncedBytes, frames.position());
    } else if (last < newest.last()) {
      // Ratis removes entries from a file first, and renames it afterwards.
      files.rename(newest.path(), newest.closedAt(last));
    }
  }

  private void requireMarked(Path path, long last) {
    if (marked > Math.max(last, checkpoint)) {
      throw damaged(
          path, "the log ends with entry %d, but entry %d was synced".formatted(last, marked));
    }
  }

  /** After a failed sync, Linux still serves the pages that it could not write, as clean ones. */
  private void rewrite(Path path, byte[] bytes, int from, int end) throws IOException {
    try (OpenFile file = files.open(path, true)) {
      for (int at = from; at < end; at += TRANSFER_BYTES) {
        file.write(ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES, end - at)), at);
      }
      file.truncate(end);
      file.sync();
    }
  }

  /** All bytes of a file. */
  static byte[] read(FileAccess files, Path path) throws IOException {
    try (OpenFile file = files.open(path, false)) {
      var bytes = new byte[Math.toIntExact(file.size())];
      for (int at = 0; at < bytes.length; at += TRANSFER_BYTES) {
        file.read(ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES, bytes.length - at)), at);
      }
      return bytes;
    }
  }

  private static VecraftException damaged(Path path, String reason) {
    return new VecraftException(ErrorCode.DATA_DAMAGED, path + ": " + reason);
  }
}
