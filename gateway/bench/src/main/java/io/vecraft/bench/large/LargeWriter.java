package io.vecraft.bench.large;

import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.Requests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Loads all records as one import does, and reports the cost of each step. It waits for the indexes
 * only at the end.
 */
final class LargeWriter {
  private static final int STEP_MAX = 500_000;
  private static final int STEPS_MIN = 5;

  private final LargeSession session;
  private final int vectors;
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private boolean killsInSplit;
  private int looksAtSplit;

  LargeWriter(LargeSession session, boolean killsInSplit) {
    this.session = session;
    this.vectors = session.records().loaded();
    this.killsInSplit = killsInSplit;
  }

  void run(boolean withSearches) {
    long began = System.nanoTime();
    Resources.Cost start = session.resources().cost();
    Table.Row row = session.row("indexed");
    try (var probes = new Probes(session.calls(), session.records(), withSearches)) {
      CompletableFuture<Void> writing =
          Waits.inBackground(() -> Waits.inParallel(Api.WRITERS, _ -> write()));
      showSteps(writing, probes);
      writing.join();
      row.put("written s", Machine.secondsSince(began));
      long stored = session.count();
      session.await(
          "the indexes",
          LargeSession.POLL,
          () -> {
            killIfSplitting();
            return session.settled(stored);
          });
      row.put("indexed s", Machine.secondsSince(began));
      probes.put(session.resources().cost().since(start).put(row, vectors), true);
    }
    session.table().show(row.put("throttled", session.calls().throttled()));
    if (killsInSplit) {
      session.harness().line("No split was seen, so no process was killed during one.");
    }
  }

  private void write() {
    for (long at = next.getAndAdd(Api.BATCH); at < vectors; at = next.getAndAdd(Api.BATCH)) {
      int count = (int) Math.min(Api.BATCH, vectors - at);
      byte[] body = session.records().upsert((int) at, count);
      session.calls().send("POST", Requests.VECTORS, body, LargeCalls.newRequestId());
      acknowledged.addAndGet(count);
    }
  }

  private void showSteps(CompletableFuture<Void> writing, Probes probes) {
    int step = Math.min(STEP_MAX, vectors / STEPS_MIN);
    long shown = 0;
    long since = System.nanoTime();
    Resources.Cost before = session.resources().cost();
    while (shown < vectors) {
      long goal = Math.min(vectors, (shown / step + 1) * step);
      session.await(
          "record %,d".formatted(goal),
          LargeSession.POLL,
          () -> {
            killIfSplitting();
            return acknowledged.get() >= goal || writing.isDone();
          });
      long now = acknowledged.get();
      if (now < goal) {
        return;
      }
      Resources.Cost cost = session.resources().cost();
      Table.Row row = session.row("step").put("records", now).put("s", Machine.secondsSince(since));
      since = System.nanoTime();
      cost.since(before).put(row, now - shown);
      session.resources().all().forEach(row::put);
      session.table().show(probes.put(row.put("shards", session.shards().toString()), false));
      shown = now;
      before = cost;
    }
  }

  /** A large split gets a few seconds first, so that the kill meets half-built children. */
  private void killIfSplitting() {
    if (!killsInSplit) {
      return;
    }
    looksAtSplit = session.shards().splitting() ? looksAtSplit + 1 : 0;
    if (looksAtSplit <= Math.min(20, acknowledged.get() / STEP_MAX)) {
      return;
    }
    killsInSplit = false;
    Table.Row row = session.row("kill -9 during a split").put("at record", acknowledged.get());
    session.restart(row);
    long promised = acknowledged.get();
    long stored = session.count();
    session.table().show(row.put("acknowledged", promised).put("stored", stored));
    if (stored < promised) {
      session.problems().accept("kill -9 during a split has lost acknowledged records");
    }
  }
}
