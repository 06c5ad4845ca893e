package io.vecraft.e2e.everything.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Multiset;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiPredicate;

/**
 * Collects the answers of all clients, and has the model judge them. Clients may add concurrently.
 */
public final class Ledger {
  private final Map<String, Write> writes = new ConcurrentHashMap<>();
  private final Set<String> unchecked = ConcurrentHashMap.newKeySet();
  private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
  private final Multiset<String> evidence;
  private final BiPredicate<JsonNode, Long> mayExpire;

  /** The order up to the moment of a restore, as the original database had it. */
  private List<Entry> inherited = List.of();

  private long restoredAt;

  /**
   * @param evidence counts what has been checked, as "FEATURE read" or "FEATURE OUTCOME"
   * @param mayExpire whether the server may delete a record by itself at a timestamp
   */
  public Ledger(Multiset<String> evidence, BiPredicate<JsonNode, Long> mayExpire) {
    this.evidence = evidence;
    this.mayExpire = mayExpire;
  }

  /** Adds a write, or replaces it by its repetition. */
  public void add(Write write) {
    writes.put(write.requestId(), write);
    unchecked.add(write.requestId());
  }

  public void add(Read read) {
    reads.add(read);
  }

  /**
   * Checks all answers since the last call. No request may be in progress.
   *
   * @param journal the whole journal, in the order of timestamps
   */
  public void check(List<Entry> journal) {
    var model = new Model(writes, mayExpire);
    inherited.forEach(model::apply);
    journal.stream().filter(entry -> entry.stamp() > restoredAt).forEach(model::apply);
    evidence.add("expired", model.expired());
    unchecked.stream()
        .map(writes::get)
        .filter(Write::isCertain)
        .forEach(write -> check(model, write));
    unchecked.clear();
    reads.forEach(read -> check(model, read));
    reads.clear();
  }

  /** From now on the database is one that was restored to a moment of this journal. */
  public void restored(List<Entry> journal, long stamp) {
    inherited = journal.stream().filter(entry -> entry.stamp() <= stamp).toList();
    restoredAt = stamp;
  }

  private void check(Model model, Write write) {
    try {
      model.check(write).forEach(outcome -> evidence.add(write.feature() + " " + outcome));
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\nin " + write, e);
    }
  }

  private void check(Model model, Read read) {
    var failure =
        new AssertionError(
            "%s of %s, tenant '%s', as of %d: %s%nanswered %s"
                .formatted(
                    read.feature(),
                    read.tables(),
                    read.tenant(),
                    read.asOf(),
                    read.request(),
                    read.answer()));
    for (Table table : read.tables()) {
      View view = model.view(table, read.tenant(), read.asOf());
      try {
        read.check().accept(read.answer(), view);
        evidence.add(read.feature() + " read", view.records().isEmpty() ? 0 : 1);
        return;
      } catch (AssertionError | RuntimeException e) {
        // A check that looks up a hit in the wrong table finds no record there.
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }
}
