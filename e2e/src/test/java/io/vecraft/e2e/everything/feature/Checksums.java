package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.View;
import io.vecraft.e2e.http.Rest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** The replicas of a shard agree, and the checksum of a moment never changes. */
public final class Checksums implements Feature {
  /** By table, timestamp and shard. Checks run on one thread. */
  private final Map<List<Object>, String> known = new HashMap<>();

  private final List<Long> moments = new CopyOnWriteArrayList<>();

  @Override
  public void use(Client client) {
    client.aim(client.name(), "");
    long earlier = moments.isEmpty() ? 0 : client.dice().one(List.copyOf(moments));
    // A restored database lacks the moments after its snapshot.
    boolean again = client.dice().nextBoolean() && client.database().clock().knows(earlier);
    client
        .read(
            "GET /checksums",
            Rest.object(),
            again ? Moment.at(earlier) : Moment.STRONG,
            this::check)
        .ifPresent(answer -> moments.add(answer.at("/consistency_info/as_of").asLong()));
  }

  private void check(JsonNode answer, View view) {
    assertAgree(answer);
    Map<List<Object>, String> found = new HashMap<>();
    for (JsonNode shard : answer.get("shards")) {
      List<Object> key = List.of(view.table(), view.asOf(), shard.get("shard"));
      for (String checksum : shard.findValuesAsText("checksum")) {
        assertThat(checksum)
            .as("the checksum of %s", key)
            .isEqualTo(known.getOrDefault(key, checksum));
        found.put(key, checksum);
      }
    }
    known.putAll(found);
  }

  /** A replica that is being repaired or moved reports a problem instead of a checksum. */
  public static void assertAgree(JsonNode answer) {
    for (JsonNode shard : answer.get("shards")) {
      assertThat(Set.copyOf(shard.findValuesAsText("checksum")))
          .as("checksums in %s", shard)
          .hasSizeLessThan(2);
    }
  }
}
