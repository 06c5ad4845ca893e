package io.vecraft.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * One shard with 8-bit codes grows to a hundredth, a tenth and all of its vectors: search time and
 * memory at each size, then the time of a start and what it keeps in memory. Vectors are generated
 * while they are sent.
 */
public final class LargeGrowth {
  private static final String SEARCH = LargeImport.COLLECTION + "/search";
  private static final List<Integer> PARTS = List.of(100, 10, 1);
  private static final List<Integer> EFS = List.of(100, 400);
  private static final int STARTS = 7;
  private static final int LINKED_PER_WAIT = 1_000_000;

  /** Each of them costs a scan of all vectors. */
  private static final int RECALL_QUERIES = 100;

  /** All are different, so that they do not stay in the processor's cache. */
  private static final int TIMED_QUERIES_MAX = 10_000;

  private final LargeImport.Plan plan;
  private final Path work;
  private final Report report;
  private final NpyFile.Rows vectors;

  private LargeGrowth(LargeImport.Plan plan, Path work, Report report) {
    this.plan = plan;
    this.work = work;
    this.report = report;
    this.vectors = Mixture.rows(plan.dimension(), plan.seed());
  }

  /**
   * Runs it.
   *
   * @param work directory on the disk to use; what is written there is deleted again
   * @return the machine and all that was shown
   */
  public static ObjectNode run(LargeImport.Plan plan, Path work, ReportOutput screen)
      throws IOException {
    return LargeImport.measure(
        plan, work, screen, (scratch, report) -> new LargeGrowth(plan, scratch, report).run());
  }

  private void run() throws IOException {
    Report.Table sizes = report.part("sizes", "Import through REST; memory after it");
    Report.Table searches = report.part("searches", "Search through REST, one connection");
    try (MeasuredServer server = start("data");
        SetupCalls calls = new SetupCalls(server.port())) {
      calls.put(
          LargeImport.COLLECTION,
          "{\"dimension\":%d,\"metric\":\"l2\",\"shards\":1,\"index\":{\"quantization\":\"lvq8\"}}"
              .formatted(plan.dimension()));
      int size = 0;
      for (int part : PARTS) {
        int from = size;
        size = plan.vectors() / part;
        report.screen().working("importing up to %,d vectors".formatted(size));
        double seconds = grow(server, calls, from, size);
        sizes
            .row()
            .put("vectors", size)
            .put("added to the graph/s", (size - from) / seconds)
            .put("float32 MiB", (long) size * plan.dimension() * Float.BYTES >> 20)
            .put("process without files MiB", server.anonymousMib());
        search(server, calls, size, searches);
      }
    }
    sizes.show();
    searches.show();
    starts();
    mappedFiles();
  }

  private MeasuredServer start(String data) throws IOException {
    return MeasuredServer.start(Files.createDirectories(work.resolve(data)), false, List.of());
  }

  /** Returns the seconds until all are in the graph. */
  private double grow(MeasuredServer server, SetupCalls calls, int from, int to) {
    long begin = System.nanoTime();
    ServerPart.send(server.port(), LargeImport.COLLECTION, vectors, from, to);
    Await.until(() -> LargeImport.count(calls) == to, "the vectors");
    // In steps: the whole graph may take longer than one wait lasts.
    for (long left = to - from; left > 0; left -= LINKED_PER_WAIT) {
      long wanted = Math.max(0, left - LINKED_PER_WAIT);
      Await.until(
          () -> ServerPart.unlinked(calls.get(LargeImport.COLLECTION)) <= wanted, "the graph");
      report.screen().working("%,d of %,d vectors are in the graph".formatted(to - wanted, to));
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  private float[] query(int number) {
    return vectors.row(-1 - number);
  }

  private void search(MeasuredServer server, SetupCalls calls, int size, Report.Table table)
      throws IOException {
    var exact = new ArrayList<List<String>>();
    for (int q = 0; q < RECALL_QUERIES; q++) {
      exact.add(ids(calls, SEARCH, q, "\"exact\":true"));
    }
    for (int ef : EFS) {
      double right = 0;
      for (int q = 0; q < RECALL_QUERIES; q++) {
        right +=
            ids(calls, SEARCH, q, "\"ef\":" + ef).stream().filter(exact.get(q)::contains).count();
      }
      Histogram latencyNs = latencies(server, ef, timedQueries(size));
      table
          .row()
          .put("vectors", size)
          .put("ef", ef)
          .put("recall", right / (RECALL_QUERIES * DataSet.K))
          .put("P50 ms", latencyNs.getValueAtPercentile(50) / 1e6);
    }
  }

  private List<String> ids(SetupCalls calls, String path, int query, String option) {
    String body =
        "{\"vector\":%s,\"k\":%d,\"include\":[],%s}"
            .formatted(Arrays.toString(query(query)), DataSet.K, option);
    // After a start, an eventual read is answered from the last checkpoint.
    return calls.post(path, body, "strong").required("results").findValuesAsText("id");
  }

  private Histogram latencies(MeasuredServer server, int ef, int queries) throws IOException {
    var latencyNs = new Histogram(3);
    try (var connection = new RestConnection(server.port(), 0, new byte[0][])) {
      for (int q = 0; q < 2 * queries; q++) {
        byte[] request = RestConnection.post(SEARCH, JsonVectors.search(query(q), ef));
        long asked = System.nanoTime();
        connection.sendUntilTaken(request);
        // The first half is for the server's compiler.
        if (q >= queries) {
          latencyNs.recordValue(System.nanoTime() - asked);
        }
      }
    }
    return latencyNs;
  }

  /** In turns with an empty server, because the speed of a shared machine changes. */
  private void starts() throws IOException {
    double[] empty = new double[STARTS];
    double[] full = new double[STARTS];
    for (int i = 0; i < STARTS; i++) {
      empty[i] = startSeconds("empty", "/v1/vectors/search", i);
      full[i] = startSeconds("data", SEARCH, i);
    }
    Arrays.sort(empty);
    Arrays.sort(full);
    Report.Table starts =
        report.part("starts", "From the start of the process to the first answer");
    starts.row().put("vectors", 0).put("median s", empty[STARTS / 2]);
    starts.row().put("vectors", plan.vectors()).put("median s", full[STARTS / 2]);
    starts.show();
  }

  private double startSeconds(String data, String path, int query) throws IOException {
    long begin = System.nanoTime();
    try (MeasuredServer server = start(data);
        SetupCalls calls = new SetupCalls(server.port())) {
      int found = ids(calls, path, query, "\"ef\":" + EFS.getFirst()).size();
      if (path.equals(SEARCH) && found != DataSet.K) {
        throw new IllegalStateException("the first answer has %d results".formatted(found));
      }
      return (System.nanoTime() - begin) / 1e9;
    }
  }

  /** After a start all parts of the shard are mapped, so the system can attribute their memory. */
  private void mappedFiles() throws IOException {
    int queries = timedQueries(plan.vectors());
    Report.Table table =
        report.part("mapped", "Mapped files after a start and %,d searches".formatted(2 * queries));
    try (MeasuredServer server = start("data")) {
      latencies(server, EFS.getFirst(), queries);
      MappedFiles.of(server.pid())
          .forEach((part, use) ->
              table
                  .row()
                  .put("part", part)
                  .put("mapped MiB", use.mappedKib() >> 10)
                  .put("resident MiB", use.residentKib() >> 10));
    }
    table.show();
  }

  private static int timedQueries(int size) {
    return Math.min(TIMED_QUERIES_MAX, size / 10);
  }
}
