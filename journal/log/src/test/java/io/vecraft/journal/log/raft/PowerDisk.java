package io.vecraft.journal.log.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * What a power loss leaves of a real directory. Each sector that was written since its file's last
 * sync is kept or lost by itself; a lost one has its former bytes, or zeros if it had none. Names
 * change in order, as in a journaling file system, and return to some moment since the last sync of
 * a directory. {@link PowerDisks} holds its lock for the calls that change it.
 */
final class PowerDisk {
  private static final int SECTOR_BYTES = 512;

  private final Path root;
  private final Map<Object, Inode> inodes = new HashMap<>();
  private final Map<FileChannel, Inode> channels = new IdentityHashMap<>();

  /** The names at each sync since that of a directory. A directory has no inode here. */
  private final List<Map<Path, Optional<Inode>>> moments = new ArrayList<>();

  private final Map<Path, Optional<byte[]>> remains = new TreeMap<>();
  private volatile boolean on = true;

  PowerDisk(Path root) throws IOException {
    this.root = Files.createDirectories(root);
    moments.add(names());
    for (Inode inode : inodes.values()) {
      inode.synced = inode.read();
    }
  }

  boolean holds(Path path) {
    return path.startsWith(root);
  }

  boolean isOn() {
    return on;
  }

  void sync(FileChannel channel, Path path) throws IOException {
    if (Files.isDirectory(path)) {
      moments.clear();
    } else {
      // The file may have been renamed since the channel's first sync.
      Inode inode = channels.containsKey(channel) ? channels.get(channel) : inode(path);
      channels.put(channel, inode);
      inode.synced = inode.read();
    }
    moments.add(names());
  }

  void cut(Random random) throws IOException {
    moments.add(names());
    for (var name : moments.get(random.nextInt(moments.size())).entrySet()) {
      Optional<Inode> inode = name.getValue();
      remains.put(
          name.getKey(),
          inode.isEmpty() ? Optional.empty() : Optional.of(inode.get().survive(random)));
    }
    on = false;
  }

  /** Writes what is left into a new directory: threads of the old node may still use its own. */
  void restoreTo(Path directory) throws IOException {
    for (var file : remains.entrySet()) {
      Path path = directory.resolve(root.relativize(file.getKey()));
      if (file.getValue().isEmpty()) {
        Files.createDirectories(path);
      } else {
        Files.write(path, file.getValue().get());
      }
    }
    remains.clear();
    release();
  }

  void release() {
    for (Inode inode : inodes.values()) {
      try {
        inode.channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    inodes.clear();
    channels.clear();
    moments.clear();
  }

  /** Other threads rename files meanwhile, so two listings must agree. */
  private Map<Path, Optional<Inode>> names() throws IOException {
    Map<Path, Optional<Inode>> before = Map.of();
    while (true) {
      var now = new TreeMap<Path, Optional<Inode>>();
      try (var paths = Files.walk(root)) {
        for (Path path : paths.toList()) {
          now.put(path, Files.isDirectory(path) ? Optional.empty() : Optional.of(inode(path)));
        }
        if (now.equals(before)) {
          return now;
        }
      } catch (NoSuchFileException | UncheckedIOException _) {
        now.clear();
      }
      before = now;
    }
  }

  private Inode inode(Path path) throws IOException {
    Object key = key(path);
    if (!inodes.containsKey(key)) {
      FileChannel channel = FileChannel.open(path);
      if (!key.equals(key(path))) {
        channel.close();
        throw new NoSuchFileException(path + " was replaced");
      }
      inodes.put(key, new Inode(channel));
    }
    return inodes.get(key);
  }

  private static Object key(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /** A file under any name. It stays open, so that no other file gets its number. */
  private static final class Inode {
    private final FileChannel channel;
    private byte[] synced = new byte[0];

    Inode(FileChannel channel) {
      this.channel = channel;
    }

    byte[] read() throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate((int) channel.size());
      channel.read(bytes, 0);
      return bytes.array();
    }

    byte[] survive(Random random) throws IOException {
      byte[] written = read();
      byte[] left = Arrays.copyOf(synced, random.nextBoolean() ? written.length : synced.length);
      int shared = Math.min(left.length, written.length);
      double kept = random.nextDouble();
      for (int at = 0; at < shared; at += SECTOR_BYTES) {
        if (random.nextDouble() < kept) {
          System.arraycopy(written, at, left, at, Math.min(SECTOR_BYTES, shared - at));
        }
      }
      return left;
    }
  }
}
