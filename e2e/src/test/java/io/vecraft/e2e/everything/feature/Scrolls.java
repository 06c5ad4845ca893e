package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;

/** A scroll lists each record of one moment once, whatever happens between its pages. */
public final class Scrolls implements Feature {
  @Override
  public void use(Client client) {
    Filter filter = client.maybeFilter();
    ObjectNode body = Api.json("{'limit':%d,%s}", 10 + client.dice().nextInt(60), Records.WHOLE);
    client.read(
        "/vectors/scroll",
        filter.into(body),
        (answer, view) ->
            assertThat(view.assertStored(answer.get("vectors")))
                .containsExactlyInAnyOrderElementsOf(view.records(filter.matches()).keySet()));
  }
}
