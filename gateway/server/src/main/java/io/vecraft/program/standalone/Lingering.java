package io.vecraft.program.standalone;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.vecraft.common.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A folder's server between two scripts. Its database is closed, so the folder is like one without
 * a server: it can be copied, changed or opened by any program. Only the process stays, with its
 * compiled code, and opens the folder again when a script with the same settings calls its port.
 *
 * <p>{@code linger.json} has that port. The process ends when the file is deleted, when the folder
 * leaves its path, or when another server opens it. The other side is {@code _linger.py} of the
 * Python package. It leaves the file behind when it ends, because a copy or a deletion of the
 * folder may be in progress. Not for use by several threads.
 */
public final class Lingering {
  static final String FILE = "linger.json";

  /** Scripts over many folders must not fill the memory with processes. */
  private static final int PROCESSES_MAX = 4;

  private static final int LOOK_MS = 1_000;

  private final Path file;
  private final EndpointFile address;
  private final String settings;
  private Optional<ServerSocket> port = Optional.empty();

  /** A server that {@code vecraft.connect} or {@code vecraft mcp} has started. */
  public record Server(ProcessHandle process, Path folder, boolean lingers) {}

  /**
   * @param settings a digest that the first script has made of its program and its environment
   */
  public Lingering(Path folder, EndpointFile address, String settings) {
    this.file = folder.resolve(FILE);
    this.address = address;
    this.settings = settings;
  }

  /** The servers of folders that run as the user of this process. */
  public static List<Server> servers() {
    Optional<String> user = ProcessHandle.current().info().user();
    return ProcessHandle.allProcesses().flatMap(p -> server(p, user).stream()).toList();
  }

  private static Optional<Server> server(ProcessHandle process, Optional<String> user) {
    ProcessHandle.Info info = process.info();
    List<String> words = info.arguments().map(List::of).orElse(List.of());
    if (!info.user().equals(user) || !words.containsAll(List.of("-jar", "--exit-when-unused"))) {
      return Optional.empty();
    }
    return words.stream()
        .dropWhile(word -> !word.equals("--data") && !word.startsWith("--data="))
        .filter(word -> !word.equals("--data"))
        .findFirst()
        .map(word -> Path.of(word.replaceFirst("^--data=", "")))
        .map(folder -> new Server(process, folder, names(folder.resolve(FILE), process)));
  }

  private static boolean names(Path file, ProcessHandle process) {
    try {
      return Files.readString(file).startsWith("{\"pid\":" + process.pid() + ",");
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether one more server may linger. */
  public static boolean hasRoom() {
    return servers().stream().filter(Server::lingers).count() < PROCESSES_MAX;
  }

  /** Leaves the folder to other processes. The database must be closed. */
  public void begin() throws IOException {
    var opened = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    opened.setSoTimeout(LOOK_MS);
    port = Optional.of(opened);
    Files.deleteIfExists(file);
    // The digest wakes the process, and is made of variables that may hold secrets.
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(
        file,
        "{\"pid\":%d,\"port\":%d,\"settings\":\"%s\"}\n"
            .formatted(ProcessHandle.current().pid(), opened.getLocalPort(), settings));
    address.linger();
  }

  /** Waits for the next script; false if the process is to end. */
  public boolean awaitScript(Duration limit) throws IOException {
    Deadline end = Deadline.afterMillis(limit.toMillis());
    boolean called = false;
    for (int looks = 0; isWanted() && !called && end.remainingNanos() > 0; looks++) {
      if (looks == 1) {
        // An idle JVM would keep its heap. A script that follows at once does not wait for this.
        System.gc();
      }
      called = isCalled();
    }
    boolean continues = called && isWanted();
    port.orElseThrow().close();
    if (continues) {
      Files.deleteIfExists(file);
    }
    return continues;
  }

  private boolean isWanted() {
    return address.isVacant() && names(file, ProcessHandle.current());
  }

  private boolean isCalled() {
    byte[] expected = settings.getBytes(US_ASCII);
    try (Socket caller = port.orElseThrow().accept()) {
      caller.setSoTimeout(LOOK_MS);
      return Arrays.equals(caller.getInputStream().readNBytes(expected.length), expected);
    } catch (IOException e) {
      return false;
    }
  }
}
