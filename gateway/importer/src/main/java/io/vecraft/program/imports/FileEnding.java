package io.vecraft.program.imports;

import java.nio.file.Path;
import java.util.Locale;

/**
 * What the name of a file says about it.
 *
 * @param format the ending before that of the compression, in lower case: {@code csv}
 */
record FileEnding(String format, TextFile.Compression compression) {
  static FileEnding of(Path file) {
    String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    TextFile.Compression compression =
        switch (last(name)) {
          case "gz", "gzip" -> TextFile.Compression.GZIP;
          case "zst", "zstd" -> TextFile.Compression.ZSTD;
          default -> TextFile.Compression.NONE;
        };
    boolean isPacked = compression != TextFile.Compression.NONE;
    return new FileEnding(
        last(isPacked ? name.substring(0, name.lastIndexOf('.')) : name), compression);
  }

  private static String last(String name) {
    return name.contains(".") ? name.substring(name.lastIndexOf('.') + 1) : "";
  }
}
