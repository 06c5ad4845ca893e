package io.vecraft.program.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.edge.audit.AuditExport;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/** Reads an export of the audit log from a server, a line at a time. */
final class ExportedLines {
  private static final String ERROR = "{\"error\":";

  private ExportedLines() {}

  /** Takes lines. */
  interface Sink {
    void add(String line) throws IOException;
  }

  /**
   * Passes on the events and the end line; returns the number of events.
   *
   * @throws ApiException if the export ends early
   */
  static long read(RestClient api, String path, Sink sink) throws IOException {
    long events = 0;
    try (var lines = reader(api, path, "application/x-ndjson");
        Progress progress = Progress.onStandardError("events", OptionalLong.empty())) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        requireNoError(line);
        if (line.startsWith(AuditExport.END)) {
          sink.add(line);
          return events;
        }
        if (!line.isEmpty()) {
          sink.add(line);
          events++;
          progress.add(1);
        }
      }
    }
    throw broken("the server ended the export after %d events; run it again".formatted(events));
  }

  static BufferedReader reader(RestClient api, String path, String type) {
    return new BufferedReader(
        new InputStreamReader(api.stream(path, type), StandardCharsets.UTF_8));
  }

  /** The status of a stream is sent long before its error. */
  static void requireNoError(String json) throws IOException {
    if (json.startsWith(ERROR)) {
      JsonNode error = RestClient.JSON.readTree(json).path("error");
      throw new ApiException(
          500, error.path("code").asText(), error.path("message").asText(), "", "");
    }
  }

  static ApiException broken(String message) {
    return new ApiException(0, "unreachable", message, "", "");
  }
}
