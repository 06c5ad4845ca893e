package io.vecraft.e2e.everything.maintenance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.feature.Histories;
import io.vecraft.e2e.everything.feature.Records;
import io.vecraft.e2e.everything.model.Change;
import java.time.Duration;
import java.util.List;

/** Lets old versions leave the window and compacts, until a record's history shows the effect. */
public final class Compaction implements Maintenance {
  /** A split that ends after a jump puts the compaction of its children off for ten minutes. */
  private static final Duration LIMIT = Duration.ofSeconds(15);

  @Override
  public boolean run(Database database, Client client) {
    long began = database.names().now();
    String name = client.dice().one(Database.COLLECTIONS);
    String tenant = client.dice().one(database.tenants());
    ObjectNode record = Api.json("{'id':'old%d','vectors':{},'metadata':{}}", began);
    List<Change> upsert = List.of(new Change(Change.UPSERT, name, record));
    long replaced =
        client
            .at(name, tenant, () -> Records.upsert(client, upsert))
            .reply()
            .body()
            .path("hlc")
            .asLong();
    client.at(name, tenant, () -> Records.upsert(client, upsert));
    for (int jump = 0; jump < jumps(); jump++) {
      database.jump();
      database.awaitUses(30);
    }
    boolean gone =
        database
            .api()
            .happensWithin(
                LIMIT,
                () -> {
                  database.api().send("POST", "/collections/" + name + "/compact", "");
                  database.awaitUses(10);
                  return !client
                      .at(name, tenant, () -> Histories.read(client, upsert.getFirst().id()))
                      .contains(replaced);
                });
    // Another collection under that name lacks the version too.
    return gone && database.names().since(began, name).size() == 1;
  }

  @Override
  public int jumps() {
    return 2;
  }
}
