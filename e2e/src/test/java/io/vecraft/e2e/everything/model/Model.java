package io.vecraft.e2e.everything.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Applies what the clients asked for in the order of the journal, and compares their answers with
 * the result. For one thread.
 */
final class Model {
  /** The version for which a gateway prepares the patch of a missing record. */
  private static final long NO_RECORD = 1;

  private final Map<String, Write> writes;
  private final BiPredicate<JsonNode, Long> mayExpire;
  private final Map<Long, Map<String, NavigableMap<Long, Version>>> tables = new HashMap<>();
  private final Map<String, List<Applied>> applied = new HashMap<>();

  /** Operations without an effect that the gateway may try again; see {@link #isOvertaken}. */
  private final Set<Applied> attempts = Collections.newSetFromMap(new IdentityHashMap<>());

  private int expired;

  private record Applied(Entry.Item item, Change change, long stamp, String outcome) {}

  /**
   * @param writes by request id
   * @param mayExpire whether the server may delete a record by itself at a timestamp
   */
  Model(Map<String, Write> writes, BiPredicate<JsonNode, Long> mayExpire) {
    this.writes = writes;
    this.mayExpire = mayExpire;
  }

  View view(Table table, String tenant, long asOf) {
    return new View(table, tables.getOrDefault(table.id(), Map.of()), tenant, asOf);
  }

  /** The number of records that the server has deleted by itself. */
  int expired() {
    return expired;
  }

  /** Entries must come in the order of their timestamps. */
  void apply(Entry entry) {
    Write write = writes.get(entry.requestId());
    if (write == null) {
      entry.items().forEach(item -> expire(entry, item));
      return;
    }
    if (entry.stamp() <= write.floor()) {
      fail(
          "%s is ordered before %d, which was known before it began: %s",
          entry, write.floor(), write);
    }
    List<Applied> known = applied.computeIfAbsent(write.requestId(), _ -> new ArrayList<>());
    known.removeIf(earlier ->
        attempts.contains(earlier)
            && entry.items().stream()
                .anyMatch(item ->
                    item.kind().equals(earlier.item().kind())
                        && item.storedId().equals(earlier.item().storedId())));
    int first = known.size();
    for (Entry.Item item : entry.items()) {
      if (write.isCertain() && known.stream().anyMatch(earlier -> earlier.item().equals(item))) {
        fail("%s is in the journal twice: %s", item, write);
      }
      Change change = asked(write, item);
      boolean lost = isOvertaken(write, item) && newest(item).isPresent();
      known.add(
          new Applied(
              item, change, entry.stamp(), lost ? "conflict" : change.outcome(newest(item))));
    }
    List<Applied> decided = known.subList(first, known.size());
    // A transaction is also aborted if one of its collections is dropped before it is decided.
    boolean aborted =
        (entry.atomic() && !decided.stream().allMatch(one -> Change.takesEffect(one.outcome())))
            || (entry.aborted() && !write.isCertain());
    if (aborted) {
      decided.replaceAll(one -> new Applied(one.item(), one.change(), one.stamp(), "conflict"));
    }
    List<Applied> overtaken =
        decided.stream().filter(one -> isOvertaken(write, one.item())).toList();
    attempts.addAll(entry.atomic() && !overtaken.isEmpty() ? decided : overtaken);
    decided.stream()
        .filter(one -> Change.takesEffect(one.outcome()))
        .forEach(one -> store(entry, one.item(), one.change()));
  }

  /** Whether the gateway has prepared a patch for a version that is no longer the newest. */
  private boolean isOvertaken(Write write, Entry.Item item) {
    return item.kind().equals(Change.PATCH)
        && item.ifVersion() != 0
        && !asked(write, item).body().has("if_version")
        && write.definition(item.table()).has("embedding")
        && newest(item).map(record -> record.get("version").asLong()).orElse(NO_RECORD)
            != item.ifVersion();
  }

