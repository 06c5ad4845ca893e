package io.vecraft.program.follow;

import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Compares rows with their records, and writes what differs. Each write holds only for the version
 * that was compared, so a late one replaces nothing newer.
 */
final class Records {
  private static final int REQUESTS = 4;
  private static final int ITEMS_MAX = 500;
  private static final int BYTES_MAX = 2 << 20;
  private static final int EMBEDDED_BYTES_MAX = 64 << 10;
  private static final String QUOTA = "quota_exceeded";

  /** The errors that the contents of a row can cause. */
  private static final Set<String> REFUSALS =
      Set.of(
          "invalid_argument",
          "malformed_json",
          "dimension_mismatch",
          "invalid_vector",
          "schema_violation",
          "limit_exceeded",
          "body_too_large",
          QUOTA);

  /** Parsing may give equal numbers different types. */
  private static final Comparator<JsonNode> VALUES =
      (a, b) ->
          (a.isNumber() && b.isNumber() ? a.asText().equals(b.asText()) : a.equals(b)) ? 0 : 1;

  /** A row, and its record or a missing node. */
  private record Pair(Key key, Row row, JsonNode record) {
    ObjectNode item() {
      ObjectNode item = RestClient.object().put("id", key.id());
      return record.isMissingNode()
          ? item.put("if_absent", true)
          : item.set("if_version", record.path("version"));
    }
  }

  final Calls calls;
  final boolean hasTenants;

  /** Whether the server makes the default vector. */
  final boolean embeds;

  private final List<String> vectors = new ArrayList<>();
  private final AtomicLong lastWrite = new AtomicLong();

  Records(Calls calls, JsonNode description, Mapping mapping) {
    this.calls = calls;
    hasTenants = !mapping.tenant().isEmpty();
    embeds = description.hasNonNull("embedding") && !mapping.vectors().containsKey("");
    description.path("vectors").fieldNames().forEachRemaining(vectors::add);
    if (!embeds && description.path("dimension").asInt() > 0) {
      vectors.add("");
    }
  }

  /** The timestamp of the newest write. */
  long lastWrite() {
    return lastWrite.get();
  }

  List<Key> differing(Map<Key, Row> rows) {
    return Stream.concat(
            unfit(rows).keySet().stream(),
            batches(rows).stream()
                .flatMap(keys -> pairs(keys, rows).stream())
                .filter(this::differs)
                .map(Pair::key))
        .distinct()
        .toList();
  }

  /** Makes the records equal to the rows, and returns the rows for which that is not possible. */
  Map<Key, Refusals.Refusal> write(Map<Key, Row> rows) {
    Map<Key, Refusals.Refusal> refused = unfit(rows);
    var requests = new ArrayList<Future<?>>();
    // Closing waits for all of them, so no write is in flight when a failure is reported.
    try (ExecutorService threads =
        Executors.newFixedThreadPool(REQUESTS, Thread.ofVirtual().factory())) {
      batches(rows)
          .forEach(keys -> requests.add(threads.submit(() -> write(pairs(keys, rows), refused))));
    }
    for (Future<?> request : requests) {
      if (request.state() != Future.State.SUCCESS) {
        throw request.exceptionNow() instanceof RuntimeException known
            ? known
            : new IllegalStateException(request.exceptionNow());
      }
    }
    return refused;
  }

  private void write(List<Pair> pairs, Map<Key, Refusals.Refusal> refused) {
    Map<String, List<Pair>> byKind =
        pairs.stream().filter(this::differs).collect(groupingBy(this::kind));
    // Deletes come first, because they make room within a quota.
    for (String kind : List.of("delete", "patch", "upsert")) {
      send(kind, byKind.getOrDefault(kind, List.of()), refused);
    }
  }

  private static Map<Key, Refusals.Refusal> unfit(Map<Key, Row> rows) {
    var unfit = new ConcurrentHashMap<Key, Refusals.Refusal>();
    rows.forEach((key, row) -> {
      Optional<String> flaw =
          switch (row) {
            case Row.Unfit(_, String reason) -> Optional.of(reason);
            case Row.Present _ -> key.flaw();
            case Row.Absent _ -> Optional.empty();
          };
      flaw.ifPresent(reason -> unfit.put(key, new Refusals.Refusal(reason, false)));
    });
    return unfit;
  }

  /** The keys of each request: of one tenant, and with bounded bytes. */
  private List<List<Key>> batches(Map<Key, Row> rows) {
    var batches = new ArrayList<List<Key>>();
    for (List<Key> keys :
        rows.keySet().stream()
            .filter(key -> key.flaw().isEmpty())
            .collect(groupingBy(key -> String.valueOf(key.tenant())))
            .values()) {
      int from = 0;
      int bytes = 0;
      for (int to = 1; to <= keys.size(); to++) {
        bytes += rows.get(keys.get(to - 1)) instanceof Row.Present row ? row.bytes() : 0;
        if (to == keys.size()
            || to - from == ITEMS_MAX
            || bytes > (embeds ? EMBEDDED_BYTES_MAX : BYTES_MAX)) {
          batches.add(keys.subList(from, to));
          from = to;
          bytes = 0;
        }
      }
    }
    return batches;
  }

  private List<Pair> pairs(List<Key> keys, Map<Key, Row> rows) {
    Map<Boolean, List<Key>> kept =
        keys.stream().collect(groupingBy(key -> rows.get(key) instanceof Row.Present));
    List<String> contents = vectors.isEmpty() ? List.of("metadata") : List.of("metadata", "vector");
    var records = new HashMap<String, JsonNode>();
    kept.forEach((isKept, part) -> read(part, isKept ? contents : List.of(), records));
    return keys.stream()
        .map(key ->
            new Pair(
                key,
                rows.getOrDefault(key, Row.ABSENT),
                records.getOrDefault(key.id(), MissingNode.getInstance())))
        .toList();
  }

