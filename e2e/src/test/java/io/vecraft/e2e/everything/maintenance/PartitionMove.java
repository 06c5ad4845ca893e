package io.vecraft.e2e.everything.maintenance;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Table;

/** Moves a shard, with all that was split from it, to the other data partition. */
public final class PartitionMove implements Maintenance {
  private static final int FIRST = 3;
  private static final int SECOND = 4;

  /** One at a time: a shard that is moving cannot be sent back. */
  @Override
  public synchronized boolean run(Database database, Client client) {
    Table table =
        database.withCollection(
            client.dice(),
            (path, collection) -> {
              JsonNode shard =
                  client.dice().one(collection.get("shard_states").valueStream().toList());
              int other = shard.get("partition").asInt() == FIRST ? SECOND : FIRST;
              int root = shard.path("root").asInt(shard.get("shard").asInt());
              database
                  .api()
                  .ok("PUT", path + "/shards/" + root, Api.json("{'partition':%d}", other));
            });
    return database.awaitDescription(
        table, "the end of a move", collection -> collection.findValues("moving_to").isEmpty());
  }
}
