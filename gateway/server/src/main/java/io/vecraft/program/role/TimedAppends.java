package io.vecraft.program.role;

import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendBatchResponse;
import java.util.concurrent.CompletableFuture;

/** Measures the time of appends at a journal node, from the request to the answer. */
final class TimedAppends extends ForwardingJournal {
  private final Metrics.Observer seconds;

  TimedAppends(JournalApi journal, Metrics metrics) {
    super(journal);
    seconds =
        metrics
            .timer(
                "vecraft_journal_append_seconds",
                "Time of a batch of appends from its receipt to its answer, failed ones too")
            .labels();
  }

  @Override
  public CompletableFuture<AppendBatchResponse> appendBatch(AppendBatchRequest request) {
    long began = System.nanoTime();
    return super.appendBatch(request)
        .whenComplete((answer, failure) -> seconds.observe(System.nanoTime() - began));
  }
}
