package io.vecraft.edge.operation;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.AnalyzeBody;
import io.vecraft.edge.body.EvaluateBody;
import io.vecraft.edge.body.EvaluateMessages;
import io.vecraft.edge.read.Analyses;
import io.vecraft.edge.response.EvaluationResponse;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.search.Evaluation;
import io.vecraft.edge.search.EvaluationParams;
import io.vecraft.proto.api.EvaluateRequest;
import java.util.List;

/** The operations that help to tune searches. */
final class QueryOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "POST /v1/collections/{collection}/analyze",
                  Endpoint.SEARCH,
                  "analyze",
                  "Show the terms of a text")
              .asMethod("Analyze")
              .onlyReads()
              .takes(() -> AnalyzeBody.Parts.TABLE)
              .returns(200, () -> ReadResponses.TERMS, QueryOperations::analyze),
          new Operation(
                  "POST /v1/collections/{collection}/evaluate",
                  Endpoint.SEARCH,
                  "evaluate",
                  "Measure recall, or how well variants rank labelled queries")
              .asMethod("Evaluate")
              .onlyReads()
              .takes(() -> EvaluateBody.TABLE)
              .returns(200, () -> EvaluationResponse.TABLE, QueryOperations::evaluate));

  private QueryOperations() {}

  private static Analyses.Terms analyze(Arguments a) {
    String collection = a.collectionOrDefault();
    AnalyzeBody.Request p = a.body((b, json) -> new AnalyzeBody(b).read(json));
    return a.services()
        .records()
        .analyses()
        .analyze(a.call(), collection, p.text(), p.field(), p.language());
  }

  private static Found<Evaluation> evaluate(Arguments a) {
    String collection = a.collectionOrDefault();
    EvaluationParams p = a.body(EvaluateBody::read, EvaluateRequest.class, EvaluateMessages::read);
    a.read(p.read);
    Evaluation result = a.services().records().evaluations().run(a.call(), collection, p);
    return a.found(result, result.consistency(), result.warnings());
  }
}
