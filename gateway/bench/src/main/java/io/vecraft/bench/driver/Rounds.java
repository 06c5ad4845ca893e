package io.vecraft.bench.driver;

import com.google.common.math.Quantiles;
import com.google.common.math.Stats;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.Mixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Compares the processor time of several ways to search.
 *
 * <p>Differences of a few percent are below those between two processes. So one server answers all
 * cases, in short rounds of a shuffled order, and each case is compared with another of its round.
 */
public final class Rounds {
  private static final int TIMED = 1_000;

  /** These searches come before the timed ones, and fill the processor's caches after a pause. */
  private static final int FIRST = 30;

  /** Of each case in each round. */
  public static final int SEARCHES = FIRST + TIMED;

  /**
   * The size of a comparison.
   *
   * @param seconds of the rounds that count; half as many warm the server up before them
   */
  public record Plan(int vectors, int dimension, int seconds, long seed) {
    public Mixture generate() {
      return Mixture.of(dimension, vectors, 500, seed);
    }
  }

  private record Case(
      String name, String base, Supplier<Connection> connect, List<ProcessorClock.Time> times) {}

  /** The microseconds of one search of a case, and what it adds to its base in percent. */
  private record Comparison(double micros, double added, double error, double median) {}

  private final List<Case> cases = new ArrayList<>();
  private final Harness harness;
  private final Plan plan;
  private final MeasuredServer server;
  private final Duration settle;

  /** What the server does within {@code settle} after the searches of a case counts for it. */
  public Rounds(Harness harness, Plan plan, MeasuredServer server, Duration settle) {
    this.harness = harness.put("plan", plan);
    this.plan = plan;
    this.server = server;
    this.settle = settle;
    server.pinDriver();
  }

  /** Adds a case that is compared with the one named {@code base}. It connects in every round. */
  public void add(String name, String base, Supplier<Connection> connect) {
    cases.add(new Case(name, base, connect, new ArrayList<>()));
  }

  public void run() throws IOException {
    var random = new Random(plan.seed);
    run(random, Duration.ofSeconds(plan.seconds).dividedBy(2), "warming up");
    cases.forEach(one -> one.times.clear());
    run(random, Duration.ofSeconds(plan.seconds), "measuring");
  }

  /** At least two rounds, so that their spread is known. */
  private void run(Random random, Duration time, String what) throws IOException {
    var order = new ArrayList<>(cases);
    harness.progress("%s for %d s", what, time.toSeconds());
    long began = System.nanoTime();
    for (int round = 1; round <= 2 || System.nanoTime() - began < time.toNanos(); round++) {
      Collections.shuffle(order, random);
      for (Case one : order) {
        try (Connection connection = one.connect.get()) {
          IntStream.range(0, FIRST).forEach(connection::ask);
          ProcessorClock.Time before = ProcessorClock.read(server);
          IntStream.range(0, TIMED).forEach(connection::ask);
          Waits.sleep(settle);
          one.times.add(ProcessorClock.read(server).since(before));
        }
      }
    }
  }

  /** Shows the result as the table of that name. */
  public void show(String name) {
    String title = "Processor time of a search in %,d x %d, %d rounds of %,d searches each";
    int rounds = cases.getFirst().times.size();
    Table table = harness.table(name, title, plan.vectors, plan.dimension, rounds, TIMED);
    for (Case one : cases) {
      Case base = cases.stream().filter(c -> c.name.equals(one.base)).findFirst().orElseThrow();
      Comparison all = compare(one, base, ProcessorClock.Time::all);
      Comparison steady = compare(one, base, time -> time.all() - time.compiling());
      table
          .row("case", one.name)
          .put("cpu us", all.micros)
          .put("compared with", one.base)
          .put("added %", all.added)
          .put("standard error %", all.error)
          .put("median of rounds %", all.median)
          .put("added without JIT %", steady.added)
          .put("its error %", steady.error);
    }
    table.show();
  }

  private static Comparison compare(Case one, Case base, ToLongFunction<ProcessorClock.Time> part) {
    long[] nanos = one.times.stream().mapToLong(part).toArray();
    long[] baseNanos = base.times.stream().mapToLong(part).toArray();
    double[] added = new double[nanos.length];
    Arrays.setAll(added, round -> 100 * ((double) nanos[round] / baseNanos[round] - 1));
    // The mean has the rare costs too, such as a collection of garbage or a full segment.
    double mean = Stats.meanOf(nanos);
    return new Comparison(
        mean / 1e3 / TIMED,
        100 * (mean / Stats.meanOf(baseNanos) - 1),
        Stats.of(added).sampleStandardDeviation() / Math.sqrt(added.length),
        Quantiles.median().compute(added));
  }
}
