package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.View;
import io.vecraft.e2e.http.Rest;
import java.util.Map;
import java.util.Set;

/** Queries by the vectors of records, which may be in other shards than the hits. */
public final class Examples implements Feature {
  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(NamedVectors.class);
  }

  @Override
  public void use(Client client) {
    ObjectNode first = Api.json("{'k':2,'filters':{'$has_vector':'image'},%s}", Records.WHOLE);
    client
        .read(
            "/query",
            first,
            Moment.STRONG,
            (answer, view) -> view.assertStored(answer.get("results")))
        .filter(answer -> answer.get("results").size() == 2)
        .ifPresent(
            answer -> ask(client, answer.at("/results/0/id"), answer.at("/results/1/id"), answer));
  }

  private static void ask(Client client, JsonNode like, JsonNode unlike, JsonNode found) {
    boolean recommends = client.dice().nextBoolean();
    ObjectNode node =
        recommends
            ? Api.json(
                "{'recommend':{'positive':[%s],'negative':[%s],'using':'image','exact':true}}",
                like, unlike)
            : Api.json("{'nearest':{'id':%s,'using':'image','exact':true}}", like);
    Moment moment = Moment.of(found);
    Ranking.query(
        client,
        node,
        moment,
        view -> {
          Map<String, Double> scores = scores(view, like);
          if (recommends) {
            // The query is P + (P - N), and a dot product is linear.
            Map<String, Double> negative = scores(view, unlike);
            scores.replaceAll((id, score) -> 2 * score - negative.get(id));
            scores.remove(unlike.asText());
          }
          scores.remove(like.asText());
          return scores;
        });
  }

  private static Map<String, Double> scores(View view, JsonNode id) {
    JsonNode vector = view.records().getOrDefault(id.asText(), Rest.object()).at("/vectors/image");
    return NamedVectors.scores(view, vector);
  }
}
