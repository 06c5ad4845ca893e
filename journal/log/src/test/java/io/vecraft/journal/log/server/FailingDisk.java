package io.vecraft.journal.log.server;

import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A disk that fails from the n-th change on, and may have bad sectors. */
final class FailingDisk {
  static final String FULL = "No space left on device";
  private static final Set<String> CHANGES =
      Set.of(
          "makeDirectories",
          "makeDirectory",
          "create",
          "rename",
          "write",
          "truncate",
          "sync",
          "syncDirectory");

  private static final int SECTOR_BYTES = 512;

  /** Where a file has a bad sector, by the key of the file. */
  private final Map<Object, Long> badSectors = new HashMap<>();

  final FileAccess files = failing(FileAccess.class, new DiskFiles(), "");
  int changesLeft = Integer.MAX_VALUE;

  /** A sector from that byte on cannot be read, whatever name the file gets. */
  void breakSector(Path file, long at) throws IOException {
    badSectors.put(key(file), at);
  }

  private static Object key(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  /** Reads up to a bad sector, and fails there. */
  private static void failAt(long bad, OpenFile file, ByteBuffer target, long position)
      throws IOException {
    if (position < bad + SECTOR_BYTES && position + target.remaining() > bad) {
      int good = (int) Math.max(0, bad - position);
      target.position(
          target.position() + file.read(target.slice(target.position(), good), position));
      throw new IOException("Input/output error");
    }
  }

  private <T> T failing(Class<T> type, T real, Object key) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (CHANGES.contains(method.getName()) && --changesLeft < 0) {
                if (real instanceof OpenFile file && method.getName().equals("write")) {
                  var bytes = (ByteBuffer) arguments[0];
                  file.write(
                      bytes.slice(bytes.position(), bytes.remaining() / 2), (long) arguments[1]);
                }
                throw new IOException(FULL);
              }
              if (method.getName().equals("read") && badSectors.containsKey(key)) {
                failAt(
                    badSectors.get(key),
                    (OpenFile) real,
                    (ByteBuffer) arguments[0],
                    (long) arguments[1]);
              }
              try {
                // No power is lost, so syncs would only take time.
                Object result =
                    method.getName().startsWith("sync") ? null : method.invoke(real, arguments);
                return result instanceof OpenFile file
                    ? failing(OpenFile.class, file, key((Path) arguments[0]))
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
