package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Gatherers;

/** The list of refused rows: one record for each, beside the position. */
final class Refusals {
  private static final String ALL = "reason IS NOT NULL";
  private static final int PAGE = 500;

  /** Why a row has no record, or an outdated one if it is {@code retried}. */
  record Refusal(String reason, boolean retried) {}

  private final Calls calls;
  private final ObjectNode retryCursor = RestClient.object();
  private long count;

  Refusals(Calls calls) {
    this.calls = calls;
    recount();
  }

  private void recount() {
    count =
        calls.read(null, "count", RestClient.object().put("filters", ALL)).path("count").asLong();
  }

  long count() {
    return count;
  }

  /** Lists the refused ones of the compared keys, and no others of them. */
  void update(Set<Key> compared, Map<Key, Refusal> refused) {
    Set<Key> concerned = count == 0 ? refused.keySet() : compared;
    concerned.stream()
        .gather(Gatherers.windowFixed(PAGE))
        .forEach(keys -> updatePage(keys, refused));
  }

  private void updatePage(List<Key> keys, Map<Key, Refusal> refused) {
    Map<String, JsonNode> listed =
        Calls.byId(
            calls.read(
                null,
                "get",
                RestClient.object().putPOJO("ids", keys.stream().map(Refusals::id).toList())));
    var items = new HashMap<String, List<ObjectNode>>();
    for (Key key : keys) {
      String id = id(key);
      Refusal refusal = refused.get(key);
      if (refusal != null) {
        ObjectNode entry =
            RestClient.object()
                .put("id", key.id())
                .put("tenant", key.tenant())
                .put("reason", refusal.reason)
                .put("retried", refusal.retried);
        if (!entry.equals(listed.getOrDefault(id, MissingNode.getInstance()).path("metadata"))) {
          items.computeIfAbsent("upsert", _ -> new ArrayList<>()).add(Position.item(id, entry));
        }
      } else if (listed.containsKey(id)) {
        items
            .computeIfAbsent("delete", _ -> new ArrayList<>())
            .add(RestClient.object().put("id", id));
      }
    }
    items.forEach((kind, ofKind) -> {
      calls.write(null, kind, ofKind);
      recount();
    });
  }

  /** A key may be refused because it is no valid id, so its entry is named by a hash. */
  private static String id(Key key) {
    return "refused-" + UUID.nameUUIDFromBytes((key.tenant() + "\0" + key.id()).getBytes(UTF_8));
  }

  /** The next rows that a quota has refused; after the last ones come the first again. */
  List<Key> toRetry() {
    return count == 0 ? List.of() : keys(entries("retried = true", retryCursor, 100));
  }

  List<Key> next(ObjectNode cursor) {
    return keys(entries(ALL, cursor, PAGE));
  }

  List<JsonNode> first(int limit) {
    return entries(ALL, RestClient.object(), limit);
  }

  private List<JsonNode> entries(String filter, ObjectNode cursor, int limit) {
    return Scan.scroll(
            calls, null, RestClient.object().put("filters", filter).put("limit", limit), cursor)
        .map(record -> record.path("metadata"))
        .toList();
  }

  private static List<Key> keys(List<JsonNode> entries) {
    return entries.stream()
        .map(entry -> new Key(entry.path("tenant").textValue(), entry.path("id").asText()))
        .toList();
  }
}
