package io.vecraft.program.recovery;

import io.vecraft.common.DurableFiles;
import io.vecraft.program.assembly.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory for files that are not needed after the process has ended. A lock shows that it is
 * used; those of processes that were killed are deleted when the next one is made.
 */
public final class ScratchDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);
  private static final String FOLDER = "past";
  private static final String LOCK = "lock";

  private final Path path;
  private final FileChannel lock;

  private ScratchDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Makes one below a directory. */
  public static ScratchDirectory create(Path parent) {
    Path folder = DataDirectory.createFolder(parent.resolve(FOLDER));
    try {
      removeUnused(folder);
      Path path = Files.createDirectory(folder.resolve(UUID.randomUUID().toString()));
      FileChannel channel = channel(path);
      if (channel.tryLock() == null) {
        throw new IOException("another process has locked it");
      }
      return new ScratchDirectory(path, channel);
    } catch (IOException e) {
      throw new UncheckedIOException("no directory can be made in " + folder, e);
    }
  }

  /** Those below a directory, after deleting the unused ones if that is wanted. */
  public static List<Path> list(Path parent, boolean removesUnused) {
    Path folder = parent.resolve(FOLDER);
    try {
      if (removesUnused) {
        removeUnused(folder);
      }
      try (Stream<Path> files = Files.list(folder)) {
        List<Path> found = files.filter(Files::isDirectory).sorted().toList();
        // An erasure relies on what was not found staying deleted.
        DurableFiles.syncFolder(folder);
        return found;
      }
    } catch (IOException e) {
      if (Files.notExists(folder)) {
        return List.of();
      }
      throw new UncheckedIOException(folder + " cannot be read", e);
    }
  }

  private static FileChannel channel(Path path) throws IOException {
    return FileChannel.open(
        path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private static void removeUnused(Path folder) throws IOException {
    List<Path> left;
    try (Stream<Path> files = Files.list(folder)) {
      left = files.filter(Files::isDirectory).toList();
    }
    for (Path path : left) {
      try (FileChannel channel = channel(path);
          FileLock unused = channel.tryLock()) {
        if (unused != null) {
          delete(path);
        }
      } catch (OverlappingFileLockException e) {
        LOG.debug("{} is used by this process", path);
      }
    }
  }

  /** Deletes a directory and all that is in it; a missing one is no error. */
  public static void delete(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> all = Files.walk(path)) {
      files = all.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() {
    try {
      lock.close();
      delete(path);
    } catch (IOException e) {
      LOG.warn("{} is left behind: {}", path, e.toString());
    }
  }
}
