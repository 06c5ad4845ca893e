package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Conditions on the changes of all features, and a write of the versions that were just read. */
public final class Conditions implements Feature {
  @Override
  public void amend(Change change, Client client) {
    Dice dice = client.dice();
    if (change.kind().equals(Change.UPSERT) && dice.oneIn(8)) {
      change.body().put(dice.nextBoolean() ? "if_absent" : "if_present", true);
    } else if (dice.oneIn(12)) {
      change.body().put("if_version", Long.toString(client.database().clock().past(dice)));
    }
  }

  @Override
  public void use(Client client) {
    List<String> ids = client.ids(20);
    Map<String, JsonNode> read =
        Maps.uniqueIndex(
            Records.get(client, ids, client.moment()), record -> record.get("id").asText());
    List<Change> changes = new ArrayList<>();
    for (String id : ids) {
      ObjectNode record = client.record(id);
      // Some conditions are wrong on purpose.
      if (read.containsKey(id) && !client.dice().oneIn(4)) {
        record.set("if_version", read.get(id).get("version"));
      } else {
        record.put("if_absent", true);
      }
      changes.add(new Change(Change.UPSERT, client.name(), record));
    }
    Records.upsert(client, changes);
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Conditions created", "Conditions updated", "Conditions conflict");
  }
}
