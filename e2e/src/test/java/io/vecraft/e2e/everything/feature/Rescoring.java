package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The candidates of a dense vector get the scores of a sparse one. */
public final class Rescoring implements Feature {
  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(NamedVectors.class, SparseVectors.class);
  }

  @Override
  public void use(Client client) {
    JsonNode dense = client.dice().vector(NamedVectors.DIMENSION);
    JsonNode sparse = SparseVectors.vector(client.dice());
    ObjectNode from = NamedVectors.nearest(dense).put("candidates", 20);
    ObjectNode body =
        Api.json(
            "{'query':{'rescore':{'from':%s,'nearest':{'using':'terms','vector':%s}}},'k':5,%s}",
            from, sparse, Records.WHOLE);
    client.read(
        "/query",
        body,
        (answer, view) -> {
          Map<String, Double> sharing = SparseVectors.scores(view, sparse);
          Map<String, Double> scores = new HashMap<>();
          Ranking.bestFirst(NamedVectors.scores(view, dense)).stream()
              .limit(20)
              .filter(id -> view.records().get(id).path("vectors").has("terms"))
              .forEach(id -> scores.put(id, sharing.getOrDefault(id, 0.0)));
          Ranking.assertClose(answer.get("results"), view, scores, 5, /* exact= */ true);
        });
  }
}
