package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.model.Change;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Patches that set, keep and remove each part of a record. */
public final class Patches implements Feature {
  @Override
  public void amend(Change change, Client client) {
    if (!change.kind().equals(Change.PATCH)) {
      return;
    }
    Dice dice = client.dice();
    ObjectNode patch = change.body();
    for (String part : List.of("metadata", "vectors")) {
      ObjectNode values = patch.withObjectProperty(part);
      values
          .propertyStream()
          .map(Map.Entry::getKey)
          .toList()
          .forEach(key -> thin(values, key, dice));
    }
    if (patch.has("vector")) {
      thin(patch, "vector", dice);
    }
    if (patch.get("vectors").isEmpty()) {
      patch.remove("vectors");
    }
    patch.withObjectProperty("metadata").put("n", dice.nextInt(Records.NUMBERS));
    switch (dice.nextInt(8)) {
      case 0 -> patch.put("replace", true);
      case 1 -> patch.putArray("remove").add("box.open");
      case 2 -> patch.put("at", "box").putObject("metadata").put("size", dice.nextInt(20) / 4.0);
      default -> {}
    }
  }

  private static void thin(ObjectNode values, String key, Dice dice) {
    switch (dice.nextInt(6)) {
      case 0 -> values.putNull(key);
      case 1, 2, 3 -> values.remove(key);
      default -> {}
    }
  }

  @Override
  public void use(Client client) {
    Change patch = client.change(Change.PATCH, client.id());
    client.write(client.path("/vectors/patch"), patch.body(), List.of(patch));
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Patches updated", "Patches not_found");
  }
}