  private static Change asked(Write write, Entry.Item item) {
    String prefix = View.prefix(write.tenant());
    for (Change change : write.changes()) {
      if (change.kind().equals(item.kind())
          && write.mayReach(change, item.table())
          && item.storedId().startsWith(prefix)) {
        String id = item.storedId().substring(prefix.length());
        if (write.filter().isPresent()) {
          return change.of(id, item.ifVersion());
        }
        if (change.id().equals(id)) {
          return change;
        }
      }
    }
    return fail("the journal has %s, which is no part of %s", item, write);
  }

  private void expire(Entry entry, Entry.Item item) {
    Optional<JsonNode> read = View.at(history(item), item.ifVersion());
    if (!item.kind().equals(Change.DELETE)
        || read.filter(record -> mayExpire.test(record, entry.stamp())).isEmpty()) {
      fail(
          "no client asked for %s at %d, and the record is not due: %s", item, entry.stamp(), read);
    }
    if (read.equals(newest(item))) {
      store(entry, item, new Change(Change.DELETE, "", Rest.object()));
      expired++;
    }
  }

  private void store(Entry entry, Entry.Item item, Change change) {
    Optional<JsonNode> before = newest(item);
    Optional<JsonNode> after = change.applyTo(before, entry.stamp());
    after.ifPresent(record ->
        Embeddings.apply(
            writes.get(entry.requestId()).definition(item.table()),
            change,
            before,
            (ObjectNode) record));
    if (before.isPresent() || after.isPresent()) {
      history(item)
          .put(entry.stamp(), new Version(entry.stamp(), change.kind(), entry.requestId(), after));
    }
  }

  private Optional<JsonNode> newest(Entry.Item item) {
    return View.at(history(item), Long.MAX_VALUE);
  }

  private NavigableMap<Long, Version> history(Entry.Item item) {
    return tables
        .computeIfAbsent(item.table(), _ -> new HashMap<>())
        .computeIfAbsent(item.storedId(), _ -> new TreeMap<>());
  }

  /** Compares the answer of a write whose names kept their meaning; returns its outcomes. */
  List<String> check(Write write) {
    List<Applied> done = applied.getOrDefault(write.requestId(), List.of());
    List<String> outcomes = done.stream().map(Applied::outcome).toList();
    if (write.filter().isPresent()) {
      checkByFilter(write, done);
      return outcomes;
    }
    assertThat(done).as("operations in the journal").hasSameSizeAs(write.changes());
    if (write.reply().status() != 200) {
      assertThat(outcomes).containsOnly(write.reply().code().replace("record_", ""));
      return outcomes;
    }
    assertThat(write.results())
        .map(r ->
            List.of(r.path("id").asText(), r.path("version").asLong(), r.path("outcome").asText()))
        .isEqualTo(
            done.stream()
                .sorted(Comparator.comparing(one -> write.changes().indexOf(one.change())))
                .map(one -> List.of(one.change().id(), one.stamp(), one.outcome()))
                .toList());
    return outcomes;
  }

  private void checkByFilter(Write write, List<Applied> done) {
    JsonNode answer = write.reply().ok();
    long asOf = answer.required("as_of").asLong();
    assertThat(asOf).as("the moment of the filter").isGreaterThan(write.floor());
    Table table = write.tables().values().iterator().next().iterator().next().orElseThrow();
    assertThat(done.stream().map(one -> one.change().id() + "@" + one.item().ifVersion()))
        .as("the versions that it chose")
        .containsExactlyInAnyOrderElementsOf(
            view(table, write.tenant(), asOf)
                .records(write.filter().orElseThrow())
                .values()
                .stream()
                .map(record -> record.get("id").asText() + "@" + record.get("version").asText())
                .toList());
    long changed = done.stream().filter(one -> Change.takesEffect(one.outcome())).count();
    assertThat(answer.path("updated").asLong() + answer.path("deleted").asLong())
        .as("records changed")
        .isEqualTo(changed);
    assertThat(answer.path("skipped").asLong())
        .as("records skipped")
        .isEqualTo(done.size() - changed);
  }
}
