package io.vecraft.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.client.ApiKey;
import io.vecraft.client.CollectionInfo;
import io.vecraft.client.RestRequest;
import io.vecraft.client.Search;
import io.vecraft.client.VecraftClient;
import io.vecraft.client.VecraftException;
import io.vecraft.client.VersionEntry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;

/** Runs with a released client, against a server with the collections of everything.py. */
public final class Everything {
  private Everything() {}

  public static void main(String[] arguments) throws IOException {
    try (VecraftClient client = VecraftClient.builder().endpoint(arguments[0]).build()) {
      assertThat(client.collections())
          .extracting(CollectionInfo::name)
          .contains("only-texts", "with-everything", "Any Name, \u00e4");
      assertThat(client.collection("only-texts").dimension()).isZero();
      assertThat(client.get("with-everything", "all").vector()).containsExactly(1, 0);
      assertThat(client.get("with-everything", "none").vector()).isEmpty();
      assertThat(client.keys()).extracting(ApiKey::name).contains("restricted");
      assertThat(client.collection("by-tenant").records()).isEqualTo(1);
      assertThat(client.collection("manhattan").details()).containsKey("indexes");
      assertThat(client.search("manhattan", Search.nearest(0f, 0f)).hits()).hasSize(1);
      List<VersionEntry> history = client.history("manhattan", "a");
      assertThat(history)
          .extracting(VersionEntry::kind)
          .containsExactly("patch", "patch", "upsert");
      assertThat(client.operation(history.getFirst().requestId())).containsKey("operations");
      assertThatThrownBy(() -> client.history("by-tenant", "a"))
          .isInstanceOf(VecraftException.class)
          .hasMessageContaining("has tenancy");
      readJournal(client, history.getFirst().version());
    }
  }

  private static void readJournal(VecraftClient client, long newest) throws IOException {
    var records = new StringBuilder();
    for (int partition = 1; partition <= 4; partition++) {
      var page =
          RestRequest.of("GET", "/v1/journal/" + partition + "/records").query("limit", "10000");
      records.append(new String(client.call(page).body(), UTF_8));
    }
    assertThat(records).contains("acme/a", Long.toString(newest));
    RestRequest tail =
        RestRequest.of("GET", "/v1/journal/tail")
            .query("from", "1")
            .header("Accept", "text/event-stream");
    try (var events = new BufferedReader(new InputStreamReader(client.stream(tail), UTF_8))) {
      assertThat(events.lines().anyMatch(line -> line.contains(Long.toString(newest)))).isTrue();
    }
  }
}
