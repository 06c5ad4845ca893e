package io.vecraft.bench.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.large.ExactNeighbours.Among;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The servers of a large load with their observers, and the steps that its parts share.
 *
 * @param patience how long one wait may take before the run fails
 * @param problems takes what makes the run fail at its end
 */
record LargeSession(
    Harness harness,
    Table table,
    Deployment servers,
    Resources resources,
    LargeCalls calls,
    LargeRecords records,
    Duration patience,
    Consumer<String> problems) {
  static final Duration POLL = Duration.ofMillis(250);
  static final Duration BETWEEN_SIGNS_OF_LIFE = Duration.ofSeconds(30);

  /** Searches aim at 0.995. A sample of queries falls below this only if the graph is damaged. */
  private static final double RECALL_MIN = 0.99;

  /** So many small writes may be in flight while replicas are compared. */
  private static final int IN_FLIGHT = 10;

  Table.Row row(String what) {
    return table.row("what", what);
  }

  ShardStates shards() {
    return new ShardStates(
        calls
            .look(Requests.COLLECTION)
            .map(LargeCalls.Answer::json)
            .orElse(MissingNode.getInstance()));
  }

  /** Returns when the condition holds, and reports meanwhile what it waits for. */
  void await(String what, Duration pause, BooleanSupplier condition) {
    long began = System.nanoTime();
    for (long shown = began; !condition.getAsBoolean(); Waits.sleep(pause)) {
      if (System.nanoTime() - began > patience.toNanos()) {
        throw new IllegalStateException(
            "waited %d minutes for %s".formatted(patience.toMinutes(), what));
      }
      if (System.nanoTime() - shown > BETWEEN_SIGNS_OF_LIFE.toNanos()) {
        shown = System.nanoTime();
        harness.progress(
            "waiting for %s since %.0f s; shards %s", what, Machine.secondsSince(began), shards());
      }
    }
  }

  void pass(String what, Duration time) {
    long began = System.nanoTime();
    await(what, POLL, () -> System.nanoTime() - began > time.toNanos());
  }

  void awaitReady() {
    await(
        "the servers",
        POLL,
        () -> servers.healthChecks().stream().allMatch(check -> calls.look(check).isPresent()));
  }

  /** Whether all replicas have the records, and have indexed them. */
  boolean settled(long expected) {
    ShardStates now = shards();
    return now.settled(servers.replicas())
        && now.sum("records") >= (expected - IN_FLIGHT) * servers.replicas();
  }

  /** Waits for the records that the servers have, so that a loss is reported and not awaited. */
  void awaitSettled() {
    long stored = count();
    await("the indexes", POLL, () -> settled(stored));
  }

  /**
   * Starts the processes, and notes the seconds until a strong search is answered. The start of a
   * cluster returns only when all its nodes are ready, which is later than its first answer.
   */
  void startAndSearch(Table.Row row) {
    long began = System.nanoTime();
    servers.start();
    byte[] search = records.newSearch(Among.ALL).getBytes(UTF_8);
    await(
        "the first answer",
        Duration.ofMillis(50),
        () -> calls.attempt("POST", Requests.SEARCH, search, LargeCalls.STRONG).succeeded());
    row.put(servers.isCluster() ? "all ready s" : "first answer s", Machine.secondsSince(began));
  }

  /** Kills all processes and starts them again. */
  void restart(Table.Row row) {
    calls.duringOutage(() -> {
      Resources.Cost before = resources.cost();
      servers.kill();
      startAndSearch(row);
      row.put("cpu s", resources.cost().since(before).seconds());
    });
  }

  long count() {
    return calls
        .send("POST", Requests.VECTORS + "/count", "{}", LargeCalls.STRONG)
        .required("count")
        .asLong();
  }

  /** Compares the count and the recall with what was written. No write may be in flight. */
  void verify(String after, Among among) {
    long stored = count();
    long expected = records.expected(among);
    if (stored != expected) {
      problems.accept("after %s there are %,d records, not %,d".formatted(after, stored, expected));
    }
    Table.Row row = row("verified after " + after).put("records", stored).put("wanted", expected);
    table.show(row.put("recall", recall(among)));
  }

  double recall(Among among) {
    long correct = 0;
    for (int query = 0; query < LargeRecords.QUERIES; query++) {
      String search = records.search(among, query);
      correct +=
          records.correct(
              among, query, calls.send("POST", Requests.SEARCH, search, LargeCalls.STRONG));
    }
    double recall = (double) correct / (LargeRecords.QUERIES * DataSet.K);
    if (recall < RECALL_MIN) {
      problems.accept("the recall is %.4f, which is below %s".formatted(recall, RECALL_MIN));
    }
    return recall;
  }

  Latencies search(Among among, int times) {
    var latencies = new Latencies();
    for (int i = 0; i < times; i++) {
      byte[] search = records.newSearch(among).getBytes(UTF_8);
      long began = System.nanoTime();
      calls.send("POST", Requests.SEARCH, search);
      latencies.since(began);
    }
    return latencies;
  }

  /** Runs a part whose failure does not keep the following ones from being measured. */
  void part(String name, Runnable part) {
    try {
      part.run();
    } catch (RuntimeException e) {
      problems.accept("failure of " + name + ": " + e);
    }
  }
}
