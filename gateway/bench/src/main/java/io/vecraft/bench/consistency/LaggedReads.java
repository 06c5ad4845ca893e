package io.vecraft.bench.consistency;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A server whose replicas lag: a gate holds its replay back for the lag while writes continue, then
 * one read is timed. A read that must be fresh pulls what is missing and applies it itself. Server
 * and driver are in one process, with a real socket between them.
 */
final class LaggedReads implements AutoCloseable {
  private static final int BOUND_MS = 50;
  private static final int WRITE_BATCH = 10;
  private static final Duration WRITE_EVERY = Duration.ofMillis(20);
  private static final int REWRITTEN_MAX = 20_000;
  private static final int EF = 40;

  /** For the titles of tables. */
  static final String NOTE =
      "one read at a time, %d vectors/s written meanwhile, bounded means %d ms"
          .formatted(WRITE_BATCH * 1000 / WRITE_EVERY.toMillis(), BOUND_MS);

  /** What a read promises. */
  enum Level {
    EVENTUAL,
    BOUNDED,
    READ_YOUR_WRITES,
    STRONG;

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How long replay is held back before each read, and how many reads each level has. */
  record Lag(int ms, int samples) {}

  /** How long the reads of each level took. */
  record Times(Map<Level, Latencies> levels) {
    double ms(Level level, double percentile) {
      return Objects.requireNonNull(levels.get(level)).ms(percentile);
    }

    /** By how much a level is slower than eventual reads. */
    double extraMs(Level level, double percentile) {
      return ms(level, percentile) - ms(Level.EVENTUAL, percentile);
    }
  }

  private final Harness harness;
  private final Mixture set;
  private final int warmUps;
  private final byte[][] writes;
  private final ServerStarter.Running server;

  /** Replay in the background waits for it. */
  private volatile CountDownLatch held = new CountDownLatch(0);

  /** Starts a server and fills it. The first vectors are written again while reads are timed. */
  LaggedReads(Harness harness, ServerStarter servers, Mixture set, int shards, boolean quick)
      throws IOException {
    this.harness = harness;
    this.set = set;
    this.warmUps = quick ? 2 : 200;
    float[][] base = set.base();
    harness.progress("storing %,d x %d in %d shards", base.length, base[0].length, shards);
    writes = new byte[Math.min(REWRITTEN_MAX, base.length) / WRITE_BATCH][];
    Arrays.setAll(
        writes, i -> Requests.write(r -> base[r], i * WRITE_BATCH, (i + 1) * WRITE_BATCH));
    var gate =
        new ReplayGate() {
          @Override
          public void beforeBackground(int partition) throws InterruptedException {
            held.await();
          }
        };
    server = servers.start(harness.scratch("lagged"), gate);
    try (var api = new Api(server.port());
        var connection = new RestConnection(server.port())) {
      api.define("{\"dimension\":%d,\"metric\":\"l2\",\"shards\":%d}", base[0].length, shards);
      for (int at = 0; at < base.length; at += Api.BATCH) {
        connection.send(Requests.write(r -> base[r], at, Math.min(base.length, at + Api.BATCH)));
      }
      api.awaitCount(base.length).awaitGraph();
    } catch (RuntimeException e) {
      server.stop().run();
      throw e;
    }
  }

  /** Reads at each of the levels, one at a time. */
  Times measure(Lag lag) {
    harness.progress("reads at a lag of %d ms", lag.ms);
    var levels = new EnumMap<Level, Latencies>(Level.class);
    var ended = new AtomicBoolean();
    var writer = Waits.inBackground(() -> writeUntil(ended));
    try {
      for (Level level : Level.values()) {
        levels.put(level, sample(lag, level));
      }
    } finally {
      ended.set(true);
      held.countDown();
    }
    writer.join();
    return new Times(levels);
  }

  private RestConnection connect(int number, Level level) {
    String bound = level == Level.BOUNDED ? ",\"max_staleness_ms\":" + BOUND_MS : "";
    String fields = ",\"consistency_level\":\"" + level.text() + "\"" + bound;
    var searches = Stream.of(set.queries()).map(query -> Requests.search(query, EF, fields));
    return new RestConnection(server.port(), number, searches.toList());
  }

  private Latencies sample(Lag lag, Level level) {
    var latencies = new Latencies();
    try (RestConnection catchUp = connect(1, Level.STRONG);
        RestConnection connection = connect(2, level)) {
      IntStream.range(0, warmUps).forEach(connection::ask);
      for (int i = 0; i < lag.samples; i++) {
        if (lag.ms > 0) {
          held = held.getCount() == 0 ? new CountDownLatch(1) : held;
          catchUp.ask(i);
          Waits.sleep(Duration.ofMillis(lag.ms));
        }
        if (level == Level.READ_YOUR_WRITES) {
          connection.send(writes[i % writes.length]);
          connection.continueSession();
        }
        long began = System.nanoTime();
        connection.ask(i);
        latencies.since(began);
      }
    }
    return latencies;
  }

  private void writeUntil(AtomicBoolean ended) {
    try (var connection = new RestConnection(server.port())) {
      for (int i = 0; !ended.get(); i++) {
        connection.send(writes[i % writes.length]);
        Waits.sleep(WRITE_EVERY);
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.stop().run();
    Harness.delete(harness.scratch("lagged"));
  }
}
