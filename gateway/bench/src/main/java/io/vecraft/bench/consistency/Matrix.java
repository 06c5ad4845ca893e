package io.vecraft.bench.consistency;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import io.vecraft.bench.consistency.LaggedReads.Lag;
import io.vecraft.bench.consistency.LaggedReads.Level;
import io.vecraft.bench.data.Mixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The performance matrix of Vecraft's design document: latency of reads by level, dimension, shards
 * and lag, each with the figure that was expected there; then one lag for up to 50 shards.
 */
public record Matrix(Harness harness, ServerStarter servers, Plan plan) {
  /**
   * @param divisor the document's sets are so many times larger
   * @param time of each row at the document's rates; zero for one read at a time
   * @param shards the rows of the second table
   * @param kept where the collections stay for later runs
   * @param quick whether only to see that it works: one group, few samples
   */
  public record Plan(
      int divisor,
      Duration time,
      List<Integer> shards,
      Optional<Path> kept,
      long seed,
      boolean quick) {}

  private static final int QUERIES = 200;

  /** The document scales the load with the shards, and has 50 reads/s for up to ten. */
  private static final int RATE_PER_SHARD = 5;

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

  /** A collection of the document, its reads/s, and what it expects of an eventual read. */
  private record Group(int dimension, int vectors, int shards, int rate, int eventualMs) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group(128, 1_000_000, 3, 100, 15),
          new Group(512, 500_000, 3, 50, 25),
          new Group(1536, 100_000, 3, 20, 40),
          new Group(128, 1_000_000, 10, 100, 12),
          new Group(512, 500_000, 10, 50, 22));

  public void run() throws IOException {
    harness
        .seed(plan.seed)
        .put("quick", plan.quick)
        .put("divisor", plan.divisor)
        .put("seconds", plan.time.toSeconds());
    shards(cells());
  }

  /** Returns the times that the second table has too, by the number of shards. */
  private Map<Integer, LaggedReads.Times> cells() throws IOException {
    String title = "P95 in ms compared with what the document expects; 1/%d of its vectors; %s";
    Table table =
        harness.table(
            "matrix",
            title,
            plan.divisor,
            plan.time.isZero() ? LaggedReads.NOTE : LaggedReads.LOAD);
    var byShards = new HashMap<Integer, LaggedReads.Times>();
    for (Group group : plan.quick ? GROUPS.subList(0, 1) : GROUPS) {
      try (LaggedReads reads = open(group)) {
        for (Expected expected : lags()) {
          LaggedReads.Times times = measure(reads, group, expected.lag);
          Table.Row row =
              table
                  .row("dimension", group.dimension)
                  .put("vectors", vectors(group))
                  .put("shards", group.shards)
                  .put("lag", expected.lag.ms())
                  .put("eventual", times.ms(Level.EVENTUAL, P))
                  .put("expected eventual", group.eventualMs)
                  .put("bounded", times.ms(Level.BOUNDED, P))
                  .put("expected bounded", group.eventualMs + expected.boundedMs)
                  .put("own writes", times.ms(Level.READ_YOUR_WRITES, P))
                  .put("strong", times.ms(Level.STRONG, P))
                  .put("expected strong", group.eventualMs + expected.strongMs)
                  .put("sync", times.extraMs(Level.STRONG, P))
                  .put("expected sync", expected.strongMs);
          putLoad(row, group, times);
          if (group.dimension == GROUPS.get(1).dimension && expected.equals(lags().get(1))) {
            byShards.put(group.shards, times);
          }
        }
      }
    }
    table.show();
    return byShards;
  }

  private void shards(Map<Integer, LaggedReads.Times> known) throws IOException {
    Lag lag = lags().get(1).lag;
    Group base = GROUPS.get(1);
    String title = "P95 in ms at %d dimensions and a lag of %d ms, by number of shards";
    Table table = harness.table("shards", title, base.dimension, lag.ms());
    for (int shards : plan.quick ? List.of(1, 5) : plan.shards) {
      int rate = Math.max(base.rate, RATE_PER_SHARD * shards);
      var group = new Group(base.dimension, base.vectors, shards, rate, base.eventualMs);
      LaggedReads.Times times = known.get(shards);
      if (times == null) {
        try (LaggedReads reads = open(group)) {
          times = measure(reads, group, lag);
        }
      }
      Table.Row row =
          table
              .row("shards", shards)
              .put("vectors", vectors(group))
              .put("eventual", times.ms(Level.EVENTUAL, P))
              .put("bounded", times.ms(Level.BOUNDED, P))
              .put("own writes", times.ms(Level.READ_YOUR_WRITES, P))
              .put("strong", times.ms(Level.STRONG, P))
              .put("sync", times.extraMs(Level.STRONG, P));
      putLoad(row, group, times);
    }
    table.show();
  }

  private LaggedReads.Times measure(LaggedReads reads, Group group, Lag lag) {
    return plan.time.isZero() ? reads.measure(lag) : reads.measure(lag.ms(), group.rate, plan.time);
  }

  private void putLoad(Table.Row row, Group group, LaggedReads.Times times) {
    row.put("samples", Objects.requireNonNull(times.levels().get(Level.STRONG)).count());
    if (plan.time.isPositive()) {
      row.put("reads/s", group.rate)
          .put(
              "not carried",
              times.notCarried().stream().map(Level::text).collect(Collectors.joining(", ")));
    }
  }

  private List<Expected> lags() {
    return plan.quick ? QUICK : LAGS;
  }

  private int vectors(Group group) {
    return plan.quick ? 1_000 : group.vectors / plan.divisor;
  }

  private LaggedReads open(Group group) throws IOException {
    int vectors = vectors(group);
    IntFunction<float[]> rows = Mixture.rows(group.dimension, plan.seed + group.dimension);
    float[][] queries =
        IntStream.range(vectors, vectors + QUERIES).mapToObj(rows).toArray(float[][]::new);
    String name =
        "%dx%d-shards-%d-seed-%d".formatted(vectors, group.dimension, group.shards, plan.seed);
    var data =
        new LaggedReads.Data(
            vectors, rows, queries, group.shards, plan.kept.map(all -> all.resolve(name)));
    var reads = new LaggedReads(harness, servers, data, plan.quick);
    try {
      // The first group also waits for the compiler.
      reads.warmUp(group.equals(GROUPS.getFirst()) ? plan.time : plan.time.dividedBy(5));
    } catch (RuntimeException e) {
      reads.close();
      throw e;
    }
    return reads;
  }
}
