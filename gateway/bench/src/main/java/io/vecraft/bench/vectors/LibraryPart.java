package io.vecraft.bench.vectors;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.IndexVariant;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The index as a library in this process: one thread, no server. */
public final class LibraryPart {
  private LibraryPart() {}

  public static void run(Harness harness, BenchPlan plan) throws IOException {
    String title = "Search in this process: one thread; queries a second by its CPU time; %s";
    Table table = harness.table("search", title, IndexVariant.DEFAULT_NOTE);
    Set<IndexVariant> variants = new LinkedHashSet<>(List.of(IndexVariant.DEFAULT));
    variants.addAll(IndexVariant.of(plan.layout()));
    for (int dimension : plan.dimensions()) {
      DataSet set = DataSet.generated(plan, dimension);
      harness.progress("library: %s", set.name());
      for (IndexVariant variant : variants) {
        IndexRun run = IndexRun.of(set, variant, plan.passes(), harness.scratch(""));
        SearchWidths.Point withoutEf = Objects.requireNonNull(run.withoutEf());
        for (double recall : SearchWidths.RECALLS) {
          SearchWidths.first(run.points(), recall)
              .ifPresent(point ->
                  table
                      .row("set", set.name())
                      .put("vectors", set.base().length)
                      .put("layout", variant.layout())
                      .put("codes", variant.codes())
                      .put("build cpu s", run.buildCpuSeconds())
                      .put("recall wanted", recall)
                      .put("recall", point.recall())
                      .put("ef", point.ef())
                      .put("qps", point.perSecond())
                      .put("P50 ms", point.p50())
                      .put("P95 ms", point.p95())
                      .put("P99 ms", point.p99())
                      .put("recall no ef", withoutEf.recall())
                      .put("qps no ef", withoutEf.perSecond()));
        }
      }
    }
    table.show();
  }
}
