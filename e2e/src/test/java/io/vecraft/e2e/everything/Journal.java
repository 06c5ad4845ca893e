package io.vecraft.e2e.everything;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.everything.model.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the order of all writes from the journal's records. */
final class Journal {
  private static final Set<String> KINDS = Set.of(Change.UPSERT, Change.PATCH, Change.DELETE);

  /** The parts of a request have its id and a suffix. */
  private static final Pattern REQUEST = Pattern.compile("^(w\\d+)\\W.*");

  private Journal() {}

  static List<Entry> read(Api api) {
    var entries = new ArrayList<Entry>();
    for (JsonNode partition : api.get("/journal").ok().path("partitions")) {
      String role = partition.path("role").asText();
      if (role.equals("data") || role.equals("transaction")) {
        entries.addAll(
            entries(records(api, partition.path("id").asInt()), role.equals("transaction")));
      }
    }
    entries.sort(Comparator.comparingLong(Entry::stamp));
    assertThat(entries).map(Entry::stamp).doesNotHaveDuplicates();
    return entries;
  }

  private static List<JsonNode> records(Api api, int partition) {
    var records = new ArrayList<JsonNode>();
    JsonNode page;
    long from = 1;
    do {
      page = api.get("/journal/%d/records?limit=1000&from=%d".formatted(partition, from)).ok();
      page.path("records").forEach(records::add);
      from = page.required("next_offset").asLong();
    } while (from <= page.required("last_offset").asLong());
    return records;
  }

  private static List<Entry> entries(List<JsonNode> records, boolean atomic) {
    // The first outcome of a transaction counts.
    Map<Long, Boolean> committed = new HashMap<>();
    records.stream()
        .flatMap(record -> record.path("operations").valueStream())
        .filter(operation -> operation.has("committed"))
        .forEach(outcome ->
            committed.putIfAbsent(
                outcome.get("transaction").asLong(), outcome.get("committed").asBoolean()));
    var entries = new ArrayList<Entry>();
    for (JsonNode record : records) {
      long stamp = record.required("hlc").asLong();
      String requestId = REQUEST.matcher(record.path("request_id").asText()).replaceFirst("$1");
      List<Entry.Item> items =
          record
              .path("operations")
              .valueStream()
              .filter(operation -> KINDS.contains(operation.path("kind").asText()))
              .map(Journal::item)
              .toList();
      if (!items.isEmpty() && !requestId.startsWith(Api.APART)) {
        entries.add(
            new Entry(stamp, requestId, items, atomic, !committed.getOrDefault(stamp, true)));
      }
    }
    return entries;
  }

  private static Entry.Item item(JsonNode operation) {
    return new Entry.Item(
        operation.required("kind").asText(),
        operation.required("collection_id").asLong(),
        operation.required("id").asText(),
        operation.path("if_version").asLong());
  }
}
