package io.vecraft.program.imports.engine;

import java.util.function.DoubleConsumer;

/** Shows how much of the files has been read while nothing is written yet. */
public final class ReadProgress implements DoubleConsumer, AutoCloseable {
  private final long megabytes;
  private final ImportDisplay.Counter progress;
  private long shown;

  public ReadProgress(long bytes, ImportDisplay.Counter progress) {
    this.megabytes = megabytes(bytes);
    this.progress = progress;
  }

  static ReadProgress of(long bytes, ImportDisplay display) {
    return new ReadProgress(bytes, display.count("MB checked", megabytes(bytes)));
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
