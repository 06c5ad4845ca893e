package io.vecraft.coordinator.read;

import io.grpc.Context;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.Warning;
import io.vecraft.coordinator.read.SearchAnswer.ScoredHit;
import io.vecraft.storage.read.RecordView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Runs the searches of one batch within bounded memory, and joins their answers. Used once. */
final class SearchRows {
  /** The hits of one batch. Their size is known only as they are found. */
  static final long BYTES_MAX = 32 << 20;

  /** The hits of all batches in progress. */
  private static final long ALL_BYTES_MAX =
      Math.max(BYTES_MAX, Runtime.getRuntime().maxMemory() / 8);

  private static final AtomicLong ALL_BYTES = new AtomicLong();

  /** About what a hit takes without its contents. */
  private static final int HIT_BYTES = 128;

  /** A number of a vector counts with its size in JSON, which is three times that in memory. */
  private static final int NUMBER_BYTES = 12;

  private final SearchManySpec request;
  private final long startedNanos = System.nanoTime();
  private final SearchAnswer[] answers;
  private final AtomicInteger answered = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  SearchRows(SearchManySpec request) {
    this.request = request;
    this.answers = new SearchAnswer[request.searches().size()];
  }

  /**
   * The answer of all rows.
   *
   * @param remote whether a search waits for other processes
   */
  SearchManyAnswer run(boolean remote, IntFunction<SearchAnswer> search) {
    try {
      RowTurns.run(answers.length, remote, row -> keep(row, searched(row, search)));
      return joined();
    } catch (VecraftException e) {
      throw e.code() == ErrorCode.DEADLINE_EXCEEDED ? late(e) : e;
    } finally {
      ALL_BYTES.addAndGet(-bytes.get());
    }
  }

  private SearchAnswer searched(int row, IntFunction<SearchAnswer> search) {
    if (Context.current().isCancelled()) {
      request.options().deadline().check("searching");
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the caller has cancelled the searches");
    }
    return search.apply(row);
  }

  private VecraftException late(VecraftException e) {
    return new VecraftException(
        e.code(),
        "%s, after %d of %d queries; send fewer in one request, or allow more time"
            .formatted(e.reason(), answered.get(), answers.length));
  }

  private void keep(int row, SearchAnswer answer) {
    answers[row] = answer;
    int rows = answered.incrementAndGet();
    // One row may have what a single search may have, so that dividing a batch always helps.
    if (answers.length == 1) {
      return;
    }
    long size = size(answer.hits());
    long ofAll = ALL_BYTES.addAndGet(size);
    if (bytes.addAndGet(size) > BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          ("the results of %d of the %d queries are over the limit of %d MiB; send fewer in one"
                  + " request, lower k, or include less")
              .formatted(rows, answers.length, BYTES_MAX >> 20),
          SearchManySpec.FIELD);
    }
    if (ofAll > ALL_BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.BACK_PRESSURE,
          "the results of all batches in progress are over the limit of %d MiB; try again later"
              .formatted(ALL_BYTES_MAX >> 20));
    }
  }

  private static long size(List<ScoredHit> hits) {
    long size = 0;
    for (ScoredHit hit : hits) {
      RecordView record = hit.record();
      size += HIT_BYTES + record.id().length() + record.metadata().length;
      size += NUMBER_BYTES * record.vectorBytes() / Float.BYTES;
    }
    return size;
  }

  private SearchManyAnswer joined() {
    var rows = new ArrayList<List<ScoredHit>>(answers.length);
    var warnings = new LinkedHashSet<Warning>();
    var strategies = new TreeSet<String>();
    ConsistencyInfo leastWhole = answers[0].consistency();
    boolean exact = true;
    long visited = 0;
    for (SearchAnswer answer : answers) {
      rows.add(answer.hits());
      warnings.addAll(answer.warnings());
      if (!strategies.contains(answer.info().strategy())) {
        strategies.addAll(List.of(answer.info().strategy().split("\\+", -1)));
      }
      exact &= answer.info().exact();
      visited += answer.info().visited();
      if (answer.consistency().shardsAnswered() < leastWhole.shardsAnswered()) {
        leastWhole = answer.consistency();
      }
    }
    long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startedNanos);
    return new SearchManyAnswer(
        rows,
        answers[0].consistency().withShardsOf(leastWhole),
        new SearchInfo(exact, String.join("+", strategies), visited, micros),
        List.copyOf(warnings));
  }
}
