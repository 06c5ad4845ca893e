package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.http.Rest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Searches with typos, an incomplete last word and synonyms. */
public final class ForgivingWords implements Feature {
  private static final int K = 10;

  /** The rare words of {@link Texts} compete for these, so the counts of all shards decide. */
  private static final List<String> TYPED =
      List.of(
          "carx cart card carpte carpe car ca stnoe ston rivr lamp lampp runni watreprof getu"
              .split(" "));

  /** The shards of the first collections; later ones keep those that were drawn. */
  private final Queue<Integer> shards = new ConcurrentLinkedQueue<>(List.of(5, 1));

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Texts.class);
  }

  @Override
  public void define(ObjectNode definition, Dice dice) {
    Optional.ofNullable(shards.poll()).ifPresent(count -> definition.put("shards", count));
  }

  @Override
  public void use(Client client) {
    Dice dice = client.dice();
    List<String> words = Stream.generate(() -> dice.one(TYPED)).limit(1 + dice.nextInt(3)).toList();
    boolean prefix = dice.nextBoolean();
    boolean all = dice.oneIn(3);
    boolean total = dice.nextBoolean();
    Filter filter = client.maybeFilter();
    ObjectNode body =
        Api.json(
            "{'text':'%s','mode':'text','prefix':%s,'match':'%s','total':%s,'k':%d,%s}",
            String.join(" ", words), prefix, all ? "all" : "any", total, K, Records.WHOLE);
    body.set("synonyms", Rest.JSON.valueToTree(WordsModel.SYNONYMS));
    client.read(
        "/search",
        filter.into(body),
        (answer, view) -> {
          WordsModel.Expected expected = Texts.model(view).search(words, prefix, all);
          Map<String, String> corrections = new HashMap<>();
          answer
              .path("corrections")
              .forEachEntry((word, other) -> corrections.put(word, other.asText()));
          assertThat(corrections).isEqualTo(expected.corrections());
          Map<String, Double> scores = Ranking.matching(expected.scores(), view, filter);
          Ranking.assertClose(answer.get("results"), view, scores, K, /* exact= */ true);
          if (total) {
            assertThat(answer.at("/total/count").asInt()).isEqualTo(scores.size());
          }
        });
  }
}
