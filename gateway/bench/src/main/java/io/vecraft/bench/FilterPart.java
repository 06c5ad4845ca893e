package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Filtered searches through a server, as planned by it and as an exact scan of what matches. */
final class FilterPart {
  private static final String COLLECTION = "/v1/collections/bench";
  private static final List<Double> SHARES = List.of(0.5, 0.1, 0.03, 0.01, 0.001);
  private static final int BATCH = 500;
  private static final int QUERIES = 50;
  private static final int QUERIES_QUICK = 3;

  /** The last one counts; the server's compiler works during the others. */
  private static final int PASSES = 8;

  /** How the accepted records lie to the queries. Each field numbers the records from 0. */
  private enum Kind {
    /** Generated vectors are in random order. */
    RANDOM("ordinal"),
    /** The records nearest to one point, and the queries nearest to it. */
    NEAR("closeness"),
    /** The same records, and the queries farthest from that point. */
    FAR("closeness");

    private final String field;

    Kind(String field) {
      this.field = field;
    }
  }

  private record Figures(double recall, double graphShare, double plannedMs, double scanMs) {}

  private final DataSet set;
  private final RestConnection connection;

  private FilterPart(DataSet set, RestConnection connection) {
    this.set = set;
    this.connection = connection;
  }

  static void run(BenchPlan plan, Path work, Report report) throws IOException {
    Report.Table table = report.part("filters", "Filtered search through REST, default ef, P50");
    IndexVariant variant = IndexVariant.of(plan.layout()).getFirst();
    for (int dimension : plan.dimensions()) {
      DataSet set = DataSet.generated(plan, dimension);
      report.screen().working("filters: " + set.name());
      Path directory = Files.createDirectories(work.resolve("filters-" + set.name()));
      try (var server =
              MeasuredServer.start(directory.resolve("data"), false, MeasuredServer.WITHOUT_CACHE);
          var calls = new SetupCalls(server.port());
          var connection = new RestConnection(server.port(), 0, new byte[0][])) {
        var part = new FilterPart(set, connection);
        part.fill(calls, variant);
        part.measure(plan.size().quick(), table);
      }
      WorkDirectory.delete(directory);
    }
    table.show();
  }

  /** Positions of vectors, the nearest to the first record first. */
  private List<Integer> byCloseness(float[][] vectors) {
    double[] distances =
        Arrays.stream(vectors)
            .mapToDouble(v -> DataSet.distance(set.metric(), set.base()[0], v))
            .toArray();
    return IntStream.range(0, vectors.length)
        .boxed()
        .sorted(Comparator.comparingDouble(i -> distances[i]))
        .toList();
  }

  private void fill(SetupCalls calls, IndexVariant variant) throws IOException {
    var definition = (ObjectNode) Report.JSON.readTree(ServerPart.definition(set, variant));
    definition
        .putObject("schema")
        .put(Kind.RANDOM.field, "integer")
        .put(Kind.NEAR.field, "integer");
    calls.put(COLLECTION, definition.toString());
    List<Integer> order = byCloseness(set.base());
    int[] closeness = new int[order.size()];
    IntStream.range(0, order.size()).forEach(rank -> closeness[order.get(rank)] = rank);
    for (int from = 0; from < closeness.length; from += BATCH) {
      ObjectNode body = Report.JSON.createObjectNode();
      ArrayNode records = body.putArray("vectors");
      for (int i = from; i < Math.min(from + BATCH, closeness.length); i++) {
        records
            .addObject()
            .put("id", Integer.toString(i))
            .putPOJO("vector", set.base()[i])
            .putObject("metadata")
            .put(Kind.RANDOM.field, i)
            .put(Kind.NEAR.field, closeness[i]);
      }
      connection.sendUntilTaken(
          RestConnection.post(COLLECTION + "/vectors", Report.JSON.writeValueAsBytes(body)));
    }
    calls.post(COLLECTION + "/vectors/count", "{}", "strong");
    Await.until(
        () -> ServerPart.unlinked(calls.get(COLLECTION)) == 0, "all vectors to be in the graph");
  }

  private void measure(boolean quick, Report.Table table) throws IOException {
    List<Integer> nearFirst = byCloseness(set.queries());
    for (int left = quick ? 1 : PASSES; left > 0; left--) {
      for (Kind kind : Kind.values()) {
        List<Integer> queries =
            (kind == Kind.FAR ? nearFirst.reversed() : nearFirst)
                .subList(0, quick ? QUERIES_QUICK : QUERIES);
        for (double share : SHARES) {
          Figures figures =
              search(kind.field + " < " + (int) Math.ceil(share * set.base().length), queries);
          if (left == 1) {
            table
                .row()
                .put("set", set.name())
                .put("filter", kind.name().toLowerCase(Locale.ROOT))
                .put("accepted %", 100 * share)
                .put("recall", figures.recall())
                .put("by graph %", 100 * figures.graphShare())
                .put("planned ms", figures.plannedMs())
                .put("scan ms", figures.scanMs());
          }
        }
      }
    }
  }

  private Figures search(String filter, List<Integer> queries) throws IOException {
    var plannedNs = new Histogram(3);
    var scanNs = new Histogram(3);
    // One kind after the other: a scan would empty the processor's cache for the next search.
    List<JsonNode> planned = ask(filter, queries, false, plannedNs);
    List<JsonNode> exact = ask(filter, queries, true, scanNs);
    double recall = 0;
    for (int i = 0; i < queries.size(); i++) {
      List<String> right = exact.get(i).required("results").findValuesAsText("id");
      List<String> found = planned.get(i).required("results").findValuesAsText("id");
      recall += (double) right.stream().filter(found::contains).count() / right.size();
    }
    double byGraph = planned.stream().filter(a -> !a.findPath("exact").asBoolean()).count();
    return new Figures(
        recall / queries.size(),
        byGraph / queries.size(),
        plannedNs.getValueAtPercentile(50) / 1e6,
        scanNs.getValueAtPercentile(50) / 1e6);
  }

  private List<JsonNode> ask(
      String filter, List<Integer> queries, boolean exact, Histogram latencyNs) throws IOException {
    var answers = new ArrayList<JsonNode>();
    for (int query : queries) {
      ObjectNode body = Report.JSON.createObjectNode().putPOJO("vector", set.queries()[query]);
      body.put("k", DataSet.K).put("filters", filter).put("exact", exact).putArray("include");
      byte[] request =
          RestConnection.post(COLLECTION + "/search", Report.JSON.writeValueAsBytes(body));
      long asked = System.nanoTime();
      connection.sendUntilTaken(request);
      latencyNs.recordValue(System.nanoTime() - asked);
      answers.add(Report.JSON.readTree(connection.lastBody()));
    }
    return answers;
  }
}
