package io.vecraft.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.index.filter.FieldPath;
import java.util.List;

/** The tools that read records. */
final class ReadTools {
  private static final String RESULTS = "results";
  private static final String RECORDS = "records";
  private static final String VERSIONS = "versions";
  private static final int VERSIONS_DEFAULT = 10;

  /** For the numbers that are added to a piece once its length is known. */
  private static final int POSITION_CHARS = 48;

  private ReadTools() {}

  static ToolAnswer search(ToolCall call) {
    ObjectNode body =
        call.body("filter", "k", "fields", "order_by", "facets", "as_of", "offset", "rerank");
    ObjectNode found;
    if (call.has("text") || call.has("vector")) {
      body.setAll(
          call.body("text", "vector", "mode", "boost", "match", "using", "highlight", "passages"));
      body.setAll(
          call.body(
              "typos", "prefix", "synonyms", "by_passage", "score_threshold", "passage_cutoff"));
      found = call.post("/search", body, RESULTS);
    } else {
      found = list(call, body);
    }
    for (JsonNode hit : found.path(RESULTS)) {
      ((ObjectNode) hit).remove(List.of("scores", "distance", "version"));
      if (hit.has("passages") && !call.has("fields")) {
        showTextOnce((ObjectNode) hit);
      }
      RawValue.of(hit.path("metadata"))
          .filter(metadata ->
              !call.has("fields") && metadata.textAt(List.of("sync", "reader")).isPresent())
          .ifPresent(metadata ->
              ((ObjectNode) hit)
                  .putPOJO(
                      "metadata",
                      metadata.without("digest").without("sync").without("text_format")));
    }
    found.set("as_of", moment(found));
    found.retain(RESULTS, "matches", "corrections", "facets", "as_of", "warnings");
    int offset = call.argument("offset").asInt(0);
    return ToolAnswer.of(found, RESULTS, n -> "repeat with offset " + (offset + n));
  }

  /** A long text would take the room of the other hits, and a short one is its only passage. */
  private static void showTextOnce(ObjectNode hit) {
    String best = RawValue.tree(hit.get("passages")).path(0).path("text").asText().strip();
    RawValue.of(hit.path("metadata"))
        .ifPresent(metadata -> {
          JsonNode place = RawValue.tree(hit.get("passages")).path(0);
          if (!place.has("page")
              && !place.has("heading")
              && metadata.textAt(List.of("text")).orElse("").strip().equals(best)) {
            hit.remove("passages");
          } else {
            hit.putPOJO("metadata", metadata.without("text"));
          }
        });
  }

  /** The records that pass the filter, and their number at the same moment. */
  private static ObjectNode list(ToolCall call, ObjectNode body) {
    for (String argument :
        List.of(
            "mode",
            "boost",
            "match",
            "typos",
            "prefix",
            "synonyms",
            "using",
            "passages",
            "by_passage",
            "passage_cutoff",
            "score_threshold")) {
      if (call.has(argument)) {
        throw Checks.invalid("it needs a text or a vector to search for", argument);
      }
    }
    if (call.argument("highlight").asBoolean()) {
      throw Checks.invalid("it needs a text to search for", "highlight");
    }
    ObjectNode found = call.post("/query", body, RESULTS);
    ObjectNode count = call.body("filter").set("as_of", moment(found));
    return found.set("matches", call.post("/vectors/count", count, "").get("count"));
  }

  private static JsonNode moment(ObjectNode answer) {
    return RawValue.tree(answer.path("consistency_info")).path("as_of");
  }

  static ToolAnswer evaluate(ToolCall call) {
    ObjectNode found =
        call.post("/evaluate", call.body("queries", "variants", "k", "as_of"), "variants");
    for (JsonNode variant : found.path("variants")) {
      // Without queries, the positions in worst would refer to nothing that the model knows.
      ((ObjectNode) variant)
          .remove(call.has("queries") ? List.of("values") : List.of("values", "worst"));
    }
    found.retain("metric", "unknown_ids", "variants", "warnings");
    return ToolAnswer.of(found, "variants", _ -> "repeat with fewer variants");
  }

  static ToolAnswer get(ToolCall call) {
    if (call.has("field")) {
      return piece(call);
    }
    if (call.argument("start").asInt() > 0) {
      throw Checks.invalid("it needs field, the value in which to skip characters", "start");
    }
    ObjectNode found = records(call);
    ObjectNode answer = Json.object().set(RECORDS, found.get("vectors"));
    answer.setAll(found.retain("missing", "warnings"));
    return ToolAnswer.of(answer, RECORDS, _ -> "repeat with the other ids");
  }

  private static ObjectNode records(ToolCall call) {
    ObjectNode body = call.body("as_of");
    ArrayNode ids = body.putArray("ids");
    call.argument("ids").valueStream().distinct().forEach(ids::add);
    body.putArray("include").add("metadata");
    return call.post("/vectors/get", body, "vectors");
  }

  /** As much of one value as an answer holds. */
  private static ToolAnswer piece(ToolCall call) {
    if (call.argument("ids").size() != 1) {
      throw Checks.invalid("field reads a value of one record, so one id is needed", "ids");
    }
    String field = call.argument("field").asText();
    List<String> keys = keys(field);
    JsonNode record = records(call).path("vectors").path(0);
    if (record.isMissingNode()) {
      throw new VecraftException(ErrorCode.RECORD_NOT_FOUND, "no record has this id", "ids");
    }
    String value =
        RawValue.of(record.path("metadata"))
            .flatMap(metadata -> metadata.textAt(keys))
            .orElseThrow(() ->
                Checks.invalid(
                    "the metadata of the record has no field " + Arguments.shown(field), "field"));
    int length = value.codePointCount(0, value.length());
    int start = call.argument("start").asInt(0);
    if (start > length) {
      throw Checks.invalid(
          "%d is beyond the %d characters of the value".formatted(start, length), "start");
    }
    ObjectNode answer = Json.object().set("version", record.get("version"));
    answer.put("length", length).put("value", "");
    int from = value.offsetByCodePoints(0, start);
    int to = end(value, from, call.charsMax() - answer.toString().length() - POSITION_CHARS);
    answer.put("value", value.substring(from, to));
    if (to < value.length()) {
      answer.put("next_start", start + value.codePointCount(from, to));
    }
    return ToolAnswer.of(answer);
  }

  private static List<String> keys(String field) {
    try {
      return FieldPath.inFilter(field).keys();
    } catch (IllegalArgumentException e) {
      throw Checks.invalid(String.valueOf(e.getMessage()), "field");
    }
  }

  /** The end of the longest piece that has at most so many characters with the escapes of JSON. */
  private static int end(String text, int from, int chars) {
    int to = from;
    int left = chars;
    while (to < text.length()) {
      int c = text.codePointAt(to);
      left -= c == '"' || c == '\\' || c == '\n' ? 2 : c < ' ' ? 6 : Character.charCount(c);
      if (left < 0) {
        break;
      }
      to += Character.charCount(c);
    }
    return to;
  }

  static ToolAnswer history(ToolCall call) {
    ObjectNode body = call.body("id", "cursor");
    body.put("limit", call.argument("limit").asInt(VERSIONS_DEFAULT));
    ObjectNode found = call.post("/vectors/history", body, VERSIONS);
    found.retain(VERSIONS, "cursor", "warnings");
    return ToolAnswer.of(
        found, VERSIONS, n -> "repeat with limit " + Math.max(1, n) + " to get a cursor");
  }
}
