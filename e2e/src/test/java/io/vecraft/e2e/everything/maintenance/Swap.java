package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Table;

/** Exchanges the names of the two collections. An alias stays with its name. */
public final class Swap implements Maintenance {
  @Override
  public boolean run(Database database, Client client) {
    database
        .names()
        .change(
            tables -> {
              Table a = tables.get("a");
              Table b = tables.get("b");
              tables.replaceAll((_, table) -> table == a ? b : a);
            },
            () -> database.api().ok("POST", "/collections/swap", Api.json("{'a':'a','b':'b'}")));
    return true;
  }
}
