package io.vecraft.bench.driver;

import io.vecraft.bench.Latencies;
import io.vecraft.bench.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Requests at a fixed rate. Each is timed from when it was due, so a server that falls behind
 * cannot slow the load down.
 *
 * @param latencies of all requests; of one that was given up, how long it had waited
 * @param carried whether none failed, and at least 95% were answered within the time of the load
 */
public record OpenLoop(Latencies latencies, boolean carried) {
  /** After the end of the load, requests that wait for a connection are still sent for so long. */
  private static final long GRACE_NANOS = 1_000_000_000;

  /**
   * @param connections each sends the request with a number, and throws {@link
   *     IllegalStateException} if it is refused
   */
  public static OpenLoop run(List<IntConsumer> connections, int perSecond, Duration time) {
    int count = (int) Math.max(1, time.toMillis() * perSecond / 1_000);
    var latencies = new Latencies();
    var next = new AtomicInteger();
    var inTime = new AtomicInteger();
    var failed = new AtomicBoolean();
    long start = System.nanoTime();
    Waits.inParallel(
        connections.size(),
        number -> {
          for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            long due = start + i * 1_000_000_000L / perSecond;
            while (due - System.nanoTime() > 0) {
              Waits.sleep(Duration.ofNanos(due - System.nanoTime()));
            }
            if (System.nanoTime() - start > time.toNanos() + GRACE_NANOS
                || !succeeds(connections.get(number), i)) {
              failed.set(true);
            } else if (System.nanoTime() - start <= time.toNanos()) {
              inTime.incrementAndGet();
            }
            synchronized (latencies) {
              latencies.since(due);
            }
          }
        });
    return new OpenLoop(latencies, !failed.get() && inTime.get() >= 0.95 * count);
  }

  private static boolean succeeds(IntConsumer connection, int request) {
    try {
      connection.accept(request);
      return true;
    } catch (IllegalStateException refused) {
      return false;
    }
  }
}
