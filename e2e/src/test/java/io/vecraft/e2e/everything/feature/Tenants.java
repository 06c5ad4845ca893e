package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.http.Rest;
import java.util.List;
import java.util.Map;

/** Tenants with equal ids, whose names begin alike. */
public final class Tenants implements Feature {
  /** In the order of the list of tenants. */
  private static final List<String> NAMES = List.of("a-b", "a", "a0");

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.put("tenancy", true);
  }

  @Override
  public List<String> tenants() {
    return NAMES;
  }

  @Override
  public void use(Client client) {
    switch (client.dice().nextInt(10)) {
      case 0 -> {
        var delete = new Change(Change.DELETE, client.name(), Rest.object());
        client.writeMatching(
            "DELETE " + client.path("/tenants/" + client.tenant()), "", delete, Filter.NONE);
      }
      case 1, 2, 3, 4 -> list(client);
      default -> askEach(client);
    }
  }

  /** A shared cache would give each tenant the answer of the first. */
  private static void askEach(Client client) {
    Filter filter = client.maybeFilter();
    Moment moment = PastReads.past(client);
    for (String tenant : NAMES) {
      client.aim(client.name(), tenant);
      Filters.list(client, filter, moment);
    }
  }

  private static void list(Client client) {
    client.aim(client.name(), "");
    Moment moment = client.moment();
    // Only a given moment is the same on all pages.
    ObjectNode page = Rest.object().put("limit", moment.asOf() == 0 ? NAMES.size() + 1 : 2);
    client.read(
        "GET /tenants",
        page,
        moment,
        (answer, view) ->
            assertThat(answer.get("tenants"))
                .map(
                    tenant -> Map.entry(tenant.get("name").asText(), tenant.get("records").asInt()))
                .isEqualTo(
                    NAMES.stream()
                        .map(name -> Map.entry(name, view.of(name).records().size()))
                        .filter(tenant -> tenant.getValue() > 0)
                        .toList()));
  }
}
