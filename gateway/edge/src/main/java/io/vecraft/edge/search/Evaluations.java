package io.vecraft.edge.search;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.read.ReadPath;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.proto.journal.CollectionState;

/** Evaluations, for REST and gRPC alike. Safe for concurrent use. */
public final class Evaluations {
  final Searches searches;
  final TextEmbedder texts;
  final BatchLimits limits;
  private final ReadPath reads;

  Evaluations(Searches searches, ReadPath reads, TextEmbedder texts, BatchLimits limits) {
    this.searches = searches;
    this.reads = reads;
    this.texts = texts;
    this.limits = limits;
  }

  /** Runs every query in every variant, at one timestamp. Blocks. */
  public Evaluation run(Call call, String collection, EvaluationParams params) {
    call.permit().check(collection);
    CollectionState before = reads.newestCatalog().requireResolved(collection);
    Evaluation result = new EvaluationRun(this, call, reads.of(call), collection, params).run();
    // The timestamp fixes the records, but each search finds its collection by the name.
    CollectionState after = reads.newestCatalog().requireResolved(collection);
    if (after.getId() != before.getId() || after.getSchemaStamp() != before.getSchemaStamp()) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "collection " + collection + " was changed or replaced during the evaluation; repeat it");
    }
    return result;
  }
}
