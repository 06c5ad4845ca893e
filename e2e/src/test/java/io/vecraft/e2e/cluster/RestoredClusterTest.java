package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server of one process becomes a cluster, by its archive; its clients continue. */
@Tag("last_tier")
@Tag("etcd")
class RestoredClusterTest {
  private static final String COLLECTION = "/v1/collections/a";
  private static final int RECORDS = 500;

  @TempDir Path directory;

  /** What a client of the server knows. */
  private record Known(long moment, String checksums, String outcome) {}

  @Test
  void aClusterBeginsWithTheDataOfAnArchive() throws IOException {
    Path archive = directory.resolve("archive");
    Known known = write(archive);
    RestoredCluster.run(directory.resolve("cluster"), archive, rest -> continues(rest, known));
  }

  private Known write(Path archive) throws IOException {
    StandaloneConfig config =
        StandaloneConfig.builder(directory.resolve("server"))
            .port(0)
            .archive(
                Optional.of(
                    new ArchiveSettings(
                        archive.toString(), Duration.ofSeconds(1), Optional.empty())))
            .build();
    try (Standalone server = Standalone.start(config);
        var rest = new Rest(URI.create("http://127.0.0.1:" + server.port()))) {
      rest.send("PUT", COLLECTION, "", "{\"dimension\":2,\"shards\":3}").ok();
      for (int i = 0; i < RECORDS; i++) {
        rest.send("POST", COLLECTION + "/vectors", "w" + i, record(i)).ok();
      }
      JsonNode last = rest.send("POST", COLLECTION + "/vectors", "last", record(RECORDS)).ok();
      long moment = last.path("hlc").asLong();
      return new Known(
          moment, ArchivedCluster.checksums(rest, "a", moment), last.path("hlc").asText());
    }
  }

  private static String record(int n) {
    return "{\"vectors\":[{\"id\":\"r%d\",\"vector\":[%d,1]}]}".formatted(n, n);
  }

  private static void continues(Rest rest, Known known) throws IOException {
    ArchivedCluster.compare(rest, Map.of("a", known.checksums()), known.moment());
    JsonNode repeated = rest.send("POST", COLLECTION + "/vectors", "last", record(RECORDS)).ok();
    assertThat(repeated.path("hlc").asText()).isEqualTo(known.outcome());
    JsonNode next = rest.send("POST", COLLECTION + "/vectors", "next", record(RECORDS + 1)).ok();
    assertThat(next.path("hlc").asLong()).isGreaterThan(known.moment());
    JsonNode count =
        rest.send("POST", COLLECTION + "/vectors/count", "", "{\"consistency_level\":\"strong\"}")
            .ok();
    assertThat(count.path("count").asInt()).isEqualTo(RECORDS + 2);
    hasSnapshots(rest, next.path("hlc").asLong());
  }

  /** A gateway passes them on to the journal node that leads SYSTEM. */
  private static void hasSnapshots(Rest rest, long written) throws IOException {
    JsonNode made = rest.send("POST", "/v1/snapshots", "s", "{\"name\":\"restored\"}").ok();
    assertThat(made.path("hlc").asLong()).isGreaterThan(written);
    assertThat(rest.get("/v1/snapshots").ok().path("snapshots")).containsExactly(made);
    JsonNode archive = rest.get("/v1/archive").ok();
    assertThat(archive.path("newest").path("hlc").asLong())
        .isGreaterThanOrEqualTo(made.path("hlc").asLong());
    assertThat(archive.path("partitions").findValuesAsText("id"))
        .isEqualTo(rest.get("/v1/journal").ok().path("partitions").findValuesAsText("id"));
    assertThat(rest.send("DELETE", "/v1/snapshots/restored", "d", "").ok().path("outcome").asText())
        .isEqualTo("deleted");
    assertThat(rest.get("/v1/snapshots/restored").status()).isEqualTo(404);
  }
}
