package io.vecraft.bench.vectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.IndexVariant;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Filtered searches through a server, as planned by it and as an exact scan of what matches. */
public final class FilterPart {
  private static final List<Double> SHARES = List.of(0.5, 0.1, 0.03, 0.01, 0.001);
  private static final String SCHEMA =
      ",\"schema\":{\"ordinal\":\"integer\",\"closeness\":\"integer\"}";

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

  private final DataSet set;
  private final RestConnection connection;

  private FilterPart(DataSet set, RestConnection connection) {
    this.set = set;
    this.connection = connection;
  }

  public static void run(Harness harness, BenchPlan plan) throws IOException {
    Table table = harness.table("filters", "Filtered search through REST, default ef, P50");
    String settings = IndexVariant.of(plan.layout()).getFirst().settings() + SCHEMA;
    for (int dimension : plan.dimensions()) {
      DataSet set = DataSet.generated(plan, dimension);
      harness.progress("filters: %s", set.name());
      try (var server = ServerPart.start(harness, set, settings, false);
          var connection = new RestConnection(server.port())) {
        var part = new FilterPart(set, connection);
        part.fill();
        server.api().awaitCount(set.base().length).awaitGraph();
        for (int left = plan.quick() ? 1 : PASSES; left > 0; left--) {
          part.pass(plan.quick() ? 3 : 50, left == 1 ? Optional.of(table) : Optional.empty());
        }
      }
    }
    table.show();
  }

  /** Positions of vectors, the nearest to the first record first. */
  private List<Integer> byCloseness(float[][] vectors) {
    double[] distances = new double[vectors.length];
    Arrays.setAll(distances, i -> DataSet.distance(set.metric(), set.base()[0], vectors[i]));
    return IntStream.range(0, vectors.length)
        .boxed()
        .sorted(Comparator.comparingDouble(i -> distances[i]))
        .toList();
  }

  private void fill() {
    List<Integer> order = byCloseness(set.base());
    int[] closeness = new int[order.size()];
    IntStream.range(0, order.size()).forEach(rank -> closeness[order.get(rank)] = rank);
    for (int from = 0; from < closeness.length; from += Api.BATCH) {
      ObjectNode body = Harness.JSON.createObjectNode();
      for (int i = from; i < Math.min(from + Api.BATCH, closeness.length); i++) {
        ObjectNode record = body.withArrayProperty("vectors").addObject();
        record.put("id", Integer.toString(i)).putPOJO("vector", set.base()[i]);
        record.putObject("metadata").put(Kind.RANDOM.field, i).put(Kind.NEAR.field, closeness[i]);
      }
      connection.send(Requests.post(Requests.VECTORS, body.toString()));
    }
  }

  private void pass(int count, Optional<Table> results) {
    List<Integer> nearFirst = byCloseness(set.queries());
    for (Kind kind : Kind.values()) {
      var queries = (kind == Kind.FAR ? nearFirst.reversed() : nearFirst).subList(0, count);
      for (double share : SHARES) {
        String filter = kind.field + " < " + (int) Math.ceil(share * set.base().length);
        var plannedTimes = new Latencies();
        var scanTimes = new Latencies();
        // One kind after the other: a scan would empty the processor's cache for the next search.
        List<JsonNode> planned = ask(filter, queries, false, plannedTimes);
        List<JsonNode> exact = ask(filter, queries, true, scanTimes);
        long byGraph = planned.stream().filter(one -> !one.findPath("exact").asBoolean()).count();
        results.ifPresent(table ->
            table
                .row("set", set.name())
                .put("filter", kind.name().toLowerCase(Locale.ROOT))
                .put("accepted %", 100 * share)
                .put("recall", recall(planned, exact))
                .put("by graph %", 100.0 * byGraph / count)
                .put("planned ms", plannedTimes.ms(50))
                .put("scan ms", scanTimes.ms(50)));
      }
    }
  }

  private static double recall(List<JsonNode> planned, List<JsonNode> exact) {
    double sum = 0;
    for (int i = 0; i < exact.size(); i++) {
      List<String> correct = exact.get(i).required("results").findValuesAsText("id");
      List<String> found = planned.get(i).required("results").findValuesAsText("id");
      sum += (double) correct.stream().filter(found::contains).count() / correct.size();
    }
    return sum / exact.size();
  }

  private List<JsonNode> ask(String filter, List<Integer> queries, boolean exact, Latencies times) {
    var answers = new ArrayList<JsonNode>();
    for (int query : queries) {
      ObjectNode body = Harness.JSON.createObjectNode().putPOJO("vector", set.queries()[query]);
      body.put("k", DataSet.K).put("filters", filter).put("exact", exact).putArray("include");
      byte[] request = Requests.post(Requests.SEARCH, body.toString());
      long asked = System.nanoTime();
      connection.send(request);
      times.since(asked);
      answers.add(connection.lastAnswer());
    }
    return answers;
  }
}
