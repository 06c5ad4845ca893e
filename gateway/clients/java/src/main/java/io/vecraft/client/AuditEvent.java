package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One event of the audit log. A text that the event does not have is empty.
 *
 * @param kind such as {@code read}, {@code denied} or {@code login}
 * @param results what a read has returned, in its order; only at the level {@code results}
 * @param fields all fields of the event
 */
public record AuditEvent(
    Instant time,
    String kind,
    String principal,
    String requestId,
    String collection,
    List<Result> results,
    Map<String, @Nullable Object> fields) {
  /** The version of a record that was returned. */
  public record Result(String id, long version) {}

  static AuditEvent of(JsonNode event) {
    List<Result> results = new ArrayList<>();
    for (JsonNode result : event.path("results")) {
      results.add(new Result(Answer.text(result, "id"), result.path("version").asLong()));
    }
    return new AuditEvent(
        Instant.parse(Answer.text(event, "time")),
        Answer.text(event, "kind"),
        event.path("principal").asText(),
        event.path("request_id").asText(),
        event.path("collection").asText(),
        Collections.unmodifiableList(results),
        Json.map(event));
  }
}
