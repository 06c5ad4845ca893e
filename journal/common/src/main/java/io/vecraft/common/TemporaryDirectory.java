package io.vecraft.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** The directory {@code java.io.tmpdir}, where SQLite, zstd and others unpack native libraries. */
public final class TemporaryDirectory {
  private TemporaryDirectory() {}

  /** Why native libraries cannot be loaded from it, and what to do; empty if they can. */
  public static Optional<String> problem() {
    Path directory = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    return defect(directory)
        .map(defect ->
            ("native libraries cannot be loaded, because the temporary directory %s %s; name another"
                    + " one with JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR")
                .formatted(directory, defect));
  }

  private static Optional<String> defect(Path directory) {
    // Files.createTempFile would delay every start by seeding a secure random generator.
    Path probe =
        directory.resolve("vecraft-" + ProcessHandle.current().pid() + "-" + System.nanoTime());
    try {
      Files.createFile(
          probe,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      boolean executable = Files.isExecutable(probe);
      Files.delete(probe);
      return executable ? Optional.empty() : Optional.of("is mounted with noexec");
    } catch (IOException e) {
      return Optional.of(Files.isDirectory(directory) ? "is not writable" : "does not exist");
    }
  }
}
