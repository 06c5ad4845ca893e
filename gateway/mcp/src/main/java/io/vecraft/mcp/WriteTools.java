package io.vecraft.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.call.Checks;
import java.util.Set;

/** The tools that write records. They wait for the replicas, so that the next count is right. */
final class WriteTools {
  private static final String RESULTS = "results";
  private static final String FAILED = "failed";
  private static final String IDS = "ids";
  private static final Set<String> DONE = Set.of("written", "created", "updated", "deleted");

  private WriteTools() {}

  static ToolAnswer add(ToolCall call) {
    ObjectNode body = Json.object().put("ack", "applied");
    body.set("vectors", call.argument("documents"));
    return outcomes(call.post("/vectors", body, RESULTS), "written");
  }

  static ToolAnswer delete(ToolCall call) {
    if (call.has(IDS) == call.has("filter")) {
      throw Checks.invalid("either ids or a filter that is not empty is needed", IDS);
    }
    ObjectNode body = call.body("filter").put("ack", "applied");
    if (call.has("filter")) {
      ObjectNode done = call.post("/vectors/delete", body, "");
      return ToolAnswer.of(done.retain("deleted", "skipped", "request_id", "warnings"));
    }
    ArrayNode ids = body.putArray(IDS);
    call.argument(IDS).valueStream().distinct().forEach(ids::add);
    // The route does not find out which of them existed.
    return outcomes(call.post("/vectors/delete", body, RESULTS), "deleted_or_absent");
  }

  /** A batch is not atomic: the answer is an error if any record was not written. */
  private static ToolAnswer outcomes(ObjectNode batch, String counted) {
    ArrayNode done = Json.MAPPER.createArrayNode();
    ArrayNode failed = Json.MAPPER.createArrayNode();
    for (JsonNode result : batch.path(RESULTS)) {
      if (DONE.contains(result.path("outcome").asText())) {
        done.add(result.get("id"));
      } else {
        failed.add(result);
      }
    }
    ObjectNode answer = Json.object().put(counted, done.size());
    answer.setAll(batch.retain("request_id", "warnings"));
    if (failed.isEmpty()) {
      return ToolAnswer.of(answer.set(IDS, done), IDS, _ -> "the others are done too");
    }
    return new ToolAnswer(answer.set(FAILED, failed), FAILED, _ -> "send smaller batches", true);
  }
}
