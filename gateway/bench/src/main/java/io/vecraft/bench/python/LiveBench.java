package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.Optional;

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

  /**
   * @param data the folder of a set of embeddings
   * @param seconds of each measurement, and of its warm-up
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
    table.show();
  }
}
