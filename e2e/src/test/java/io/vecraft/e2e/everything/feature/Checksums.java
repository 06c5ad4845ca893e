package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.http.Rest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The replicas of a shard agree, and the checksum of a moment never changes. */
public final class Checksums implements Feature {
  private final List<Seen> seen = new CopyOnWriteArrayList<>();

  private record Seen(String name, long began, JsonNode answer) {}

  @Override
  public void use(Client client) {
    if (seen.isEmpty() || client.dice().nextBoolean()) {
      long began = client.database().names().now();
      read(client, client.name(), Moment.STRONG)
          .ifPresent(answer -> seen.add(new Seen(client.name(), began, answer)));
      return;
    }
    Seen first = client.dice().one(List.copyOf(seen));
    Moment moment = Moment.of(first.answer());
    // A restored database lacks the moments after its snapshot.
    if (client.database().clock().knows(moment.asOf())) {
      read(client, first.name(), moment)
          .filter(_ -> client.database().names().since(first.began(), first.name()).size() == 1)
          .ifPresent(answer -> assertAgree(first.answer(), answer));
    }
  }

  private static Optional<JsonNode> read(Client client, String name, Moment moment) {
    client.aim(name, "");
    return client.read("GET /checksums", Rest.object(), moment, (answer, _) -> assertAgree(answer));
  }

  /** A replica that is being repaired or moved reports a problem instead of a checksum. */
  public static void assertAgree(JsonNode... answers) {
    Map<JsonNode, Set<String>> byShard = new HashMap<>();
    Stream.of(answers)
        .flatMap(answer -> answer.get("shards").valueStream())
        .forEach(shard ->
            byShard
                .computeIfAbsent(shard.get("shard"), _ -> new HashSet<>())
                .addAll(shard.findValuesAsText("checksum")));
    assertThat(byShard.values())
        .as("checksums in %s", List.of(answers))
        .allMatch(sums -> sums.size() < 2);
  }
}
