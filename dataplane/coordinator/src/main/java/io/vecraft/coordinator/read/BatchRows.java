package io.vecraft.coordinator.read;

import io.grpc.Context;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.storage.StoredRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Runs the searches of one batch within bounded memory, and joins their answers. */
public final class BatchRows {
  /** The hits of one batch. Their size is known only as they are found. */
  static final long BYTES_MAX = 32 << 20;

  /** About what a hit takes without its contents. */
  private static final int HIT_BYTES = 128;

  /** A number of a vector counts with its size in JSON, which is three times that in memory. */
  private static final int NUMBER_BYTES = 12;

  private final QuerySpec request;
  private final long startedNanos = System.nanoTime();
  private final QueryAnswer[] answers;
  private final AtomicInteger answered = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  private BatchRows(QuerySpec request) {
    this.request = request;
    this.answers = new QueryAnswer[request.trees().size()];
  }

  /** The place of the vector of a row. */
  public static String vectorOf(int row) {
    return "queries[" + row + "].query.nearest.vector";
  }

  /**
   * The answer to all trees of the request.
   *
   * @param remote whether a search waits for other processes
   * @param search answers the tree at a position
   */
  public static QueryAnswer run(
      QuerySpec request, boolean remote, IntFunction<QueryAnswer> search) {
    if (request.trees().isEmpty()) {
      throw new VecraftException(ErrorCode.INVALID_ARGUMENT, "at least one is needed", "queries");
    }
    return new BatchRows(request).run(remote, search);
  }

  private QueryAnswer run(boolean remote, IntFunction<QueryAnswer> search) {
    try {
      RowTurns.run(answers.length, remote, row -> keep(row, searched(row, search)));
      return QueryAnswer.joined(
          List.of(answers), TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startedNanos));
    } catch (VecraftException e) {
      throw e.code() == ErrorCode.DEADLINE_EXCEEDED ? late(e) : e;
    }
  }

  private QueryAnswer searched(int row, IntFunction<QueryAnswer> search) {
    request.options().deadline().check("searching");
    if (Context.current().isCancelled()) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the caller has cancelled the searches");
    }
    return answers.length == 1
        ? search.apply(row)
        : CurrentRequest.temporarily(() -> search.apply(row));
  }

  private VecraftException late(VecraftException e) {
    return new VecraftException(
        e.code(),
        "%s, after %d of %d queries; send fewer in one request, or allow more time"
            .formatted(e.reason(), answered.get(), answers.length));
  }

  private void keep(int row, QueryAnswer answer) {
    answers[row] = answer;
    int rows = answered.incrementAndGet();
    // One row may have what a single search may have, so that dividing a batch always helps.
    if (answers.length == 1) {
      return;
    }
    long size = size(answer.pages().getFirst());
    CurrentRequest.reserve(size);
    if (bytes.addAndGet(size) > BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          ("the results of %d of the %d queries are over the limit of %d MiB; send fewer in one"
                  + " request, lower k, or include less")
              .formatted(rows, answers.length, BYTES_MAX >> 20),
          "queries");
    }
  }

  private static long size(QueryPage page) {
    long size = 0;
    for (QueryHit hit : page.getHitsList()) {
      StoredRecord record = hit.getRecord();
      long vectorBytes = record.getVector().size();
      for (NamedVector named : record.getVectorsList()) {
        vectorBytes += named.getSerializedSize();
      }
      size += HIT_BYTES + record.getId().length() + record.getMetadata().size();
      size += NUMBER_BYTES * vectorBytes / Float.BYTES;
    }
    return size;
  }
}
