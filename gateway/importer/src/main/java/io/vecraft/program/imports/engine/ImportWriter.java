package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.imports.Place;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Upserts batches into a collection, several at the same time and never more than that. A batch is
 * done when every record of it is acknowledged; one whose records went to several partitions and
 * reached only some of them is sent again with the same request id. One that is too large is sent
 * in halves.
 *
 * <p>Records of the same id are written in the order of their batches: a batch waits while one with
 * an id of its own is in flight.
 *
 * <p>{@link #send} and {@link #finish} are called by one thread.
 */
public final class ImportWriter implements AutoCloseable {
  private static final int TRIES = 20;

  private final RestClient api;
  private final String path;
  private final int concurrency;
  private final Semaphore free;
  private final Consumer<Batch> done;
  private final BiFunction<Batch, ApiException, ApiException> refused;
  private final BiConsumer<Batch, JsonNode> warned;
  private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicReference<Optional<Throwable>> failure =
      new AtomicReference<>(Optional.empty());

  /** The smallest body that a proxy or the server has refused as too large. */
  private final AtomicInteger refusedBytes = new AtomicInteger(Integer.MAX_VALUE);

  private volatile BiFunction<Batch, ApiException, Optional<List<Batch>>> leftOut =
      (_, _) -> Optional.empty();

  /** Whether the server is of a release that takes no vectors as base64. */
  private volatile boolean needsNumbers;

  /**
   * The body of one call.
   *
   * @param withNumbers the same with arrays of numbers, if the body has its vectors as base64
   * @param records of the source in it, the last one being number {@code end - 1}
   * @param ids of the records in the order of the body, each once
   * @param places of the same records in their file
   */
  public record Batch(
      String requestId,
      byte[] body,
      Optional<Supplier<byte[]>> withNumbers,
      int records,
      long end,
      List<String> ids,
      List<Place> places) {
    /** A batch whose body servers of all releases take. */
    public Batch(
        String requestId,
        byte[] body,
        int records,
        long end,
        List<String> ids,
        List<Place> places) {
      this(requestId, body, Optional.empty(), records, end, ids, places);
    }
  }

  /**
   * @param done is called for every acknowledged batch, by any thread, in any order
   * @param refused turns the refusal of a batch into the failure that is reported
   * @param warned is called for every warning about an acknowledged batch, by any thread
   */
  public ImportWriter(
      RestClient api,
      String collection,
      int concurrency,
      Consumer<Batch> done,
      BiFunction<Batch, ApiException, ApiException> refused,
      BiConsumer<Batch, JsonNode> warned) {
    this.api = api;
    this.path = RestClient.path(collection) + "/vectors";
    this.concurrency = concurrency;
    this.free = new Semaphore(concurrency);
    this.done = done;
    this.refused = refused;
    this.warned = warned;
  }

  /**
   * Sends a refused batch again without its bad record.
   *
   * @param rest returns what is sent in place of the batch, or empty to let the batch fail; is
   *     called by any thread
   */
  void leaveOut(BiFunction<Batch, ApiException, Optional<List<Batch>>> rest) {
    leftOut = rest;
  }

  /**
   * Hands a batch over; waits while as many as allowed are in flight.
   *
   * @throws RuntimeException the reason why an earlier batch failed for good
   */
  public void send(Batch batch) {
    throwFailure();
    if (batch.ids().stream().anyMatch(inFlight::contains)) {
      finish();
    }
    free.acquireUninterruptibly();
    inFlight.addAll(batch.ids());
    threads.execute(() -> {
      try {
        write(batch);
      } catch (Throwable e) {
        failure.updateAndGet(first -> first.or(() -> Optional.of(e)));
      } finally {
        free.release();
      }
    });
  }

  private void write(Batch batch) {
    Deque<Batch> open = new ArrayDeque<>(List.of(batch));
    while (!open.isEmpty()) {
      deliverOrDivide(open.pop()).reversed().forEach(open::push);
    }
    done.accept(batch);
    batch.ids().forEach(inFlight::remove);
  }

  /** Returns what has to be sent in its place. */
  private List<Batch> deliverOrDivide(Batch batch) {
    List<Batch> halves =
        batch.body().length < refusedBytes.get() ? List.of() : BatchHalves.of(batch);
    if (!halves.isEmpty()) {
      return halves;
    }
    try {
      deliver(batch);
      return List.of();
    } catch (ApiException e) {
      // Halves have other request ids, so they would repeat what may have been written.
      boolean isRefused = e.status() == 413 && !e.code().equals("outcome_unknown");
      halves = isRefused ? BatchHalves.of(batch) : List.of();
      if (halves.isEmpty()) {
        return leftOut.apply(batch, e).orElseThrow(() -> refused.apply(batch, e));
      }
      refusedBytes.accumulateAndGet(batch.body().length, Math::min);
      return halves;
    }
  }

  /** Waits until everything handed over is acknowledged. */
  public void finish() {
    free.acquireUninterruptibly(concurrency);
    free.release(concurrency);
    throwFailure();
  }

  /** Waits for what is in flight, so that it is known what was written. */
  @Override
  public void close() {
    free.acquireUninterruptibly(concurrency);
    threads.shutdown();
  }

  private void throwFailure() {
    failure
        .get()
        .ifPresent(e -> {
          throw e instanceof RuntimeException known
              ? known
              : new IllegalStateException("a batch was not written: " + e, e);
        });
  }

  private void deliver(Batch batch) {
    try {
      deliver(batch, batch.requestId());
    } catch (ApiException e) {
      if (!e.code().equals("request_id_reused")) {
        throw e;
      }
      // A version that read the file otherwise has sent this batch: now it is written as it is read
      // today.
      deliver(batch, batch.requestId() + "-again");
    }
  }

  private void deliver(Batch batch, String requestId) {
    if (!needsNumbers || batch.withNumbers().isEmpty()) {
      try {
        deliver(batch, batch.body(), requestId);
        return;
      } catch (ApiException e) {
        if (batch.withNumbers().isEmpty() || !refusesTypeOfVector(e)) {
          throw e;
        }
        needsNumbers = true;
      }
    }
    deliver(batch, batch.withNumbers().orElseThrow().get(), requestId);
  }

  /** A vector that is wrong in another way has the code {@code invalid_vector}. */
  private static boolean refusesTypeOfVector(ApiException e) {
    return e.code().equals("invalid_argument") && e.field().orElse("").endsWith("].vector");
  }

  private void deliver(Batch batch, byte[] body, String requestId) {
    RestClient.Call call = RestClient.Call.of("POST", path).bytes(body).requestId(requestId);
    for (int attempt = 1; ; attempt++) {
      var warnings = new ArrayList<JsonNode>();
      String undecided = undecided(api.send(call, warnings::add).body());
      if (undecided.isEmpty()) {
        warnings.forEach(warning -> warned.accept(batch, warning));
        return;
      }
      if (attempt == TRIES) {
        throw new ApiException(
            503, undecided, "the outcome of a part of a batch is unknown", "", requestId);
      }
      pause(Duration.ofMillis(100L * Math.min(attempt, 10)));
    }
  }

  /** The outcome of a record that is not known to be written; empty when all are. */
  private static String undecided(JsonNode answer) {
    for (JsonNode result : answer.path("results")) {
      String outcome = result.path("outcome").asText();
      if (outcome.equals("unavailable") || outcome.equals("outcome_unknown")) {
        return outcome;
      }
    }
    return "";
  }

  private static void pause(Duration wait) {
    try {
      Thread.sleep(wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(0, "interrupted", "interrupted", "", "");
    }
  }
}
