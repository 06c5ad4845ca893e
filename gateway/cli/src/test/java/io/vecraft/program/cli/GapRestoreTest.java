package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.CleanupSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.config.CompactionSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive is enabled after the journal was cut; a full backup heals it. */
class GapRestoreTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final String DOCS = RestClient.path("docs");

  @TempDir private Path directory;
  private int written;

  private StandaloneConfig.Builder config(String data) {
    return StandaloneConfig.builder(directory.resolve(data))
        .port(0)
        .dataPartitions(1)
        .cleanup(new CleanupSettings(1 << 16, PAUSE, CompactionSettings.DEFAULTS, PAUSE));
  }

  private static RestClient client(Standalone server) {
    return new RestClient(
        URI.create("http://127.0.0.1:" + server.port()), Optional.empty(), PATIENCE, PATIENCE);
  }

  private static String run(int exitCode, String... arguments) {
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    assertThat(Vecraft.commandLine().setOut(out).setErr(out).execute(arguments))
        .as(text::toString)
        .isEqualTo(exitCode);
    return text.toString();
  }

  private void write(RestClient api) {
    ObjectNode body = RestClient.object();
    ObjectNode record = body.putArray("vectors").addObject().put("id", "r" + written++);
    record.putArray("vector").add(1).add(2);
    record.putObject("metadata").put("text", "x".repeat(20_000));
    api.post(DOCS + "/vectors", body);
  }

  private static ObjectNode password() {
    return RestClient.object().put("password", "correct horse battery");
  }

  private static int count(RestClient api, String collection) {
    ObjectNode strong = RestClient.object().put("consistency_level", "strong");
    return api.post(RestClient.path(collection) + "/vectors/count", strong).path("count").asInt();
  }

  private static String metrics(RestClient api) throws IOException {
    try (InputStream text = URI.create(api.endpoint() + "/metrics").toURL().openStream()) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void cutTheJournal() {
    StandaloneConfig config =
        config("data")
            .journalKeepBytes(1)
            .checkpointInterval(PAUSE)
            .engineLimits(Map.of(EngineLimit.DEDUP_WINDOW_S, 1L))
            .build();
    try (Standalone server = Standalone.start(config);
        RestClient api = client(server)) {
      api.send(
          RestClient.Call.of("PUT", "/v1/identities/ana").body(password().put("kind", "user")));
      ObjectNode definition = RestClient.object().put("dimension", 2).put("shards", 1);
      api.send(RestClient.Call.of("PUT", DOCS).body(definition.put("time_travel_window_s", 1)));
      await()
          .atMost(PATIENCE)
          .until(() -> {
            write(api);
            return api.get("/v1/journal").findValues("first_offset").stream()
                .anyMatch(first -> first.asLong() > 1);
          });
      // Reads must not depend on the speed of the machine.
      api.send(
          RestClient.Call.of("PATCH", DOCS)
              .body(RestClient.object().put("time_travel_window_s", 3_600)));
    }
  }

  @Test
  void shardsCollectionsAndUsersComeBackFromAFullBackup() throws IOException {
    cutTheJournal();
    var archive = new ArchiveSettings(directory.resolve("archive").toString());
    String from = "--from=" + archive.place();
    String data = "--data=" + directory.resolve("restored");
    try (Standalone server =
            Standalone.start(config("data").archive(Optional.of(archive)).build());
        RestClient api = client(server)) {
      String endpoint = "--endpoint=" + api.endpoint();
      run(ExitCodes.OK, "snapshot", "create", "first", endpoint);
      // What the dashboard and the operator read.
      assertThat(metrics(api))
          .contains(
              "\nvecraft_archive_gap 0.0",
              "\nvecraft_archive_bytes_total ",
              "\nvecraft_archive_lag_seconds{",
              "\nvecraft_archive_cleaning_failures ");

      run(
          ExitCodes.OK,
          "collection",
          "restore",
          "docs",
          from,
          "--to=first",
          "--as=copy",
          data + "-copy",
          endpoint);
      assertThat(count(api, "copy")).isEqualTo(written);
      write(api);
    }
    MoreFiles.deleteRecursively(
        directory.resolve("data/nodes"), RecursiveDeleteOption.ALLOW_INSECURE);
    try (Standalone server =
            Standalone.start(config("data").archive(Optional.of(archive)).build());
        RestClient api = client(server)) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> count(api, "docs") == written);
    }
    run(ExitCodes.OK, "snapshot", "verify", from);
    run(ExitCodes.OK, "snapshot", "restore", from, data);
    assertThat(run(ExitCodes.FAILURE, "snapshot", "restore", from, data, "--dry-run"))
        .contains("already");
    try (Standalone server = Standalone.start(config("restored").build());
        RestClient api = client(server)) {
      write(api);
      assertThat(count(api, "docs")).isEqualTo(written);
      assertThat(api.post("/v1/sessions", password().put("name", "ana")).path("token").asText())
          .startsWith("vt_");
    }
  }
}
