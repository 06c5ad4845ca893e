package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import java.io.IOException;

/** Ends a process by SIGKILL, and starts it again. */
public final class Kill implements Maintenance {
  @Override
  public boolean run(Database database, Client client) throws IOException {
    database.server().restart(client.dice(), /* kill= */ true);
    return true;
  }
}
