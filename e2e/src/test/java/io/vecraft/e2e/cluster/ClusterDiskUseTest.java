package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data of a cluster is rewritten ten times while its clocks are moved on by two weeks. Journal,
 * checkpoints and archive stay within 1.3 times of what the settings promise.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterDiskUseTest {
  private static final double TOLERANCE = 1.3;
  private static final int RECORDS = 1_400;
  private static final int DAYS = 14;
  private static final int WRITTEN_PER_DAY = 10 * RECORDS / DAYS;
  private static final int BATCH = 100;
  private static final int TEXT = 400;
  private static final int LINKS = 4;
  private static final int KEEP_BYTES = 512 << 10;
  private static final int SEGMENT_BYTES = 64 << 10;
  private static final int JOURNAL_BYTES = 8 << 20;
  private static final int WINDOW_DAYS = 1;
  private static final String COLLECTION = "/v1/collections/c";

  @TempDir Path directory;
  private final Random random = new Random(1);
  private int written;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void filesStayWithinTheirBounds(boolean archived) throws IOException {
    var environment =
        new ArrayList<>(
            List.of(
                "VECRAFT_CLOCK_OFFSET_FILE=" + directory.resolve("clock"),
                "VECRAFT_JOURNAL_KEEP_BYTES=" + KEEP_BYTES,
                "VECRAFT_JOURNAL_SEGMENT_BYTES=" + SEGMENT_BYTES,
                "VECRAFT_JOURNAL_BYTES_MAX=" + JOURNAL_BYTES,
                "VECRAFT_CHECKPOINT_INTERVAL_MS=300",
                "VECRAFT_COMPACTION_INTERVAL_MS=300",
                "VECRAFT_RETENTION_INTERVAL_MS=300",
                "VECRAFT_ARCHIVE_CLEANING_INTERVAL_MS=300",
                "VECRAFT_ARCHIVE_INTERVAL_S=1",
                "VECRAFT_ARCHIVE_WINDOW_S=" + Duration.ofDays(WINDOW_DAYS).toSeconds()));
    if (archived) {
      environment.add("VECRAFT_ARCHIVE=" + archive());
    }
    setDay(0);
    SmallCluster.run(
        directory.resolve("cluster"),
        environment,
        (cluster, rest) -> churn(cluster, rest, archived));
  }

  private Path archive() {
    return directory.resolve("archive");
  }

  /** The last day is today. */
  private void setDay(int day) throws IOException {
    Files.writeString(
        directory.resolve("clock"), Long.toString(Duration.ofDays(day - DAYS).toMillis()));
  }

  private void churn(LocalCluster cluster, Rest rest, boolean archived) throws IOException {
    // The bound of the checkpoints is the formula of this layout.
    String definition =
        """
        {"dimension":2,"shards":1,"index":{"m":%d,"ef_construction":4,"layout":"compact"}}\
        """;
    send(rest, "PUT", COLLECTION, definition.formatted(LINKS));
    long recordBytes = 0;
    for (int day = 0; day <= DAYS; day++) {
      setDay(day);
      Instant morning = Instant.now().minus(Duration.ofDays(DAYS - day)).minusSeconds(60);
      await("the day begins")
          .atMost(SmallCluster.PATIENCE)
          .until(() ->
              Stamp.instant(count(rest).at("/consistency_info/as_of").asLong()).isAfter(morning));
      long last = write(rest, day == 0 ? RECORDS : WRITTEN_PER_DAY);
      if (archived) {
        awaitCleaned(rest, last);
        recordBytes = day == 0 ? bytes(archive().toFile()) / RECORDS : recordBytes;
        // docs/reference/archive.md, "What the archive keeps".
        assertWithin(archive(), recordBytes * (2 * RECORDS + (WINDOW_DAYS + 4) * WRITTEN_PER_DAY));
      }
      if (day > 0) {
        checkNodes(cluster);
      }
    }
    assertThat(count(rest).path("count").asInt()).isEqualTo(RECORDS);
    if (archived) {
      new ArchivedCluster(rest, archive(), directory.resolve("restored")).check(List.of("c"));
    }
  }

  private static void checkNodes(LocalCluster cluster) {
    Path data = cluster.directory().resolve("data");
    for (LocalProcess journal : SmallCluster.processes(cluster, "journal")) {
      // docs/operations/journal-disk.md, "Disk size".
      for (File folder : data.resolve(journal.name()).toFile().listFiles(File::isDirectory)) {
        boolean consensus = folder.getName().equals("raft");
        assertWithin(folder.toPath(), consensus ? JOURNAL_BYTES / 4 : KEEP_BYTES + SEGMENT_BYTES);
      }
    }
    // docs/concepts/storage.md, "Checkpoints": two checkpoints, in which a third of the versions
    // may be old.
    int version = 108 + 14 + "r1399{\"text\":\"\"}".length() + TEXT + 4 * 2 + 8 * LINKS + 6 + 24;
    for (LocalProcess storage : SmallCluster.processes(cluster, "storage")) {
      assertWithin(data.resolve(storage.name()), 3L * (RECORDS + WRITTEN_PER_DAY) * version);
    }
  }

  /** Rewrites the records in turn; returns the last timestamp. */
  private long write(Rest rest, int records) {
    long last = 0;
    for (int batch = 0; batch < records / BATCH; batch++) {
      var body = Rest.object();
      var vectors = body.putArray("vectors");
      for (int i = 0; i < BATCH; i++) {
        var text = new byte[TEXT / 4 * 3];
        random.nextBytes(text);
        var record = vectors.addObject().put("id", "r" + written++ % RECORDS);
        record.putArray("vector").add(random.nextFloat()).add(1);
        record.putObject("metadata").put("text", Base64.getEncoder().encodeToString(text));
      }
      last = send(rest, "POST", COLLECTION + "/vectors", body.toString()).required("hlc").asLong();
    }
    return last;
  }

  private static JsonNode count(Rest rest) {
    return send(rest, "POST", COLLECTION + "/vectors/count", "{\"consistency_level\":\"strong\"}");
  }

  /** Repeats the request: the processes do not notice the next day at the same instant. */
  private static JsonNode send(Rest rest, String method, String path, String body) {
    String id = UUID.randomUUID().toString();
    return await()
        .atMost(SmallCluster.PATIENCE)
        .pollDelay(Duration.ZERO)
        .until(() -> rest.send(method, path, id, body), reply -> reply.status() / 100 == 2)
        .body();
  }

  /** Waits until a timestamp is archived, and a cleaning that began after that has ended. */
  private static void awaitCleaned(Rest rest, long stamp) {
    var ends = new HashSet<String>();
    await("the archive is cleaned")
        .atMost(SmallCluster.PATIENCE)
        .until(() -> {
          JsonNode archive = rest.get("/v1/archive").body();
          if (archive.at("/newest/hlc").asLong() >= stamp) {
            ends.add(archive.path("cleaned").asText());
          }
          return ends.size() > 2;
        });
  }

  private static void assertWithin(Path path, long promised) {
    await()
        .atMost(SmallCluster.PATIENCE)
        .pollDelay(Duration.ZERO)
        .untilAsserted(() ->
            assertThat(bytes(path.toFile()))
                .as("%s, promised are %d", path, promised)
                .isBetween(1L, (long) (TOLERANCE * promised)));
  }

  /** Files that are deleted meanwhile count as empty. */
  private static long bytes(File file) {
    File[] below = file.listFiles();
    return below == null
        ? file.length()
        : Arrays.stream(below).mapToLong(ClusterDiskUseTest::bytes).sum();
  }
}
