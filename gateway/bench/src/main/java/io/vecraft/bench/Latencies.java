package io.vecraft.bench;

import org.HdrHistogram.Histogram;

/** How long requests took, to three significant digits. For one thread at a time. */
public final class Latencies {
  private final Histogram nanos = new Histogram(3);

  /** Records a request that began at that {@link System#nanoTime} and ends now. */
  public void since(long began) {
    nanos.recordValue(System.nanoTime() - began);
  }

  public void add(Latencies other) {
    nanos.add(other.nanos);
  }

  public long count() {
    return nanos.getTotalCount();
  }

  public double ms(double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }
}
