package io.vecraft.bench.vectors;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import java.util.List;

/** What a query costs a server on one core, compared with hnswlib's search in the same run. */
public final class ServerOverhead {
  private ServerOverhead() {}

  /** Adds the table, if the report has both figures for a data set. */
  public static void add(Harness harness) {
    JsonNode served = harness.report().path("protocol");
    JsonNode libraries = harness.report().path("hnswlib");
    if (served.isEmpty() || libraries.isEmpty()) {
      return;
    }
    String title = "CPU of a query through the server on one core, and of hnswlib's search alone";
    Table table = harness.table("overhead", title);
    for (JsonNode library : libraries) {
      if (library.path("engine").asText().equals(ComparisonPart.HNSWLIB)) {
        served.forEach(server -> compare(table, server, library));
      }
    }
    table.show();
  }

  private static void compare(Table table, JsonNode server, JsonNode library) {
    double wanted = server.path("recall wanted").asDouble();
    double perSecond = library.path("qps@" + wanted).asDouble();
    // The comparison's name of a generated set has the metric appended.
    String set = server.path("set").asText();
    if (!(library.path("set").asText() + "-").startsWith(set + "-") || perSecond == 0) {
      return;
    }
    Table.Row row = table.row("set", set);
    for (String column : List.of("codes", "protocol", "connections", "recall", "cpu ms")) {
      row.put(column, server.path(column));
    }
    row.put("hnswlib recall", wanted)
        .put("hnswlib ms", 1_000 / perSecond)
        .put("ratio", server.path("cpu ms").asDouble() * perSecond / 1_000);
  }
}
