package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Table;
import java.util.concurrent.atomic.AtomicReference;

/** Drops a collection and creates another of its name. Nothing of the first may remain. */
public final class Recreation implements Maintenance {
  @Override
  public boolean run(Database database, Client client) {
    String name = client.dice().one(Database.COLLECTIONS);
    var dropped = new AtomicReference<Table>();
    database
        .names()
        .exclusively(() -> {
          dropped.set(database.drop(name));
          database.create(name, client.dice());
        });
    database.awaitGone(dropped.get());
    return true;
  }
}
