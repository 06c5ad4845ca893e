package io.vecraft.edge.call;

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
    return new EvaluationRun(this, call, reads.of(call), collection, params).run();
  }
}
