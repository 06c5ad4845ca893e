package io.vecraft.bench;

import com.google.common.math.Quantiles;
import com.google.common.math.Stats;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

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
    /** Microseconds of the server for one search. */
    double micros() throws IOException;
  }

  private record Case(String name, String base, Measure measure, List<Double> micros) {}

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
    cases.forEach(one -> one.micros().clear());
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
        one.micros().add(one.measure().micros());
      }
    }
  }

  /** Shows the result as that part of the report. */
  void show(String part) {
    int rounds = cases.getFirst().micros().size();
    Report.Table table =
        report.part(
            part,
            "Processor time of a search in %,d x %d, %d rounds of %,d searches each"
                .formatted(plan.vectors(), plan.dimension(), rounds, SEARCHES));
    for (Case one : cases) {
      Case base = cases.stream().filter(c -> c.name().equals(one.base())).findFirst().orElseThrow();
      var added = new ArrayList<Double>();
      for (int round = 0; round < rounds; round++) {
        added.add(100 * (one.micros().get(round) / base.micros().get(round) - 1));
      }
      // The mean has the rare costs too, such as a collection of garbage or a full segment.
      double mean = Stats.meanOf(one.micros());
      table
          .row()
          .put("case", one.name())
          .put("cpu us", mean)
          .put("compared with", one.base())
          .put("added %", 100 * (mean / Stats.meanOf(base.micros()) - 1))
          .put("standard error %", Stats.of(added).sampleStandardDeviation() / Math.sqrt(rounds))
          .put("median of rounds %", Quantiles.median().compute(added));
    }
    table.show();
  }
}
