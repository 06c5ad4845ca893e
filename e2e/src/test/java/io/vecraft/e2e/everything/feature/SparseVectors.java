package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A sparse vector whose rare indices count more, by the statistics of all shards. */
public final class SparseVectors implements Feature {
  private static final int INDICES = 100;

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition
        .withObjectProperty("vectors")
        .set("terms", Api.json("{'kind':'sparse','weighting':'idf'}"));
  }

  @Override
  public void fill(ObjectNode record, Client client) {
    if (!client.dice().oneIn(4)) {
      record.withObjectProperty("vectors").set("terms", vector(client.dice()));
    }
  }

  static JsonNode vector(Dice dice) {
    List<Integer> indices =
        Stream.generate(() -> dice.skewed(INDICES))
            .limit(1 + dice.nextInt(6))
            .distinct()
            .sorted()
            .toList();
    return Api.json("{'indices':%s,'values':%s}", indices, dice.vector(indices.size()));
  }

  @Override
  public void use(Client client) {
    JsonNode query = vector(client.dice());
    Ranking.query(
        client,
        Api.json("{'nearest':{'using':'terms','vector':%s}}", query),
        view -> scores(view, query));
  }

  static Map<String, Double> scores(View view, JsonNode query) {
    Map<String, Double> sums = new HashMap<>();
    for (JsonNode index : query.get("indices")) {
      Map<String, Double> all =
          Ranking.scores(view, "/vectors/terms", vector -> value(vector, index));
      Map<String, Double> having = new HashMap<>(Maps.filterValues(all, value -> value != 0));
      double idf = StrictMath.log(1 + (all.size() - having.size() + 0.5) / (having.size() + 0.5));
      double weight = value(query, index) * idf;
      having.forEach((id, value) -> sums.merge(id, weight * value, Double::sum));
    }
    return sums;
  }

  private static double value(JsonNode vector, JsonNode index) {
    return vector
        .get("values")
        .path(vector.get("indices").valueStream().toList().indexOf(index))
        .asDouble();
  }
}
