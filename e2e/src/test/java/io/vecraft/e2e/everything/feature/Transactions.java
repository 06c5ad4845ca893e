package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.http.Rest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Transactions across shards and collections. A patch of a missing record aborts one. */
public final class Transactions implements Feature {
  private static final List<String> KINDS =
      List.of(Change.UPSERT, Change.UPSERT, Change.UPSERT, Change.DELETE, Change.PATCH);

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Patches.class);
  }

  @Override
  public void use(Client client) {
    ObjectNode body = Rest.object();
    List<Change> changes = new ArrayList<>();
    for (String id : client.ids(10)) {
      client.aim(client.anyName(), client.tenant());
      Change change = client.change(client.dice().one(KINDS), id);
      body.withArrayProperty("operations")
          .addObject()
          .put("collection", change.name())
          .set(change.kind(), change.body());
      changes.add(change);
    }
    client.write("/transactions", body, changes);
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Transactions written", "Transactions conflict");
  }
}
