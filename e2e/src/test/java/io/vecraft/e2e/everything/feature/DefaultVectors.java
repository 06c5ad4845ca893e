package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.maintenance.Relayout;
import io.vecraft.e2e.everything.model.View;
import java.util.List;
import java.util.Map;

/** The default vector, with a random metric, layout and quantization. */
public final class DefaultVectors implements Feature {
  static final int DIMENSION = 8;

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.put("dimension", DIMENSION).put("metric", dice.one(List.of("cosine", "dot", "l2")));
    definition
        .withObjectProperty("index")
        .put("layout", dice.one(List.of("auto", "compact", "fast")))
        .put("quantization", dice.one(List.of("none", "lvq8")));
  }

  @Override
  public void fill(ObjectNode record, Client client) {
    if (!client.dice().oneIn(8)) {
      record.set("vector", client.dice().vector(DIMENSION));
    }
  }

  @Override
  public List<Filter> filters(Client client) {
    return List.of(new Filter(Api.json("{'$has_vector':true}"), record -> record.has("vector")));
  }

  @Override
  public List<Maintenance> maintenance() {
    return List.of(new Relayout());
  }

  @Override
  public void use(Client client) {
    JsonNode query = client.dice().vector(DIMENSION);
    Filter filter = client.maybeFilter();
    int k = 1 + client.dice().nextInt(12);
    String option = client.dice().one(List.of("", "", ",'exact':true", ",'ef':16", ",'offset':0"));
    ObjectNode body = Api.json("{'vector':%s,'k':%d,%s%s}", query, k, Records.WHOLE, option);
    client.read(
        "/search",
        filter.into(body),
        (answer, view) ->
            Ranking.assertClose(
                answer.get("results"),
                view,
                Ranking.matching(scores(view, query), view, filter),
                k,
                body.has("exact") || answer.at("/search_info/exact").asBoolean()));
  }

  static Map<String, Double> scores(View view, JsonNode query) {
    Map<String, Double> scores =
        Ranking.scores(view, "/vector", vector -> score(view, query, vector));
    scores.putAll(
        Ranking.scores(
            view,
            "/passages",
            all ->
                all.valueStream()
                    .mapToDouble(one -> score(view, query, one.get("vector")))
                    .max()
                    .orElseThrow()));
    return scores;
  }

  static double score(View view, JsonNode query, JsonNode vector) {
    double dot = Ranking.dot(query, vector);
    double squares = Ranking.dot(query, query);
    double ownSquares = Ranking.dot(vector, vector);
    return switch (view.table().definition().get("metric").asText()) {
      case "cosine" -> dot / Math.sqrt(squares * ownSquares);
      case "l2" -> 1 / (1 + Math.sqrt(squares + ownSquares - 2 * dot));
      default -> dot;
    };
  }
}
