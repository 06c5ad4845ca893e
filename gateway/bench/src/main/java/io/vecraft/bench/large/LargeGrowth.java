package io.vecraft.bench.large;

import com.google.common.math.Quantiles;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One shard with 8-bit codes grows to a hundredth, a tenth and all of its vectors: search time and
 * memory at each size, then the time of a start and what it keeps in memory. Vectors are generated
 * while they are sent.
 */
public final class LargeGrowth {
  private static final List<Integer> EFS = List.of(100, 400);
  private static final int STARTS = 7;
  private static final int LINKED_PER_WAIT = 1_000_000;

  /** Each of them costs a scan of all vectors. */
  private static final int RECALL_QUERIES = 100;

  /** All are different, so that they do not stay in the processor's cache. */
  private static final int TIMED_QUERIES_MAX = 10_000;

  private final LargeRun run;
  private final Harness harness;
  private final IntFunction<float[]> vectors;

  public LargeGrowth(LargeRun run) {
    this.run = run;
    this.harness = run.harness();
    this.vectors = Mixture.rows(run.dimension(), run.seed());
  }

  public void run() throws IOException {
    Table sizes = harness.table("sizes", "Import through REST; memory after it");
    Table searches = harness.table("searches", "Search through REST, one connection");
    try (MeasuredServer server = run.start("data")) {
      String definition =
          "{\"dimension\":%d,\"metric\":\"l2\",\"shards\":1,\"index\":{\"quantization\":\"lvq8\"}}";
      server.api().define(definition, run.dimension());
      int from = 0;
      for (int size : List.of(run.vectors() / 100, run.vectors() / 10, run.vectors())) {
        sizes
            .row("vectors", size)
            .put("added to the graph/s", (size - from) / grow(server.api(), from, size))
            .put("float32 MiB", (long) size * run.dimension() * Float.BYTES >> 20)
            .put("process without files MiB", server.anonymousMib());
        search(server.api(), size, searches);
        from = size;
      }
    }
    sizes.show();
    searches.show();
    starts();
    mappedFiles();
  }

  /** Returns the seconds until all are in the graph. */
  private double grow(Api api, int from, int to) {
    harness.progress("importing up to %,d vectors", to);
    long began = System.nanoTime();
    api.write(vectors, from, to);
    api.awaitCount(to);
    // In steps: the whole graph may take longer than one wait lasts.
    for (long left = to - from; left > 0; left -= LINKED_PER_WAIT) {
      long wanted = Math.max(0, left - LINKED_PER_WAIT);
      Waits.until(() -> api.unlinked() <= wanted, "the graph");
      harness.progress("%,d of %,d vectors are in the graph", to - wanted, to);
    }
    return Machine.secondsSince(began);
  }

  private void search(Api api, int size, Table table) {
    List<List<String>> exact =
        IntStream.range(0, RECALL_QUERIES)
            .mapToObj(q -> ids(api, Requests.SEARCH, q, ",\"exact\":true"))
            .toList();
    for (int ef : EFS) {
      double correct = 0;
      for (int q = 0; q < RECALL_QUERIES; q++) {
        List<String> found = ids(api, Requests.SEARCH, q, ",\"ef\":" + ef);
        correct += found.stream().filter(exact.get(q)::contains).count();
      }
      Table.Row row = table.row("vectors", size).put("ef", ef);
      row.put("recall", correct / (RECALL_QUERIES * DataSet.K)).percentiles(time(ef, size), 50);
    }
  }

  private List<String> ids(Api api, String path, int query, String field) {
    // After a start, an eventual read is answered from the last checkpoint.
    return LargeRun.search(api, "strong", path, vectors.apply(-1 - query), field);
  }

  /** As many searches as are timed come before them, for the server's compiler. */
  private Latencies time(int ef, int size) {
    var latencies = new Latencies();
    int queries = Math.min(TIMED_QUERIES_MAX, size / 10);
    try (var connection = new RestConnection(run.port())) {
      for (int q = 0; q < 2 * queries; q++) {
        byte[] request = Requests.search(vectors.apply(-1 - q), ef, "");
        long asked = System.nanoTime();
        connection.send(request);
        if (q >= queries) {
          latencies.since(asked);
        }
      }
    }
    return latencies;
  }

  /** In turns with an empty server, because the speed of a shared machine changes. */
  private void starts() throws IOException {
    double[] empty = new double[STARTS];
    double[] full = new double[STARTS];
    for (int i = 0; i < STARTS; i++) {
      empty[i] = startSeconds("empty", LargeRun.EMPTY_SEARCH, i);
      full[i] = startSeconds("data", Requests.SEARCH, i);
    }
    Table starts = harness.table("starts", "From the start of the process to the first answer");
    starts.row("vectors", 0).put("median s", Quantiles.median().compute(empty));
    starts.row("vectors", run.vectors()).put("median s", Quantiles.median().compute(full));
    starts.show();
  }

  private double startSeconds(String data, String path, int query) throws IOException {
    long began = System.nanoTime();
    try (MeasuredServer server = run.start(data)) {
      ids(server.api(), path, query, ",\"ef\":" + EFS.getFirst());
      return Machine.secondsSince(began);
    }
  }

  /** After a start all parts of the shard are mapped, so the system can attribute their memory. */
  private void mappedFiles() throws IOException {
    try (MeasuredServer server = run.start("data")) {
      long searches = 2 * time(EFS.getFirst(), run.vectors()).count();
      Table table =
          harness.table("mapped", "Mapped files after a start and %,d searches", searches);
      MappedFiles.of(server.pid())
          .forEach((part, use) ->
              table
                  .row("part", part)
                  .put("mapped MiB", use.mappedKib() >> 10)
                  .put("resident MiB", use.residentKib() >> 10));
      table.show();
    }
  }
}
