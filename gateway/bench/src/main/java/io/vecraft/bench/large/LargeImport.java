package io.vecraft.bench.large;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.IndexVariant;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import io.vecraft.index.vector.Metric;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A large import through {@code vecraft import}: how fast it is, how soon a restarted server
 * answers, how much memory it needs, and that an import during which the server was killed loses
 * nothing and can be repeated.
 */
public final class LargeImport {
  private static final int QUERIES = 200;
  private static final int EF = 100;
  private static final int STARTS = 3;
  private static final int GET_BATCH = 1_000;
  private static final String KILLED_STATE = "state-killed";

  private final LargeRun run;
  private final Harness harness;
  private final int vectors;

  public LargeImport(LargeRun run) {
    this.run = run;
    this.harness = run.harness();
    this.vectors = run.vectors();
  }

  /** Fails if something that was acknowledged is missing. */
  public void run() throws IOException {
    Mixture mixture = run.generate(QUERIES);
    DataSet set = DataSet.of("million", Metric.L2, mixture.base(), mixture.queries());
    Table starts = harness.table("starts", "From the start of the process to the first answer");
    double empty = starts(starts.row("server", "empty"), "empty", LargeRun.EMPTY_SEARCH, false);
    importAll(set);
    double after =
        starts(starts.row("server", "after an orderly end"), "data", Requests.SEARCH, false);
    double killed = starts(starts.row("server", "after kill -9"), "data", Requests.SEARCH, true);
    starts.show();
    harness.line(
        "A restart answers %.2f s later than an empty server, %.2f s after kill -9; wanted: 1 s",
        after - empty, killed - empty);
    Harness.delete(harness.scratch("data"));
    killDuringImport();
    repeatImport();
  }

  /** Returns the median seconds until the first answer. */
  private double starts(Table.Row row, String data, String path, boolean kill) throws IOException {
    float[] query = new float[run.dimension()];
    query[0] = 1;
    double[] seconds = new double[STARTS];
    for (int i = 0; i < STARTS; i++) {
      long began = System.nanoTime();
      try (MeasuredServer server = run.start(data)) {
        LargeRun.search(server.api(), "eventual", path, query, "");
        seconds[i] = Machine.secondsSince(began);
        if (kill) {
          server.kill();
        }
      }
    }
    Arrays.sort(seconds);
    double median = seconds[STARTS / 2];
    row.put("median s", median).put("least s", seconds[0]).put("most s", seconds[STARTS - 1]);
    return median;
  }

  private void importAll(DataSet set) throws IOException {
    Table table = harness.table("import", "Import through vecraft import");
    try (MeasuredServer server = run.start("data")) {
      run.define(server.api());
      long began = System.nanoTime();
      run.importAll("state-clean");
      double searchable = Machine.secondsSince(began);
      requireAll(server.api().count());
      server.api().awaitGraph();
      Table.Row row = table.row("vectors", vectors).put("dimension", run.dimension());
      row.put("searchable s", searchable)
          .put("searchable/s", vectors / searchable)
          .put("in graph s", Machine.secondsSince(began))
          .put("server cpu s", server.cpuSeconds());
      try (var connection =
          new RestConnection(run.port(), 0, Requests.searches(set.queries(), EF))) {
        row.put("recall@10, ef " + EF, connection.recall(set));
      }
      table.show();
      memory(server);
    }
  }

  private void requireAll(long stored) {
    if (stored != vectors) {
      throw new IllegalStateException(stored + " of " + vectors + " vectors are stored");
    }
  }

  private void memory(MeasuredServer server) {
    long offHeap = 0;
    int shards = 0;
    for (JsonNode shard : server.api().describe().path("shard_states")) {
      for (JsonNode replica : shard.path("replicas")) {
        offHeap += replica.path("off_heap_bytes").asLong();
        shards++;
      }
    }
    // Ids are row numbers, metadata is {}.
    int payload = Integer.toString(vectors).length() + 2;
    var bound = new MemoryBound(heapMib(), vectors, run.dimension(), IndexVariant.M, payload);
    String title = "Memory after the import, MiB: as the formula bounds it, and as measured";
    Table table = harness.table("memory", title);
    table
        .row("bytes a record", bound.recordBytes())
        .put("shards", shards)
        .put("outside the heap at most", bound.offHeapMib(shards))
        .put("reserved outside the heap", offHeap >> 20)
        .put("process at most", bound.totalMib(shards))
        .put("resident", server.residentMib());
    table.show();
  }

  private static long heapMib() {
    String heap = MeasuredServer.HEAP.toLowerCase(Locale.ROOT);
    long number = Long.parseLong(heap.replaceAll("\\D", ""));
    return heap.endsWith("g") ? number << 10 : heap.endsWith("m") ? number : number >> 20;
  }

  private void killDuringImport() throws IOException {
    long wanted = (long) (vectors * (0.1 + 0.6 * new SplittableRandom(run.seed()).nextDouble()));
    harness.progress("importing, kill -9 after about %,d", wanted);
    try (MeasuredServer server = run.start("killed")) {
      run.define(server.api());
      Process importer = run.importer(KILLED_STATE);
      try {
        while (acknowledged() < wanted && importer.isAlive()) {
          Waits.sleep(Duration.ofMillis(5));
        }
        server.kill();
      } finally {
        Programs.exitCode(importer.destroyForcibly());
      }
    }
  }

  private void repeatImport() throws IOException {
    long acknowledged = acknowledged();
    try (MeasuredServer server = run.start("killed")) {
      Table table = harness.table("kill", "kill -9 of server and importer in the midst");
      Table.Row row = table.row("acknowledged", acknowledged);
      row.put("there after restart", server.api().count());
      long missing = missing(server.api(), acknowledged);
      run.importAll(KILLED_STATE);
      long after = server.api().count();
      row.put("acknowledged and missing", missing)
          .put("there after importing again", after)
          .put("wanted", vectors);
      table.show();
      if (missing > 0) {
        throw new IllegalStateException(missing + " acknowledged records were lost by kill -9");
      }
      requireAll(after);
    }
  }

  /** How many of the first records are missing. */
  private static long missing(Api api, long acknowledged) {
    long missing = 0;
    for (long from = 0; from < acknowledged; from += GET_BATCH) {
      ObjectNode body = Harness.JSON.createObjectNode().putPOJO("include", List.of());
      for (long id = from; id < Math.min(from + GET_BATCH, acknowledged); id++) {
        body.withArrayProperty("ids").add(Long.toString(id));
      }
      missing += api.read("strong", Requests.VECTORS + "/get", "" + body).path("missing").size();
    }
    return missing;
  }

  /** What the importer has recorded as acknowledged. */
  private long acknowledged() throws IOException {
    Path directory = harness.scratch(KILLED_STATE).resolve("vecraft/imports");
    if (!Files.isDirectory(directory)) {
      return 0;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.json")) {
      for (Path file : files) {
        return Harness.JSON.readTree(Files.readAllBytes(file)).path("acknowledged").asLong();
      }
      return 0;
    }
  }
}
