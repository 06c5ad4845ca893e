package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.http.Rest;
import java.util.Map;
import java.util.Set;

/** A tenant whose writes are all measured and fit, and one for which nothing fits. */
public final class Quotas implements Feature {
  private static final String FULL = "full";

  @Override
  public Set<Class<? extends Feature>> needs() {
    return Set.of(Tenants.class);
  }

  @Override
  public void define(ObjectNode definition, Dice dice) {
    definition.set(
        "tenant_quotas",
        Api.json("{'a-b':{'records':10000,'bytes':100000000},'%s':{'bytes':1}}", FULL));
  }

  @Override
  public void use(Client client) {
    ObjectNode body = Rest.object();
    body.putArray("vectors").add(client.record("refused"));
    Rest.Reply reply =
        client
            .database()
            .api()
            .send("POST", client.path("/vectors"), Map.of("X-Tenant", FULL), body.toString());
    assertThat(reply.code()).as("%s", reply).isIn("quota_exceeded", "collection_not_found");
    client.read(
        "GET /tenants",
        Rest.object().put("limit", 1),
        (answer, view) -> {
          assertThat(answer.at("/tenants/0/records").asInt()).isEqualTo(view.records().size());
          // The model has values, not their bytes; no character of their JSON stands for more than
          // four.
          long ids = view.records().keySet().stream().mapToLong(String::length).sum();
          assertThat(answer.at("/tenants/0/bytes").asLong())
              .isBetween(ids, 4L * view.records().values().toString().length());
        });
  }
}
