package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.everything.model.Write;
import io.vecraft.e2e.http.Rest;
import java.util.List;
import java.util.Set;

/** Upserts, deletes and reads by id. Every record has a number {@code n}. */
public final class Records implements Feature {
  static final int NUMBERS = 40;

  /** The fields of a read that returns whole records. */
  static final String WHOLE = "'include':['metadata','vector']";

  @Override
  public void fill(ObjectNode record, Client client) {
    record.withObjectProperty("metadata").put("n", client.dice().nextInt(NUMBERS));
  }

  @Override
  public List<Filter> filters(Client client) {
    int from = client.dice().nextInt(NUMBERS);
    int to = from + 1 + client.dice().skewed(NUMBERS);
    return List.of(
        Filter.on(
            "n",
            "{'$gte':%d,'$lt':%d}".formatted(from, to),
            n -> n.asInt() >= from && n.asInt() < to));
  }

  @Override
  public void use(Client client) {
    switch (client.dice().nextInt(8)) {
      case 0 -> delete(client, client.ids(8));
      case 1, 2 -> get(client, client.ids(200), client.moment());
      default ->
          upsert(
              client,
              client.ids(120).stream().map(id -> client.change(Change.UPSERT, id)).toList());
    }
  }

  public static Write upsert(Client client, List<Change> changes) {
    ObjectNode body = Rest.object();
    changes.forEach(change -> body.withArrayProperty("vectors").add(change.body()));
    return client.write(client.path("/vectors"), body, changes);
  }

  static Write delete(Client client, List<String> ids) {
    return client.write(
        client.path("/vectors/delete"),
        Rest.object().putPOJO("ids", ids),
        ids.stream()
            .map(id -> new Change(Change.DELETE, client.name(), Rest.object().put("id", id)))
            .toList());
  }

  /** Returns the records that were found. */
  public static List<JsonNode> get(Client client, List<String> ids, Moment moment) {
    return client
        .read(
            "/vectors/get",
            Rest.object().putPOJO("ids", ids),
            moment,
            (answer, view) -> {
              assertThat(view.assertStored(answer.get("vectors")))
                  .isEqualTo(ids.stream().filter(view.records()::containsKey).toList());
              assertThat(answer.get("missing"))
                  .map(JsonNode::asText)
                  .isEqualTo(ids.stream().filter(id -> !view.records().containsKey(id)).toList());
            })
        .stream()
        .flatMap(answer -> answer.get("vectors").valueStream())
        .toList();
  }

  @Override
  public Set<String> evidence() {
    return Set.of("Records read", "Records written", "Records deleted");
  }
}
