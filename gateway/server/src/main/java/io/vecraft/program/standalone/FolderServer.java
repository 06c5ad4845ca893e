package io.vecraft.program.standalone;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This process's use of the server of a data directory: one that runs is used, else one is started,
 * which ends with its last user. {@link EndpointFile} is the server's side. One for a directory in
 * a process; safe for concurrent use.
 */
public final class FolderServer implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  /** Gives the server a process group, so that signals to this one do not take it from others. */
  private static final String DETACHED = "set -m; \"$@\" & set +m; wait $!";

  private final Path launcher;
  private final Path directory;
  private final FileChannel locks;
  private final @Nullable Object identity;
  private @Nullable FileLock use;

  /** Creates the directory if it is missing. */
  public FolderServer(Path launcher, Path directory) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(directory + " is a file, not a folder");
    }
    this.launcher = launcher;
    this.directory = Files.createDirectories(directory).toRealPath();
    this.locks = EndpointFile.openLocks(this.directory);
    this.identity = identity();
  }

  /** Where the server listens. One that has ended is started again. */
  public synchronized URI endpoint() throws IOException, InterruptedException {
    long giveUp = System.nanoTime() + START_LIMIT.toNanos();
    Process started = null;
    FileLock starting = null;
    try {
      while (System.nanoTime() - giveUp < 0) {
        if (!Objects.equals(identity, identity())) {
          throw new IOException(
              directory + " was deleted, moved or replaced while it was open; start again");
        }
        if (use == null) {
          // A server holds this byte once it has decided to end.
          use = locks.tryLock(EndpointFile.USERS, 1, true);
        }
        if (use != null) {
          if (runs()) {
            Optional<URI> published = published();
            if (published.isPresent()) {
              return published.get();
            }
          } else if (starting == null) {
            // The next round looks again, because another process may just have started one.
            starting = locks.tryLock(EndpointFile.STARTING, 1, false);
          } else if (started == null) {
            started = start();
          } else if (!started.isAlive()) {
            throw notStarted();
          }
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } finally {
      if (starting != null) {
        starting.release();
      }
    }
    throw new IOException(
        "the server of %s is not ready within %d s; its output is in %s"
            .formatted(directory, START_LIMIT.toSeconds(), log()));
  }

  /** The first key of the server; empty where it has never required one. */
  public Optional<String> key() throws IOException {
    return read("admin.key").map(String::strip);
  }

  private @Nullable Object identity() throws IOException {
    try {
      return Files.readAttributes(directory.resolve(EndpointFile.LOCKS), BasicFileAttributes.class)
          .fileKey();
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  private boolean runs() throws IOException {
    try (FileLock free = locks.tryLock(EndpointFile.SERVER, 1, true)) {
      return free == null;
    }
  }

  /** There is no address while the server starts or ends. */
  private Optional<URI> published() throws IOException {
    Optional<String> json = read(EndpointFile.ADDRESS);
    return json.isEmpty()
        ? Optional.empty()
        : Optional.of(
            URI.create(new ObjectMapper().readTree(json.get()).path("endpoint").asText()));
  }

  private Optional<String> read(String file) throws IOException {
    try {
      return Optional.of(new String(Files.readAllBytes(directory.resolve(file)), UTF_8));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private Path log() {
    return directory.resolve("server.log");
  }

  private Process start() throws IOException {
    return new ProcessBuilder(
            "bash",
            "-c",
            DETACHED,
            "vecraft",
            launcher.toString(),
            "standalone",
            "--data=" + directory,
            "--host=127.0.0.1",
            "--port=0",
            "--require-keys",
            "--exit-when-unused")
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(log().toFile())
        .start();
  }

  private IOException notStarted() throws IOException {
    String cause =
        read("server.log")
            .orElse("")
            .lines()
            .filter(line -> line.startsWith("error: "))
            .map(line -> line.substring("error".length()))
            .findFirst()
            .orElse("");
    return new IOException(
        "the server of %s did not start%s (its output is in %s)"
            .formatted(directory, cause, log()));
  }

  /** A server that no other process uses ends a moment later. */
  @Override
  public void close() throws IOException {
    locks.close();
  }
}
