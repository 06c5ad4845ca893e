package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.EvaluationParams;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.proto.api.EvaluateRequest;
import io.vecraft.proto.api.SearchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluations, as gRPC messages have them. Errors name the options of a search as REST does. */
public final class EvaluateMessages {
  private EvaluateMessages() {}

  public static EvaluationParams read(EvaluateRequest request, Checks checks) {
    var params = new EvaluationParams(new ReadParams(), options -> search(options, checks));
    if (request.getK() != 0) {
      params.k(checks.positive(Limit.K, request.getK(), "k"));
    }
    for (int i = 0; i < request.getQueriesCount(); i++) {
      String path = "queries[" + i + "].";
      Map<String, Float> grades = request.getQueries(i).getRelevantMap();
      grades.forEach((id, grade) -> {
        checks.id(id, path + "relevant");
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
    return params;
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

  private static SearchParams search(Map<String, Object> options, Checks checks) {
    var search = SearchRequest.newBuilder();
    options.forEach((name, value) ->
        search.setField(SearchRequest.getDescriptor().findFieldByName(name), value));
    return SearchMessages.params(search.build(), checks);
  }
}