  private void read(List<Key> keys, List<String> include, Map<String, JsonNode> records) {
    ObjectNode body =
        RestClient.object()
            .putPOJO("ids", keys.stream().map(Key::id).toList())
            .putPOJO("include", include);
    try {
      records.putAll(Calls.byId(calls.read(keys.getFirst().tenant(), "get", body)));
    } catch (ApiException e) {
      if (keys.size() == 1 || !e.code().equals("limit_exceeded")) {
        throw e;
      }
      halves(keys).forEach(half -> read(half, include, records));
    }
  }

  private boolean differs(Pair pair) {
    if (!(pair.row instanceof Row.Present row)) {
      return !pair.record.isMissingNode();
    }
    return !row.metadata().equals(VALUES, pair.record.path("metadata"))
        || !changedVectors(row, pair.record).isEmpty();
  }

  private List<String> changedVectors(Row.Present row, JsonNode record) {
    return vectors.stream()
        .filter(name ->
            !VectorValues.same(
                row.vectors().path(name),
                name.isEmpty() ? record.path("vector") : record.path("vectors").path(name)))
        .toList();
  }

  /** A patch keeps the default vector, so an unchanged text is not embedded again. */
  private String kind(Pair pair) {
    if (!(pair.row instanceof Row.Present row)) {
      return "delete";
    }
    boolean keepsVector =
        !pair.record.isMissingNode()
            && row.metadata().path(Rows.TEXT).equals(pair.record.path("metadata").path(Rows.TEXT))
            && !changedVectors(row, pair.record).contains("");
    return keepsVector ? "patch" : "upsert";
  }

  private ObjectNode patch(Pair pair, Row.Present row) {
    ObjectNode item = pair.item();
    ObjectNode changes = item.putObject("metadata");
    JsonNode stored = pair.record.path("metadata");
    stored.fieldNames().forEachRemaining(changes::putNull);
    changes.setAll(row.metadata());
    changes
        .properties()
        .removeIf(field ->
            !field.getValue().isNull()
                && field.getValue().equals(VALUES, stored.path(field.getKey())));
    changedVectors(row, pair.record)
        .forEach(name -> item.withObjectProperty("vectors").set(name, row.vectors().get(name)));
    return item;
  }

  private ObjectNode upsert(Pair pair, Row.Present row) {
    ObjectNode item = pair.item().set("metadata", row.metadata());
    item.set("vectors", row.vectors().deepCopy().without(""));
    JsonNode text = row.metadata().path(Rows.TEXT);
    if (embeds && text.isTextual() && !text.asText().isBlank()) {
      item.set(Rows.TEXT, text);
    }
    return row.vectors().has("") ? item.set("vector", row.vectors().get("")) : item;
  }

  private void send(String kind, List<Pair> pairs, Map<Key, Refusals.Refusal> refused) {
    if (pairs.isEmpty()) {
      return;
    }
    List<ObjectNode> items =
        pairs.stream()
            .map(pair ->
                switch (kind) {
                  case "patch" -> patch(pair, (Row.Present) pair.row);
                  case "upsert" -> upsert(pair, (Row.Present) pair.row);
                  default -> pair.item();
                })
            .toList();
    JsonNode results;
    try {
      results = calls.write(pairs.getFirst().key.tenant(), kind, items);
    } catch (ApiException e) {
      if (!REFUSALS.contains(e.code()) || isAboutModel(e) || kind.equals("delete")) {
        throw e;
      }
      // One row refuses the whole request.
      if (pairs.size() > 1) {
        halves(pairs).forEach(half -> send(kind, half, refused));
      } else {
        refuse(pairs.getFirst(), e, refused);
      }
      return;
    }
    for (int i = 0; i < pairs.size(); i++) {
      if (isApplied(results.path(i))) {
        lastWrite.accumulateAndGet(results.path(i).path("version").asLong(), Math::max);
      } else if (kind.equals("patch")) {
        // A patch that makes the record too large is a conflict too; an upsert names that.
        send("upsert", List.of(pairs.get(i)), refused);
      } else {
        throw new ApiException(
            409, "conflict", "another client has written the record " + pairs.get(i).key, "", "");
      }
    }
  }

  /** A revoked key or a missing model is an invalid argument too, but no fault of the row. */
  private static boolean isAboutModel(ApiException failure) {
    return failure
        .field()
        .map(Set.of("embedding", "url", "api_key_ref")::contains)
        .orElse(String.valueOf(failure.getMessage()).startsWith("model "));
  }

  private void refuse(Pair pair, ApiException cause, Map<Key, Refusals.Refusal> refused) {
    boolean retried = cause.code().equals(QUOTA);
    String field = cause.field().orElse("").replaceFirst("^operations\\[0]\\.\\w+\\[0]\\.?", "");
    refused.put(
        pair.key,
        new Refusals.Refusal(
            cause.getMessage() + (field.isEmpty() ? "" : " (" + field + ")"), retried));
    if (!retried && !pair.record.isMissingNode()) {
      send("delete", List.of(pair), refused);
    }
  }

  static boolean isApplied(JsonNode result) {
    return switch (result.path("outcome").asText()) {
      case "written", "created", "updated", "deleted" -> true;
      default -> false;
    };
  }

  private static <T> List<List<T>> halves(List<T> all) {
    return List.of(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()));
  }
}
