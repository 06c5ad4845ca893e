package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Calls of Vecraft. Each is repeated under its request id until its outcome is known. */
final class Calls {
  /** Decides about the tries of a call; either method ends it by throwing. */
  interface Tries {
    Tries ONE =
        failure -> {
          throw failure;
        };

    void failed(ApiException failure);

    /** How long the next try may take; empty for the default. */
    default Optional<Duration> time() {
      return Optional.empty();
    }
  }

  private final RestClient api;
  private final String path;
  private final Tries tries;

  Calls(RestClient api, String collection, Tries tries) {
    this.api = api;
    this.path = RestClient.path(collection);
    this.tries = tries;
  }

  /** The collection's description; a missing node if it does not exist. */
  JsonNode describe() {
    try {
      return get("");
    } catch (ApiException e) {
      if (e.code().equals("collection_not_found")) {
        return MissingNode.getInstance();
      }
      throw e;
    }
  }

  JsonNode get(String route) {
    return send(
        null, RestClient.Call.of("GET", path + route).header("X-Consistency-Level", "strong"));
  }

  /** A strong read, such as {@code get} or {@code scroll}. */
  JsonNode read(@Nullable String tenant, String route, ObjectNode body) {
    return send(
        tenant,
        RestClient.Call.of("POST", path + "/vectors/" + route)
            .body(body.put("consistency_level", "strong")));
  }

  /**
   * Writes items of one kind: {@code upsert}, {@code patch} or {@code delete}. Returns their
   * results.
   */
  JsonNode write(@Nullable String tenant, String kind, List<ObjectNode> items) {
    ObjectNode body = RestClient.object();
    body.putArray("operations").addObject().putArray(kind).addAll(items);
    return send(tenant, RestClient.Call.of("POST", path + "/vectors/batch").body(body))
        .at("/operations/0/results");
  }

  JsonNode define(String method, ObjectNode definition) {
    return send(null, RestClient.Call.of(method, path).body(definition));
  }

  void clear() {
    ObjectNode all = RestClient.object().put("filters", "reason IS NULL OR reason IS NOT NULL");
    send(null, RestClient.Call.of("POST", path + "/vectors/delete").body(all));
  }

  void drop() {
    send(null, RestClient.Call.of("DELETE", path));
  }

  static Map<String, JsonNode> byId(JsonNode answer) {
    var records = new HashMap<String, JsonNode>();
    answer.path("vectors").forEach(record -> records.put(record.path("id").asText(), record));
    return records;
  }

  private JsonNode send(@Nullable String tenant, RestClient.Call call) {
    var once = new RestClient.Call(call.requestId(UUID.randomUUID().toString()).request().once());
    for (long pauseMs = 100; ; pauseMs = Math.min(2 * pauseMs, 2_000)) {
      RestClient.Call timed =
          tries
              .time()
              .map(time -> once.header("X-Timeout-Ms", Long.toString(time.toMillis())))
              .orElse(once);
      try {
        JsonNode answer = api.ofTenant(Optional.ofNullable(tenant)).send(timed).body();
        for (JsonNode result : answer.at("/operations/0/results")) {
          String outcome = result.path("outcome").asText();
          if (outcome.equals("unavailable") || outcome.equals("outcome_unknown")) {
            throw new ApiException(
                503, outcome, "a shard has not taken its part of a write", "", "");
          }
        }
        return answer;
      } catch (ApiException e) {
        if (e.status() != 0 && e.status() != 429 && e.status() < 500) {
          throw e;
        }
        tries.failed(e);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
      }
    }
  }
}
