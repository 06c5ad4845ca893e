package io.vecraft.bench;

import com.google.common.math.Quantiles;
import com.google.common.math.Stats;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;

/**
 * Compares the processor time of several ways to search.
 *
 * <p>Differences of a few percent are below those between two processes. So one server answers all
 * cases, in short rounds of a shuffled order, and each case is compared with another of its round.
 */
final class Rounds {
  /** Of each case in each round. */
  static final int SEARCHES = 1_000;

  /** They come before those, and fill the processor's caches after a pause. */
  static final int FIRST_SEARCHES = 30;

  private final List<Case> cases = new ArrayList<>();
  private final RoundsPlan plan;
  private final Report report;

  /** One round of one case. */
  @FunctionalInterface
  interface Measure {
    /** What the server has spent on {@link #SEARCHES} searches. */
    ProcessorClock.Time time() throws IOException;
  }

  private record Case(String name, String base, Measure measure, List<ProcessorClock.Time> times) {}

  /**
   * A case beside its base, in percent.
   *
   * @param micros of one search
   */
  private record Comparison(double micros, double added, double error, double median) {}

  Rounds(RoundsPlan plan, Report report) {
    this.plan = plan;
    this.report = report;
  }

  /**
   * Adds a case.
   *
   * @param base the name of the case that it is compared with
   */
  void add(String name, String base, Measure measure) {
    cases.add(new Case(name, base, measure, new ArrayList<>()));
  }

  void run() throws IOException {
    var random = new Random(plan.seed());
    run(random, Duration.ofSeconds(plan.seconds()).dividedBy(2), "warming up");
    cases.forEach(one -> one.times().clear());
    run(random, Duration.ofSeconds(plan.seconds()), "measuring");
  }

  /** At least two rounds, so that their spread is known. */
  private void run(Random random, Duration time, String what) throws IOException {
    var order = new ArrayList<>(cases);
    report.screen().working("%s for %d s".formatted(what, time.toSeconds()));
    long began = System.nanoTime();
    for (int round = 1; round <= 2 || System.nanoTime() - began < time.toNanos(); round++) {
      Collections.shuffle(order, random);
      for (Case one : order) {
        one.times().add(one.measure().time());
      }
    }
  }

  /** Shows the result as that part of the report. */
  void show(String part) {
    int rounds = cases.getFirst().times().size();
    Report.Table table =
        report.part(
            part,
            "Processor time of a search in %,d x %d, %d rounds of %,d searches each"
                .formatted(plan.vectors(), plan.dimension(), rounds, SEARCHES));
    for (Case one : cases) {
      Case base = cases.stream().filter(c -> c.name().equals(one.base())).findFirst().orElseThrow();
      Comparison all = compare(one, base, ProcessorClock.Time::all);
      Comparison steady = compare(one, base, time -> time.all() - time.compiling());
      table
          .row()
          .put("case", one.name())
          .put("cpu us", all.micros())
          .put("compared with", one.base())
          .put("added %", all.added())
          .put("standard error %", all.error())
          .put("median of rounds %", all.median())
          .put("added without JIT %", steady.added())
          .put("its error %", steady.error());
    }
    table.show();
  }

  private static Comparison compare(Case one, Case base, ToLongFunction<ProcessorClock.Time> part) {
    long[] nanos = one.times().stream().mapToLong(part).toArray();
    long[] baseNanos = base.times().stream().mapToLong(part).toArray();
    double[] added = new double[nanos.length];
    Arrays.setAll(added, round -> 100 * ((double) nanos[round] / baseNanos[round] - 1));
    // The mean has the rare costs too, such as a collection of garbage or a full segment.
    double mean = Stats.meanOf(nanos);
    return new Comparison(
        mean / 1e3 / SEARCHES,
        100 * (mean / Stats.meanOf(baseNanos) - 1),
        Stats.of(added).sampleStandardDeviation() / Math.sqrt(added.length),
        Quantiles.median().compute(added));
  }
}
