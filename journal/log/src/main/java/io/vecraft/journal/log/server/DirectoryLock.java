package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps a second process out of a directory, by a lock that the operating system drops with the
 * process. The file holds the owner's process id, for people.
 */
final class DirectoryLock implements AutoCloseable {
  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Takes the lock, or fails with {@code unavailable}. */
  static DirectoryLock take(Path directory, String name) {
    Path path = directory.resolve(name);
    try {
      Files.createDirectories(directory);
      FileChannel channel =
          FileChannel.open(
              path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      try {
        FileLock lock = channel.tryLock();
        if (lock != null) {
          channel.truncate(0);
          channel.write(
              ByteBuffer.wrap(
                  (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
          return new DirectoryLock(channel);
        }
      } catch (OverlappingFileLockException e) {
        // Held by this process; refused like any other owner.
      }
      String owner = Files.readString(path).strip();
      channel.close();
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "%s is in use by process %s; stop that process, or choose another data directory"
              .formatted(directory, owner));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot lock " + path, e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
