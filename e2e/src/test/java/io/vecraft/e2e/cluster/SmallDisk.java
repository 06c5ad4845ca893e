package io.vecraft.e2e.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A small file system in memory for one directory, which can be filled. Needs root. */
final class SmallDisk {
  private static final String FILLER = "filler";

  private final Path directory;

  private SmallDisk(Path directory) {
    this.directory = directory;
  }

  /** Makes one at an empty directory. */
  static SmallDisk mount(Path directory, int mebibytes) throws IOException {
    Files.createDirectories(directory);
    SystemCommand.run(
        "mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "vecraft", directory);
    return new SmallDisk(directory);
  }

  /** Why there can be none; empty when there can, which is tried. */
  static Optional<String> problem(Path scratch) {
    try {
      mount(scratch, 1).unmount();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Fills it to the last byte; again, when somebody has freed some of it. */
  void fill() throws IOException {
    try (OutputStream out = Files.newOutputStream(directory.resolve(FILLER), CREATE, APPEND)) {
      byte[] block = new byte[4096];
      while (true) {
        out.write(block);
      }
    } catch (IOException e) {
      if (Files.getFileStore(directory).getUsableSpace() > 0) {
        throw e;
      }
    }
  }

  /** Whether nothing more can be written. */
  boolean isFull() throws IOException {
    return Files.getFileStore(directory).getUsableSpace() == 0;
  }

  /** Frees what {@link #fill} took. */
  void free() throws IOException {
    Files.deleteIfExists(directory.resolve(FILLER));
  }

  /** Removes it with everything in it. */
  void unmount() throws IOException {
    SystemCommand.run("umount", "-l", directory);
  }
}
