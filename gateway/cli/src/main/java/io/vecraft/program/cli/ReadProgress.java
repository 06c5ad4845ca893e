package io.vecraft.program.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.DoubleConsumer;

/** Shows how much of a file has been read while nothing is written yet. */
final class ReadProgress implements DoubleConsumer, AutoCloseable {
  private final long megabytes;
  private final Progress progress;
  private long shown;

  ReadProgress(long bytes, Progress progress) {
    this.megabytes = megabytes(bytes);
    this.progress = progress;
  }

  static ReadProgress of(Path file) {
    try {
      long bytes = Files.exists(file) ? Files.size(file) : 0;
      return new ReadProgress(
          bytes, Progress.onStandardError("MB checked", OptionalLong.of(megabytes(bytes))));
    } catch (IOException e) {
      throw new UncheckedIOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static long megabytes(long bytes) {
    return (bytes + 999_999) / 1_000_000;
  }

  /** Takes the part that has been read, from 0 to 1. */
  @Override
  public void accept(double fraction) {
    long now = Math.round(fraction * megabytes);
    progress.add(now - shown);
    shown = now;
  }

  @Override
  public void close() {
    progress.close();
  }
}
