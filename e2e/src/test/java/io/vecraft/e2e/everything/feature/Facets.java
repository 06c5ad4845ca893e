package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.model.View;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Facets, a total and an order by a field, all merged over the shards. */
public final class Facets implements Feature {
  static final String PAGE = "'facets':['tag'],'total':true,'order_by':'-n','k':8," + Records.WHOLE;

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Filters.class);
  }

  @Override
  public void use(Client client) {
    Filter filter = client.maybeFilter();
    int offset = client.dice().nextInt(4);
    ObjectNode body = Api.json("{%s,'offset':%d}", PAGE, offset);
    client.read(
        "/query",
        filter.into(body),
        (answer, view) -> {
          SortedMap<String, JsonNode> matches = view.records(filter.matches());
          assertPage(answer, matches, view, offset);
        });
  }

  /** Checks the answer to a request with {@link #PAGE}. */
  static void assertPage(
      JsonNode answer, SortedMap<String, JsonNode> matches, View view, int offset) {
    assertThat(answer.at("/total/count").asInt()).isEqualTo(matches.size());
    assertThat(
            answer
                .at("/facets/tag/values")
                .valueStream()
                .collect(
                    Collectors.toMap(
                        facet -> facet.get("value").asText(),
                        facet -> facet.get("count").asLong())))
        .isEqualTo(
            matches.values().stream()
                .flatMap(record -> Filter.values(record, "tag").distinct())
                .collect(Collectors.groupingBy(JsonNode::asText, Collectors.counting())));
    assertThat(view.assertStored(answer.get("results")))
        .isEqualTo(
            matches.keySet().stream()
                .sorted(Comparator.comparing(id -> -matches.get(id).at("/metadata/n").asInt(-1)))
                .skip(offset)
                .limit(8)
                .toList());
  }
}
