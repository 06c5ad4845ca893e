package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.server.Cluster;
import java.util.function.BooleanSupplier;

/** Drains a storage node, so that its replicas move, and then lets it stay. */
public final class ReplicaMove implements Maintenance {
  /** One at a time: too few nodes would remain for a second one. */
  @Override
  public synchronized boolean run(Database database, Client client) {
    String node = ((Cluster) database.server()).anyStorageNode(client.dice());
    Api api = database.api();
    BooleanSupplier serves =
        () -> api.get("/collections").ok().findValuesAsText("node").contains(node);
    boolean served = serves.getAsBoolean();
    api.ok("PUT", "/nodes/" + node + "/drain", "{\"force\":true}");
    api.await(() -> "the replicas to leave " + node, () -> !serves.getAsBoolean());
    api.ok("DELETE", "/nodes/" + node + "/drain", "");
    return served;
  }
}
