package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Clock;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;
import io.vecraft.e2e.everything.model.Version;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.clock.Stamp;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The history of a record has every version that is still in the window, with its request. */
public final class Histories implements Feature {
  @Override
  public void use(Client client) {
    read(client, client.id());
  }

  /** Returns the timestamps of the versions. */
  public static List<Long> read(Client client, String id) {
    Clock clock = client.database().clock();
    var horizon = new AtomicLong();
    Optional<JsonNode> history =
        client.read(
            "/vectors/history",
            Rest.object().put("id", id).put("limit", 20),
            Moment.STRONG,
            (answer, view) -> check(answer.path("versions"), view.history(id), horizon.get()));
    horizon.set(clock.horizonMillis());
    return history.stream()
        .flatMap(answer -> answer.path("versions").valueStream())
        .map(version -> version.get("version").asLong())
        .toList();
  }

  private static void check(JsonNode found, List<Version> all, long horizonMillis) {
    assertThat(found.size())
        .as("versions of %s", all)
        .isBetween(kept(all, horizonMillis), all.size());
    for (int i = 0; i < found.size(); i++) {
      Version version = all.get(i);
      ObjectNode expected =
          Api.json(
              "{'kind':'%s','version':'%d','request_id':'%s'}",
              version.kind(), version.stamp(), version.requestId());
      version.record().ifPresent(record -> expected.set("metadata", record.get("metadata")));
      assertThat((Object) found.get(i).<ObjectNode>deepCopy().without(List.of("time", "principal")))
          .isEqualTo(expected);
    }
  }

  /** A version must be kept until its end is outside of the window, and so must a delete. */
  private static int kept(List<Version> all, long horizonMillis) {
    int recent =
        (int) all.stream().filter(version -> Stamp.millis(version.stamp()) > horizonMillis).count();
    return recent < all.size() && all.get(recent).record().isPresent() ? recent + 1 : recent;
  }
}
