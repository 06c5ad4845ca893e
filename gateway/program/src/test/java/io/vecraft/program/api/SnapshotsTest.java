package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.ANY;
import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.Snapshot;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.ArchiveServiceGrpc;
import io.vecraft.proto.api.CreateSnapshotRequest;
import io.vecraft.proto.api.DeleteSnapshotRequest;
import io.vecraft.proto.api.GetArchiveRequest;
import io.vecraft.proto.api.GetSnapshotRequest;
import io.vecraft.proto.api.ListSnapshotsRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots through a running server. */
@Tag("ci_tier")
class SnapshotsTest {
  private static final String SNAPSHOTS = "/v1/snapshots";
  private static final String VECTORS = "/v1/collections/a/vectors";

  @TempDir private Path directory;

  private Standalone start(Optional<ArchiveSettings> archive) {
    return Standalone.start(
        StandaloneConfig.builder(directory.resolve("data")).port(0).archive(archive).build());
  }

  /** Uploads are rare: what a snapshot waits for comes at once. */
  private ArchiveSettings archive() {
    return new ArchiveSettings(
        directory.resolve("archive").toString(), Duration.ofMinutes(5), Optional.empty());
  }

  private static JsonNode ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isIn(200, 201);
    return json(response);
  }

  private static void refuses(RawHttp.Response answer, int status, String code, String text) {
    check(answer, status, code, ANY);
    assertThat(answer.text()).contains(text);
  }

  private static String record(String id) {
    return "{\"vectors\":[{\"id\":\"%s\",\"vector\":[1,2]}]}".formatted(id);
  }

  @Test
  void aSnapshotHasWhatWasWrittenBeforeIt() {
    try (Standalone server = start(Optional.of(archive()))) {
      var http = new RawHttp(server.port());
      ok(http.send("PUT", "/v1/collections/a", "{\"dimension\":2}"));
      String before = ok(http.send("POST", VECTORS, record("before"))).path("hlc").asText();
      JsonNode created = ok(http.send("POST", SNAPSHOTS, "{\"name\":\"migration\"}"));
      String after = ok(http.send("POST", VECTORS, record("after"))).path("hlc").asText();

      assertThat(created.path("name").asText()).isEqualTo("migration");
      assertThat(created.path("hlc").asLong())
          .isBetween(Long.parseLong(before), Long.parseLong(after));
      assertThat(created.has("expires")).isFalse();
      assertThat(ok(http.send("GET", SNAPSHOTS + "/migration", ""))).isEqualTo(created);

      JsonNode archive = ok(http.send("GET", "/v1/archive", ""));
      assertThat(archive.path("configured").asBoolean()).isTrue();
      assertThat(archive.path("oldest").path("hlc").asLong())
          .as("%s", archive)
          .isBetween(1L, Long.parseLong(before));
      assertThat(archive.path("newest").path("hlc").asLong())
          .isGreaterThanOrEqualTo(created.path("hlc").asLong());
      assertThat(archive.path("partitions")).isNotEmpty();
      assertThat(archive.has("problem")).as("%s", archive).isFalse();

      JsonNode old =
          ok(http.send("POST", SNAPSHOTS, "{\"at\":\"%s\",\"keep_s\":3600}".formatted(before)));
      assertThat(old.path("hlc").asText()).isEqualTo(before);
      assertThat(Instant.parse(old.path("expires").asText())).isAfter(Instant.now());
      assertThat(ok(http.send("GET", SNAPSHOTS, "")).path("snapshots")).contains(created, old);
      ok(http.send("DELETE", SNAPSHOTS + "/" + old.path("name").asText(), ""));
      assertThat(ok(http.send("GET", SNAPSHOTS, "")).path("snapshots")).containsExactly(created);
    }
    StandaloneConfig past =
        StandaloneConfig.builder(directory.resolve("past"))
            .port(0)
            .past(Optional.of(new Past(archive(), "migration", Optional.empty())))
            .build();
    try (Standalone server = Standalone.start(past)) {
      var http = new RawHttp(server.port());
      ok(http.send("GET", VECTORS + "/before", ""));
      assertThat(http.send("GET", VECTORS + "/after", "").status()).isEqualTo(404);
      refuses(http.send("GET", SNAPSHOTS, ""), 409, "conflict", "past moment");
    }
  }

  @Test
  void grpcClientsHaveTheSameCalls() {
    try (Standalone server = start(Optional.of(archive()))) {
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
      try {
        var archive = ArchiveServiceGrpc.newBlockingStub(channel);
        var created =
            archive.createSnapshot(
                CreateSnapshotRequest.newBuilder().setName("n").setKeepS(3_600).build());
        assertThat(created.getExpiresMs()).isGreaterThan(System.currentTimeMillis());
        assertThat(archive.getSnapshot(GetSnapshotRequest.newBuilder().setName("n").build()))
            .isEqualTo(created);
        assertThat(
                archive.listSnapshots(ListSnapshotsRequest.getDefaultInstance()).getSnapshotsList())
            .containsExactly(created);
        assertThat(archive.getArchive(GetArchiveRequest.getDefaultInstance()))
            .satisfies(a -> assertThat(a.getConfigured()).isTrue())
            .satisfies(a -> assertThat(a.getNewestHlc()).isGreaterThanOrEqualTo(created.getHlc()))
            .satisfies(a -> assertThat(a.getPartitionLagMsMap()).isNotEmpty());
        assertThatThrownBy(() ->
                archive.createSnapshot(CreateSnapshotRequest.newBuilder().setKeepS(-1).build()))
            .hasMessageContaining("keep_s");
        var deleted =
            archive.deleteSnapshot(DeleteSnapshotRequest.newBuilder().setName("n").build());
        assertThat(deleted.getRequestId()).isNotEmpty();
        assertThat(
                archive.listSnapshots(ListSnapshotsRequest.getDefaultInstance()).getSnapshotsList())
            .isEmpty();
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void aRepeatedRequestHasTheFirstOutcome() {
    try (Standalone server = start(Optional.of(archive()))) {
      var http = new RawHttp(server.port());
      for (String body : new String[] {"{\"name\":\"n\"}", "{}"}) {
        String id = "X-Request-Id: " + body.length();
        JsonNode first = ok(http.send("POST", SNAPSHOTS, body, id));
        assertThat(ok(http.send("POST", SNAPSHOTS, body, id))).isEqualTo(first);
      }
      refuses(http.send("POST", SNAPSHOTS, "{\"name\":\"n\"}"), 409, "conflict", "snapshot n");
      assertThat(ok(http.send("GET", SNAPSHOTS, "")).path("snapshots")).hasSize(2);
    }
  }

  @Test
  void theJavaClientHasThem() {
    try (Standalone server = start(Optional.of(archive()));
        VecraftClient client = VecraftClient.connect("localhost:" + server.port())) {
      Snapshot kept = client.createSnapshot("kept");
      Snapshot expiring = client.createSnapshot("expiring", Duration.ofDays(1));
      assertThat(kept.expires()).isEmpty();
      assertThat(expiring.expires().orElseThrow()).isAfter(expiring.time());
      assertThat(client.snapshots()).containsExactly(expiring, kept);
      client.deleteSnapshot("kept");
      assertThat(client.snapshots()).containsExactly(expiring);
      assertThat(client.archive()).containsEntry("configured", true);
    }
  }

  @Test
  void badRequestsAreRefused() {
    try (Standalone server = start(Optional.of(archive()))) {
      var http = new RawHttp(server.port());
      for (String name : new String[] {"", "latest", "2026", "a b", "a/../b", "x".repeat(64)}) {
        var refused = http.send("POST", SNAPSHOTS, "{\"name\":\"%s\"}".formatted(name));
        refuses(refused, 400, "invalid_argument", "name");
      }
      refuses(http.send("GET", SNAPSHOTS + "/latest", ""), 400, "invalid_argument", "latest");
      refuses(http.send("GET", SNAPSHOTS + "/unknown", ""), 404, "not_found", "unknown");
      refuses(http.send("DELETE", SNAPSHOTS + "/unknown", ""), 404, "not_found", "unknown");
      refuses(http.send("POST", SNAPSHOTS, "{\"keep_s\":0}"), 400, "invalid_argument", "keep_s");
      refuses(http.send("POST", SNAPSHOTS, "{\"at\":\"soon\"}"), 400, "invalid_argument", "at");
      refuses(
          http.send("POST", SNAPSHOTS, "{\"at\":\"2200-01-01T00:00:00Z\"}"),
          400,
          "stamp_in_future",
          "future");
    }
  }

  @Test
  void aServerWithoutArchiveSaysSo() {
    try (Standalone server = start(Optional.empty())) {
      var http = new RawHttp(server.port());
      JsonNode archive = ok(http.send("GET", "/v1/archive", ""));
      assertThat(archive.path("configured").asBoolean(true)).isFalse();
      refuses(http.send("GET", SNAPSHOTS, ""), 409, "conflict", "--archive");
      refuses(http.send("POST", SNAPSHOTS, "{}"), 409, "conflict", "--archive");
    }
  }

  @Test
  void anArchiveThatCannotBeWrittenIsReported() throws IOException {
    Files.writeString(directory.resolve("archive"), "a file where the archive should be");
    try (Standalone server = start(Optional.of(archive()))) {
      var http = new RawHttp(server.port());
      refuses(
          http.send("POST", SNAPSHOTS, "{}", "X-Timeout-Ms: 3000"), 503, "unavailable", "archive");
      assertThat(ok(http.send("GET", "/v1/archive", "")).path("problem").asText()).isNotEmpty();
    }
  }
}
