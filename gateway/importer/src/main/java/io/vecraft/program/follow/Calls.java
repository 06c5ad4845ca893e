package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Calls of Vecraft. Each is repeated under its request id until its outcome is known. A failing
 * embedding and a tenant's rate limit are left to the caller, because they must not hold back other
 * rows.
 */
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

  /**
   * A tenant's rate is at least one call a second, so these tries get a turn unless others take it.
   */
  private static final int THROTTLED_TRIES = 12;

  private static final int PAGE = 500;
  private static final long PAUSE_MS = 100;
  private static final int UNFINISHED_MAX = 100;

  /** The tenants that have met their rate limit since the caller has cleared this. */
  final Set<String> throttled = ConcurrentHashMap.newKeySet();

  /**
   * By the hash of a request that was not applied, the id under which the server keeps its vectors.
   */
  private final Map<Integer, String> unfinished = new ConcurrentHashMap<>();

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
    String id =
        Objects.requireNonNullElseGet(
            unfinished.isEmpty() ? null : unfinished.remove(body.hashCode()),
            () -> UUID.randomUUID().toString());
    try {
      return send(
              tenant, RestClient.Call.of("POST", path + "/vectors/batch").body(body), id, api::warn)
          .at("/operations/0/results");
    } catch (ApiException e) {
      if (e.code().equals(Causes.EMBEDDING_UNAVAILABLE)) {
        if (unfinished.size() >= UNFINISHED_MAX) {
          unfinished.clear();
        }
        unfinished.put(body.hashCode(), id);
      }
      throw e;
    }
  }

  /** The records of these ids, in a collection without tenancy. */
  Map<String, JsonNode> get(Collection<String> ids) {
    var records = new HashMap<String, JsonNode>();
    ids.stream()
        .gather(Gatherers.windowFixed(PAGE))
        .forEach(some ->
            records.putAll(byId(read(null, "get", RestClient.object().putPOJO("ids", some)))));
    return records;
  }

  /** Writes any number of small items, in a collection without tenancy. */
  void writeAll(String kind, List<ObjectNode> items) {
    items.stream().gather(Gatherers.windowFixed(PAGE)).forEach(some -> write(null, kind, some));
  }

  void delete(Collection<String> ids) {
    writeAll("delete", ids.stream().map(id -> RestClient.object().put("id", id)).toList());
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
    // A read would warn that no record has a field of its filter.
    return send(tenant, call, UUID.randomUUID().toString(), _ -> {});
  }

  private JsonNode send(
      @Nullable String tenant, RestClient.Call call, String id, Consumer<JsonNode> warnings) {
    var once = new RestClient.Call(call.requestId(id).request().once());
    boolean mayBeApplied = false;
    int limited = 0;
    for (long pauseMs = PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, 2_000)) {
      RestClient.Call timed =
          tries
              .time()
              .map(time -> once.header("X-Timeout-Ms", Long.toString(time.toMillis())))
              .orElse(once);
      try {
        JsonNode answer = api.ofTenant(Optional.ofNullable(tenant)).send(timed, warnings).body();
        for (JsonNode result : answer.at("/operations/0/results")) {
          String outcome = result.path("outcome").asText();
          if (outcome.equals("unavailable") || outcome.equals("outcome_unknown")) {
            throw new ApiException(
                503, outcome, "a shard has not taken its part of a write", "", "");
          }
        }
        return answer;
      } catch (ApiException e) {
        boolean isLimited = tenant != null && e.code().equals(Causes.RATE_LIMITED);
        boolean isEmbedding = e.code().equals(Causes.EMBEDDING_UNAVAILABLE);
        if ((e.status() != 0 && e.status() != 429 && e.status() < 500)
            || (isLimited && ++limited > THROTTLED_TRIES)
            || (isEmbedding && (e.field().isPresent() || !e.retryAfter().isZero()))) {
          // The caller would continue with newer rows, and an earlier try could still overtake
          // them.
          throw mayBeApplied && (isLimited || isEmbedding)
              ? new ApiException(
                  503, "outcome_unknown", "the outcome of a write is unknown", "", "")
              : e;
        }
        mayBeApplied |= e.status() != 429 && !isEmbedding;
        if (isLimited) {
          throttled.add(Objects.requireNonNull(tenant));
          pauseMs = PAUSE_MS;
        } else {
          tries.failed(e);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
      }
    }
  }
}
