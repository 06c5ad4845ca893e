package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.model.View;
import io.vecraft.e2e.http.Rest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Several searches that see one timestamp. */
public final class SearchBatches implements Feature {
  private static final int K = 3;

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(DefaultVectors.class);
  }

  @Override
  public void use(Client client) {
    List<ArrayNode> queries =
        Stream.generate(() -> client.dice().vector(DefaultVectors.DIMENSION)).limit(3).toList();
    Filter filter = client.maybeFilter();
    ObjectNode body = Api.json("{'vectors':%s,'k':%d,'exact':true}", queries, K);
    client.read(
        "/search/batch",
        filter.into(body),
        (answer, view) -> {
          assertThat(answer.get("results")).hasSameSizeAs(queries);
          for (int i = 0; i < queries.size(); i++) {
            Map<String, Double> scores =
                Ranking.matching(DefaultVectors.scores(view, queries.get(i)), view, filter);
            Ranking.assertClose(
                hits(answer.get("results").get(i), view), view, scores, K, /* exact= */ true);
          }
        });
  }

  /** Turns the columns into hits. The vectors, which were not asked for, are the model's. */
  private static JsonNode hits(JsonNode columns, View view) {
    ArrayNode hits = Rest.JSON.createArrayNode();
    for (int i = 0; i < columns.get("ids").size(); i++) {
      ObjectNode hit =
          view.records().getOrDefault(columns.get("ids").get(i).asText(), Rest.object()).deepCopy();
      hit.set("score", columns.get("scores").get(i));
      hit.set("version", columns.get("versions").get(i));
      hits.add(hit.<ObjectNode>set("metadata", columns.get("metadata").get(i)));
    }
    return hits;
  }
}
