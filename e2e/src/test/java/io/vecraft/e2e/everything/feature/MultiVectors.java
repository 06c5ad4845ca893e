package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.http.Rest;
import java.util.stream.Stream;

/** A multivector, scored by MaxSim. */
public final class MultiVectors implements Feature {
  private static final int DIMENSION = 3;

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition
        .withObjectProperty("vectors")
        .set("tokens", Api.json("{'kind':'multi','dimension':%d,'metric':'dot'}", DIMENSION));
  }

  @Override
  public void fill(ObjectNode record, Client client) {
    if (client.dice().nextBoolean()) {
      record.withObjectProperty("vectors").set("tokens", rows(client.dice()));
    }
  }

  private static JsonNode rows(Dice dice) {
    return Rest.JSON
        .createArrayNode()
        .addAll(Stream.generate(() -> dice.vector(DIMENSION)).limit(1 + dice.nextInt(3)).toList());
  }

  @Override
  public void use(Client client) {
    JsonNode query = rows(client.dice());
    String node =
        client.dice().nextBoolean()
            ? "{'nearest':{'using':'tokens','vector':%s,'exact':true}}"
            : "{'rescore':{'from':{'sorted':{},'candidates':1000},'nearest':{'using':'tokens','vector':%s}}}";
    Ranking.query(
        client,
        Api.json(node, query),
        view -> Ranking.scores(view, "/vectors/tokens", rows -> maxSim(query, rows)));
  }

  private static double maxSim(JsonNode query, JsonNode rows) {
    return query
        .valueStream()
        .mapToDouble(wanted ->
            rows.valueStream().mapToDouble(row -> Ranking.dot(wanted, row)).max().orElseThrow())
        .sum();
  }
}
