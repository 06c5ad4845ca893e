package io.vecraft.bench.vectors;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.IndexVariant;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.OrdinalFilter;
import io.vecraft.index.vector.SearchResult;
import io.vecraft.index.vector.VectorIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an index gave that one thread built and searched as a library. Rates are of that thread's
 * processor time, in its best pass. {@code library_run.py} prints the same of other libraries.
 *
 * @param buildCpuSeconds processor time of the process, compiler and collector included
 * @param bytes of the vectors, codes and links as the index stores them, which is also what it
 *     holds of them in memory, but for unused rows
 * @param withoutEf the default search, which only Vecraft has
 */
record IndexRun(
    double buildCpuSeconds,
    double buildThreadSeconds,
    long bytes,
    List<SearchWidths.Point> points,
    SearchWidths.@Nullable Point withoutEf) {

  /** Narrow and wide searches take different branches, and each new one is compiled again. */
  private static final List<Integer> WARM_UP_EFS = List.of(DataSet.K, 40, VectorIndex.EF_AUTO);

  /** A few passes of a fast engine are shorter than a disturbance. As in library_run.py. */
  private static final long POINT_NS_MIN = 500_000_000L;

  /** Searches last this long between two looks at the compiler. */
  private static final long WARM_UP_NS = 2_000_000_000L;

  /** Compilation during such searches that is taken for none. */
  private static final long IDLE_MS = 50;

  private static final int WARM_UPS_MAX = 15;

  /** Builds and searches. The index is stored below {@code scratch} for a moment. */
  static IndexRun of(DataSet set, IndexVariant variant, int passes, Path scratch)
      throws IOException {
    try (VectorIndex index = variant.create(set.dimension(), set.metric(), set.base().length)) {
      long process = Machine.processNanos();
      long thread = Machine.threadNanos();
      for (float[] vector : set.base()) {
        index.add(vector);
      }
      double buildCpu = (Machine.processNanos() - process) / 1e9;
      double buildThread = (Machine.threadNanos() - thread) / 1e9;
      warmUp(index, set, passes);
      var points = SearchWidths.sweep(ef -> search(index, set, ef, passes));
      var withoutEf = search(index, set, VectorIndex.EF_AUTO, passes);
      Path directory = Files.createTempDirectory(scratch, "index-");
      long bytes =
          index.checkpoint(directory, 1, index.size()).stream().mapToLong(StoredFile::length).sum();
      Harness.delete(directory);
      return new IndexRun(buildCpu, buildThread, bytes, points, withoutEf);
    }
  }

  /** Searches until the compiler is idle, but not without end on a busy machine. */
  private static void warmUp(VectorIndex index, DataSet set, int passes) {
    long before;
    // One pass is only to see that everything works.
    int left = passes == 1 ? 1 : WARM_UPS_MAX;
    do {
      before = Machine.compilingMillis();
      long until = Machine.threadNanos() + WARM_UP_NS;
      while (Machine.threadNanos() < until) {
        WARM_UP_EFS.forEach(ef -> search(index, set, ef, 1));
      }
      left--;
    } while (left > 0 && Machine.compilingMillis() - before > IDLE_MS);
  }

  private static SearchWidths.Point search(VectorIndex index, DataSet set, int ef, int passes) {
    var found = new SearchResult[set.queries().length];
    var times = new Latencies();
    long best = Long.MAX_VALUE;
    long until = passes == 1 ? 0 : Machine.threadNanos() + POINT_NS_MIN;
    for (int pass = 0; pass < passes || Machine.threadNanos() < until; pass++) {
      long begin = Machine.threadNanos();
      for (int q = 0; q < found.length; q++) {
        long asked = System.nanoTime();
        found[q] = index.search(set.queries()[q], DataSet.K, ef, OrdinalFilter.ALL);
        times.since(asked);
      }
      best = Math.min(best, Machine.threadNanos() - begin);
    }
    double recall = set.recall(q -> Arrays.stream(found[q].ordinals(), 0, found[q].size()));
    double rate = found.length * 1e9 / best;
    return new SearchWidths.Point(ef, recall, rate, times.ms(50), times.ms(95), times.ms(99));
  }

  /**
   * Runs in a separate process, so that the processor time is that of one index. It takes the
   * directory of a data set, the name of an {@link IndexVariant} and the passes, and prints JSON.
   */
  public static void main(String[] arguments) throws IOException {
    Path set = Path.of(arguments[0]);
    int passes = Integer.parseInt(arguments[2]);
    IndexRun run = of(DataSet.load(set), IndexVariant.valueOf(arguments[1]), passes, set);
    System.out.println(new ObjectMapper().writeValueAsString(run));
  }
}
