package io.vecraft.program.imports;

import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.Optional;

/** Lines of a text that end with LF, CR LF or CR, each of at most 64 Mi characters. */
final class LineReader implements Closeable {
  private static final int LINE_CHARS_MAX = 64 << 20;

  private final Path file;
  private final Reader in;
  private final char[] buffer = new char[1 << 15];
  private final StringBuilder line = new StringBuilder();
  private int from;
  private int to;
  private boolean afterReturn;
  private long number;

  /** Takes over the reader. */
  LineReader(Path file, Reader in) {
    this.file = file;
    this.in = in;
  }

  /** The next line without its end; empty after the last. */
  Optional<String> next() throws IOException {
    line.setLength(0);
    number++;
    while (true) {
      if (from == to) {
        from = 0;
        to = Math.max(0, in.read(buffer));
        if (to == 0) {
          return line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
        }
      }
      if (afterReturn && buffer[from] == '\n') {
        from++;
        afterReturn = false;
        continue;
      }
      afterReturn = false;
      int end = from;
      while (end < to && buffer[end] != '\n' && buffer[end] != '\r') {
        end++;
      }
      if (line.length() + (end - from) > LINE_CHARS_MAX) {
        throw new ImportException(where() + " is longer than " + LINE_CHARS_MAX + " characters");
      }
      line.append(buffer, from, end - from);
      from = Math.min(to, end + 1);
      if (end < to) {
        afterReturn = buffer[end] == '\r';
        return Optional.of(line.toString());
      }
    }
  }

  /** The line read last, counted from 1. */
  long number() {
    return number;
  }

  /** The line read last, for messages. */
  String where() {
    return file + ": line " + number;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
