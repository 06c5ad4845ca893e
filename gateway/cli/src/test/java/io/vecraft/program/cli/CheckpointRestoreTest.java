package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.CloseStack;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.CheckpointStore;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.CheckpointSettings;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.StorageNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores begin with archived checkpoints, and have the same records without them. */
@Tag("ci_tier")
class CheckpointRestoreTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String DOCS = "/v1/collections/docs";
  private static final int RECORDS = 200;

  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final CloseStack live = new CloseStack();
  private ArchiveSettings archive;
  private RestClient api;
  private int restores;

  @BeforeEach
  void start() {
    archive =
        new ArchiveSettings(
                directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty())
            .with(new CheckpointSettings(2, RECORDS));
    api =
        live.add(
            client(
                live.add(
                    Standalone.start(
                        config("data")
                            .replicas(2)
                            .checkpointInterval(Duration.ofMillis(100))
                            .archive(Optional.of(archive))
                            .build()))));
    api.send(
        RestClient.Call.of("PUT", DOCS)
            .body(RestClient.object().put("dimension", 2).put("time_travel_window_s", 1)));
  }

  @AfterEach
  void stop() {
    live.close();
  }

  private StandaloneConfig.Builder config(String data) {
    return StandaloneConfig.builder(directory.resolve(data)).port(0);
  }

  private static RestClient client(Standalone server) {
    return new RestClient(
        URI.create("http://127.0.0.1:" + server.port()), Optional.empty(), PATIENCE, PATIENCE);
  }

  private String write(int from, int to) {
    ObjectNode body = RestClient.object();
    ArrayNode vectors = body.putArray("vectors");
    IntStream.range(from, to)
        .forEach(i -> vectors.addObject().put("id", "r" + i).putArray("vector").add(i).add(1));
    return api.post(DOCS + "/vectors", body).path("hlc").asText();
  }

  private JsonNode awaitCheckpoint() {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> api.get("/v1/archive").at("/checkpoints/0"),
            newest -> newest.path("indexed_vectors").asInt() > RECORDS * 3 / 4);
  }

  private static String checksum(RestClient of) {
    String now =
        of.post(DOCS + "/vectors/count", RestClient.object().put("consistency_level", "strong"))
            .findValue("as_of")
            .asText();
    return of.get(DOCS + "/checksums?as_of=" + now).findValue("checksum").asText();
  }

  private String snapshot(String command, String data, String option) {
    out.getBuffer().setLength(0);
    var writer = new PrintWriter(out, true);
    int code =
        Vecraft.commandLine()
            .setOut(writer)
            .setErr(writer)
            .execute(
                "snapshot",
                command,
                "--from=" + archive.place(),
                "--data=" + directory.resolve(data),
                option);
    assertThat(code).as("%s", out).isZero();
    return out.toString();
  }

  private void assertRestores(String option, int checkpoints, String checksum) {
    String data = "restored-" + restores++;
    String printed = snapshot("restore", data, option);
    assertServes(config(data), checkpoints, checksum);
    assertThat(printed).contains("Indexes: %d of 1 shards".formatted(checkpoints));
  }

  private static void assertServes(
      StandaloneConfig.Builder config, int checkpoints, String checksum) {
    try (Standalone server = Standalone.start(config.build());
        RestClient restored = client(server)) {
      assertThat(checksum(restored)).isEqualTo(checksum);
      StorageNode node = server.nodes().getFirst();
      assertThat(node.lastCheckpoint(node.readers().getFirst().shard()).stream())
          .hasSize(checkpoints);
    }
  }

  @Test
  void aCheckpointSavesTimeAndItsDamageLosesNothing() throws IOException {
    String early = write(0, 10);
    String before = checksum(api);
    String imported = write(10, RECORDS);
    String whole = checksum(api);
    JsonNode listed = awaitCheckpoint();
    assertThat(listed.path("collection").asText()).isEqualTo("docs");
    assertThat(listed.path("bytes").asLong()).isPositive();
    api.send(RestClient.Call.of("DELETE", DOCS + "/vectors/r0"));
    String after = checksum(api);
    live.close();

    assertRestores("--to=latest", 1, after);
    assertRestores("--to=" + imported, 1, whole);
    assertRestores("--to=" + early, 0, before);
    assertRestores("--rebuild-indexes", 0, after);
    assertServes(
        config("past").past(Optional.of(new Past(archive, "latest", Optional.empty()))), 1, after);
    assertThat(snapshot("verify", "scratch", "--restore"))
        .contains("all intact", "the same checksums");

    try (Stream<Path> files = Files.walk(Path.of(archive.place()))) {
      for (Path part : files.filter(file -> file.getParent().endsWith("parts")).toList()) {
        Files.writeString(part, "damaged");
      }
    }
    assertRestores("--to=latest", 0, after);
    assertThat(snapshot("verify", "scratch", "--restore"))
        .contains("warning: the object", "makes a restore slower");
  }

  @Test
  void aDeleteThatWasCondensedAwayRevivesNoRecord() throws IOException {
    write(0, RECORDS);
    awaitCheckpoint();
    live.close();
    String after;
    try (Standalone server =
            Standalone.start(
                config("data")
                    .archive(Optional.of(archive.with(CheckpointSettings.NONE)))
                    .build());
        RestClient client = client(server)) {
      api = client;
      api.send(RestClient.Call.of("DELETE", DOCS + "/vectors/r0"));
      await()
          .atMost(PATIENCE)
          .until(() -> {
            write(1, 2);
            return objects("/log/").size() > 25;
          });
      after = checksum(api);
    }
    Map<Path, byte[]> saved = objects("/checkpoints/");
    ClusterArchive cluster = archive.open().clusters().getFirst();
    var rules = new ArchiveRetention.Rules(Duration.ofMillis(1), Duration.ofMillis(1));
    try (var retention = new ArchiveRetention(() -> cluster, rules, () -> true, Instant::now)) {
      retention.run();
    }
    assertThat(new CheckpointStore(() -> cluster).summaries()).isEmpty();
    // An earlier release condenses the log and leaves the checkpoints.
    for (Map.Entry<Path, byte[]> object : saved.entrySet()) {
      Files.write(object.getKey(), object.getValue());
    }
    assertRestores("--to=latest", 0, after);
  }

  private Map<Path, byte[]> objects(String folder) throws IOException {
    var found = new HashMap<Path, byte[]>();
    try (Stream<Path> files = Files.walk(Path.of(archive.place()))) {
      for (Path file :
          files.filter(f -> f.toString().contains(folder) && Files.isRegularFile(f)).toList()) {
        found.put(file, Files.readAllBytes(file));
      }
    } catch (UncheckedIOException | NoSuchFileException e) {
      // The archiver has renamed a file.
      return objects(folder);
    }
    return found;
  }
}
