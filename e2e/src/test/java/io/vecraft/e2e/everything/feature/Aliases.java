package io.vecraft.e2e.everything.feature;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.maintenance.AliasMove;
import java.util.List;

/** An alias, which all features use as they use the names of collections. */
public final class Aliases implements Feature {
  private final AliasMove move = new AliasMove("live");

  @Override
  public List<Maintenance> maintenance() {
    return List.of(move);
  }

  /** A drop removes the aliases of its collection. */
  @Override
  public void created(Database database, String name) {
    if (!database.names().present().containsKey(move.alias())) {
      move.set(database, name);
    }
  }

  @Override
  public void use(Client client) {
    client.aim(move.alias(), client.tenant());
    Records.get(client, client.ids(100), Moment.STRONG);
  }
}
