package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * All searches of an evaluation, and its count of unknown ids, show the one timestamp that it
 * reports.
 */
public final class Evaluations implements Feature {
  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(NamedVectors.class);
  }

  @Override
  public void use(Client client) {
    JsonNode vector = client.dice().vector(NamedVectors.DIMENSION);
    List<String> relevant = client.ids(20);
    Filter filter = client.maybeFilter();
    ObjectNode query =
        NamedVectors.nearest(vector).withObjectProperty("nearest").putPOJO("relevant", relevant);
    client.read(
        "/evaluate",
        Api.json("{'queries':[%s],'variants':[{},%s]}", query, filter.into(Api.json("{}"))),
        (answer, view) -> {
          assertThat(answer.get("unknown_ids").asLong())
              .isEqualTo(
                  relevant.stream()
                      .distinct()
                      .filter(id -> !view.records().containsKey(id))
                      .count());
          for (int i = 0; i < 2; i++) {
            Map<String, Double> scores =
                Ranking.matching(
                    NamedVectors.scores(view, vector), view, i == 0 ? Filter.NONE : filter);
            assertThat(answer.at("/variants/" + i + "/worst/0/ids"))
                .map(JsonNode::asText)
                .isEqualTo(Ranking.bestFirst(scores).stream().limit(10).toList());
          }
        });
  }
}
