package io.vecraft.bench.consistency;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.OpenLoop;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import io.vecraft.common.CloseStack;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A server whose replicas lag: a gate holds its replay back for the lag while writes continue. A
 * read that must be fresh pulls what is missing and applies it itself. Server and driver are in one
 * process, with a real socket between them.
 */
final class LaggedReads implements AutoCloseable {
  private static final int BOUND_MS = 50;
  private static final int WRITE_BATCH = 10;
  private static final Duration WRITE_EVERY = Duration.ofMillis(20);
  private static final int REWRITTEN_MAX = 20_000;
  private static final int EF = 40;
  private static final int CONNECTIONS = 16;

  /** For the titles of tables. */
  static final String LOAD =
      "%d vectors/s written meanwhile, bounded means %d ms"
          .formatted(WRITE_BATCH * 1000 / WRITE_EVERY.toMillis(), BOUND_MS);

  static final String NOTE = "one read at a time, " + LOAD;

  /**
   * The collection that is read.
   *
   * @param kept where it stays for later runs; empty if it is deleted
   */
  record Data(
      int vectors, IntFunction<float[]> rows, float[][] queries, int shards, Optional<Path> kept) {
    static Data of(Mixture set, int shards) {
      return new Data(
          set.base().length, row -> set.base()[row], set.queries(), shards, Optional.empty());
    }
  }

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

  /** How long the reads of each level took, and the levels whose rate was too high. */
  record Times(Map<Level, Latencies> levels, List<Level> notCarried) {
    double ms(Level level, double percentile) {
      return Objects.requireNonNull(levels.get(level)).ms(percentile);
    }

    /** By how much a level is slower than eventual reads. */
    double extraMs(Level level, double percentile) {
      return ms(level, percentile) - ms(Level.EVENTUAL, percentile);
    }
  }

  private final Harness harness;
  private final Data set;
  private final int warmUps;
  private final byte[][] writes;
  private final ServerStarter.Running server;

  /** Replay in the background waits for it. */
  private volatile CountDownLatch held = new CountDownLatch(0);

  /** Replay in the background pauses so long before each turn. */
  private volatile int pauseMs;

  /** Starts a server and fills it. The first vectors are written again while reads are timed. */
  LaggedReads(Harness harness, ServerStarter servers, Data set, boolean quick) throws IOException {
    this.harness = harness;
    this.set = set;
    this.warmUps = quick ? 2 : 200;
    writes = new byte[Math.min(REWRITTEN_MAX, set.vectors) / WRITE_BATCH][];
    Arrays.setAll(
        writes, i -> Requests.writePacked(set.rows, i * WRITE_BATCH, (i + 1) * WRITE_BATCH));
    var gate =
        new ReplayGate() {
          @Override
          public void beforeBackground(int partition) throws InterruptedException {
            held.await();
            Thread.sleep(pauseMs);
          }
        };
    Path directory = set.kept.isPresent() ? set.kept.get() : harness.scratch("lagged");
    server = servers.start(directory, gate);
    try {
      fill();
    } catch (RuntimeException e) {
      server.stop().run();
      throw e;
    }
  }

  /** Stores what a kept collection lacks, which is at most its last batch and those after it. */
  private void fill() {
    int dimension = set.queries[0].length;
    try (var api = new Api(server.port());
        var connection = new RestConnection(server.port())) {
      api.define("{\"dimension\":%d,\"metric\":\"l2\",\"shards\":%d}", dimension, set.shards);
      int stored = (int) api.count();
      harness.progress(
          "storing %,d x %d in %d shards; %,d exist", set.vectors, dimension, set.shards, stored);
      for (int at = stored - stored % Api.BATCH; at < set.vectors; at += Api.BATCH) {
        connection.send(Requests.writePacked(set.rows, at, Math.min(set.vectors, at + Api.BATCH)));
      }
      api.awaitCount(set.vectors).awaitGraph();
    }
    // Otherwise the import's checkpoint would be written while reads are timed.
    server.checkpoint().run();
  }

