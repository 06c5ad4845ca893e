package io.vecraft.bench.vectors;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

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

  final Table table;
  private final BenchPlan plan;

  MixedLoad(Harness harness, BenchPlan plan) {
    this.plan = plan;
    String title =
        "%,d searches/s through REST, alone and with inserts; server and driver on all cores";
    this.table = harness.table("mixed", title, SEARCHES_PER_SECOND);
  }

  void measure(MeasuredServer server, DataSet set, String codes) {
    var alone = new Latencies();
    var mixed = new Latencies();
    try (var reader = new RestConnection(server.port(), 0, Requests.searches(set.queries(), EF));
        var writer = new RestConnection(server.port())) {
      int turns = plan.quick() ? 1 : TURNS;
      for (int turn = 0; turn < 2 * turns; turn++) {
        byte[][] batches = batches(set, turn);
        Latencies first = paced(SEARCHES_PER_SECOND, reader::ask);
        var writing =
            Waits.inBackground(() -> paced(BATCHES_PER_SECOND, i -> writer.send(batches[i])));
        Latencies second = paced(SEARCHES_PER_SECOND, reader::ask);
        writing.join();
        // The first half of the turns is for the server's compiler.
        if (turn >= turns) {
          alone.add(first);
          mixed.add(second);
        }
      }
    }
    row(set, codes, 0).percentiles(alone, 50, 95, 99);
    row(set, codes, BATCHES_PER_SECOND * BATCH).percentiles(mixed, 50, 95, 99);
  }

  private Table.Row row(DataSet set, String codes, int inserts) {
    return table.row("set", set.name()).put("codes", codes).put("inserts/s", inserts);
  }

  private byte[][] batches(DataSet set, int turn) {
    var random = new Random(plan.seed() + turn);
    float[][] base = set.base();
    IntFunction<float[]> vectors =
        _ -> {
          float[] vector = base[random.nextInt(base.length)].clone();
          float[] other = base[random.nextInt(base.length)];
          for (int i = 0; i < vector.length; i++) {
            vector[i] += MIXED * (other[i] - vector[i]);
          }
          return vector;
        };
    byte[][] batches = new byte[count(BATCHES_PER_SECOND)][];
    int first = base.length + turn * batches.length * BATCH;
    Arrays.setAll(
        batches, i -> Requests.write(vectors, first + i * BATCH, first + (i + 1) * BATCH));
    return batches;
  }

  private int count(int perSecond) {
    return (int) plan.load().multipliedBy(perSecond).toSeconds();
  }

  /** Sends the requests of one turn, each by its number. */
  private Latencies paced(int perSecond, IntConsumer request) {
    var latencies = new Latencies();
    int count = count(perSecond);
    long due = System.nanoTime();
    for (int i = 0; i < count; i++, due += 1_000_000_000 / perSecond) {
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      request.accept(i);
      latencies.since(due);
    }
    return latencies;
  }
}
