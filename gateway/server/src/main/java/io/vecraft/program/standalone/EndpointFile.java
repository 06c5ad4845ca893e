package io.vecraft.program.standalone;

import io.vecraft.common.DurableFiles;
import io.vecraft.common.FileIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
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
 *   <tr><td>0</td><td>held by the server while it serves: without it the address is stale</td></tr>
 *   <tr><td>1</td><td>shared by the processes that use the server</td></tr>
 *   <tr><td>2</td><td>held by a process that starts the server</td></tr>
 *   <tr><td>3</td><td>shared by users that leave, and ask the server to {@linkplain Lingering linger}</td></tr>
 *   <tr><td>4</td><td>held by a server that lingers, until it serves again</td></tr>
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
  private static final long STAY = 3;
  private static final long LINGERS = 4;

  private final Path file;
  private final FileChannel locks;
  private final FileIdentity identity;
  private final List<FileLock> held = new ArrayList<>();

  /** Publishes nothing yet. The file of the locks stays open until the process ends. */
  public EndpointFile(Path dataDirectory) throws IOException {
    this.file = dataDirectory.resolve(ADDRESS);
    this.locks = openLocks(dataDirectory);
    this.identity = FileIdentity.of(dataDirectory.resolve(LOCKS));
  }

  /** Publishes the address of the server that owns the directory. */
  public void publish(String endpoint, boolean exitWhenUnused) throws IOException {
    // That of a server that was killed must not be read once the lock is held.
    Files.deleteIfExists(file);
    // Others hold this byte only for a moment, to see whether it is free.
    holdOnly(locks.lock(SERVER, 1, false));
    // A process that lingers looks only once a second, and would miss a server that ends sooner.
    Files.deleteIfExists(file.resolveSibling(Lingering.FILE));
    DurableFiles.write(
        file,
        "{\"endpoint\":\"%s\",\"pid\":%d,\"exit_when_unused\":%b}\n"
            .formatted(endpoint, ProcessHandle.current().pid(), exitWhenUnused)
            .getBytes(StandardCharsets.UTF_8));
  }

  static FileChannel openLocks(Path dataDirectory) throws IOException {
    return FileChannel.open(
        dataDirectory.resolve(LOCKS),
        StandardOpenOption.CREATE,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  /**
   * Returns once no process uses the server; from then on none can begin to.
   *
   * @return whether the last user has asked the server to linger
   */
  public boolean awaitUnused() throws IOException {
    held.add(locks.lock(USERS, 1, false));
    try (FileLock unasked = locks.tryLock(STAY, 1, false)) {
      return unasked == null;
    }
  }

  /** Leaves the directory to other servers. The database must be closed. */
  void linger() throws IOException {
    // A predecessor that still holds this byte is ending, because the directory had a server.
    holdOnly(locks.lock(LINGERS, 1, false));
  }

  /** For a process that lingers: whether the directory is still in place, and has no server. */
  boolean isVacant() {
    try (FileLock free = locks.tryLock(SERVER, 1, true)) {
      identity.requireInPlace();
      return free != null;
    } catch (IOException e) {
      return false;
    }
  }

  private void holdOnly(FileLock next) throws IOException {
    for (FileLock lock : held) {
      lock.release();
    }
    held.clear();
    held.add(next);
  }

  /**
   * Removes the address before the server closes. The lock stays until the process has ended or
   * lingers, so that the next server finds the directory free.
   */
  public void withdraw() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", file, e.toString());
    }
  }
}
