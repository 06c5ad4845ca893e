package io.vecraft.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The index as a library in this process: one thread, no server. */
final class LibraryPart {
  private LibraryPart() {}

  static void run(BenchPlan plan, Path scratch, Report report) throws IOException {
    Report.Table table =
        report.part(
            "search",
            "Search in this process: one thread; queries a second by its CPU time; "
                + IndexVariant.DEFAULT_NOTE);
    Set<IndexVariant> variants = new LinkedHashSet<>(List.of(IndexVariant.DEFAULT));
    variants.addAll(IndexVariant.of(plan.layout()));
    for (int dimension : plan.dimensions()) {
      DataSet set = DataSet.generated(plan, dimension);
      report.screen().working("library: " + set.name());
      for (IndexVariant variant : variants) {
        IndexRun.Result result = IndexRun.run(set, variant, plan.size().passes(), scratch);
        for (double recall : SearchWidths.RECALLS) {
          SearchWidths.first(result.points(), recall)
              .ifPresent(point ->
                  table
                      .row()
                      .put("set", set.name())
                      .put("vectors", set.base().length)
                      .put("layout", variant.layout())
                      .put("codes", variant.codes())
                      .put("build cpu s", result.buildCpuSeconds())
                      .put("recall wanted", recall)
                      .put("recall", point.recall())
                      .put("ef", point.ef())
                      .put("qps", point.perSecond())
                      .put("P50 ms", point.p50Us() / 1000)
                      .put("P95 ms", point.p95Us() / 1000)
                      .put("P99 ms", point.p99Us() / 1000)
                      .put("recall no ef", result.withoutEf().recall())
                      .put("qps no ef", result.withoutEf().perSecond()));
        }
      }
    }
    table.show();
  }
}
