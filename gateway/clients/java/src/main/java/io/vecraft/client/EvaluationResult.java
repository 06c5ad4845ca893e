package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/**
 * How well the variants of an {@link Evaluation} have ranked.
 *
 * @param metric {@code ndcg} with labels; without, {@code overlap} if a variant has rankings,
 *     otherwise {@code recall}
 * @param unknownIds relevant ids without a visible record
 * @param sample the records whose vectors were searched for, if there were no queries
 */
public record EvaluationResult(
    String metric,
    List<Variant> variants,
    int unknownIds,
    List<String> sample,
    ConsistencyInfo consistency,
    List<ResponseWarning> warnings) {
  /**
   * One variant.
   *
   * @param values one for each query
   * @param overlap the share of its hits that the first variant has too
   * @param gain the mean difference to the first variant
   * @param margin a gain within it may be chance
   * @param medianMs of a search in the server, without embedding its text
   * @param worst the ten queries with the lowest values
   */
  public record Variant(
      String name,
      double mean,
      List<Double> values,
      double gain,
      double margin,
      double overlap,
      double medianMs,
      List<Ranked> worst) {}

  /**
   * One query in one variant.
   *
   * @param query its position, from 0
   * @param missed the best records that {@code ids} lacks, at most k
   */
  public record Ranked(int query, double value, List<String> ids, List<String> missed) {}

  static EvaluationResult of(Answer answer) {
    JsonNode body = answer.body();
    return new EvaluationResult(
        Answer.text(body, "metric"),
        answer.list("variants", EvaluationResult::variant),
        body.path("unknown_ids").asInt(),
        list(body, "sample", JsonNode::asText),
        ConsistencyInfo.of(body.path("consistency_info")),
        ResponseWarning.of(body));
  }

  private static Variant variant(JsonNode json) {
    return new Variant(
        Answer.text(json, "name"),
        json.path("mean").asDouble(),
        list(json, "values", JsonNode::asDouble),
        json.path("gain").asDouble(),
        json.path("margin").asDouble(),
        json.path("overlap").asDouble(),
        json.path("median_ms").asDouble(),
        list(json, "worst", EvaluationResult::ranked));
  }

  private static Ranked ranked(JsonNode json) {
    return new Ranked(
        json.path("query").asInt(),
        json.path("value").asDouble(),
        list(json, "ids", JsonNode::asText),
        list(json, "missed", JsonNode::asText));
  }

  private static <T> List<T> list(JsonNode json, String field, Function<JsonNode, T> item) {
    return StreamSupport.stream(json.path(field).spliterator(), false).map(item).toList();
  }
}
