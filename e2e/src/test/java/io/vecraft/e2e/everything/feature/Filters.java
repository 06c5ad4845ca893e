package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.http.Rest;
import java.util.List;

/** Fields of several types that may be missing, null or arrays, and filters on them. */
public final class Filters implements Feature {
  private static final int TAGS = 6;

  @Override
  public void fill(ObjectNode record, Client client) {
    Dice dice = client.dice();
    ObjectNode metadata = record.withObjectProperty("metadata");
    switch (dice.nextInt(6)) {
      case 0 -> {}
      case 1 -> metadata.putNull("tag");
      case 2 -> metadata.putArray("tag").add(tag(dice)).add(tag(dice));
      default -> metadata.put("tag", tag(dice));
    }
    if (!dice.oneIn(3)) {
      metadata.putObject("box").put("size", dice.nextInt(20) / 4.0).put("open", dice.nextBoolean());
    }
  }

  private static String tag(Dice dice) {
    return "t" + dice.skewed(TAGS);
  }

  @Override
  public List<Filter> filters(Client client) {
    String tag = tag(client.dice());
    String other = tag(client.dice());
    double size = client.dice().nextInt(20) / 4.0;
    List<String> ids = client.ids(30);
    Filter isTag = Filter.on("tag", "'" + tag + "'", value -> value.asText().equals(tag));
    return List.of(
        isTag,
        new Filter(Api.json("{'tag':{'$ne':'%s'}}", tag), isTag.matches().negate()),
        Filter.on(
            "tag",
            "{'$in':['%s','%s']}".formatted(tag, other),
            value -> List.of(tag, other).contains(value.asText())),
        Filter.on("tag", "{'$exists':true}", _ -> true),
        Filter.on("box.size", "{'$gt':%s}".formatted(size), value -> value.asDouble() > size),
        Filter.on("box.open", "true", JsonNode::asBoolean),
        new Filter(
            Rest.object().putPOJO("$ids", ids), record -> ids.contains(record.get("id").asText())));
  }

  @Override
  public void use(Client client) {
    list(client, client.filter(), client.moment());
  }

  /** Reads the first records that match, by id. */
  static void list(Client client, Filter filter, Moment moment) {
    client.read(
        "/query",
        filter.into(Api.json("{'k':30,%s}", Records.WHOLE)),
        moment,
        (answer, view) ->
            assertThat(view.assertStored(answer.get("results")))
                .isEqualTo(view.records(filter.matches()).keySet().stream().limit(30).toList()));
  }
}
