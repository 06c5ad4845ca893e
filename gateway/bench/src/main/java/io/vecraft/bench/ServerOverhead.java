package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * What a query costs a server on one core, compared with hnswlib's search alone in the same run.
 */
final class ServerOverhead {
  private ServerOverhead() {}

  /** Adds the table, if the report has both figures for a data set. */
  static void add(Report report) {
    JsonNode served = report.root().path("protocol");
    JsonNode libraries = report.root().path("hnswlib");
    if (served.isEmpty() || libraries.isEmpty()) {
      return;
    }
    Report.Table table =
        report.part(
            "overhead",
            "CPU of a query through the server on one core, and of hnswlib's search alone");
    for (JsonNode library : libraries) {
      if (library.path("engine").asText().equals(ComparisonPart.HNSWLIB)) {
        served.forEach(server -> compare(table, server, library));
      }
    }
    table.show();
  }

  private static void compare(Report.Table table, JsonNode server, JsonNode library) {
    double wanted = server.path("recall wanted").asDouble();
    double perSecond = library.path("qps@" + wanted).asDouble();
    // The comparison's name of a generated set has the metric appended.
    String set = server.path("set").asText();
    if (!(library.path("set").asText() + "-").startsWith(set + "-") || perSecond == 0) {
      return;
    }
    double cpuMs = server.path("cpu ms").asDouble();
    table
        .row()
        .put("set", set)
        .put("codes", server.path("codes").asText())
        .put("protocol", server.path("protocol").asText())
        .put("connections", server.path("connections").asInt())
        .put("recall", server.path("recall").asDouble())
        .put("cpu ms", cpuMs)
        .put("hnswlib recall", wanted)
        .put("hnswlib ms", 1_000 / perSecond)
        .put("ratio", cpuMs * perSecond / 1_000);
  }
}
