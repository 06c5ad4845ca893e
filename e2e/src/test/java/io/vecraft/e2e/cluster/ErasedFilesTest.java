package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.MarkSearch;
import io.vecraft.e2e.http.Rest;
import io.vecraft.e2e.program.Program;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.CheckpointSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erased contents leave the journal and the encrypted archive of a database that is idle. */
@Tag("last_tier")
@Tag("etcd")
class ErasedFilesTest {

  private static final String DOCS = "/v1/collections/docs";
  private static final List<byte[]> ERASED =
      List.of(MarkSearch.of("qqerased"), MarkSearch.of(1234.5f, 678.25f));
  private static final List<byte[]> KEPT =
      List.of(MarkSearch.of("qqkept"), MarkSearch.of("bystander"));

  @TempDir Path directory;
  private Path data;
  private Path archive;
  private Path keys;

  @BeforeEach
  void createKey() {
    data = directory.resolve("data");
    archive = directory.resolve("archive");
    keys = directory.resolve("keys");
    run(0, "archive", "keygen", keys.toString());
  }

  private static String run(int code, String... arguments) {
    var command = new ArrayList<>(Program.command("256m"));
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.onExit().join().exitValue()).as("%s", out).isEqualTo(code);
      return out;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode send(Rest rest, String method, String path, String body)
      throws IOException {
    return rest.send(method, path, "", body.replace('\'', '"')).ok();
  }

  private static StandaloneConfig.Builder config(Path of) {
    return StandaloneConfig.builder(of)
        .port(0)
        .limits(
            Limits.defaults().with(Limit.TIMEOUT_DEFAULT_MS, 8_000).with(Limit.TIMEOUT_MS, 8_000))
        .checkpointInterval(Duration.ofMillis(200))
        .engineLimits(Map.of(EngineLimit.DEDUP_WINDOW_S, 1L));
  }

  private Standalone start(Optional<Path> keyFile) {
    var settings =
        new ArchiveSettings(archive.toString(), Duration.ofSeconds(1), Optional.empty())
            .with(new CheckpointSettings(2, 1))
            .withKeys(keyFile);
    return Standalone.start(config(data).archive(Optional.of(settings)).build());
  }

  private static String endpoint(Standalone server) {
    return "http://127.0.0.1:" + server.port();
  }

  private static Rest connect(Standalone server) {
    return new Rest(URI.create(endpoint(server)));
  }

  private static void fill(Rest rest) throws IOException {
    for (String collection : List.of(DOCS, "/v1/collections/idle")) {
      send(rest, "PUT", collection, "{'dimension':2,'metric':'l2','time_travel_window_s':1}");
    }
    String erased = "{'id':'a','vector':[1234.5,678.25],'metadata':{'t':'qqerased'}}";
    send(
        rest,
        "POST",
        DOCS + "/vectors",
        "{'vectors':[" + erased + ",{'id':'bystander','vector':[1,2],'metadata':{'t':'qqkept'}}]}");
    send(rest, "PATCH", DOCS + "/vectors/a", "{'metadata':{'n':1},'at':'qqerased'}");
    send(
        rest,
        "POST",
        "/v1/transactions",
        "{'operations':[{'collection':'docs','upsert':"
            + erased
            + "},{'collection':'idle','upsert':{'id':'x','vector':[1,1]}}]}");
    awaitCheckpoint(rest);
    send(rest, "POST", "/v1/snapshots", "{'name':'before'}");
  }

  private static void awaitCheckpoint(Rest rest) {
    await()
        .atMost(SmallCluster.PATIENCE)
        .until(() -> rest.get("/v1/archive").ok().findValuesAsText("collection").contains("docs"));
  }

  private String erase(Rest rest, String what) throws IOException {
    assertThat(MarkSearch.find(List.of(archive), KEPT)).isEmpty();
    assertThat(MarkSearch.findDecrypted(archive, keys, ERASED).toString())
        .contains("/log/", "/parts/");
    assertThat(MarkSearch.find(List.of(data), ERASED).toString()).contains("partition-");
    return send(rest, "POST", "/v1/erasures", "{'collection':'docs'," + what + "}")
        .path("id")
        .asText();
  }

  private static void awaitStatus(Rest rest, String id, String... parts) {
    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(
            () -> assertThat(rest.get("/v1/erasures/" + id).ok().toString()).contains(parts));
  }

  private String verifyArchive(int code, String id) {
    return run(code, "erasure", "verify", id, "--from=" + archive, "--archive-key-file=" + keys);
  }

  private void assertErased(Rest rest, String endpoint, String id) {
    awaitStatus(rest, id, "\"done\"");
    assertThat(MarkSearch.find(List.of(data, archive), ERASED)).isEmpty();
    assertThat(MarkSearch.findDecrypted(archive, keys, ERASED)).isEmpty();
    run(0, "erasure", "verify", id, "--endpoint=" + endpoint);
    verifyArchive(0, id);
  }

