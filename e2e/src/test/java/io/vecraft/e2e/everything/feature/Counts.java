package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.http.Rest;

/** Counts with and without a filter. */
public final class Counts implements Feature {
  @Override
  public void use(Client client) {
    count(client, client.maybeFilter(), client.moment());
  }

  static int count(Client client, Filter filter, Moment moment) {
    return client
        .read(
            "/vectors/count",
            filter.into(Rest.object()),
            moment,
            (answer, view) ->
                assertThat(answer.get("count").asInt())
                    .isEqualTo(view.records(filter.matches()).size()))
        .map(answer -> answer.get("count").asInt())
        .orElse(0);
  }
}
