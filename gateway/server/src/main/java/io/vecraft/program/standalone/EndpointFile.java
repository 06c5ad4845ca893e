package io.vecraft.program.standalone;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How other processes of this machine find the server of a data directory, and how the server finds
 * out that none uses it any more.
 *
 * <p>{@code endpoint.json} has the address. Locks on bytes of {@code endpoint.lock}, which the
 * operating system drops with their process, say what is true now:
 *
 * <table>
 *   <caption>Bytes of endpoint.lock</caption>
 *   <tr><td>0</td><td>held by the server while it runs: without it the address is stale</td></tr>
 *   <tr><td>1</td><td>shared by the processes that use the server</td></tr>
 *   <tr><td>2</td><td>held by a process that starts the server</td></tr>
 * </table>
 *
 * <p>{@link FolderServer} is the other side, as is {@code _folder.py} of the Python package.
 */
public final class EndpointFile {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointFile.class);

  static final String ADDRESS = "endpoint.json";
  static final String LOCKS = "endpoint.lock";

  static final long SERVER = 0;
  static final long USERS = 1;
  static final long STARTING = 2;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Path file;
  private final FileChannel locks;

  private EndpointFile(Path file, FileChannel locks) {
    this.file = file;
    this.locks = locks;
  }

  /** Publishes the address of the server that owns the directory. */
  public static EndpointFile publish(Path dataDirectory, String endpoint, boolean exitWhenUnused) {
    Path file = dataDirectory.resolve(ADDRESS);
    try {
      // That of a server that was killed must not be read once the lock is held.
      Files.deleteIfExists(file);
      FileChannel locks = openLocks(dataDirectory);
      // Others hold this byte only for a moment, to see whether it is free.
      locks.lock(SERVER, 1, false);
      Path part = file.resolveSibling("endpoint.json.part");
      Files.writeString(
          part,
          "{\"endpoint\":\"%s\",\"pid\":%d,\"exit_when_unused\":%b}\n"
              .formatted(endpoint, ProcessHandle.current().pid(), exitWhenUnused),
          StandardCharsets.UTF_8);
      Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
      return new EndpointFile(file, locks);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  static FileChannel openLocks(Path dataDirectory) throws IOException {
    return FileChannel.open(
        dataDirectory.resolve(LOCKS),
        StandardOpenOption.CREATE,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  /** Returns once no process uses the server; from then on none can begin to. */
  public void awaitUnused() throws InterruptedException {
    try {
      FileLock unused = locks.tryLock(USERS, 1, false);
      while (unused == null) {
        Thread.sleep(POLL_INTERVAL);
        unused = locks.tryLock(USERS, 1, false);
      }
    } catch (IOException e) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "cannot lock " + file + ": " + e);
    }
  }

  /**
   * Removes the address before the server closes. The lock stays until the process has ended, so
   * that the next server finds the directory free.
   */
  public void withdraw() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", file, e.toString());
    }
  }
}
