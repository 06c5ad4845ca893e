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
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Compares rows with their records, and makes the items that write what differs. */
final class Records {
  private static final int ITEMS_MAX = 500;
  private static final int BYTES_MAX = 2 << 20;
  private static final int EMBEDDED_BYTES_MAX = 64 << 10;

  /** Parsing may give equal numbers different types. */
  private static final Comparator<JsonNode> VALUES =
      (a, b) ->
          (a.isNumber() && b.isNumber() ? a.asText().equals(b.asText()) : a.equals(b)) ? 0 : 1;

  /**
   * A row, and its record or a missing node.
   *
   * @param lacksVector whether the record is known to have a text that is not embedded
   */
  record Pair(Key key, Row row, JsonNode record, boolean lacksVector) {
    /**
     * A write holds only for the version that was compared, so a late one replaces nothing newer.
     */
    ObjectNode item() {
      ObjectNode item = RestClient.object().put("id", key.id());
      return record.isMissingNode()
          ? item.put("if_absent", true)
          : item.set("if_version", record.path("version"));
    }
  }

  /**
   * In the order in which they are sent: deletes make room within a quota, and embedding is slow.
   */
  enum Write {
    DELETE,
    PATCH,
    UPSERT,
    WITHOUT_VECTOR,
    EMBED;

    String operation() {
      return this == DELETE ? "delete" : this == PATCH ? "patch" : "upsert";
    }
  }

  final Calls calls;
  final boolean hasTenants;
  private final JsonNode description;

  /** Whether the server makes the default vector. */
  final boolean embeds;

  private final List<String> vectors = new ArrayList<>();

  Records(Calls calls, JsonNode description, Mapping mapping) {
    this.calls = calls;
    this.description = description;
    hasTenants = !mapping.tenant().isEmpty();
    embeds = description.hasNonNull("embedding") && !mapping.vectors().containsKey("");
    description.path("vectors").fieldNames().forEachRemaining(vectors::add);
    if (!embeds && description.path("dimension").asInt() > 0) {
      vectors.add("");
    }
  }

  /** Whether the name still stands for the same collection, with the same schema. */
  boolean isUnchanged() {
    JsonNode now = calls.describe();
    return Stream.of("id", "schema")
        .allMatch(field -> now.path(field).equals(description.path(field)));
  }

  List<Key> differing(Map<Key, Row> rows) {
    return Stream.concat(
            unfit(rows).keySet().stream(),
            batches(rows).stream()
                .flatMap(keys -> pairs(keys, rows, true).stream())
                .filter(this::differs)
                .map(Pair::key))
        .distinct()
        .toList();
  }

  static Map<Key, Refusal> unfit(Map<Key, Row> rows) {
    var unfit = new ConcurrentHashMap<Key, Refusal>();
    rows.forEach((key, row) -> {
      Optional<String> flaw =
          switch (row) {
            case Row.Unfit(_, String reason) -> Optional.of(reason);
            case Row.Present _ -> key.flaw();
            case Row.Absent _ -> Optional.empty();
          };
      flaw.ifPresent(reason -> unfit.put(key, Refusal.unfit(reason)));
    });
    return unfit;
  }

  /**
   * The keys of each request: of one tenant, and with bounded bytes. A tenant's deletes come first.
   */
  List<List<Key>> batches(Map<Key, Row> rows) {
    var batches = new ArrayList<List<Key>>();
    for (List<Key> keys :
        rows.keySet().stream()
            .filter(key -> key.flaw().isEmpty())
            .sorted(Comparator.comparing(key -> rows.get(key) instanceof Row.Present))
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

  /**
   * @param checksVectors whether a record may have been stored without the vector of its text
   */
  List<Pair> pairs(List<Key> keys, Map<Key, Row> rows, boolean checksVectors) {
    boolean checks = checksVectors && embeds;
    Map<Boolean, List<Key>> kept =
        keys.stream().collect(groupingBy(key -> rows.get(key) instanceof Row.Present));
    List<String> contents =
        vectors.isEmpty() && !checks ? List.of("metadata") : List.of("metadata", "vector");
    var records = new HashMap<String, JsonNode>();
    kept.forEach((isKept, part) -> read(part, isKept ? contents : List.of(), records));
    return keys.stream()
        .map(key -> {
          JsonNode record = records.getOrDefault(key.id(), MissingNode.getInstance());
          return new Pair(
              key,
              rows.getOrDefault(key, Row.ABSENT),
              record,
              checks && hasText(record.path("metadata")) && record.path("vector").isEmpty());
        })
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

  boolean differs(Pair pair) {
    if (!(pair.row instanceof Row.Present row)) {
      return !pair.record.isMissingNode();
    }
    return pair.lacksVector
        || !row.metadata().equals(VALUES, pair.record.path("metadata"))
        || !changedVectors(row, pair.record).isEmpty();
  }

  /** Whether a record exists, and differs from its row in other fields than these. */
  static boolean isOutdated(Pair pair, List<String> ignored) {
    return pair.row instanceof Row.Present row
        && pair.record.path("metadata") instanceof ObjectNode stored
        && !row.metadata()
            .deepCopy()
            .remove(ignored)
            .equals(VALUES, stored.deepCopy().remove(ignored));
  }

  private static boolean hasText(JsonNode metadata) {
    JsonNode text = metadata.path(Rows.TEXT);
    return text.isTextual() && !text.asText().isBlank();
  }

  ObjectNode item(Write kind, Pair pair) {
    if (kind == Write.DELETE || !(pair.row instanceof Row.Present row)) {
      return pair.item();
    }
    ObjectNode item = kind == Write.PATCH ? patch(pair, row) : upsert(pair, row);
    if (kind == Write.WITHOUT_VECTOR) {
      item.remove("vector");
    }
    return kind == Write.EMBED && embeds
        ? item.set(Rows.TEXT, row.metadata().get(Rows.TEXT))
        : item;
  }

  /** How the whole record is written. A standby embeds the text of a given vector too. */
  Write wholly(Pair pair) {
    return description.hasNonNull("embedding")
            && pair.row instanceof Row.Present row
            && hasText(row.metadata())
        ? Write.EMBED
        : Write.UPSERT;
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
  Write kind(Pair pair) {
    if (!(pair.row instanceof Row.Present row)) {
      return Write.DELETE;
    }
    boolean keepsVector =
        !pair.record.isMissingNode()
            && !pair.lacksVector
            && row.metadata().path(Rows.TEXT).equals(pair.record.path("metadata").path(Rows.TEXT))
            && !changedVectors(row, pair.record).contains("");
    return keepsVector ? Write.PATCH : wholly(pair);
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

    return row.vectors().has("") ? item.set("vector", row.vectors().get("")) : item;
  }

  static boolean isApplied(JsonNode result) {
    return switch (result.path("outcome").asText()) {
      case "written", "created", "updated", "deleted" -> true;
      default -> false;
    };
  }

  static <T> List<List<T>> halves(List<T> all) {
    return List.of(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()));
  }
}
