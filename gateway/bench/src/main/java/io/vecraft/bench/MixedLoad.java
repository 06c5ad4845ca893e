package io.vecraft.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Searches at a fixed rate, alone and while vectors are inserted, in turns. A latency counts from
 * the moment at which the request was due, so a stall counts for every request that it delays.
 */
final class MixedLoad {
  private static final int SEARCHES_PER_SECOND = 1_000;
  private static final int BATCHES_PER_SECOND = 10;
  private static final int BATCH = 50;
  private static final int EF = 64;
  private static final int TURNS = 3;

  /** The share of a second vector in an inserted one: a copy would not be linked. */
  private static final float MIXED = 0.1f;

  private final BenchPlan plan;
  private final Report.Table table;

  MixedLoad(BenchPlan plan, Report report) {
    this.plan = plan;
    this.table =
        report.part(
            "mixed",
            "%,d searches/s through REST, alone and with inserts; server and driver on all cores"
                .formatted(SEARCHES_PER_SECOND));
  }

  void show() {
    table.show();
  }

  void measure(MeasuredServer server, DataSet set, String codes) throws IOException {
    byte[][] requests = ProtocolLoad.restRequests(set, EF);
    var alone = new Histogram(3);
    var mixed = new Histogram(3);
    try (var reader = new RestConnection(server.port(), 0, requests);
        var writer = new RestConnection(server.port(), 0, new byte[0][])) {
      Request search = i -> reader.ask(i % requests.length);
      int turns = plan.size().quick() ? 1 : TURNS;
      for (int turn = 0; turn < 2 * turns; turn++) {
        if (turn == turns) {
          // Until here the server's compiler was at work.
          alone.reset();
          mixed.reset();
        }
        byte[][] batches = batches(set, turn);
        alone.add(paced(SEARCHES_PER_SECOND, search));
        var writing =
            CompletableFuture.runAsync(
                () -> paced(BATCHES_PER_SECOND, i -> writer.sendUntilTaken(batches[i])));
        mixed.add(paced(SEARCHES_PER_SECOND, search));
        writing.join();
      }
    }
    row(set, codes, 0, alone);
    row(set, codes, BATCHES_PER_SECOND * BATCH, mixed);
  }

  private byte[][] batches(DataSet set, int turn) {
    var random = new Random(plan.seed() + turn);
    float[][] base = set.base();
    NpyFile.Rows vectors =
        id -> {
          float[] vector = base[random.nextInt(base.length)].clone();
          float[] other = base[random.nextInt(base.length)];
          for (int i = 0; i < vector.length; i++) {
            vector[i] += MIXED * (other[i] - vector[i]);
          }
          return vector;
        };
    byte[][] batches = new byte[count(BATCHES_PER_SECOND)][];
    for (int i = 0; i < batches.length; i++) {
      int from = base.length + (turn * batches.length + i) * BATCH;
      batches[i] =
          RestConnection.post(
              "/v1/collections/bench/vectors", JsonVectors.records(vectors, from, from + BATCH));
    }
    return batches;
  }

  private interface Request {
    void send(int number) throws IOException;
  }

  private int count(int perSecond) {
    return (int) plan.size().load().multipliedBy(perSecond).toSeconds();
  }

  /** Sends the requests of one turn; returns their latencies in microseconds. */
  private Histogram paced(int perSecond, Request request) {
    var latencyUs = new Histogram(3);
    long intervalNs = Duration.ofSeconds(1).toNanos() / perSecond;
    int count = count(perSecond);
    long due = System.nanoTime();
    try {
      for (int i = 0; i < count; i++, due += intervalNs) {
        while (due - System.nanoTime() > 0) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        request.send(i);
        latencyUs.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - due));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a request of the measurement failed", e);
    }
    return latencyUs;
  }

  private void row(DataSet set, String codes, int inserts, Histogram latencyUs) {
    table
        .row()
        .put("set", set.name())
        .put("codes", codes)
        .put("inserts/s", inserts)
        .put("P50 ms", latencyUs.getValueAtPercentile(50) / 1e3)
        .put("P95 ms", latencyUs.getValueAtPercentile(95) / 1e3)
        .put("P99 ms", latencyUs.getValueAtPercentile(99) / 1e3);
  }
}
