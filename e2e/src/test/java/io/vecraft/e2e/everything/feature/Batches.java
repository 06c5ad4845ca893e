package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.http.Rest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Batches of operations, each of which sees the effects of those before it. */
public final class Batches implements Feature {
  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Patches.class);
  }

  @Override
  public void use(Client client) {
    List<String> ids = client.ids(12);
    ObjectNode body = Rest.object();
    List<Change> changes = new ArrayList<>();
    for (String kind :
        client.dice().shuffled(List.of(Change.UPSERT, Change.PATCH, Change.DELETE))) {
      ArrayNode list = body.withArrayProperty("operations").addObject().putArray(kind);
      for (String id :
          client.dice().shuffled(ids).subList(0, 1 + client.dice().nextInt(ids.size()))) {
        changes.add(client.change(kind, id));
        list.add(changes.getLast().body());
      }
    }
    client.write(client.path("/vectors/batch"), body, changes);
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Batches written", "Batches updated", "Batches deleted");
  }
}
