package io.vecraft.e2e.everything.feature;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.model.View;
import io.vecraft.e2e.http.Rest;
import io.vecraft.index.text.Analysis;
import io.vecraft.proto.journal.TextField;
import io.vecraft.storage.shard.task.FreshLucene;
import io.vecraft.storage.shard.task.TextShards;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two text fields, whose BM25 scores are those of a new Lucene index of the visible records. */
public final class Texts implements Feature {
  /** No other word has the stem of one of these. */
  static final List<String> PLAIN_WORDS =
      List.of("red", "river", "stone", "cloud", "lamp", "green");

  private static final List<String> ODD_WORDS =
      List.of(
          "the",
          "die",
          "getUser",
          "get_user",
          "user",
          "東京都",
          "京都",
          "Häuser",
          "running",
          "car",
          "card",
          "cart",
          "carpet",
          "waterproof",
          "Wi-Fi",
          "C++",
          "3.10.1");

  private static final Map<String, TextField> FIELDS =
      Map.of(
          "text",
              TextField.newBuilder().setLanguage("english").setRevision(Analysis.REVISION).build(),
          "title",
              TextField.newBuilder()
                  .setLanguage("german")
                  .setRevision(Analysis.REVISION)
                  .setWeight(2.3f)
                  .build());

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.set(
        "text_fields", Api.json("{'text':{},'title':{'language':'german','weight':2.3}}"));
  }

  @Override
  public void fill(ObjectNode record, Client client) {
    Dice dice = client.dice();
    ObjectNode metadata = record.withObjectProperty("metadata");
    if (dice.nextBoolean()) {
      metadata.put("title", words(dice, 3));
    }
    switch (dice.nextInt(6)) {
      case 0 -> {}
      case 1 -> metadata.putArray("text").add(words(dice, 3)).add(words(dice, 20));
      default -> metadata.put("text", words(dice, 60));
    }
  }

  private static String words(Dice dice, int most) {
    return Stream.generate(() ->
            switch (dice.nextInt(6)) {
              case 0 -> dice.one(ODD_WORDS);
              case 1, 2 -> dice.one(PLAIN_WORDS);
              default -> Integer.toString(dice.skewed(300));
            })
        .limit(1 + dice.skewed(most))
        .collect(joining(" "));
  }

  @Override
  public List<Filter> filters(Client client) {
    String word = client.dice().one(PLAIN_WORDS);
    String phrase = word + " " + client.dice().one(PLAIN_WORDS);
    return List.of(
        Filter.on("text", "{'$text':'%s'}".formatted(word), text -> has(text, word)),
        Filter.on("text", "{'$phrase':'%s'}".formatted(phrase), text -> has(text, phrase)));
  }

  static boolean has(JsonNode text, String words) {
    return (" " + text.asText() + " ").contains(" " + words + " ");
  }

  @Override
  public void use(Client client) {
    String words = words(client.dice(), 30);
    Ranking.query(client, Rest.object().put("text", words), view -> scores(view, words));
  }

  static WordsModel model(View view) {
    return new WordsModel(FIELDS, texts(view));
  }

  private static Map<String, Map<String, List<String>>> texts(View view) {
    return Maps.transformValues(
        view.records(),
        record ->
            Maps.toMap(
                FIELDS.keySet(),
                field -> Filter.values(record, field).map(JsonNode::asText).toList()));
  }

  static Map<String, Double> scores(View view, String words) {
    WordsModel model = model(view);
    try (var fresh = new FreshLucene(FIELDS, texts(view))) {
      return fresh.search(TextShards.query(FIELDS, words)).stream()
          .collect(
              Collectors.toMap(
                  FreshLucene.Hit::id,
                  hit -> (double) model.withExactness(hit.id(), hit.score(), words)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
