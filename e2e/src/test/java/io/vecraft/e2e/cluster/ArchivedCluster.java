package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/** Compares a cluster with what its archive has of it. */
final class ArchivedCluster {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Rest cluster;
  private final ArchiveSettings archive;
  private final Path scratch;

  /**
   * @param scratch a directory that does not exist
   */
  ArchivedCluster(Rest cluster, Path archive, Path scratch) {
    this.cluster = cluster;
    this.archive = new ArchiveSettings(archive.toString(), Duration.ofSeconds(1), Optional.empty());
    this.scratch = scratch;
  }

  /**
   * A moment of the cluster.
   *
   * @param checksums by collection
   */
  record Moment(long stamp, Map<String, String> checksums) {}

  /**
   * Opens the present moment of the cluster from the archive, and restores it to one node.
   *
   * @return the moment
   */
  Moment check(List<String> collections) throws IOException {
    String strong = "{\"consistency_level\":\"strong\"}";
    long moment =
        cluster
            .send(
                "POST", "/v1/collections/" + collections.getFirst() + "/vectors/count", "", strong)
            .asOf();
    var expected = new TreeMap<String, String>();
    for (String collection : collections) {
      expected.put(collection, checksums(cluster, collection, moment));
    }
    var past = new Past(archive, Long.toString(moment), Optional.empty());
    DatabaseRestore restore =
        Awaitility.await()
            .atMost(PATIENCE)
            .ignoreExceptionsMatching(VecraftException.class::isInstance)
            .until(() -> DatabaseRestore.of(past), found -> true);
    StandaloneConfig.Builder reading =
        StandaloneConfig.builder(scratch.resolve("past")).port(0).past(Optional.of(past));
    compare(reading.build(), expected, moment);
    restore.write(scratch.resolve("restored"), count -> {});
    compare(
        StandaloneConfig.builder(scratch.resolve("restored")).port(0).build(), expected, moment);
    return new Moment(moment, expected);
  }

  private static void compare(StandaloneConfig config, Map<String, String> expected, long moment)
      throws IOException {
    try (Standalone server = Standalone.start(config);
        Rest rest = new Rest(URI.create("http://127.0.0.1:" + server.port()))) {
      compare(rest, expected, moment);
    }
  }

  /** Waits until a database has these checksums, by collection. */
  static void compare(Rest rest, Map<String, String> expected, long moment) {
    expected.forEach((collection, sums) ->
        Awaitility.await()
            .atMost(PATIENCE)
            .untilAsserted(() ->
                assertThat(checksums(rest, collection, moment)).as(collection).isEqualTo(sums)));
  }

  /** The checksum of each shard, by number. */
  static String checksums(Rest rest, String collection, long moment) throws IOException {
    JsonNode answer =
        rest.get("/v1/collections/%s/checksums?as_of=%d".formatted(collection, moment)).ok();
    var sums = new TreeMap<Integer, String>();
    for (JsonNode shard : answer.path("shards")) {
      String sum =
          shard
              .path("replicas")
              .valueStream()
              .filter(replica -> replica.has("checksum"))
              .findFirst()
              .orElseThrow(() -> new AssertionError("no replica has a checksum: " + shard))
              .path("checksum")
              .asText();
      sums.put(shard.path("shard").asInt(), sum);
    }
    return sums.toString();
  }
}
