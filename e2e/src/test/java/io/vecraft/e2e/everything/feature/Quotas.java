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
    client.aim(client.name(), FULL);
    client.read(
        "/vectors/count",
        Rest.object(),
        (answer, _) -> assertThat(answer.get("count").asInt()).isZero());
  }
}
