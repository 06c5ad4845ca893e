package io.vecraft.bench.large;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.large.ExactNeighbours.Among;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** What a loaded database goes through: a large delete, the loss of a node, and of all nodes. */
record LargeLosses(LargeSession session) {
  /** A request for a compaction has no effect on a shard in the ten minutes after its split. */
  private static final Duration BETWEEN_REQUESTS = Duration.ofSeconds(10);

  private Probes probes() {
    return new Probes(session.calls(), session.records(), /* withSearches= */ true);
  }

  /** A tenth is too little for a compaction that begins by itself, so this requests one. */
  void deleteTenth() {
    LargeCalls calls = session.calls();
    calls.send("PATCH", Requests.COLLECTION, "{\"time_travel_window_s\":1}");
    measure(
        "delete a tenth",
        _ ->
            calls.send(
                "POST",
                Requests.VECTORS + "/delete",
                "{\"filters\":\"" + Among.TENTH + "\"}",
                calls.newLongRequestId()));
    long deleted = System.nanoTime();
    session.verify("the delete", Among.TENTH_DELETED);
    Duration kept = session.servers().longestRequest().plusSeconds(3);
    session.pass("the deleted records to expire", kept.minusNanos(System.nanoTime() - deleted));
    measure("compaction", this::compact);
    session.verify("the compaction", Among.TENTH_DELETED);
  }

  private void compact(Table.Row row) {
    long began = System.nanoTime();
    var busy = new AtomicBoolean();
    var lastSign = new AtomicLong(System.nanoTime() - BETWEEN_REQUESTS.toNanos());
    session.await(
        "the compaction",
        LargeSession.POLL,
        () -> {
          ShardStates now = session.shards();
          if (now.compacting()) {
            if (!busy.getAndSet(true)) {
              row.put("began after s", Machine.secondsSince(began));
            }
            lastSign.set(System.nanoTime());
          } else if (System.nanoTime() - lastSign.get() >= BETWEEN_REQUESTS.toNanos()) {
            session.calls().send("POST", Requests.COLLECTION + "/compact", "");
            lastSign.set(System.nanoTime());
          }
          return now.settled(session.servers().replicas())
              && now.description().path("retained_bytes").asLong(-1) == 0;
        });
  }

  /** The node has a replica, and is not the one that the clients call. */
  void loseNode() {
    session.awaitReady();
    session.awaitSettled();
    String node =
        session
            .shards()
            .replicas()
            .map(replica -> replica.required("node").asText().replace("-storage", ""))
            .filter(name -> !name.equals(Deployment.GATEWAY))
            .findFirst()
            .orElseThrow();
    measure(
        "rebuild of " + node,
        _ -> {
          session.servers().lose(node);
          session.servers().start();
          session.awaitReady();
          session.awaitSettled();
        });
    session.verify("the rebuild", Among.ALL);
    verifyReplicas();
  }

  void restore() {
    LargeCalls calls = session.calls();
    // The call returns once the archive has all writes.
    calls.send("POST", "/v1/snapshots", "{}", calls.newLongRequestId());
    JsonNode checkpoints = calls.send("GET", "/v1/archive", "").path("checkpoints");
    Table.Row row = session.row("restore");
    row.put("vectors in archived checkpoints", checkpoints.findValues("indexed_vectors") + "");
    Resources.Cost before = session.resources().cost();
    session.servers().loseAllButArchive();
    long began = System.nanoTime();
    calls.duringOutage(() -> {
      session.startAndSearch(row);
      session.awaitReady();
    });
    session.awaitSettled();
    finish(row, began, before);
    session.verify("the restore", Among.ALL);
    verifyReplicas();
  }

  /** A count asks only one replica of each shard. */
  private void verifyReplicas() {
    long wanted = session.records().expected(Among.ALL) * session.servers().replicas();
    long began = System.nanoTime();
    session.await(
        "equal replicas",
        LargeSession.POLL,
        () -> session.shards().sum("records") == wanted || Machine.secondsSince(began) > 30);
    long stored = session.shards().sum("records");
    if (stored != wanted) {
      session.problems().accept("the replicas have %,d records, not %,d".formatted(stored, wanted));
    }
  }

  private void measure(String what, Consumer<Table.Row> event) {
    Table.Row row = session.row(what);
    Resources.Cost before = session.resources().cost();
    long began = System.nanoTime();
    try (Probes probes = probes()) {
      event.accept(row);
      finish(probes.put(row, true), began, before);
    }
  }

  private void finish(Table.Row row, long began, Resources.Cost before) {
    Resources.Cost cost = session.resources().cost().since(before);
    row.put("s", Machine.secondsSince(began)).put("cpu s", cost.seconds());
    row.put("written MiB", cost.bytes() >> 20).put("shards", session.shards().toString());
    session.table().show(session.resources().putPeaks(row));
  }
}
