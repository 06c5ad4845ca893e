package io.vecraft.e2e.cluster;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * An ext4 file system for one directory, which can lose its power. The kernel then drops what is
 * not synced, and some of those sectors are put back, as if they had reached the disk. Needs root.
 */
final class VolatileDisk {
  private static final long BYTES = 8L << 30;
  private static final int SECTOR_BYTES = 512;
  private static final long EXT4_IOC_SHUTDOWN = 0x8004587dL;
  private static final int WITH_RECENT_NAMES = 1;
  private static final int WITHOUT_RECENT_NAMES = 2;

  private final Path image;
  private final Path directory;

  private VolatileDisk(Path image, Path directory) {
    this.image = image;
    this.directory = directory;
  }

  /** Makes one at an empty directory, with its sparse image beside it. */
  static VolatileDisk mount(Path directory) throws IOException {
    Path image =
        Files.createDirectories(directory).resolveSibling(directory.getFileName() + ".img");
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(BYTES);
    }
    SystemCommand.run("mkfs.ext4", "-q", "-E", "lazy_journal_init=1", image);
    var disk = new VolatileDisk(image, directory);
    disk.mount();
    return disk;
  }

  private void mount() throws IOException {
    SystemCommand.run("mount", "-o", "loop,noinit_itable", image, directory);
  }

  /** Why there can be none; empty when there can, which is tried. */
  static Optional<String> problem(Path scratch) {
    try {
      mount(scratch).unmount();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Cuts the power and brings it back. No process may use it. Returns the lost sectors. */
  int losePower(Random random) throws IOException {
    var written = new HashMap<Object, byte[]>();
    for (Path file : files()) {
      written.put(identity(file), Files.readAllBytes(file));
    }
    shutDown(random.nextBoolean() ? WITH_RECENT_NAMES : WITHOUT_RECENT_NAMES);
    SystemCommand.run("umount", directory);
    mount();
    int lost = 0;
    for (Path file : files()) {
      byte[] cached = written.get(identity(file));
      lost += cached == null ? 0 : keepSome(file, cached, random);
    }
    return lost;
  }

  private static int keepSome(Path file, byte[] written, Random random) throws IOException {
    byte[] synced = Files.readAllBytes(file);
    int length = random.nextBoolean() ? Math.max(written.length, synced.length) : synced.length;
    byte[] left = Arrays.copyOf(synced, Math.max(length, written.length));
    double kept = random.nextDouble();
    int lost = 0;
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(length);
      for (int at = 0; at < written.length; at += SECTOR_BYTES) {
        int end = Math.min(at + SECTOR_BYTES, written.length);
        if (!Arrays.equals(written, at, end, left, at, end)) {
          if (at < length && random.nextDouble() < kept) {
            out.seek(at);
            out.write(written, at, Math.min(end, length) - at);
          } else {
            lost++;
          }
        }
      }
      out.getFD().sync();
    }
    return lost;
  }

  private List<Path> files() throws IOException {
    try (var paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** The same under any name. A new file may get the number of a deleted one. */
  private static Map<String, Object> identity(Path file) throws IOException {
    return Files.readAttributes(file, "unix:ino,creationTime");
  }

  private void shutDown(int mode) throws IOException {
    // At a directory that is no mount point, this would stop a file system of the machine.
    if (Files.getAttribute(directory, "unix:dev")
        .equals(Files.getAttribute(directory.getParent(), "unix:dev"))) {
      throw new IOException(directory + " is not mounted");
    }
    try (var arena = Arena.ofConfined()) {
      int root = libc("open", List.of(ADDRESS, JAVA_INT), arena.allocateFrom(directory + ""), 0);
      var flags = arena.allocateFrom(JAVA_INT, mode);
      libc("ioctl", List.of(JAVA_INT, JAVA_LONG, ADDRESS), root, EXT4_IOC_SHUTDOWN, flags);
      libc("close", List.of(JAVA_INT), root);
    }
  }

  private static int libc(String function, List<MemoryLayout> types, Object... arguments)
      throws IOException {
    Linker linker = Linker.nativeLinker();
    var signature = FunctionDescriptor.of(JAVA_INT, types.toArray(MemoryLayout[]::new));
    int result;
    try {
      result =
          (int)
              linker
                  .downcallHandle(linker.defaultLookup().findOrThrow(function), signature)
                  .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IOException(function + " cannot be called", e);
    }
    if (result < 0) {
      throw new IOException(function + " has failed");
    }
    return result;
  }

  void unmount() throws IOException {
    SystemCommand.run("umount", "-l", directory);
  }
}
