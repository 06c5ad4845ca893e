package io.vecraft.e2e.everything.maintenance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.http.Rest;
import java.util.Map;

/** Removes the index of a field, or builds it from the stored records. */
public record Reindexing(Map<String, String> types) implements Maintenance {
  @Override
  public boolean run(Database database, Client client) {
    database.withCollection(
        client.dice(),
        (path, collection) -> {
          ObjectNode change = Rest.object();
          types.forEach((field, type) ->
              change
                  .withObjectProperty("indexes")
                  .put(field, collection.path("indexes").has(field) ? null : type));
          database.api().ok("PATCH", path, change);
        });
    return true;
  }
}
