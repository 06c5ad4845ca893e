package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Python;
import io.vecraft.bench.Table;
import io.vecraft.bench.driver.MeasuredServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;

/** Compares the processor time of filters and changing data, one database after the other. */
public final class LiveBench {
  private static final String QDRANT = "qdrant-edge-py";
  private static final String POSTGRES = "pgvector";
  public static final List<String> SYSTEMS = List.of(Contest.OURS, QDRANT, POSTGRES);

  private final Harness harness;
  private final Python python;
  private final Path data;
  private final double seconds;
  private final Map<String, JsonNode> results = new LinkedHashMap<>();
  private JsonNode goals = MissingNode.getInstance();

  /**
   * @param data the folder of a set of embeddings
   * @param seconds of each measurement; with 0 the generated collections are small too
   */
  public LiveBench(Harness harness, Path data, double seconds) throws IOException {
    this.harness = harness;
    this.data = data;
    this.seconds = seconds;
    this.python = new Python(harness, "live");
    python.install("numpy");
  }

  /**
   * @param postgres the address of a server on this machine
   */
  public void run(List<String> systems, Optional<String> postgres) throws IOException {
    if (systems.contains(Contest.OURS)) {
      try (var server =
          MeasuredServer.start(harness, "live", false, MeasuredServer.WITHOUT_CACHE)) {
        measure(Contest.OURS, server.port(), server.pid());
      }
      measureGoals();
    }
    if (systems.contains(QDRANT)) {
      harness.withPeer(
          QDRANT,
          () -> {
            python.installWheel(QDRANT);
            measure(QDRANT, harness.scratch("qdrant"));
          });
    }
    if (systems.contains(POSTGRES) && postgres.isEmpty()) {
      harness.leaveOut(POSTGRES, "all", "--postgres names no server");
    } else if (systems.contains(POSTGRES)) {
      harness.withPeer(
          POSTGRES,
          () -> {
            python.install("psycopg[binary]");
            measure(POSTGRES, postgres.orElseThrow());
          });
    }
    show();
  }

  private void measure(String name, Object... where) throws IOException {
    harness.progress("measuring %s", name);
    results.put(
        name,
        python.script("live_run.py", "measure", name, data, seconds, List.of(where)).get("rows"));
  }

  /** The past ends sooner on this server, so that compactions have something to remove. */
  private void measureGoals() throws IOException {
    harness.progress("comparing %s with itself", Contest.OURS);
    int window = seconds > 0 ? 30 : 10;
    String[] flags = {
      MeasuredServer.WITHOUT_CACHE,
      "--max-timeout-ms=" + 1_000 * window,
      "--default-timeout-ms=" + 1_000 * window
    };
    try (var server = MeasuredServer.start(harness, "goals", false, flags)) {
      goals =
          python
              .script(
                  "live_goals.py", "measure", data, seconds, window, server.port(), server.pid())
              .path("rows");
    }
  }

  /** Our time against that of the faster peer, each without its empty request. */
  private OptionalDouble toBetterPeer(JsonNode ours) {
    String request = ours.path("request").asText();
    String empty = ours.path("empty").asText();
    OptionalDouble best =
        results.keySet().stream()
            .filter(name -> !name.equals(Contest.OURS) && !request.equals(empty))
            .mapToDouble(name -> cpuMs(name, request) - cpuMs(name, empty))
            .min();
    double own = cpuMs(Contest.OURS, request) - cpuMs(Contest.OURS, empty);
    return best.stream().filter(peer -> peer > 0 && own > 0).map(peer -> own / peer).findAny();
  }

  private double cpuMs(String system, String request) {
    return results
        .getOrDefault(system, MissingNode.getInstance())
        .valueStream()
        .filter(row -> row.path("request").asText().equals(request))
        .mapToDouble(row -> row.path("cpu ms").asDouble())
        .sum();
  }

  private void show() {
    Table table = harness.table("live", "Milliseconds of processor time, and recall");
    var rows = new LinkedHashMap<String, Table.Row>();
    results.forEach((name, all) -> {
      for (JsonNode one : all) {
        Table.Row row =
            rows.computeIfAbsent(one.path("request").asText(), text -> table.row("request", text));
        row.put(name, one.path("cpu ms").asDouble());
        row.put(name + " recall", one.path("recall").isNull() ? "" : one.path("recall").asDouble());
      }
    });
    for (JsonNode one : results.getOrDefault(Contest.OURS, MissingNode.getInstance())) {
      OptionalDouble ratio = toBetterPeer(one);
      Objects.requireNonNull(rows.get(one.path("request").asText()))
          .put("to the better peer", ratio.isPresent() ? ratio.getAsDouble() : "");
    }
    table.show();
    if (!goals.isEmpty()) {
      Table own = harness.table("goals", "Vecraft against itself");
      goals.forEach(one ->
          own.row("comparison", one.path("comparison").asText())
              .put("measured", one.path("measured").asDouble())
              .put("against", one.path("against").isNull() ? "" : one.path("against").asDouble())
              .put("result", one.path("result").asDouble())
              .put("goal", one.path("goal").isNull() ? "" : one.path("goal").asDouble()));
      own.show();
    }
  }
}
