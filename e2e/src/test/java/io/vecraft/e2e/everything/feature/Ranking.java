package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.View;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Compares the hits of a search with the scores that a feature has computed for all records. */
final class Ranking {
  private static final double TOLERANCE = 1e-4;

  private Ranking() {}

  /**
   * Sends a query whose scores the model knows bit for bit. A filter removes hits, and changes no
   * score.
   *
   * @param scores of the records that the node finds, by id
   */
  static void query(Client client, ObjectNode node, Function<View, Map<String, Double>> scores) {
    query(client, node, client.moment(), scores);
  }

  static void query(
      Client client, ObjectNode node, Moment moment, Function<View, Map<String, Double>> scores) {
    Filter filter = client.maybeFilter();
    int k = client.dice().oneIn(8) ? 500 : 1 + client.dice().nextInt(10);
    int offset = client.dice().oneIn(4) ? client.dice().nextInt(5) : 0;
    ObjectNode body =
        Api.json("{'query':%s,'k':%d,'offset':%d,%s}", node, k, offset, Records.WHOLE);
    client.read(
        "/query",
        filter.into(body),
        moment,
        (answer, view) -> {
          view.assertStored(answer.get("results"));
          Map<String, Double> expected = matching(scores.apply(view), view, filter);
          // Adding 0 turns -0 into 0.
          assertThat(answer.get("results"))
              .map(hit -> hit.get("id").asText() + "=" + (hit.get("score").floatValue() + 0))
              .isEqualTo(
                  bestFirst(expected).stream()
                      .skip(offset)
                      .limit(k)
                      .map(id -> id + "=" + (expected.get(id).floatValue() + 0))
                      .toList());
        });
  }

  /**
   * Asserts scores that are rounded in another way than the model's.
   *
   * @param exact whether the hits must be the best; otherwise a walk of a graph may miss some
   */
  static void assertClose(
      JsonNode hits, View view, Map<String, Double> scores, int k, boolean exact) {
    assertThat(view.assertStored(hits)).doesNotHaveDuplicates().hasSize(Math.min(k, scores.size()));
    List<Double> found = hits.valueStream().map(hit -> hit.get("score").asDouble()).toList();
    List<Double> best = scores.values().stream().sorted(Comparator.reverseOrder()).toList();
    assertThat(found).isSortedAccordingTo(Comparator.reverseOrder());
    for (int rank = 0; rank < found.size(); rank++) {
      String id = hits.get(rank).get("id").asText();
      assertThat(scores.get(id))
          .as("the score of %s", id)
          .isCloseTo(found.get(rank), within(TOLERANCE));
      if (exact) {
        assertThat(found.get(rank))
            .as("the score at rank %d", rank)
            .isCloseTo(best.get(rank), within(TOLERANCE));
      }
    }
  }

  /** The ids by their scores as floats, and equal ones by id. */
  static List<String> bestFirst(Map<String, Double> scores) {
    return scores.keySet().stream()
        .sorted()
        .sorted(Comparator.comparing(id -> 0 - scores.get(id).floatValue()))
        .toList();
  }

  static Map<String, Double> matching(Map<String, Double> scores, View view, Filter filter) {
    return new HashMap<>(
        Maps.filterKeys(scores, id -> filter.matches().test(view.records().get(id))));
  }

  /** The scores of the records that have a vector at a JSON pointer. */
  static Map<String, Double> scores(View view, String pointer, ToDoubleFunction<JsonNode> score) {
    return new HashMap<>(
        Maps.transformValues(
            view.records(record -> !record.at(pointer).isMissingNode()),
            record -> score.applyAsDouble(record.at(pointer))));
  }

  static double dot(JsonNode a, JsonNode b) {
    return IntStream.range(0, a.size())
        .mapToDouble(i -> a.get(i).asDouble() * b.get(i).asDouble())
        .sum();
  }
}
