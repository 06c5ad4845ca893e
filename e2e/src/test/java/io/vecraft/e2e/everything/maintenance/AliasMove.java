package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;

/** Sets an alias to one collection, and later to the other. */
public record AliasMove(String alias) implements Maintenance {
  @Override
  public boolean run(Database database, Client client) {
    for (String name : client.dice().shuffled(Database.COLLECTIONS)) {
      set(database, name);
      database.awaitUses(20);
    }
    return true;
  }

  public void set(Database database, String name) {
    database
        .names()
        .change(
            tables -> tables.put(alias, tables.get(name)),
            () ->
                database
                    .api()
                    .ok(
                        "POST",
                        "/aliases",
                        Api.json("{'actions':[{'set':'%s','collection':'%s'}]}", alias, name)));
  }
}
