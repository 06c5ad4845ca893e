package io.vecraft.program.imports;

import com.github.luben.zstd.ZstdIOException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.ZipException;

/** A file cannot be read as what it should be; the message names the line or row. */
public class ImportException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ImportException(String message) {
    super(message);
  }

  public ImportException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * A file that cannot be read, or only up to a place.
   *
   * @param after the place, with a blank before it, or empty
   */
  static ImportException unreadable(Path file, String after, IOException cause) {
    boolean damaged =
        cause instanceof EOFException
            || cause instanceof ZipException
            || cause instanceof ZstdIOException;
    return new ImportException(
        damaged
            ? "%s is damaged or cut short%s; copy it again".formatted(file, after)
            : "%s cannot be read%s: %s".formatted(file, after, cause.getMessage()),
        cause);
  }
}
