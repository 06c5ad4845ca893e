package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A server in a process of its own: how fast vectors become searchable through REST, and what a
 * search costs through REST and gRPC with the server on one core and the driver on the others.
 */
final class ServerPart {
  private static final int BATCH = 500;
  private static final int WRITERS = 4;

  /** In the column of codes: a collection that was created without settings of its index. */
  private static final String DEFAULT = "default";

  private final BenchPlan plan;
  private final Path work;
  private final ReportOutput screen;
  private final Report.Table ingested;
  private final ProtocolLoad protocol;
  private final MixedLoad mixed;

  private ServerPart(BenchPlan plan, Path work, Report report) {
    this.plan = plan;
    this.work = work;
    this.screen = report.screen();
    ingested =
        report.part(
            "ingest",
            "Ingest through REST, batches of %d from %d connections, each acknowledged after fsync"
                .formatted(BATCH, WRITERS));
    protocol = new ProtocolLoad(plan, report);
    mixed = new MixedLoad(plan, report);
  }

  /**
   * Measures with the embeddings of the plan, else with its generated sets.
   *
   * @param kept where Python's environment stays for the next run
   */
  static void run(BenchPlan plan, Path kept, Path work, Report report) throws IOException {
    var part = new ServerPart(plan, work, report);
    Optional<Path> embeddings = plan.comparison().embeddings();
    if (embeddings.isPresent()) {
      PythonSide python = PythonSide.open(kept, report.screen());
      python.install(List.of("numpy"));
      for (Path set : EmbeddingSets.take(python, plan, embeddings.get(), work)) {
        part.measure(DataSet.load(set));
        WorkDirectory.delete(set);
      }
    } else {
      for (int dimension : plan.dimensions()) {
        part.measure(DataSet.generated(plan, dimension));
      }
    }
    part.ingested.show();
    part.protocol.show();
    part.mixed.show();
  }

  private void measure(DataSet set) throws IOException {
    measure(set, DEFAULT, defaultDefinition(set));
    if (plan.has(BenchPlan.Part.PROTOCOL) && !plan.size().quick()) {
      for (IndexVariant variant : IndexVariant.of(plan.layout())) {
        measure(set, variant.codes(), definition(set, variant));
      }
    }
  }

  private void measure(DataSet set, String codes, String definition) throws IOException {
    screen.working("server: %s, codes %s".formatted(set.name(), codes));
    Path directory = work.resolve("server-" + set.name() + "-" + codes);
    Files.createDirectories(directory);
    String collection = "/v1/collections/bench";
    try (MeasuredServer server =
            MeasuredServer.start(directory.resolve("data"), false, MeasuredServer.WITHOUT_CACHE);
        SetupCalls calls = new SetupCalls(server.port())) {
      calls.put(collection, definition);
      Ingest ingest = ingest(server, calls, collection, set);
      ingested
          .row()
          .put("set", set.name())
          .put("codes", codes)
          .put("vectors", set.base().length)
          .put("searchable s", ingest.searchableSeconds)
          .put("searchable/s", set.base().length / ingest.searchableSeconds)
          .put("in graph s", ingest.linkedSeconds)
          .put("server cpu s", ingest.cpuSeconds)
          .put("rss MiB", server.residentMib());
      if (plan.has(BenchPlan.Part.PROTOCOL)) {
        mixed.measure(server, set, codes);
      }
    }
    if (plan.has(BenchPlan.Part.PROTOCOL)) {
      // Another process: the number of a server's threads follows from its cores at the start.
      try (MeasuredServer server =
              MeasuredServer.start(
                  directory.resolve("one-core"), true, MeasuredServer.WITHOUT_CACHE);
          SetupCalls calls = new SetupCalls(server.port())) {
        calls.put(collection, definition);
        ingest(server, calls, collection, set);
        protocol.measure(server, set, codes);
      }
    }
    WorkDirectory.delete(directory);
  }

  private static String defaultDefinition(DataSet set) {
    return "{\"dimension\":%d,\"metric\":\"%s\"}"
        .formatted(set.dimension(), set.metric().name().toLowerCase(Locale.ROOT));
  }

  /** One shard: so that one graph is measured, as in the library. */
  static String definition(DataSet set, IndexVariant variant) {
    return """
    {"dimension":%d,"metric":"%s","shards":1,
     "index":{"m":%d,"ef_construction":%d,"quantization":"%s","layout":"%s"}}\
    """
        .formatted(
            set.dimension(),
            set.metric().name().toLowerCase(Locale.ROOT),
            IndexVariant.M,
            IndexVariant.EF_CONSTRUCTION,
            variant.codes(),
            variant.layout());
  }

  /**
   * Times from the first request.
   *
   * @param searchableSeconds until a strong read sees all
   * @param linkedSeconds until all are in the graph, none left to be scanned
   */
  private record Ingest(double searchableSeconds, double linkedSeconds, double cpuSeconds) {}

  private Ingest ingest(MeasuredServer server, SetupCalls calls, String collection, DataSet set) {
    double cpu = server.cpu().toNanos() / 1e9;
    long begin = System.nanoTime();
    send(server.port(), collection, i -> set.base()[i], 0, set.base().length);
    long seen = calls.post(collection + "/vectors/count", "{}", "strong").path("count").asLong();
    double searchable = (System.nanoTime() - begin) / 1e9;
    if (seen != set.base().length) {
      throw new IllegalStateException(seen + " of " + set.base().length + " vectors are stored");
    }
    Await.until(() -> unlinked(calls.get(collection)) == 0, "all vectors to be in the graph");
    double linked = (System.nanoTime() - begin) / 1e9;
    return new Ingest(searchable, linked, server.cpu().toNanos() / 1e9 - cpu);
  }

  /** Writes the records {@code from} to {@code to - 1}. */
  static void send(int port, String collection, NpyFile.Rows vectors, int from, int to) {
    AtomicInteger next = new AtomicInteger(from);
    try (var writers = Executors.newFixedThreadPool(WRITERS)) {
      List<Future<?>> running =
          IntStream.range(0, WRITERS)
              .<Future<?>>mapToObj(w ->
                  writers.submit(() -> {
                    write(port, collection + "/vectors", vectors, next, to);
                    return w;
                  }))
              .toList();
      for (Future<?> writer : running) {
        writer.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a write of the measurement failed", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while writing", e);
    }
  }

  private static void write(
      int port, String path, NpyFile.Rows vectors, AtomicInteger next, int end) throws IOException {
    try (RestConnection connection = new RestConnection(port, 0, new byte[0][])) {
      for (int from = next.getAndAdd(BATCH); from < end; from = next.getAndAdd(BATCH)) {
        byte[] body = JsonVectors.records(vectors, from, Math.min(from + BATCH, end));
        connection.sendUntilTaken(RestConnection.post(path, body));
      }
    }
  }

  static long unlinked(JsonNode description) {
    long unlinked = 0;
    for (JsonNode shard : description.findValues("not_indexed_vectors")) {
      unlinked += shard.asLong();
    }
    return unlinked;
  }
}
