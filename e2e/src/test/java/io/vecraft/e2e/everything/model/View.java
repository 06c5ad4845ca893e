package io.vecraft.e2e.everything.model;

import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.http.Rest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What one tenant of a table has at one timestamp. */
public final class View {
  static final Comparator<JsonNode> BY_VALUE =
      (a, b) ->
          a.equals(b) || (a.isNumber() && b.isNumber() && a.asDouble() == b.asDouble()) ? 0 : 1;

  private final Table table;
  private final Map<String, NavigableMap<Long, Version>> versions;
  private final String prefix;
  private final long asOf;
  private final SortedMap<String, JsonNode> records = new TreeMap<>();

  View(Table table, Map<String, NavigableMap<Long, Version>> versions, String tenant, long asOf) {
    this.table = table;
    this.versions = versions;
    this.prefix = prefix(tenant);
    this.asOf = asOf;
    versions.forEach((storedId, history) -> {
      if (storedId.startsWith(prefix)) {
        at(history, asOf)
            .ifPresent(record -> records.put(storedId.substring(prefix.length()), record));
      }
    });
  }

  static String prefix(String tenant) {
    return tenant.isEmpty() ? "" : tenant + "/";
  }

  static Optional<JsonNode> at(NavigableMap<Long, Version> history, long stamp) {
    return Optional.ofNullable(history.floorEntry(stamp)).flatMap(e -> e.getValue().record());
  }

  public Table table() {
    return table;
  }

  public long asOf() {
    return asOf;
  }

  /** The same moment for another tenant. */
  public View of(String tenant) {
    return new View(table, versions, tenant, asOf);
  }

  /** The records by id, each with {@code id}, {@code version}, {@code metadata} and its vectors. */
  public SortedMap<String, JsonNode> records() {
    return records;
  }

  public SortedMap<String, JsonNode> records(Predicate<JsonNode> filter) {
    return new TreeMap<>(Maps.filterValues(records, filter::test));
  }

  /** All versions of a record so far, newest first. */
  public List<Version> history(String id) {
    return List.copyOf(
        versions
            .getOrDefault(prefix + id, new TreeMap<>())
            .headMap(asOf, true)
            .reversed()
            .values());
  }

  /** Asserts that each found record exists and is equal in all its parts; returns their ids. */
  public List<String> assertStored(JsonNode found) {
    for (JsonNode record : found) {
      JsonNode expected = records.get(record.path("id").asText());
      ObjectNode stored =
          record.<ObjectNode>deepCopy().retain("id", "version", "metadata", "vector", "vectors");
      if (expected == null
          || !Rest.object()
              .<ObjectNode>setAll((ObjectNode) expected)
              .without("passages")
              .equals(BY_VALUE, stored)) {
        fail("found %s, but the model has %s", stored, expected);
      }
      Embeddings.assertPassages(record, expected);
    }
    return found.valueStream().map(record -> record.get("id").asText()).toList();
  }
}
