package io.vecraft.journal.client;

import io.vecraft.common.Deadline;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Appends one record at a time, without a request id, and waits for what became of it: for records
 * that may be there twice. Safe for concurrent use.
 */
public final class SingleAppends {
  private static final Waits.Errors NO_ANSWER =
      Waits.Errors.of(
          ErrorCode.OUTCOME_UNKNOWN,
          "the journal does not answer",
          ErrorCode.OUTCOME_UNKNOWN,
          "the journal");

  private final JournalApi journal;
  private final String principal;
  private final Duration timeout;

  /**
   * Appends to a journal.
   *
   * @param principal the writer that the records name
   * @param timeout for one answer
   */
  public SingleAppends(JournalApi journal, String principal, Duration timeout) {
    this.journal = journal;
    this.principal = principal;
    this.timeout = timeout;
  }

  /**
   * Appends a record above a stamp.
   *
   * @throws VecraftException what the partition has refused it with; {@code unavailable} or {@code
   *     outcome_unknown} when that cannot be known: look again
   */
  public AppendResult append(int partition, Operation operation, long above)
      throws InterruptedException {
    return append(partition, List.of(operation), above);
  }

  /** The same for operations that apply together or not at all. */
  public AppendResult append(int partition, List<Operation> operations, long above)
      throws InterruptedException {
    Append append =
        Append.newBuilder()
            .setPrincipal(principal)
            .setMinStamp(above)
            .addAllOperations(operations)
            .build();
    AppendResult result =
        await(
                journal.appendBatch(
                    AppendBatchRequest.newBuilder()
                        .setPartition(partition)
                        .addAppends(append)
                        .build()))
            .getResults(0);
    if (result.hasFailure()) {
      throw new VecraftException(
          ErrorCode.of(result.getFailure().getCode()), result.getFailure().getMessage());
    }
    return result;
  }

  /** Brings a partition to a feature level that all processes support. */
  public void raise(int partition, int level) throws InterruptedException {
    var raise = RaiseFeatureLevel.newBuilder().setLevel(level);
    var unused = append(partition, Operation.newBuilder().setRaiseFeatureLevel(raise).build(), 0);
  }

  /** An answer of the journal, or the error that it failed with. */
  <T> T await(CompletableFuture<T> answer) throws InterruptedException {
    return Waits.awaitInterruptibly(answer, Deadline.afterMillis(timeout.toMillis()), NO_ANSWER);
  }
}
