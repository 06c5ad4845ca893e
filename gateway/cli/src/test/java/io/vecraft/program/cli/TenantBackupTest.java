package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.client.CollectionSpec;
import io.vecraft.client.RestRequest;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.CleanupSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.config.CompactionSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The records of a full backup name no tenant, so their stored ids alone have to. */
@Tag("ci_tier")
class TenantBackupTest {
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Map<String, Long> written = new TreeMap<>();
  @TempDir private Path directory;

  private StandaloneConfig.Builder config(String data) {
    return StandaloneConfig.builder(directory.resolve(data))
        .port(0)
        .dataPartitions(1)
        .cleanup(new CleanupSettings(1 << 16, PAUSE, CompactionSettings.DEFAULTS, PAUSE));
  }

  private static VecraftClient client(Standalone server) {
    return VecraftClient.connect("127.0.0.1:" + server.port());
  }

  @Test
  void tenantsComeBackFromAFullBackup() {
    StandaloneConfig cutting =
        config("data")
            .journalKeepBytes(1)
            .checkpointInterval(PAUSE)
            .engineLimits(Map.of(EngineLimit.DEDUP_WINDOW_S, 1L))
            .build();
    try (Standalone server = Standalone.start(cutting);
        VecraftClient client = client(server)) {
      client.createCollection(
          "docs",
          CollectionSpec.ofDimension(2)
              .shards(3)
              .tenancy(true)
              .timeTravelWindow(Duration.ofSeconds(1)));
      await().atMost(Duration.ofMinutes(2)).until(() -> writeAndSeeCut(client));
      // Reads must not depend on the speed of the machine.
      client.alterCollection(
          "docs", CollectionSpec.changes().timeTravelWindow(Duration.ofHours(1)));
    }
    var archive = new ArchiveSettings(directory.resolve("archive").toString());
    try (Standalone server =
            Standalone.start(config("data").archive(Optional.of(archive)).build());
        VecraftClient client = client(server)) {
      client.createSnapshot("whole");
    }

    DatabaseRestore.of(new Past(archive, "whole", Optional.empty()))
        .write(directory.resolve("restored"), _ -> {});

    try (Standalone server = Standalone.start(config("restored").build());
        VecraftClient client = client(server)) {
      assertThat(client.tenants("docs")).isEqualTo(written);
      for (String tenant : written.keySet()) {
        assertThat(client.tenant(tenant).get("docs", "1").metadata()).containsEntry("of", tenant);
      }
    }
  }

  private boolean writeAndSeeCut(VecraftClient client) throws IOException {
    for (String tenant : new String[] {"a", "b", "c", "d"}) {
      String id = written.merge(tenant, 1L, Long::sum).toString();
      client
          .tenant(tenant)
          .upsert("docs", Upsert.of(id, 1, 2).with("of", tenant).with("more", "x".repeat(5_000)));
    }
    byte[] journal = client.call(RestRequest.of("GET", "/v1/journal")).body();
    return RestClient.JSON.readTree(journal).findValues("first_offset").stream()
        .anyMatch(first -> first.asLong() > 1);
  }
}
