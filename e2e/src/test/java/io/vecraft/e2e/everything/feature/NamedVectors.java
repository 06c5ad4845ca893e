package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.View;
import java.util.Map;

/** A named dense vector. */
public final class NamedVectors implements Feature {
  static final int DIMENSION = 4;

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition
        .withObjectProperty("vectors")
        .set("image", Api.json("{'dimension':%d,'metric':'dot'}", DIMENSION));
  }

  @Override
  public void fill(ObjectNode record, Client client) {
    if (!client.dice().oneIn(4)) {
      record.withObjectProperty("vectors").set("image", client.dice().vector(DIMENSION));
    }
  }

  @Override
  public void use(Client client) {
    JsonNode query = client.dice().vector(DIMENSION);
    Ranking.query(client, nearest(query), view -> scores(view, query));
  }

  static ObjectNode nearest(JsonNode query) {
    return Api.json("{'nearest':{'using':'image','vector':%s,'exact':true}}", query);
  }

  static Map<String, Double> scores(View view, JsonNode query) {
    return Ranking.scores(view, "/vectors/image", vector -> Ranking.dot(query, vector));
  }
}
