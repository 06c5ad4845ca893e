package io.vecraft.e2e.everything.feature;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.model.Change;
import java.util.Set;

/** Patches and deletes of what matches a filter. */
public final class FilterWrites implements Feature {
  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Patches.class);
  }

  @Override
  public void use(Client client) {
    String kind = client.dice().oneIn(3) ? Change.DELETE : Change.PATCH;
    Filter filter =
        kind.equals(Change.DELETE) ? client.filter().and(client.filter()) : client.filter();
    Change change = client.change(kind, "");
    change.body().retain("metadata", "replace", "remove", "at");
    client.writeMatching(
        "POST " + client.path("/vectors/" + kind),
        filter.into(change.body().deepCopy()).toString(),
        change,
        filter);
  }

  @Override
  public Set<String> evidence() {
    return Set.of("FilterWrites updated", "FilterWrites deleted");
  }
}
