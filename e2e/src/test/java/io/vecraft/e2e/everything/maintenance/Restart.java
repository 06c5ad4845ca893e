package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import java.io.IOException;

/** Stops a process in order, and starts it again. */
public final class Restart implements Maintenance {
  @Override
  public boolean run(Database database, Client client) throws IOException {
    database.server().restart(client.dice(), /* kill= */ false);
    return true;
  }
}
