package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Table;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Changes the layout of the vector indexes. */
public final class Relayout implements Maintenance {
  /** One at a time, so that each waits for the layout that it has asked for. */
  @Override
  public synchronized boolean run(Database database, Client client) {
    var layout = new AtomicReference<String>();
    Table table =
        database.withCollection(
            client.dice(),
            (path, collection) -> {
              layout.set(
                  collection.get("shard_states").findValuesAsText("layout").contains("fast")
                      ? "compact"
                      : "fast");
              database.api().ok("PATCH", path, Api.json("{'index':{'layout':'%s'}}", layout));
            });
    return database.awaitDescription(
        table,
        "the layout " + layout,
        collection ->
            Set.copyOf(collection.get("shard_states").findValuesAsText("layout"))
                .equals(Set.of(layout.get())));
  }
}
