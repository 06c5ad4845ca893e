package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The erasure of a record whose size has decided a transaction waits for a full backup. */
@Tag("ci_tier")
class OversizedErasureTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String DOCS = "/v1/collections/docs";

  @TempDir private Path directory;

  private static RestClient client(Standalone server) {
    return new RestClient(
        URI.create("http://127.0.0.1:" + server.port()),
        Optional.empty(),
        Duration.ofSeconds(8),
        PATIENCE);
  }

  private static JsonNode send(RestClient api, String method, String path, String body)
      throws IOException {
    return api.send(
            RestClient.Call.of(method, path)
                .body((ObjectNode) RestClient.JSON.readTree(body.replace('\'', '"'))))
        .body();
  }

  @Test
  void itIsBlockedUntilTheEarlierMomentsAreGone() throws IOException {
    var archive =
        new ArchiveSettings(
            directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
    StandaloneConfig config =
        StandaloneConfig.builder(directory.resolve("data"))
            .port(0)
            .archive(Optional.of(archive))
            .limits(
                Limits.defaults()
                    .with(Limit.TIMEOUT_DEFAULT_MS, 8_000)
                    .with(Limit.TIMEOUT_MS, 8_000)
                    .with(Limit.METADATA_BYTES, 65_536))
            .engineLimits(Map.of(EngineLimit.DEDUP_WINDOW_S, 1L))
            .checkpointInterval(Duration.ofMillis(200))
            .build();
    String large = "x".repeat(40_000);
    try (Standalone server = Standalone.start(config);
        RestClient api = client(server)) {
      send(api, "PUT", DOCS, "{'dimension':1,'time_travel_window_s':1}");
      String version =
          send(
                  api,
                  "POST",
                  DOCS + "/vectors",
                  "{'vectors':[{'id':'a','vector':[1],'metadata':{'a':'" + large + "'}}]}")
              .path("hlc")
              .asText();
      assertThatThrownBy(
              () -> send(api, "PATCH", DOCS + "/vectors/a", "{'metadata':{'b':'" + large + "'}}"))
          .isInstanceOf(ApiException.class);
      send(
          api,
          "POST",
          "/v1/transactions",
          "{'operations':[{'collection':'docs','delete':{'id':'a','if_version':'"
              + version
              + "'}},"
              + "{'collection':'docs','upsert':{'id':'b','vector':[1]}}]}");
      String erasure =
          "/v1/erasures/"
              + send(api, "POST", "/v1/erasures", "{'collection':'docs','ids':['a']}")
                  .path("id")
                  .asText();
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () -> assertThat(api.get(erasure).toString()).contains("blocked", "full backup"));

      ClusterArchive cluster = archive.open().clusters().getFirst();
      await().atMost(PATIENCE).until(() -> RecoverablePoint.find(cluster).hasFullBackup());
      var days = new AtomicLong();
      var rules = new ArchiveRetention.Rules(Duration.ofMillis(1), Duration.ofMillis(1));
      try (var later =
          new ArchiveRetention(
              () -> cluster,
              rules,
              () -> true,
              () -> Instant.now().plus(Duration.ofDays(days.get())))) {
        await()
            .atMost(PATIENCE)
            .pollInterval(Duration.ofSeconds(1))
            .untilAsserted(() -> {
              send(api, "POST", DOCS + "/vectors", "{'vectors':[{'id':'c','vector':[1]}]}");
              days.addAndGet(3);
              later.run();
              assertThat(api.get(erasure).toString()).contains("\"done\"");
            });
      }
    }
    var past = Optional.of(new Past(archive, "latest", Optional.empty()));
    try (Standalone server =
            Standalone.start(
                StandaloneConfig.builder(directory.resolve("restored"))
                    .port(0)
                    .past(past)
                    .build());
        RestClient api = client(server)) {
      assertThat(api.get(DOCS + "/vectors/b").path("id").asText()).isEqualTo("b");
    }
  }
}
