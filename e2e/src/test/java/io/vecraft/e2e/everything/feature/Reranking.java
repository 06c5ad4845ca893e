package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.server.EmbeddingService;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;

/** The best hits by words, in the order that a service gives to their texts of that moment. */
public final class Reranking implements Feature {
  private static final int HITS = 8;

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Texts.class);
  }

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.set(
        "reranker",
        Api.json(
            "{'provider':'service','model':'m','url':'%s'}", EmbeddingService.URL + "/rerank"));
  }

  @Override
  public void use(Client client) {
    String word = client.dice().one(Texts.PLAIN_WORDS);
    client.read(
        "/query",
        Api.json(
            "{'query':{'text':'%s'},'k':%d,'rerank':%d,'passages':2,%s}",
            word, HITS, HITS, Records.WHOLE),
        (answer, view) -> {
          JsonNode hits = answer.get("results");
          assertThat(view.assertStored(hits))
              .containsExactlyInAnyOrderElementsOf(
                  Ranking.bestFirst(Texts.scores(view, word)).stream().limit(HITS).toList());
          assertThat(hits)
              .map(hit -> hit.get("score").asLong())
              .isEqualTo(hits.valueStream().map(Reranking::score).toList())
              .isSortedAccordingTo(Comparator.reverseOrder());
        });
  }

  private static long score(JsonNode hit) {
    Stream<JsonNode> text =
        hit.has("passages")
            ? hit.get("passages").findValues("text").stream()
            : Filter.values(hit, "text");
    return Stream.concat(Filter.values(hit, "title"), text)
        .mapToLong(part -> EmbeddingService.relevance(part.asText()))
        .sum();
  }
}
