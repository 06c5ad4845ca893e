package io.vecraft.e2e.crash;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.http.Rest;
import io.vecraft.storage.shard.task.FreshLucene;
import io.vecraft.storage.shard.task.FreshLucene.Hit;
import io.vecraft.storage.shard.task.TextShards;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Compares the ids and scores of random queries with those of some records, bit for bit. */
final class ScoreComparison {
  private final Rest rest;
  private final Random random;
  private final Map<String, JsonNode> visible;
  private final ObjectNode read;

  /**
   * @param visible as {@link SearchData#records} has them
   * @param read the fields of a query that choose the moment
   */
  ScoreComparison(Rest rest, Random random, Map<String, JsonNode> visible, ObjectNode read) {
    this.rest = rest;
    this.random = random;
    this.visible = visible;
    this.read = read;
  }

  /** Asks every collection by words, by the sparse and by the dense vector. */
  void run() throws IOException {
    var queries = new SearchData(random);
    int words = 0;
    int sparse = 0;
    try (var fresh =
        new FreshLucene(SearchData.FIELDS, Maps.transformValues(visible, ScoreComparison::texts))) {
      // Most queries find something. The loop goes on until some of each kind have.
      for (int i = 0; i < 4 || (i < 100 && (words == 0 || sparse == 0)); i++) {
        String text = queries.words(i == 0 ? 30 : 4);
        words +=
            compare(
                Rest.object().put("text", text),
                fresh.search(TextShards.query(SearchData.FIELDS, text)));
        JsonNode terms = queries.sparse();
        sparse += compare(nearest("terms", terms), sparseHits(terms));
      }
    }
    assertThat(List.of(words, sparse)).as("hits that were compared").doesNotContain(0);
    JsonNode image = queries.dense();
    ObjectNode exact = nearest("image", image);
    exact.withObjectProperty("nearest").put("exact", true);
    compare(exact, denseHits(image));
  }

  /** Returns the number of hits. A filter removes hits, and changes no score. */
  private int compare(ObjectNode query, List<Hit> all) throws IOException {
    int k = random.nextBoolean() ? 1 + random.nextInt(10) : 500;
    int below = random.nextBoolean() ? SearchData.NUMBERS : random.nextInt(SearchData.NUMBERS);
    ObjectNode body = read.deepCopy().put("k", k).set("query", query);
    if (below < SearchData.NUMBERS) {
      body.put("filters", "n < " + below);
    }
    List<Hit> expected =
        all.stream()
            .filter(hit -> SearchData.number(visible.get(hit.id())) < below)
            .sorted(FreshLucene.BEST_FIRST)
            .limit(k)
            .toList();
    for (String collection : SearchData.SHARDS.keySet()) {
      JsonNode answer = rest.post("/v1/collections/" + collection + "/query", body).ok();
      List<Hit> found =
          answer
              .required("results")
              .valueStream()
              .map(hit -> new Hit(hit.required("id").asText(), hit.required("score").floatValue()))
              .toList();
      assertThat(found).as("collection %s, %s", collection, body).isEqualTo(expected);
    }
    return expected.size();
  }

  private static ObjectNode nearest(String using, JsonNode vector) {
    ObjectNode query = Rest.object();
    query.putObject("nearest").put("using", using).set("vector", vector);
    return query;
  }

  private static Map<String, List<String>> texts(JsonNode record) {
    return Maps.toMap(
        SearchData.FIELDS.keySet(),
        field -> {
          JsonNode value = record.path("metadata").path(field);
          return value.isTextual()
              ? List.of(value.asText())
              : value.valueStream().map(JsonNode::asText).toList();
        });
  }

  /** The values of a named vector by id, of the records that have one. */
  private Map<String, JsonNode> vectors(String name) {
    return Maps.filterValues(
        Maps.transformValues(visible, record -> record.path("vectors").path(name)),
        vector -> !vector.isMissingNode());
  }

  private List<Hit> sparseHits(JsonNode query) {
    Map<String, JsonNode> vectors = vectors("terms");
    Map<String, Double> sums = new HashMap<>();
    for (int i = 0; i < query.get("indices").size(); i++) {
      Map<String, Double> values = new HashMap<>();
      JsonNode index = query.get("indices").get(i);
      vectors.forEach((id, vector) -> {
        int at = vector.get("indices").valueStream().toList().indexOf(index);
        if (at >= 0) {
          values.put(id, vector.get("values").get(at).asDouble());
        }
      });
      double idf =
          StrictMath.log(1 + (vectors.size() - values.size() + 0.5) / (values.size() + 0.5));
      double weight = query.get("values").get(i).asDouble() * idf;
      values.forEach((id, value) -> sums.merge(id, weight * value, Double::sum));
    }
    return sums.entrySet().stream()
        .map(e -> new Hit(e.getKey(), e.getValue().floatValue()))
        .toList();
  }

  private List<Hit> denseHits(JsonNode query) {
    List<Hit> hits = new ArrayList<>();
    vectors("image")
        .forEach((id, vector) -> {
          int product = 0;
          for (int i = 0; i < query.size(); i++) {
            product += query.get(i).asInt() * vector.get(i).asInt();
          }
          hits.add(new Hit(id, product));
        });
    return hits;
  }
}
