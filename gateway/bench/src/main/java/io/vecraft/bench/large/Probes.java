package io.vecraft.bench.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.bench.Latencies;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.large.ExactNeighbours.Among;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Two clients that search and write single records while something else is measured. */
final class Probes implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The times of one kind of calls. */
  private static final class Times {
    private final Latencies all = new Latencies();
    private Latencies recent = new Latencies();

    synchronized void since(long began) {
      all.since(began);
      recent.since(began);
    }

    synchronized void put(Table.Row row, String kind, boolean whole) {
      Latencies times = whole ? all : recent;
      recent = new Latencies();
      if (times.count() > 0) {
        row.put(kind + " calls", times.count());
        row.put(kind + " P50 ms", times.ms(50)).put(kind + " slowest ms", times.ms(100));
      }
    }
  }

  private final LargeCalls calls;
  private final LargeRecords records;
  private final Times searches = new Times();
  private final Times writes = new Times();
  private final CompletableFuture<Boolean> stop = new CompletableFuture<>();
  private final List<CompletableFuture<Void>> clients;

  Probes(LargeCalls calls, LargeRecords records, boolean withSearches) {
    this.calls = calls;
    this.records = records;
    this.clients =
        withSearches
            ? List.of(repeat(this::search), repeat(this::write))
            : List.of(repeat(this::write));
  }

  private CompletableFuture<Void> repeat(Runnable call) {
    return Waits.inBackground(() -> {
      do {
        call.run();
      } while (!stop.copy()
          .completeOnTimeout(false, PAUSE.toMillis(), TimeUnit.MILLISECONDS)
          .join());
    });
  }

  private void search() {
    timed(searches, Requests.SEARCH, records.newSearch(Among.ALL).getBytes(UTF_8));
  }

  /** A write that has failed is repeated, so that the number of records stays known. */
  private void write() {
    byte[] body = records.smallUpsert();
    String[] id = LargeCalls.newRequestId();
    while (!timed(writes, Requests.VECTORS, body, id)) {
      Waits.sleep(PAUSE);
      if (stop.isDone()) {
        calls.send("POST", Requests.VECTORS, body, id);
        return;
      }
    }
  }

  private boolean timed(Times times, String path, byte[] body, String... headers) {
    long mark = calls.mark();
    long began = System.nanoTime();
    LargeCalls.Answer answer = calls.attempt("POST", path, body, headers);
    if (calls.undisturbedSince(mark)) {
      times.since(began);
      if (!answer.succeeded()) {
        calls.countFailure(path, answer);
      }
    }
    return answer.succeeded();
  }

  /** Adds the times of all calls, or only of those since the last row. */
  Table.Row put(Table.Row row, boolean whole) {
    searches.put(row, "search", whole);
    writes.put(row, "write", whole);
    return row.put("failed calls so far", calls.failed());
  }

  /** Returns when every write is acknowledged. */
  @Override
  public void close() {
    stop.complete(true);
    clients.forEach(CompletableFuture::join);
  }
}
