package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.partition;
import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster loses objects of its archive that its journal no longer has. It heals the archive from
 * its storage nodes, a moved shard included, and a new cluster continues with that data.
 */
@Tag("last_tier")
@Tag("etcd")
class HealedArchiveTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String DOCS = "/v1/collections/docs";
  private static final int RECORDS = 10;
  private static final int REQUESTS_MAX = 500;

  @TempDir Path directory;

  /** What a client of the first cluster knows. */
  private record Known(long early, long moment, String checksums) {}

  @Test
  void aClusterIsRestoredFromAFullBackup() throws IOException {
    Path archive = directory.resolve("archive");
    Known known = heal(archive);
    RestoredCluster.run(
        directory.resolve("restored"),
        archive,
        rest -> {
          ArchivedCluster.compare(rest, Map.of("docs", known.checksums()), known.moment());
          Rest.Reply past =
              rest.send(
                  "POST",
                  DOCS + "/vectors/count",
                  "",
                  "{\"as_of\":\"%d\"}".formatted(known.early()));
          assertThat(past.toString()).contains("snapshot_expired", "full backup");
          write(rest, "restored");
        });
  }

  private Known heal(Path archive) throws IOException {
    var setup = new ClusterSetup().journals(3).storages(2).dataPartitions(2);
    var known = new AtomicReference<Known>();
    setup
        .preparation(cluster -> configure(cluster, archive))
        .run(
            directory.resolve("first"),
            cluster -> {
              try (var rest = ClusterCalls.connect(cluster)) {
                known.set(heal(rest, archive));
              }
              cluster.down();
            });
    return known.get();
  }

  private static Known heal(Rest rest, Path archive) throws IOException {
    send(rest, "PUT", DOCS, "{\"dimension\":2,\"shards\":2,\"time_travel_window_s\":1}");
    long early = write(rest, "early");
    int from = shard(rest).path("partition").asInt();
    int to = from == 3 ? 4 : 3;
    send(rest, "PUT", DOCS + "/shards/0", "{\"partition\":%d}".formatted(to));
    await()
        .atMost(PATIENCE)
        .until(
            () -> shard(rest),
            shard -> shard.path("partition").asInt() == to && !shard.has("moving_to"));
    send(rest, "POST", "/v1/snapshots", "{\"name\":\"before\"}");
    List<Path> kept = objects(archive, to);
    // The records of the first lost object are cut once more than those before it are.
    long lost = partition(rest, to).path("last_offset").asLong() + 1;
    for (int request = 0; partition(rest, to).path("first_offset").asLong() <= lost; request++) {
      assertThat(request).as("writes before the journal is cut").isLessThan(REQUESTS_MAX);
      write(rest, "w" + request % 3);
    }
    for (Path object : objects(archive, to)) {
      if (!kept.contains(object)) {
        Files.delete(object);
      }
    }
    write(rest, "late");
    send(rest, "POST", "/v1/snapshots", "{\"name\":\"healed\"}");
    assertThat(rest.get("/v1/snapshots").ok().findValues("problem")).isEmpty();
    JsonNode described = rest.get("/v1/archive").ok();
    assertThat(described.has("problem")).as("%s", described).isFalse();
    assertThat(described.path("oldest").path("hlc").asLong())
        .as("after the gap")
        .isGreaterThan(early);

    long moment = write(rest, "last");
    String checksums =
        await()
            .atMost(PATIENCE)
            .until(() -> ArchivedCluster.checksums(rest, "docs", moment), _ -> true);
    send(rest, "POST", "/v1/snapshots", "{\"name\":\"last\"}");
    return new Known(early, moment, checksums);
  }

  private static void configure(LocalCluster cluster, Path archive) throws IOException {
    for (LocalProcess process : cluster.processes()) {
      String options =
          switch (process.role()) {
            case "journal" ->
                "--archive-interval-s 1 --journal-segment-bytes 1048576 --journal-keep-bytes 1048576 --dedup-window-s 1";
            case "storage" -> "--checkpoint-interval-ms 500 --dedup-window-s 1";
            case "control" -> "--retention-interval-ms 500";
            default -> "";
          };
      cluster.addOptions(process.name(), Splitter.on(' ').omitEmptyStrings().splitToList(options));
      if (process.role().equals("journal")) {
        cluster.addOptions(process.name(), List.of("--archive", archive.toString()));
      }
    }
  }

  private static List<Path> objects(Path archive, int partition) throws IOException {
    try (Stream<Path> files = Files.walk(archive)) {
      return files
          .filter(file -> file.resolveSibling("").endsWith("log/%03d".formatted(partition)))
          .filter(file -> Character.isDigit(String.valueOf(file.getFileName()).charAt(0)))
          .toList();
    }
  }

  private static JsonNode shard(Rest rest) throws IOException {
    return rest.get(DOCS).ok().findParents("partition").getFirst();
  }

  /** Writes records of both shards; returns their version. */
  private static long write(Rest rest, String prefix) {
    String records =
        IntStream.range(0, RECORDS)
            .mapToObj(n ->
                "{\"id\":\"%s-%d\",\"vector\":[%d,1],\"metadata\":{\"t\":\"%s\"}}"
                    .formatted(prefix, n, n, "x".repeat(30_000)))
            .collect(Collectors.joining(","));
    return send(rest, "POST", DOCS + "/vectors", "{\"vectors\":[" + records + "]}")
        .path("hlc")
        .asLong();
  }
}
