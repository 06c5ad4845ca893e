package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.RestClient;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The list of the rows that are refused or wait: one record for each, next to the position. */
final class Refusals {
  private static final String ALL = "reason IS NOT NULL";
  private static final int PAGE = 500;

  private static final String WAITING = "kind = 'waiting'";

  private final Calls calls;
  private final Consumer<String> notes;
  private final Retries ofWaiting = new Retries(WAITING, 200, 1, 1);

  /** The entries of cf59bfd4 have no kind. They may quote values, or blame a row for a service. */
  private final Retries ofQuotas =
      new Retries(ALL + " AND (kind IS NULL OR kind = 'quota')", 100, 5, 5);

  /** Each try of a text is paid for. */
  private final Retries ofTexts = new Retries("kind = 'text'", 20, 5, 600);

  private long count;
  private long waiting;

  /** Goes round some entries: at once while that helps, and else with growing pauses. */
  private final class Retries {
    private final String filter;
    private final int page;
    private final int firstS;
    private final int longestS;
    private final ObjectNode cursor = RestClient.object();
    private int pauseS;
    private long dueAt = System.nanoTime();

    Retries(String filter, int page, int firstS, int longestS) {
      this.filter = filter;
      this.page = page;
      this.firstS = firstS;
      this.longestS = longestS;
    }

    boolean isDue() {
      return (filter.equals(WAITING) ? waiting : count) > 0 && System.nanoTime() - dueAt >= 0;
    }

    Stream<Key> take() {
      List<Key> keys = keys(entries(filter, cursor, page));
      pauseS = keys.isEmpty() ? firstS : Math.clamp(2L * pauseS, firstS, longestS);
      dueAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(pauseS);
      return keys.stream();
    }

    void helped() {
      pauseS = 0;
      dueAt = System.nanoTime();
    }
  }

  Refusals(Calls calls, Consumer<String> notes) {
    this.notes = notes;
    this.calls = calls;
    recount();
  }

  private void recount() {
    count = count(ALL);
    waiting = count(WAITING);
  }

  /** The rows that wait for a cause outside of them. */
  long waiting() {
    return waiting;
  }

  private long count(String filter) {
    return calls
        .read(null, "count", RestClient.object().put("filters", filter))
        .path("count")
        .asLong();
  }

  long count() {
    return count;
  }

  /** The entries of these keys. */
  Map<Key, Refusal> listed(Set<Key> keys) {
    var listed = new HashMap<Key, Refusal>();
    if (count + waiting > 0) {
      for (JsonNode record : calls.get(keys.stream().map(Refusals::id).toList()).values()) {
        JsonNode entry = record.path("metadata");
        listed.put(
            key(entry),
            entry.has("kind")
                ? new Refusal(
                    Refusal.Kind.valueOf(entry.path("kind").asText().toUpperCase(Locale.ROOT)),
                    entry.path("reason").asText())
                : new Refusal(Refusal.Kind.QUOTA, ""));
      }
    }
    return listed;
  }

  /** Replaces some entries by others. */
  void replace(Map<Key, Refusal> listed, Map<Key, Refusal> refused) {
    if (listed.equals(refused)) {
      return;
    }
    List<Map.Entry<Key, Refusal>> added =
        refused.entrySet().stream()
            .filter(one -> !one.getValue().equals(listed.get(one.getKey())))
            .toList();
    calls.writeAll(
        "upsert", added.stream().map(one -> item(one.getKey(), one.getValue())).toList());
    var settled = new HashMap<>(listed);
    settled.keySet().removeAll(refused.keySet());
    calls.delete(settled.keySet().stream().map(Refusals::id).toList());
    for (Refusal former : settled.values()) {
      switch (former.kind()) {
        case WAITING -> ofWaiting.helped();
        case QUOTA -> ofQuotas.helped();
        case TEXT -> ofTexts.helped();
        case UNFIT, ERASED -> {}
      }
    }
    long before = count;
    recount();
    added.stream()
        .filter(one -> count > before && !one.getValue().equals(Refusal.WAITING))
        .findFirst()
        .ifPresent(one ->
            notes.accept(
                "warning: row %s is refused, %,d in all: %s"
                    .formatted(one.getKey(), count, one.getValue().reason())));
  }

  private static ObjectNode item(Key key, Refusal refusal) {
    ObjectNode entry =
        RestClient.object()
            .put("id", key.id())
            .put("tenant", key.tenant())
            .put("kind", refusal.kind().text());
    if (!refusal.equals(Refusal.WAITING)) {
      entry
          .put("reason", refusal.reason())
          .put(
              "retried",
              refusal.kind() == Refusal.Kind.QUOTA || refusal.kind() == Refusal.Kind.TEXT);
    }
    return Position.item(id(key), entry);
  }

  /** A key may be refused because it is no valid id, so its entry is named by a hash. */
  private static String id(Key key) {
    return "refused-" + UUID.nameUUIDFromBytes((key.tenant() + "\0" + key.id()).getBytes(UTF_8));
  }

  boolean hasRetries() {
    return Stream.of(ofWaiting, ofQuotas, ofTexts).anyMatch(Retries::isDue);
  }

  /** The next rows whose cause may have ended. */
  List<Key> toRetry() {
    return Stream.of(ofWaiting, ofQuotas, ofTexts)
        .filter(Retries::isDue)
        .flatMap(Retries::take)
        .toList();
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
    return entries.stream().map(Refusals::key).toList();
  }

  private static Key key(JsonNode entry) {
    return new Key(entry.path("tenant").textValue(), entry.path("id").asText());
  }
}
