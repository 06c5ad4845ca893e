package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.model.View;
import io.vecraft.journal.clock.Stamp;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleBiFunction;

/**
 * Boosts of every kind over words and over a vector, on fields that may be missing, arrays or of
 * another type.
 */
public final class Boosts implements Feature {
  private static final double DAY_MS = 86_400_000;
  private static final double KM_PER_DEGREE = Math.toRadians(6_371.0088);

  private record Boost(ObjectNode json, ToDoubleBiFunction<JsonNode, View> signal) {}

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Texts.class, NamedVectors.class, Filters.class);
  }

  @Override
  public void fill(ObjectNode record, Client client) {
    ArrayNode values = record.arrayNode();
    for (int i = client.dice().nextInt(4); i > 0; i--) {
      int n = client.dice().nextInt(100) - 20;
      switch (client.dice().nextInt(3)) {
        case 0 -> values.add(n);
        case 1 -> values.add(LocalDate.now(ZoneOffset.UTC).minusDays(n).toString());
        // On the equator a distance is linear in the longitude.
        default -> values.addObject().put("lat", 0).put("lon", n);
      }
    }
    if (!values.isEmpty()) {
      record
          .withObjectProperty("metadata")
          .set("signal", values.size() == 1 ? values.get(0) : values);
    }
  }

  private static List<Boost> all(Filter filter) {
    return List.of(
        new Boost(
            Api.json("{'filters':%s}", filter.json()),
            (record, _) -> filter.matches().test(record) ? 1 : 0),
        of(
            "'half':10",
            JsonNode::isNumber,
            (x, _) -> x.asInt() < 0 ? 0 : x.asDouble() / (x.asInt() + 10)),
        of("'near':5,'half':20", JsonNode::isNumber, (x, _) -> decay(x.asInt() - 5, 20)),
        of(
            "'half':'30d'",
            JsonNode::isTextual,
            (x, view) ->
                decay(
                    Stamp.millis(view.asOf()) / DAY_MS - LocalDate.parse(x.asText()).toEpochDay(),
                    30)),
        of(
            "'near':{'lat':0,'lon':3},'half':'900km'",
            JsonNode::isObject,
            (x, _) -> decay((x.get("lon").asInt() - 3) * KM_PER_DEGREE, 900)));
  }

  private static Boost of(
      String options, Predicate<JsonNode> fits, ToDoubleBiFunction<JsonNode, View> signal) {
    return new Boost(
        Api.json("{'field':'signal',%s}", options),
        (record, view) ->
            Filter.values(record, "signal")
                .filter(fits)
                .mapToDouble(x -> signal.applyAsDouble(x, view))
                .max()
                .orElse(0));
  }

  private static double decay(double distance, double half) {
    return Math.pow(0.5, Math.abs(distance) / half);
  }

  @Override
  public void use(Client client) {
    Dice dice = client.dice();
    List<Boost> boosts = dice.shuffled(all(client.filter())).subList(0, 1 + dice.nextInt(3));
    boosts.forEach(boost -> boost.json().put("weight", dice.one(List.of(-0.25, 0.5))));
    String word = dice.one(Texts.PLAIN_WORDS);
    JsonNode vector = dice.vector(NamedVectors.DIMENSION);
    boolean byWords = dice.nextBoolean();
    int candidates = byWords ? 1_000 : 100;
    int k = dice.one(List.of(5, 100));
    client.read(
        "/query",
        Api.json(
            "{'query':{'boost':{'from':%s,'by':%s}},'k':%d,%s}",
            byWords ? Api.json("{'text':'%s'}", word) : NamedVectors.nearest(vector),
            boosts.stream().map(Boost::json).toList(),
            k,
            Records.WHOLE),
        (answer, view) -> {
          Map<String, Double> plain =
              byWords ? Texts.scores(view, word) : NamedVectors.scores(view, vector);
          Map<String, Double> scores = new HashMap<>();
          Ranking.bestFirst(plain).stream()
              .limit(candidates)
              .forEach(id ->
                  scores.put(id, boosted(plain.get(id), boosts, view.records().get(id), view)));
          Ranking.assertClose(answer.get("results"), view, scores, k, /* exact= */ true);
        });
  }

  private static double boosted(double score, List<Boost> boosts, JsonNode record, View view) {
    double factor = 1;
    for (Boost boost : boosts) {
      factor *=
          1 + boost.json().get("weight").asDouble() * boost.signal().applyAsDouble(record, view);
    }
    return score < 0 ? score / factor : score * factor;
  }
}
