package io.vecraft.client;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a stream of records in batches, several at a time.
 *
 * <p>Of several records with one id, the last one stays: a batch has an id at most once, and waits
 * while one with an id of its own is in flight. Which records a batch has follows from the stream,
 * the options and whether the collection has passages, so that a repeated upload sends the same
 * batches.
 */
final class Uploader {
  /** Of a batch with passages, so that it is embedded within the deadline. */
  private static final int TEXT_BYTES = 256 << 10;

  private final AsyncOperations operations;
  private final String collection;
  private final Iterator<? extends Upsert> records;
  private final UploadOptions options;
  private final PassageLookup lookup;
  private final Semaphore free;
  private final Set<String> idsInFlight = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<?>> inFlight = ConcurrentHashMap.newKeySet();
  private final Object lock = new Object();
  private UploadReport report = new UploadReport(0, 0, 0, 0);
  private volatile @Nullable RuntimeException failure;

  /** The smallest batch that a proxy or the server has refused as too large. */
  private final AtomicLong refusedBytes = new AtomicLong(Long.MAX_VALUE);

  /** The record that begins the next batch, because the one before it has its id. */
  private @Nullable Upsert held;

  private Uploader(
      AsyncOperations operations,
      String collection,
      Iterator<? extends Upsert> records,
      UploadOptions options) {
    this.operations = operations;
    this.collection = collection;
    this.records = records;
    this.options =
        options.requestId().isEmpty() ? options.requestId(UUID.randomUUID().toString()) : options;
    this.lookup = new PassageLookup(operations, collection);
    this.free = new Semaphore(options.concurrency());
  }

  /** The records of one request; {@code first} is the place of the first one in the stream. */
  private record Batch(long first, Set<String> ids, List<byte[]> records, long bytes) {
    Batch part(int from, int to) {
      List<byte[]> some = records.subList(from, to);
      return new Batch(first + from, ids, some, some.stream().mapToLong(json -> json.length).sum());
    }
  }

  /**
   * Writes all records, and closes the stream.
   *
   * @throws VecraftException the reason why a batch failed, when no other one is in flight any more
   */
  static UploadReport run(
      AsyncOperations operations,
      String collection,
      Stream<? extends Upsert> records,
      UploadOptions options) {
    try (records) {
      return new Uploader(operations, collection, records.iterator(), options).run();
    }
  }

  private UploadReport run() {
    try {
      try {
        sendAll();
      } catch (InterruptedException e) {
        inFlight.forEach(call -> call.cancel(true));
        throw e;
      } finally {
        finish();
      }
    } catch (InterruptedException e) {
      throw Operations.interrupted();
    } catch (RuntimeException e) {
      throw Failure.ofPart(e, 0, report().written(), options.requestId());
    }
    RuntimeException reason = failure;
    if (reason != null) {
      throw reason;
    }
    return report();
  }

  private UploadReport report() {
    synchronized (lock) {
      return report;
    }
  }

  private void sendAll() throws InterruptedException {
    long read = 0;
    long number = 0;
    while (failure == null && (held != null || records.hasNext())) {
      Batch batch = next(read);
      read += batch.records().size();
      if (batch.ids().stream().anyMatch(idsInFlight::contains)) {
        finish();
      }
      free.acquire();
      if (failure != null) {
        free.release();
        return;
      }
      send(batch, ++number);
    }
  }

  private void finish() throws InterruptedException {
    free.acquire(options.concurrency());
    free.release(options.concurrency());
  }

  private Batch next(long first) {
    Set<String> ids = new HashSet<>();
    List<byte[]> batch = new ArrayList<>();
    long bytes = 0;
    long text = 0;
    while (batch.size() < options.batchRecords() && bytes < options.batchBytes()) {
      Upsert record = held;
      if (record == null) {
        if (!records.hasNext()) {
          break;
        }
        record = records.next();
      }
      held = null;
      if (!ids.add(record.id())) {
        held = record;
        break;
      }
      byte[] json = RecordParts.json(record, first + batch.size());
      batch.add(json);
      bytes += json.length;
      text += record.textBytes();
      if (text >= TEXT_BYTES && Operations.await(lookup.hasPassages())) {
        break;
      }
    }
    return new Batch(first, ids, batch, bytes);
  }

  private void send(Batch batch, long number) {
    idsInFlight.addAll(batch.ids());
    write(batch, options.requestId() + "-" + number)
        .whenComplete((none, thrown) -> {
          if (thrown == null) {
            batch.ids().forEach(idsInFlight::remove);
          } else {
            Throwable cause = cause(thrown);
            failure =
                cause instanceof RuntimeException e
                    ? e
                    : new IllegalStateException("the outcome of a batch was lost: " + cause, cause);
          }
          free.release();
        });
  }

  /** Ends when the outcome is in the report, or is the failure of the upload. */
  private CompletableFuture<Void> write(Batch batch, String requestId) {
    boolean canBeHalved = batch.records().size() > 1;
    if (canBeHalved && batch.bytes() >= refusedBytes.get()) {
      return inHalves(batch, requestId);
    }
    CompletableFuture<BatchResult> call =
        operations.batch(
            collection, batch.records(), batch.first(), WriteOptions.DEFAULT.requestId(requestId));
    inFlight.add(call);
    return call.handle(
            (result, thrown) -> {
              inFlight.remove(call);
              if (thrown != null
                  && canBeHalved
                  && cause(thrown) instanceof InvalidArgumentException e
                  && e.status() == 413) {
                refusedBytes.accumulateAndGet(batch.bytes(), Math::min);
                return inHalves(batch, requestId);
              }
              if (thrown != null) {
                fail(thrown, batch, requestId);
              } else if (!result.undecided().isEmpty()) {
                String reason = "it is unknown whether a part of a batch is written";
                fail(
                    new Failure(503, "outcome_unknown", reason, "", requestId, null).exception(),
                    batch,
                    requestId);
              } else {
                add(batch, result);
              }
              return CompletableFuture.<Void>completedFuture(null);
            })
        .thenCompose(rest -> rest);
  }

  /** A repeated upload meets the same limit, and so gives its halves the same ids. */
  private CompletableFuture<Void> inHalves(Batch batch, String requestId) {
    int size = batch.records().size();
    return write(batch.part(0, size / 2), requestId + "a")
        .thenCompose(none ->
            failure == null
                ? write(batch.part(size / 2, size), requestId + "b")
                : CompletableFuture.<Void>completedFuture(null));
  }

  private static Throwable cause(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : null;
    return cause == null ? thrown : cause;
  }

  private void add(Batch batch, BatchResult result) {
    long conflicts = result.conflicts().size();
    synchronized (lock) {
      report =
          new UploadReport(
              report.written() + result.items().size() - conflicts,
              report.conflicts() + conflicts,
              report.bytes() + batch.bytes(),
              report.batches() + 1);
      options.onProgress().accept(report);
    }
  }

  private void fail(Throwable thrown, Batch batch, String requestId) {
    synchronized (lock) {
      if (failure == null) {
        failure = Failure.ofPart(thrown, batch.first(), report.written(), requestId);
      }
    }
  }
}
