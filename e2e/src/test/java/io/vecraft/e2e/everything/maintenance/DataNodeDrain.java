package io.vecraft.e2e.everything.maintenance;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.server.Cluster;
import java.util.function.BooleanSupplier;

/** Drains a data node of the journal and lets it stay, so that partitions leave it and return. */
public final class DataNodeDrain implements Maintenance {
  /** One at a time: too few nodes would remain for a second one. */
  @Override
  public synchronized boolean run(Database database, Client client) {
    String node = ((Cluster) database.server()).anyDataNode(client.dice());
    Api api = database.api();
    BooleanSupplier used =
        () ->
            api.get("/journal").ok().findValues("replicas").stream()
                .flatMap(JsonNode::valueStream)
                .anyMatch(replica -> replica.asText().equals(node));
    api.await(() -> "a partition on " + node, used);
    api.ok("PUT", "/nodes/" + node + "/drain", "{}");
    api.await(() -> "the partitions to leave " + node, () -> !used.getAsBoolean());
    api.ok("DELETE", "/nodes/" + node + "/drain", "");
    api.await(() -> "a partition to return to " + node, used);
    return true;
  }
}
