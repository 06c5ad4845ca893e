package io.vecraft.journal.log.server;

import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Set;

/** A disk that fails from the n-th change on. */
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

  final FileAccess files = failing(FileAccess.class, new DiskFiles());
  int changesLeft = Integer.MAX_VALUE;

  private <T> T failing(Class<T> type, T real) {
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
              try {
                // No power is lost, so syncs would only take time.
                Object result =
                    method.getName().startsWith("sync") ? null : method.invoke(real, arguments);
                return result instanceof OpenFile file ? failing(OpenFile.class, file) : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