  /**
   * Reads at a fixed rate, at each level for an equal share of the time. The levels are not mixed,
   * because strong reads would remove the lag for the others.
   */
  Times measure(int lagMs, int perSecond, Duration time) {
    harness.progress("%d reads/s at a lag of %d ms", perSecond, lagMs);
    var levels = new EnumMap<Level, Latencies>(Level.class);
    var notCarried = new ArrayList<Level>();
    pauseMs = lagMs;
    whileWriting(writer -> {
      for (Level level : Level.values()) {
        OpenLoop load = load(level, writer, perSecond, time.dividedBy(Level.values().length));
        levels.put(level, load.latencies());
        if (!load.carried()) {
          notCarried.add(level);
        }
      }
    });
    return new Times(levels, notCarried);
  }

  private OpenLoop load(Level level, RestConnection writer, int perSecond, Duration time) {
    List<byte[]> searches = searches(level);
    try (var opened = new CloseStack()) {
      var connections = new ArrayList<IntConsumer>();
      for (int i = 1; i <= CONNECTIONS; i++) {
        var connection = opened.add(new RestConnection(server.port(), i, searches));
        connections.add(query -> {
          if (level == Level.READ_YOUR_WRITES) {
            connection.continueSession(writer);
          }
          connection.ask(query);
        });
      }
      // A request that is wrong ends the run here, instead of counting as overload.
      connections.forEach(connection -> connection.accept(0));
      return OpenLoop.run(connections, perSecond, time);
    }
  }

  /** Reads and writes without a clock, so that the code is compiled and the index is in memory. */
  void warmUp(Duration time) {
    long began = System.nanoTime();
    whileWriting(_ -> {
      while (System.nanoTime() - began < time.toNanos()) {
        Stream.of(Level.values()).forEach(level -> sample(new Lag(0, 1), level));
      }
    });
  }

  /** Reads at each of the levels, one at a time. */
  Times measure(Lag lag) {
    harness.progress("reads at a lag of %d ms", lag.ms);
    var levels = new EnumMap<Level, Latencies>(Level.class);
    whileWriting(
        _ -> Stream.of(Level.values()).forEach(level -> levels.put(level, sample(lag, level))));
    return new Times(levels, List.of());
  }

  private void whileWriting(Consumer<RestConnection> reads) {
    var ended = new AtomicBoolean();
    try (var connection = new RestConnection(server.port())) {
      connection.send(writes[0]);
      var writer = Waits.inBackground(() -> writeUntil(connection, ended));
      try {
        reads.accept(connection);
      } finally {
        ended.set(true);
        held.countDown();
        pauseMs = 0;
      }
      writer.join();
    }
  }

  private RestConnection connect(int number, Level level) {
    return new RestConnection(server.port(), number, searches(level));
  }

  private List<byte[]> searches(Level level) {
    String bound = level == Level.BOUNDED ? ",\"max_staleness_ms\":" + BOUND_MS : "";
    String fields = ",\"consistency_level\":\"" + level.text() + "\"" + bound;
    return Stream.of(set.queries).map(query -> Requests.search(query, EF, fields)).toList();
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
          connection.continueSession(connection);
        }
        long began = System.nanoTime();
        connection.ask(i);
        latencies.since(began);
      }
    }
    return latencies;
  }

  private void writeUntil(RestConnection connection, AtomicBoolean ended) {
    long began = System.nanoTime();
    for (int i = 1; !ended.get(); i++) {
      connection.send(writes[i % writes.length]);
      Waits.sleep(WRITE_EVERY.multipliedBy(i).minusNanos(System.nanoTime() - began));
    }
  }

  @Override
  public void close() throws IOException {
    server.stop().run();
    Harness.delete(harness.scratch("lagged"));
  }
}
