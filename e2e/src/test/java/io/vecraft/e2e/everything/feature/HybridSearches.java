package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Searches by words and a vector, whose scores are scaled over all shards and averaged. */
public final class HybridSearches implements Feature {
  private static final int K = 10;

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Texts.class, DefaultVectors.class);
  }

  @Override
  public void use(Client client) {
    String words = String.join(" ", client.dice().shuffled(Texts.PLAIN_WORDS).subList(0, 2));
    JsonNode vector = client.dice().vector(DefaultVectors.DIMENSION);
    double weight = (1 + client.dice().nextInt(3)) / 4.0;
    Filter filter = client.maybeFilter();
    ObjectNode body =
        Api.json(
            "{'text':'%s','vector':%s,'text_weight':%s,'k':%d,'exact':true,'candidates':1000,%s}",
            words, vector, weight, K, Records.WHOLE);
    client.read(
        "/search",
        filter.into(body),
        (answer, view) -> {
          Map<String, Double> fused = new HashMap<>();
          Map<String, Double> byVector =
              Ranking.matching(DefaultVectors.scores(view, vector), view, filter);
          // The words find all their matches, so that list is scaled from 0.
          addScaled(fused, Ranking.matching(Texts.scores(view, words), view, filter), 0, weight);
          addScaled(
              fused,
              byVector,
              byVector.values().stream().min(Double::compare).orElse(0.0),
              1 - weight);
          Ranking.assertClose(answer.get("results"), view, fused, K, /* exact= */ true);
        });
  }

  private static void addScaled(
      Map<String, Double> fused, Map<String, Double> scores, double min, double weight) {
    double range = scores.values().stream().max(Double::compare).orElse(min) - min;
    scores.forEach((id, score) ->
        fused.merge(id, weight * (range > 0 ? (score - min) / range : 1), Double::sum));
  }
}
