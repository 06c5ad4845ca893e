package io.vecraft.program.imports.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.DoubleConsumer;

/** Shows how much of a file has been read while nothing is written yet. */
public final class ReadProgress implements DoubleConsumer, AutoCloseable {
  private final long megabytes;
  private final ImportDisplay.Counter progress;
  private long shown;

  public ReadProgress(long bytes, ImportDisplay.Counter progress) {
    this.megabytes = megabytes(bytes);
    this.progress = progress;
  }

  static ReadProgress of(Path file, ImportDisplay display) {
    try {
      long bytes = Files.exists(file) ? Files.size(file) : 0;
      return new ReadProgress(bytes, display.count("MB checked", megabytes(bytes)));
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
