package io.vecraft.e2e.everything.maintenance;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Table;

/** Gives a collection more shards. */
public final class Split implements Maintenance {
  @Override
  public boolean run(Database database, Client client) {
    return database.awaitDescription(
        request(database, client.dice()), "the end of a split", Split::isFinished);
  }

  public static Table request(Database database, Dice dice) {
    return database.withCollection(
        dice,
        (path, collection) ->
            database
                .api()
                .ok(
                    "PATCH",
                    path,
                    Api.json(
                        "{'shards':%d}", collection.get("shards").asInt() + 1 + dice.nextInt(2))));
  }

  public static boolean isFinished(JsonNode collection) {
    return collection.get("shard_states").size() == collection.get("shards").asInt();
  }
}
