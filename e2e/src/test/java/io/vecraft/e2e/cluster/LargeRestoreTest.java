package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.CheckpointSettings;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import io.vecraft.program.local.LocalProcess;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A history of three times the journal's limit is restored, and lost and restored again. */
@Tag("last_tier")
@Tag("etcd")
class LargeRestoreTest {
  private static final long LIMIT = 24 << 20;
  private static final int TEXT_BYTES = 24_000;
  private static final int SHARDS = 4;
  private static final String TRANSACTION =
      """
      {"operations": [{"collection": "small", "upsert": {"id": "%1$s", "vector": [1, 2], "if_absent": true}},
                      {"collection": "docs", "upsert": {"id": "%1$s", "vector": [1, 2], "if_absent": true}}]}
      """;

  @TempDir Path directory;
  private final Map<String, String> checksums = new TreeMap<>();
  private long moment;
  private String lastRequest = "";
  private JsonNode lastAnswer = Rest.object();

  @Test
  void theSameLimitTakesItBack() throws IOException {
    Path archive = directory.resolve("archive");
    String source = writeHistory(archive);
    List<String> environment =
        List.of(
            "VECRAFT_RESTORE_FROM=" + archive,
            "VECRAFT_RESTORE_IF_ARCHIVED=true",
            "VECRAFT_ARCHIVE=" + archive,
            "VECRAFT_ARCHIVE_INTERVAL_S=1",
            "VECRAFT_JOURNAL_BYTES_MAX=" + LIMIT);
    new ClusterSetup()
        .journals(3)
        .storages(2)
        .environment(environment)
        .run(
            directory.resolve("second"),
            cluster -> {
              try (Rest rest = ClusterCalls.connect(cluster)) {
                check(rest);
                assertEachShardWasFetchedOnce(cluster);
                JsonNode origin = rest.get("/v1/cluster").ok().path("origin");
                assertThat(origin.has("retries_from")).as("%s", origin).isTrue();
                cluster.signal(
                    SmallCluster.processes(cluster, "journal").getFirst().name(), Signal.KILL);
                finish(rest, "second");
                await()
                    .atMost(SmallCluster.PATIENCE)
                    .until(() -> !rest.get("/v1/cluster").ok().path("origin").has("needs_source"));
              }
            });
    MoreFiles.deleteRecursively(
        archive.resolve("c/" + source), RecursiveDeleteOption.ALLOW_INSECURE);
    // Without an archive of its own, this one reads the source alone.
    new ClusterSetup()
        .environment(
            List.of("VECRAFT_RESTORE_FROM=" + archive, "VECRAFT_JOURNAL_BYTES_MAX=" + LIMIT))
        .run(
            directory.resolve("third"),
            cluster -> {
              try (Rest rest = ClusterCalls.connect(cluster)) {
                check(rest);
              }
            });
  }

  /** Returns the id of the database. Only docs is large enough for checkpoints. */
  private String writeHistory(Path archive) throws IOException {
    var settings =
        new ArchiveSettings(archive.toString(), Duration.ofSeconds(1), Optional.empty())
            .with(new CheckpointSettings(2, 50));
    StandaloneConfig config =
        StandaloneConfig.builder(directory.resolve("first"))
            .port(0)
            .checkpointInterval(Duration.ofSeconds(1))
            .archive(Optional.of(settings))
            .build();
    try (Standalone server = Standalone.start(config);
        var rest = new Rest(URI.create("http://127.0.0.1:" + server.port()))) {
      ClusterCalls.send(rest, "PUT", "/v1/collections/small", "{\"dimension\":2}");
      ClusterCalls.send(
          rest, "PUT", "/v1/collections/docs", "{\"dimension\":2,\"shards\":" + SHARDS + "}");
      var random = new Random(1);
      for (int batch = 0; batch * 50L * TEXT_BYTES < 3 * LIMIT; batch++) {
        if (batch % 4 == 0) {
          ClusterCalls.send(rest, "POST", "/v1/transactions", TRANSACTION.formatted("t" + batch));
        }
        ClusterCalls.send(rest, "POST", "/v1/collections/docs/vectors", batch(random));
      }
      await()
          .atMost(SmallCluster.PATIENCE)
          .until(() ->
              rest.get("/v1/archive").ok().path("checkpoints").findValues("shard").stream()
                      .distinct()
                      .count()
                  == SHARDS);
      finish(rest, "first");
      return rest.get("/v1/cluster").ok().path("cluster_id").asText();
    }
  }

  private static String batch(Random random) {
    ObjectNode body = Rest.object();
    var vectors = body.putArray("vectors");
    int first = 50 * random.nextInt(10);
    for (int id = first; id < first + 50; id++) {
      byte[] text = new byte[TEXT_BYTES * 3 / 4];
      random.nextBytes(text);
      ObjectNode record = vectors.addObject().put("id", "r" + id);
      record.putArray("vector").add(1).add(random.nextInt(99));
      record.putObject("metadata").put("text", Base64.getEncoder().encodeToString(text));
    }
    return body.toString();
  }

  /** Makes a last write, notes the checksums, and waits until the archive has them. */
  private void finish(Rest rest, String name) throws IOException {
    ClusterCalls.send(
        rest,
        "POST",
        "/v1/collections/docs/vectors",
        "{\"vectors\":[{\"id\":\"r0\",\"vector\":[3,4]}]}");
    lastRequest = name;
    lastAnswer = repeatLast(rest);
    moment = lastAnswer.path("hlc").asLong();
    for (String collection : List.of("docs", "small")) {
      checksums.put(collection, ArchivedCluster.checksums(rest, collection, moment));
    }
    ClusterCalls.send(rest, "POST", "/v1/snapshots", "{\"name\":\"" + name + "\"}");
  }

  private JsonNode repeatLast(Rest rest) {
    return await()
        .atMost(SmallCluster.PATIENCE)
        .until(
            () ->
                rest.send(
                    "POST", "/v1/transactions", lastRequest, TRANSACTION.formatted(lastRequest)),
            reply -> reply.status() < 429)
        .ok();
  }

  private void check(Rest rest) {
    ArchivedCluster.compare(rest, checksums, moment);
    assertThat(repeatLast(rest).path("hlc")).isEqualTo(lastAnswer.path("hlc"));
  }

  private static void assertEachShardWasFetchedOnce(LocalCluster cluster) throws IOException {
    var downloads = new ArrayList<Long>();
    for (LocalProcess storage : SmallCluster.processes(cluster, "storage")) {
      downloads.add(
          Files.readAllLines(storage.log()).stream()
              .filter(line -> line.contains("downloading the checkpoint"))
              .count());
    }
    assertThat(downloads).allMatch(count -> count > 0);
    assertThat(downloads.stream().mapToLong(count -> count).sum()).isEqualTo(SHARDS);
  }
}
