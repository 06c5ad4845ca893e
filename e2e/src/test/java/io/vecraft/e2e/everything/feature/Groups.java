package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The best hits for each value of a field. */
public final class Groups implements Feature {
  private static final int GROUPS = 5;
  private static final int SIZE = 2;

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(NamedVectors.class);
  }

  @Override
  public void use(Client client) {
    JsonNode query = client.dice().vector(NamedVectors.DIMENSION);
    ObjectNode body =
        Api.json(
            "{'query':%s,'group_by':{'field':'n','size':%d},'k':%d,%s}",
            NamedVectors.nearest(query), SIZE, GROUPS, Records.WHOLE);
    client.read(
        "/query",
        body,
        (answer, view) -> {
          Map<JsonNode, List<String>> groups = new LinkedHashMap<>();
          for (String id : Ranking.bestFirst(NamedVectors.scores(view, query))) {
            groups
                .computeIfAbsent(view.records().get(id).at("/metadata/n"), _ -> new ArrayList<>())
                .add(id);
          }
          assertThat(view.assertStored(answer.get("results")))
              .isEqualTo(
                  groups.values().stream()
                      .limit(GROUPS)
                      .flatMap(group -> group.stream().limit(SIZE))
                      .toList());
          answer
              .get("results")
              .forEach(
                  hit -> assertThat((Object) hit.get("group")).isEqualTo(hit.at("/metadata/n")));
        });
  }
}
