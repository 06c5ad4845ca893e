package io.vecraft.e2e.everything.maintenance;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Table;
import io.vecraft.e2e.http.Rest;

/**
 * Moves a shard, or its root with all that was split from it, to the other data partition. The
 * controller spreads the children of splits meanwhile.
 */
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
              int moved = client.dice().nextInt(4) == 0 ? root : shard.get("shard").asInt();
              database
                  .api()
                  .await(
                      () -> "the end of the controller's move",
                      () ->
                          isAccepted(
                              database
                                  .api()
                                  .send(
                                      "PUT",
                                      path + "/shards/" + moved,
                                      Api.json("{'partition':%d}", other))));
            });
    return database.awaitDescription(
        table, "the end of a move", collection -> collection.findValues("moving_to").isEmpty());
  }

  private static boolean isAccepted(Rest.Reply reply) {
    return !reply.body().at("/error/message").asText().contains("is moving to partition")
        && reply.ok().has("partition");
  }
}
