package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Maximal marginal relevance: each hit is the best choice after those before it. */
public final class Diversity implements Feature {
  private static final int CANDIDATES = 20;
  private static final int K = 4;

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(NamedVectors.class);
  }

  @Override
  public void use(Client client) {
    JsonNode query = client.dice().vector(NamedVectors.DIMENSION);
    ObjectNode from = NamedVectors.nearest(query).put("candidates", CANDIDATES);
    ObjectNode body =
        Api.json("{'query':{'mmr':{'from':%s,'using':'image'}},'k':%d,%s}", from, K, Records.WHOLE);
    client.read(
        "/query",
        body,
        (answer, view) -> {
          Map<String, Double> relevance = NamedVectors.scores(view, query);
          var left =
              new ArrayList<>(Ranking.bestFirst(relevance).stream().limit(CANDIDATES).toList());
          List<String> hits = view.assertStored(answer.get("results"));
          assertThat(hits).hasSize(Math.min(K, left.size()));
          for (int rank = 0; rank < hits.size(); rank++) {
            List<String> earlier = hits.subList(0, rank);
            ToDoubleFunction<String> worth =
                id -> relevance.get(id) - similarity(view, id, earlier);
            assertThat(left).contains(hits.get(rank));
            assertThat(worth.applyAsDouble(hits.get(rank)))
                .isEqualTo(left.stream().mapToDouble(worth).max().orElseThrow());
            left.remove(hits.get(rank));
          }
        });
  }

  private static double similarity(View view, String id, List<String> others) {
    Function<String, JsonNode> vector = each -> view.records().get(each).at("/vectors/image");
    return others.stream()
        .mapToDouble(other -> Ranking.dot(vector.apply(id), vector.apply(other)))
        .max()
        .orElse(0);
  }
}
