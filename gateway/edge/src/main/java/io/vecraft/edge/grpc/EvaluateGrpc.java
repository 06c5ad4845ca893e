package io.vecraft.edge.grpc;

import io.vecraft.edge.body.EvaluateBody;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.response.EvaluationResponse;
import io.vecraft.edge.search.Evaluation;
import io.vecraft.edge.search.EvaluationParams;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.EvaluateRequest;
import io.vecraft.proto.api.EvaluateResponse;
import io.vecraft.proto.api.SearchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code QueryService/Evaluate}. Errors name the options of a search as REST has them. */
record EvaluateGrpc(Convert convert, Services services) {
  EvaluateResponse evaluate(GrpcCall grpc, EvaluateRequest request) {
    String collection = convert.collection(request.getCollection(), "collection");
    var params =
        new EvaluationParams(
            Convert.read(request.getRead(), grpc.headers(), new ReadParams()), this::search);
    if (request.getK() != 0) {
      params.k(convert.checks().positive(Limit.K, request.getK(), "k"));
    }
    for (int i = 0; i < request.getQueriesCount(); i++) {
      String path = "queries[" + i + "].";
      Map<String, Float> grades = request.getQueries(i).getRelevantMap();
      grades.forEach((id, grade) -> {
        convert.checks().id(id, path + "relevant");
        if (!Float.isFinite(grade)) {
          throw Checks.invalid("a grade is not finite", path + "relevant");
        }
      });
      params.query(
          options(request.getQueries(i).getSearch(), false, path),
          grades.isEmpty() ? Optional.empty() : Optional.of(grades));
    }
    for (int i = 0; i < request.getVariantsCount(); i++) {
      EvaluateRequest.Variant variant = request.getVariants(i);
      params.variant(
          variant.getName(),
          options(variant.getSearch(), true, "variants[" + i + "]."),
          variant.getRankingsList().stream()
              .<List<String>>map(EvaluateRequest.Ranking::getIdsList)
              .toList());
    }
    Call call = grpc.call().inSession(convert.token(request.getRead().getSessionToken()));
    Evaluation result = services.evaluations().run(call, collection, params);
    return ResponseMessages.fill(
            EvaluateResponse.newBuilder(),
            EvaluationResponse.TABLE,
            convert.found(grpc, result, result.consistency(), result.warnings()))
        .build();
  }

  private static Map<String, Object> options(SearchRequest search, boolean ofVariant, String path) {
    var options = new HashMap<String, Object>();
    search
        .getAllFields()
        .forEach((field, value) -> {
          EvaluateBody.checkOption(field.getName(), ofVariant, path + field.getName());
          options.put(field.getName(), value);
        });
    return options;
  }

  private SearchParams search(Map<String, Object> options) {
    var search = SearchRequest.newBuilder();
    options.forEach((name, value) ->
        search.setField(SearchRequest.getDescriptor().findFieldByName(name), value));
    return SearchGrpc.params(search.build(), convert);
  }
}