  private Path restore(String name) {
    Path restored = directory.resolve(name);
    run(
        0,
        "snapshot",
        "restore",
        "--from=" + archive,
        "--archive-key-file=" + keys,
        "--to=before",
        "--data=" + restored);
    return restored;
  }

  private static void assertRecords(Rest rest) throws IOException {
    assertThat(rest.get(DOCS + "/vectors/a").status()).isEqualTo(404);
    assertThat(rest.get(DOCS + "/vectors/bystander").ok().toString()).contains("qqkept");
  }

  private static void assertCleansItself(Path restored, String id) throws IOException {
    try (Standalone server = Standalone.start(config(restored).build());
        Rest rest = connect(server)) {
      assertRecords(rest);
      awaitStatus(rest, id, "\"done\"");
    }
    assertThat(MarkSearch.find(List.of(restored), ERASED)).isEmpty();
    try (Standalone server = Standalone.start(config(restored).build());
        Rest rest = connect(server)) {
      assertRecords(rest);
    }
  }

  @Test
  void aSingleServer() throws IOException {
    try (Standalone server = start(Optional.empty());
        Rest rest = connect(server)) {
      fill(rest);
      assertThat(MarkSearch.find(List.of(archive), KEPT)).isNotEmpty();
    }
    String id;
    try (Standalone server = start(Optional.of(keys));
        Rest rest = connect(server)) {
      run(0, "archive", "rekey", "--endpoint=" + endpoint(server));
      Path quarantined = Files.createDirectory(data.resolve("journal/partition-003.damaged"));
      Files.writeString(
          Files.createDirectories(data.resolve("past/killed")).resolve("shard"), "qqerased");
      Path log = MarkSearch.findDecrypted(archive, keys, ERASED).getLast();
      Files.writeString(log.resolveSibling("." + UUID.randomUUID()), "qqerased");
      id = erase(rest, "'ids':['a']");
      awaitStatus(rest, id, "\"blocked\"", quarantined.toString());
      assertThat(verifyArchive(1, id)).contains("has erased contents");
      assertCleansItself(restore("early"), id);
      Files.delete(quarantined);
      assertErased(rest, endpoint(server), id);
      awaitCheckpoint(rest);
      verifyArchive(0, id);
      rotate(endpoint(server));
    }
    try (Standalone server = start(Optional.empty());
        Rest rest = connect(server)) {
      assertThat(rest.get("/v1/archive").ok().path("problem").asText())
          .contains("--archive-key-file");
      assertRecords(rest);
    }
    assertThat(MarkSearch.find(List.of(archive), KEPT)).isEmpty();
    assertCleansItself(restore("late"), id);
  }

  private void rotate(String endpoint) throws IOException {
    run(0, "archive", "keygen", keys.toString());
    run(0, "archive", "rekey", "--endpoint=" + endpoint);
    Files.writeString(keys, Files.readAllLines(keys).getFirst());
    run(0, "snapshot", "verify", "--from=" + archive, "--archive-key-file=" + keys);
  }

  @Test
  void aClusterWaitsForAnAbsentJournalNode() throws IOException {
    new ClusterSetup()
        .journals(3)
        .electionTimeoutMs(3_000)
        .environment(
            List.of(
                "VECRAFT_ARCHIVE=" + archive,
                "VECRAFT_ARCHIVE_KEY_FILE=" + keys,
                "VECRAFT_ARCHIVE_INTERVAL_S=1",
                "VECRAFT_ARCHIVE_CHECKPOINT_RECORDS=1",
                "VECRAFT_CHECKPOINT_INTERVAL_MS=500",
                "VECRAFT_RETENTION_INTERVAL_MS=500",
                "VECRAFT_DEDUP_WINDOW_S=1"))
        .run(
            data,
            cluster -> {
              try (Rest rest = ClusterCalls.connect(cluster)) {
                fill(rest);
                assertThat(MarkSearch.find(List.of(data), ERASED).toString()).contains("/raft/");
                String absent = SmallCluster.processes(cluster, "journal").getLast().name();
                cluster.stop(absent, SmallCluster.PATIENCE);
                // Shards of a cluster keep single records for minutes.
                String id = erase(rest, "'scope':'collection'");
                awaitStatus(rest, id, "\"blocked\"", absent);
                cluster.start(absent);
                assertErased(rest, cluster.endpoints().getFirst(), id);
                rotate(cluster.endpoints().getFirst());
                assertThat(rest.get("/v1/collections/idle/vectors/x").status()).isEqualTo(200);
              }
            });
  }
}
