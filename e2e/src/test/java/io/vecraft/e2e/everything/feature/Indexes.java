package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.maintenance.Reindexing;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A schema and indexes that come and go, which must change no answer. */
public final class Indexes implements Feature {
  private static final Map<String, String> TYPES =
      Map.of("tag", "keyword", "box.size", "float", "box.open", "bool");

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Filters.class);
  }

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.withObjectProperty("schema").put("n", "integer");
    new TreeMap<>(TYPES)
        .forEach((field, type) -> {
          if (!dice.oneIn(3)) {
            definition.withObjectProperty("indexes").put(field, type);
          }
        });
  }

  @Override
  public List<Maintenance> maintenance() {
    return List.of(new Reindexing(TYPES));
  }

  @Override
  public void use(Client client) {
    Filters.list(client, client.filter().and(client.filter()), client.moment());
  }
}
