package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.server.Traces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Waits until the archive has another checkpoint, and damages or deletes some objects of older
 * ones. Repairs and restores then meet good and bad checkpoints.
 */
public final class Archiving implements Maintenance {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int VICTIMS = 4;

  @Override
  public boolean run(Database database, Client client) throws IOException {
    List<Path> objects =
        Traces.below(database.server().archive())
            .filter(path -> path.toString().matches(".*/checkpoints/.*[0-9a-f]{64}"))
            .toList();
    for (Path object : client.dice().shuffled(objects).stream().limit(VICTIMS).toList()) {
      if (client.dice().nextBoolean()) {
        Files.deleteIfExists(object);
      } else {
        Files.writeString(object, "damaged");
      }
    }
    List<String> before = checkpoints(database);
    return database.api().happensWithin(LIMIT, () -> !before.containsAll(checkpoints(database)));
  }

  private static List<String> checkpoints(Database database) {
    return database.api().get("/archive").ok().path("checkpoints").findValuesAsText("hlc");
  }
}
