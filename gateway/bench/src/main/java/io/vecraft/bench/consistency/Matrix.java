package io.vecraft.bench.consistency;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import io.vecraft.bench.consistency.LaggedReads.Lag;
import io.vecraft.bench.consistency.LaggedReads.Level;
import io.vecraft.bench.data.Mixture;
import java.io.IOException;
import java.util.List;

/**
 * The performance matrix of Vecraft's design document: latency of reads by level, dimension, shards
 * and lag, each with the figure that was expected there; then one lag for up to 50 shards.
 *
 * @param divisor the document's sets are so many times larger
 * @param quick whether only to see that it works: one group, few samples
 */
public record Matrix(
    Harness harness, ServerStarter servers, int divisor, long seed, boolean quick) {
  /** Percentile of all cells. */
  private static final double P = 95;

  /** Milliseconds that the document adds to an eventual read at a lag. */
  private record Expected(Lag lag, int boundedMs, int strongMs) {}

  private static final List<Expected> LAGS =
      List.of(
          new Expected(new Lag(0, 200), 0, 0),
          new Expected(new Lag(100, 60), 3, 10),
          new Expected(new Lag(500, 20), 10, 30),
          new Expected(new Lag(1000, 20), 20, 50));
  private static final List<Expected> QUICK =
      List.of(new Expected(new Lag(0, 3), 0, 0), new Expected(new Lag(100, 2), 3, 10));

  /** A collection of the document, and what it expects of an eventual read. */
  private record Group(int dimension, int vectors, int shards, int eventualMs) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group(128, 1_000_000, 3, 15),
          new Group(512, 500_000, 3, 25),
          new Group(1536, 100_000, 3, 40),
          new Group(128, 1_000_000, 10, 12),
          new Group(512, 500_000, 10, 22));

  public void run() throws IOException {
    harness.seed(seed).put("quick", quick).put("divisor", divisor);
    cells();
    shards();
  }

  private void cells() throws IOException {
    String title =
        "P95 in ms compared with what the document expects; its sets are %d times larger; %s";
    Table table = harness.table("matrix", title, divisor, LaggedReads.NOTE);
    for (Group group : quick ? GROUPS.subList(0, 1) : GROUPS) {
      Mixture set = set(group);
      try (var reads = new LaggedReads(harness, servers, set, group.shards, quick)) {
        for (Expected expected : quick ? QUICK : LAGS) {
          LaggedReads.Times times = reads.measure(expected.lag);
          table
              .row("dimension", group.dimension)
              .put("vectors", set.base().length)
              .put("shards", group.shards)
              .put("lag", expected.lag.ms())
              .put("samples", expected.lag.samples())
              .put("eventual", times.ms(Level.EVENTUAL, P))
              .put("expected eventual", group.eventualMs)
              .put("bounded", times.ms(Level.BOUNDED, P))
              .put("expected bounded", group.eventualMs + expected.boundedMs)
              .put("own writes", times.ms(Level.READ_YOUR_WRITES, P))
              .put("strong", times.ms(Level.STRONG, P))
              .put("expected strong", group.eventualMs + expected.strongMs)
              .put("sync", times.extraMs(Level.STRONG, P))
              .put("expected sync", expected.strongMs);
        }
      }
    }
    table.show();
  }

  private void shards() throws IOException {
    Lag lag = (quick ? QUICK : LAGS).get(1).lag;
    Group group = GROUPS.get(1);
    String title = "P95 in ms at %d dimensions and a lag of %d ms, by number of shards";
    Table table = harness.table("shards", title, group.dimension, lag.ms());
    Mixture set = set(group);
    for (int shards : quick ? List.of(1, 5) : List.of(1, 3, 5, 10, 20, 50)) {
      try (var reads = new LaggedReads(harness, servers, set, shards, quick)) {
        LaggedReads.Times times = reads.measure(lag);
        table
            .row("shards", shards)
            .put("vectors", set.base().length)
            .put("samples", lag.samples())
            .put("eventual", times.ms(Level.EVENTUAL, P))
            .put("bounded", times.ms(Level.BOUNDED, P))
            .put("own writes", times.ms(Level.READ_YOUR_WRITES, P))
            .put("strong", times.ms(Level.STRONG, P))
            .put("sync", times.extraMs(Level.STRONG, P));
      }
    }
    table.show();
  }

  private Mixture set(Group group) {
    int vectors = quick ? 1_000 : group.vectors / divisor;
    return Mixture.of(group.dimension, vectors, 200, seed + group.dimension);
  }
}
