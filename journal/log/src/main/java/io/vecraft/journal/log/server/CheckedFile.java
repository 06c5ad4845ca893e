package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentDamage;
import io.vecraft.journal.log.segment.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file that a person can read: lines, the last of them a checksum of those before. It is
 * always whole: another content takes its place at once.
 */
final class CheckedFile {
  private static final String CHECKSUM = "crc32c=";
  private static final int CHECKSUM_BYTES = 64;

  private CheckedFile() {}

  /**
   * Its lines without the checksum; empty when there is no such file.
   *
   * @param maxBytes the longest that it can be
   * @throws VecraftException {@code data_damaged}
   */
  static Optional<String> read(FileAccess files, Path path, int maxBytes) throws IOException {
    Optional<String> stored = text(files, path, maxBytes + CHECKSUM_BYTES);
    if (stored.isEmpty()) {
      return stored;
    }
    String text = stored.get();
    int last = text.lastIndexOf(CHECKSUM);
    if (last < 0 || !text.substring(last).equals(checksumLine(text.substring(0, last)))) {
      throw damaged(path, "its checksum is wrong");
    }
    return Optional.of(text.substring(0, last));
  }

  /** The first bytes of any text file; throws {@code data_damaged} if they cannot be read. */
  static Optional<String> text(FileAccess files, Path path, int maxBytes) throws IOException {
    try {
      return WholeFile.read(files, path, maxBytes)
          .map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString());
    } catch (SegmentDamage e) {
      throw e.toVecraft();
    }
  }

  /** Puts lines in the place of what it has, atomically and durably. */
  static void write(FileAccess files, Path directory, String name, String lines)
      throws IOException {
    WholeFile.write(
        files, directory, name, StandardCharsets.UTF_8.encode(lines + checksumLine(lines)));
  }

  private static String checksumLine(String lines) {
    var crc = new CRC32C();
    crc.update(lines.getBytes(StandardCharsets.UTF_8));
    return CHECKSUM + "%08x\n".formatted(crc.getValue());
  }

  static VecraftException damaged(Path path, String reason) {
    return new VecraftException(ErrorCode.DATA_DAMAGED, path + ": " + reason);
  }
}
