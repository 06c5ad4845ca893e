package io.vecraft.e2e.everything.feature;

import io.vecraft.e2e.everything.model.View;
import com.google.common.collect.Maps;
import java.util.Map;
import java.util.HashMap;
import java.util.ArrayList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Every second collection embeds texts in short passages; its other records bring their vectors.
 */
public final class Passages implements Feature {
  private static final int SHOWN = 3;
  private static final int PAGE = 100;
  private static final double ERROR = 1e-4;

  private final AtomicInteger created = new AtomicInteger();

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Texts.class, DefaultVectors.class);
  }

  @Override
  public void define(ObjectNode definition, Dice dice) {
    if (created.getAndIncrement() % 2 == 0) {
      definition.set(
          "embedding",
          Api.json("{'provider':'hashing','passages':{'tokens':%d}}", 8 + dice.nextInt(8)));
    }
  }

  @Override
  public void amend(Change change, Client client) {
    JsonNode text = change.body().at("/metadata/text");
    if (change.kind().equals(Change.UPSERT) && text.isTextual() && client.dice().nextBoolean()) {
      change.body().put("text", text.asText()).remove("vector");
    }
  }

  @Override
  public void use(Client client) {
    JsonNode query = client.dice().vector(DefaultVectors.DIMENSION);
    if (client.dice().nextBoolean()) {
      searchRecords(client, query);
    } else {
      searchPassages(client, query, client.dice().nextInt(8) / 10.0);
    }
  }

  /** A page that is not full has every text that reaches the cut-off, and each of them once. */
  private static void searchPassages(Client client, JsonNode query, double cutoff) {
    client.read(
        "/search",
        Api.json(
            "{'vector':%s,'k':%d,'exact':true,'by_passage':true,'passage_cutoff':%s}",
            query, PAGE, cutoff),
        (answer, view) -> {
          var found = new ArrayList<String>();
          for (JsonNode hit : answer.get("results")) {
            String text = hit.at("/passages/0/text").asText();
            double score = hit.at("/passages/0/score").asDouble();
            assertThat(passageScores(view, view.records().get(hit.get("id").asText()), query))
                .hasEntrySatisfying(
                    text, expected -> assertThat(score).isCloseTo(expected, within(ERROR)));
            assertThat(score).isGreaterThan(cutoff - ERROR);
            found.add(text);
          }
          assertThat(found).doesNotHaveDuplicates();
          if (found.size() < PAGE) {
            for (JsonNode record : view.records().values()) {
              assertThat(found)
                  .containsAll(
                      Maps.filterValues(passageScores(view, record, query), x -> x > cutoff + ERROR)
                          .keySet());
            }
          }
        });
  }

  /** The score of each embedded passage of a record, by its text. */
  private static Map<String, Double> passageScores(View view, JsonNode record, JsonNode query) {
    String text = record.at("/metadata/text").asText();
    var scores = new HashMap<String, Double>();
    for (JsonNode passage : record.path("passages")) {
      scores.put(
          text.substring(passage.get("start").asInt(), passage.get("end").asInt()),
          DefaultVectors.score(view, query, passage.get("vector")));
    }
    return scores;
  }

  private static void searchRecords(Client client, JsonNode query) {
    client.read(
        "/search",
        Api.json(
            "{'vector':%s,'k':200,'exact':true,'passages':%d,%s}", query, SHOWN, Records.WHOLE),
        (answer, view) -> {
          Ranking.assertClose(
              answer.get("results"),
              view,
              DefaultVectors.scores(view, query),
              200,
              /* exact= */ true);
          for (JsonNode hit : answer.get("results")) {
            int stored = view.records().get(hit.get("id").asText()).path("passages").size();
            // The texts are so short that without a model each is one passage.
            JsonNode text = hit.at("/metadata/text");
            boolean isSplit =
                !view.table().definition().has("embedding")
                    && text.isTextual()
                    && !text.asText().isBlank();
            assertThat(hit.path("passages")).hasSize(isSplit ? 1 : Math.min(SHOWN, stored));
            if (stored > 0) {
              assertThat(hit.at("/passages/0/score").asDouble())
                  .isCloseTo(hit.get("score").asDouble(), within(ERROR));
            }
          }
        });
  }
}
