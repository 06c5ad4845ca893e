package io.vecraft.bench.consistency;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import io.vecraft.bench.consistency.LaggedReads.Lag;
import io.vecraft.bench.consistency.LaggedReads.Level;
import io.vecraft.bench.data.Mixture;
import java.io.IOException;
import java.util.List;

/** What fresh reads cost more than eventual ones while the replica lags. */
public final class ConsistencyPart {
  private static final int DIMENSION = 128;
  private static final List<Lag> LAGS =
      List.of(new Lag(0, 200), new Lag(100, 60), new Lag(500, 20), new Lag(1000, 15));
  private static final List<Lag> QUICK = List.of(new Lag(0, 5), new Lag(100, 2));

  private ConsistencyPart() {}

  public static void run(Harness harness, BenchPlan plan, ServerStarter servers)
      throws IOException {
    int vectors = plan.quick() ? 500 : 20_000;
    Mixture set = Mixture.of(DIMENSION, vectors, plan.queries(), plan.seed() + DIMENSION);
    Table table =
        harness.table("consistency", "Reads of %d x %d; %s", vectors, DIMENSION, LaggedReads.NOTE);
    try (var reads = new LaggedReads(harness, servers, LaggedReads.Data.of(set, 1), plan.quick())) {
      for (Lag lag : plan.quick() ? QUICK : LAGS) {
        LaggedReads.Times times = reads.measure(lag);
        for (Level level : Level.values()) {
          table
              .row("lag ms", lag.ms())
              .put("level", level.text())
              .put("samples", lag.samples())
              .put("P50 ms", times.ms(level, 50))
              .put("P95 ms", times.ms(level, 95))
              .put("max ms", times.ms(level, 100))
              .put("extra P50 ms", times.extraMs(level, 50))
              .put("extra P95 ms", times.extraMs(level, 95));
        }
      }
    }
    table.show();
  }
}
