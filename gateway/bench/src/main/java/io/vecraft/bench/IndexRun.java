package io.vecraft.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.OperatingSystemMXBean;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.OrdinalFilter;
import io.vecraft.index.vector.SearchResult;
import io.vecraft.index.vector.VectorIndex;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Builds the index of one data set with one thread and searches it, as a library. */
final class IndexRun {
  /** Narrow and wide searches take different branches, and each new one is compiled again. */
  private static final List<Integer> WARM_UP_EFS = List.of(DataSet.K, 40, VectorIndex.EF_AUTO);

  /** A few passes of a fast engine are shorter than a disturbance. As in library_run.py. */
  private static final long POINT_NS_MIN = 500_000_000L;

  /** Searches last this long before it is looked whether the compiler still works on them. */
  private static final long WARM_UP_NS = 2_000_000_000L;

  /** Compilation during such searches that is taken for none. */
  private static final long IDLE_MS = 50;

  private static final int WARM_UPS_MAX = 15;

  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private IndexRun() {}

  /**
   * What one number of candidates gave.
   *
   * @param perSecond queries a second of CPU time of the searching thread, the best pass
   * @param visited vectors compared for a query
   */
  record Point(
      int ef,
      double recall,
      double perSecond,
      double p50Us,
      double p95Us,
      double p99Us,
      long visited)
      implements SearchWidths.Point {}

  /**
   * What an engine gave.
   *
   * @param buildCpuSeconds CPU time of the process while it built, compiler and collector included
   * @param bytes of the vectors, codes and links as the index stores them, which is also what it
   *     holds of them in memory, but for unused rows
   * @param withoutEf what a search with the default gave
   */
  record Result(
      double buildCpuSeconds,
      double buildThreadSeconds,
      long bytes,
      List<Point> points,
      Point withoutEf) {}

  /**
   * Builds and searches.
   *
   * @param scratch for what the index stores
   */
  static Result run(DataSet set, IndexVariant variant, int passes, Path scratch)
      throws IOException {
    try (VectorIndex index = variant.create(set.dimension(), set.metric(), set.base().length)) {
      long process = SYSTEM.getProcessCpuTime();
      long thread = THREADS.getCurrentThreadCpuTime();
      for (float[] vector : set.base()) {
        index.add(vector);
      }
      double buildCpu = (SYSTEM.getProcessCpuTime() - process) * 1e-9;
      double buildThread = (THREADS.getCurrentThreadCpuTime() - thread) * 1e-9;
      warmUp(index, set, passes);
      List<Point> points = new ArrayList<>();
      for (int ef : SearchWidths.tried()) {
        Point point = search(index, set, ef, passes);
        points.add(point);
        if (point.recall() >= SearchWidths.ENOUGH) {
          break;
        }
      }
      Point withoutEf = search(index, set, VectorIndex.EF_AUTO, passes);
      return new Result(buildCpu, buildThread, storedBytes(index, scratch), points, withoutEf);
    }
  }

  private static long storedBytes(VectorIndex index, Path scratch) throws IOException {
    Path directory = Files.createTempDirectory(scratch, "index-");
    try {
      return index.checkpoint(directory, 1, index.size()).stream()
          .mapToLong(StoredFile::length)
          .sum();
    } finally {
      WorkDirectory.delete(directory);
    }
  }

  /** Searches until the compiler is idle, but not without end on a busy machine. */
  private static void warmUp(VectorIndex index, DataSet set, int passes) {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    long before;
    // One pass is only to see that everything works.
    int left = passes == 1 ? 1 : WARM_UPS_MAX;
    do {
      before = compiler.getTotalCompilationTime();
      long until = THREADS.getCurrentThreadCpuTime() + WARM_UP_NS;
      while (THREADS.getCurrentThreadCpuTime() < until) {
        WARM_UP_EFS.forEach(ef -> search(index, set, ef, 1));
      }
      left--;
    } while (left > 0 && compiler.getTotalCompilationTime() - before > IDLE_MS);
  }

  private static Point search(VectorIndex index, DataSet set, int ef, int passes) {
    int queries = set.queries().length;
    SearchResult[] results = new SearchResult[queries];
    Histogram latencyNs = new Histogram(3);
    long best = Long.MAX_VALUE;
    long until = passes == 1 ? 0 : THREADS.getCurrentThreadCpuTime() + POINT_NS_MIN;
    for (int pass = 0; pass < passes || THREADS.getCurrentThreadCpuTime() < until; pass++) {
      long begin = THREADS.getCurrentThreadCpuTime();
      for (int q = 0; q < queries; q++) {
        long asked = System.nanoTime();
        results[q] = index.search(set.queries()[q], DataSet.K, ef, OrdinalFilter.ALL);
        latencyNs.recordValue(System.nanoTime() - asked);
      }
      best = Math.min(best, THREADS.getCurrentThreadCpuTime() - begin);
    }
    long right = 0;
    long visited = 0;
    for (int q = 0; q < queries; q++) {
      right += set.right(q, results[q].ordinals(), results[q].size());
      visited += results[q].visited();
    }
    return new Point(
        ef,
        (double) right / (queries * DataSet.K),
        queries / (best * 1e-9),
        latencyNs.getValueAtPercentile(50) / 1000.0,
        latencyNs.getValueAtPercentile(95) / 1000.0,
        latencyNs.getValueAtPercentile(99) / 1000.0,
        visited / queries);
  }

  /**
   * In a process of its own, so that its CPU time is of it alone. Arguments: directory of a data
   * set, name of an {@link IndexVariant}, passes. Prints one JSON object.
   */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    IndexVariant variant = IndexVariant.valueOf(arguments[1]);
    int passes = Integer.parseInt(arguments[2]);
    Result result = run(DataSet.load(directory), variant, passes, directory);
    System.out.println(new ObjectMapper().writeValueAsString(result));
  }
}
