package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.everything.model.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** Each text comes once. Without a model, the cut-off has no effect. */
  private static void searchPassages(Client client, JsonNode query, double cutoff) {
    client.read(
        "/search",
        Api.json(
            "{'vector':%s,'k':%d,'exact':true,'by_passage':true,'passage_cutoff':%s}",
            query, PAGE, cutoff),
        (answer, view) -> {
          JsonNode hits = answer.get("results");
          List<String> texts = hits.valueStream().map(Passages::text).toList();
          assertThat(texts).doesNotHaveDuplicates();
          for (JsonNode hit : hits) {
            JsonNode record = view.records().get(hit.get("id").asText());
            assertThat(record.at("/metadata/text").asText()).contains(text(hit));
            if (view.table().definition().has("embedding")) {
              assertThat(hit.at("/passages/0/score").asDouble())
                  .isCloseTo(passageScores(view, record, query).get(text(hit)), within(ERROR))
                  .isGreaterThan(cutoff - ERROR);
            }
          }
          if (hits.size() < PAGE) {
            for (JsonNode record : view.records().values()) {
              Map<String, Double> scores = passageScores(view, record, query);
              scores.values().removeIf(score -> score < cutoff + ERROR);
              assertThat(scores.keySet()).isSubsetOf(texts);
            }
          }
        });
  }

  private static String text(JsonNode hit) {
    return hit.at("/passages/0/text").asText();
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
