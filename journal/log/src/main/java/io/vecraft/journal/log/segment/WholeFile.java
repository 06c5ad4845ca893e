package io.vecraft.journal.log.segment;

import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/** A small file that is read and replaced as a whole. */
public final class WholeFile {
  private WholeFile() {}

  /**
   * Its first bytes, from position 0 to the limit; empty if there is no such file.
   *
   * @throws SegmentDamage if they cannot be read
   */
  public static Optional<ByteBuffer> read(FileAccess files, Path path, int bytesMax)
      throws IOException {
    if (!files.exists(path)) {
      return Optional.empty();
    }
    ByteBuffer content = ByteBuffer.allocate(bytesMax);
    try (OpenFile file = files.open(path, false)) {
      SectorReads.read(file, path.toString(), content, 0);
    }
    return Optional.of(content.flip());
  }

  /** Creates or replaces it, atomically and durably. */
  public static void write(FileAccess files, Path directory, String name, ByteBuffer content)
      throws IOException {
    Path temporary = directory.resolve(name + ".new");
    if (files.exists(temporary)) {
      files.delete(temporary);
    }
    try (OpenFile file = files.create(temporary)) {
      file.write(content, 0);
      file.sync();
    }
    files.rename(temporary, directory.resolve(name));
    files.syncDirectory(directory);
  }
}
