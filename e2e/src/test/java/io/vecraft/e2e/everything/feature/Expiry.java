package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.clock.Stamp;
import java.time.Instant;
import java.util.Set;

/** Records that the server deletes when their time has passed, and never earlier. */
public final class Expiry implements Feature {
  private static final String FIELD = "expires_at";

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.withObjectProperty("schema").put(FIELD, "datetime");
    definition.putObject("ttl").put("field", FIELD);
  }

  /** Some are due at once, some soon, and some after a jump of the clock. */
  @Override
  public void fill(ObjectNode record, Client client) {
    if (client.dice().oneIn(6)) {
      long due = client.database().clock().millis() - 1_000 + client.dice().skewed(1_000) * 1_000L;
      record.withObjectProperty("metadata").put(FIELD, Instant.ofEpochMilli(due).toString());
    }
  }

  @Override
  public boolean mayExpire(JsonNode record, long stamp) {
    return dueBy(Stamp.instant(stamp)).matches().test(record);
  }

  private static Filter dueBy(Instant time) {
    return Filter.on(
        FIELD, "{'$lte':'%s'}".formatted(time), due -> !Instant.parse(due.asText()).isAfter(time));
  }

  @Override
  public void use(Client client) {
    Filters.list(
        client,
        dueBy(Instant.ofEpochMilli(client.database().clock().millis() + 60_000)),
        client.moment());
  }

  @Override
  public void restored(Database database) {
    for (String name : Database.COLLECTIONS) {
      JsonNode collection = database.api().get("/collections/" + name).ok();
      assertThat(collection.at("/ttl/paused").asBoolean()).as("paused in %s", collection).isTrue();
      database.api().ok("PATCH", "/collections/" + name, Api.json("{'ttl':{'paused':false}}"));
    }
  }

  @Override
  public void finish(Client client) {
    Filter due = dueBy(Instant.ofEpochMilli(client.database().clock().millis()));
    // A gateway of a cluster learns of the jumps only when it asks the clock, as this write does.
    Filter nothing = Filter.on("n", "-1", _ -> false);
    client.aim(Database.COLLECTIONS.getFirst(), client.database().tenants().getFirst());
    client.writeMatching(
        "POST " + client.path("/vectors/delete"),
        nothing.into(Rest.object()).toString(),
        new Change(Change.DELETE, client.name(), Rest.object()),
        nothing);
    for (String name : Database.COLLECTIONS) {
      for (String tenant : client.database().tenants()) {
        client.aim(name, tenant);
        client
            .database()
            .api()
            .await(
                () -> "the expiry in " + name, () -> Counts.count(client, due, Moment.STRONG) == 0);
      }
    }
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Expiry read", "expired");
  }
}
