package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.client.Transaction;
import io.vecraft.client.UploadOptions;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.CleanupSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.config.CompactionSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two weeks in which the data is written again ten times. They take seconds, because the clock of
 * the machine is moved on. What is on disk stays within 1.3 times of what the settings promise.
 */
@Tag("last_tier")
@Tag("disk")
class DiskUseTest {
  private static final double TOLERANCE = 1.3;

  private static final int RECORDS = 1_000;
  private static final int UNCHANGED = 50;
  private static final int IN_TRANSACTION = 5;
  private static final int DELETED = 10;
  private static final int STEPS = 28;
  private static final int WRITTEN_PER_STEP = 10 * RECORDS / STEPS;
  private static final Duration STEP = Duration.ofHours(12);

  private static final int DIMENSION = 2;
  private static final int LINKS = 4;
  private static final int TEXT = 400;

  private static final long KEEP_BYTES = 256 << 10;
  private static final Duration SOON = Duration.ofMillis(50);
  private static final CleanupSettings CLEANUP =
      new CleanupSettings(64 << 10, SOON, new CompactionSettings(SOON, 1.0 / 3, 100, 1), SOON);
  private static final Duration ARCHIVE_WINDOW = Duration.ofDays(1);

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;

  private final AtomicLong movedMillis = new AtomicLong(-STEP.multipliedBy(STEPS).toMillis());
  private final Random random = new Random(1);

  /** The number that each record was written with. */
  private final Map<String, Long> expected = new HashMap<>();

  private long written;

  private long millis() {
    return System.currentTimeMillis() + movedMillis.get();
  }

  /** Of each partition that many bytes are kept, and whole segments are removed. */
  private static long promisedOfPartition() {
    return KEEP_BYTES + CLEANUP.segmentBytes();
  }

  /**
   * What can be read are the records, and what was replaced in the time-travel window, which is
   * shorter than a step. Up to a third of the versions of a shard may be older, and there are two
   * checkpoints.
   */
  private static long promisedOfShards() {
    int metadata = "{\"n\":12345,\"text\":\"\"}".length() + TEXT;
    // The formula of the layout compact in docs/operations/sizing.md.
    int version = 108 + 14 + "r999".length() + metadata + 4 * DIMENSION + 8 * LINKS + 6 + 24;
    double versions = (RECORDS + WRITTEN_PER_STEP) / (1 - CLEANUP.compaction().share());
    return (long) (2 * versions * version);
  }

  /**
   * Twice the data, what was written in the window and the four days before it, and all
   * transactions: see "What the archive keeps" in docs/reference/archive.md.
   *
   * @param record bytes of a record in the archive
   */
  private static long promisedOfArchive(long record, int steps) {
    long stepsKept = ARCHIVE_WINDOW.plusDays(4).dividedBy(STEP);
    return record * (2 * RECORDS + stepsKept * WRITTEN_PER_STEP + (long) steps * IN_TRANSACTION);
  }

  /** At the end, the data is restored, and lost shards are rebuilt. */
  @Test
  void withAnArchive() throws IOException {
    var settings =
        new ArchiveSettings(
            directory.resolve("archive").toString(),
            Duration.ofMinutes(5),
            Optional.empty(),
            ARCHIVE_WINDOW);
    Shards shards = run(Optional.of(settings));

    DatabaseRestore.of(new Past(settings, "latest", Optional.empty()))
        .write(directory.resolve("restored"), count -> {});
    try (Standalone server =
        Standalone.start(StandaloneConfig.builder(directory.resolve("restored")).port(0).build())) {
      var http = new RawHttp(server.port());
      // The replay may take longer than a request waits. The first answer has to be right.
      RawHttp.Response first =
          await().atMost(PATIENCE).until(() -> checksums(http), r -> r.status() < 503);
      assertThat(shards(first).checksums()).isEqualTo(shards.checksums());
    }

    MoreFiles.deleteRecursively(
        directory.resolve("data/nodes"), RecursiveDeleteOption.ALLOW_INSECURE);
    try (Standalone server = Standalone.start(config(Optional.of(settings)))) {
      var http = new RawHttp(server.port());
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(shards(http)).isEqualTo(shards));
    }
  }

  @Test
  void withoutAnArchive() {
    run(Optional.empty());
  }

  private StandaloneConfig config(Optional<ArchiveSettings> archive) {
    return StandaloneConfig.builder(directory.resolve("data"))
        .port(0)
        .time(this::millis)
        .checkpointInterval(Duration.ofMillis(100))
        .journalKeepBytes(KEEP_BYTES)
        .cleanup(CLEANUP)
        .archive(archive)
        .build();
  }

  /** Returns the shards at the end. */
  private Shards run(Optional<ArchiveSettings> archive) {
    try (Standalone server = Standalone.start(config(archive));
        VecraftClient client = VecraftClient.connect("localhost:" + server.port())) {
      var http = new RawHttp(server.port());
      String definition =
          """
          {"dimension":%d,"shards":2,"index":{"m":%d,"ef_construction":4,"layout":"compact"}}\
          """;
      assertThat(
              http.send("PUT", "/v1/collections/c", definition.formatted(DIMENSION, LINKS))
                  .status())
          .isEqualTo(201);
      write(client, IntStream.range(0, RECORDS).mapToObj(i -> record("r" + i)).toList());
      long record = 0;
      if (archive.isPresent()) {
        awaitArchived(client, http);
        record = bytes(directory.resolve("archive")) / RECORDS;
      }
      for (int step = 1; step <= STEPS; step++) {
        movedMillis.addAndGet(STEP.toMillis());
        write(client, step);
        if (archive.isPresent()) {
          awaitArchived(client, http);
          assertWithin(directory.resolve("archive"), promisedOfArchive(record, step));
        }
        for (Path partition : partitions()) {
          assertWithin(partition, promisedOfPartition());
        }
        assertWithin(directory.resolve("data/nodes"), promisedOfShards());
      }
      assertThat(
              client
                  .scroll("c")
                  .collect(Collectors.toMap(r -> r.id(), r -> (Long) r.metadata().get("n"))))
          .isEqualTo(expected);
      return shards(http);
    }
  }

  /**
   * Rewrites some of the records in turn, others in a transaction, and deletes a few, which come
   * back when it is their turn.
   */
  private void write(VecraftClient client, int step) {
    var records = new ArrayList<Upsert>();
    int changing = RECORDS - UNCHANGED;
    for (int i = 0; i < WRITTEN_PER_STEP - IN_TRANSACTION; i++) {
      records.add(record("r" + (step * WRITTEN_PER_STEP + i) % changing));
    }
    write(client, records);
    var transaction = new Transaction();
    for (int i = 0; i < IN_TRANSACTION; i++) {
      transaction.upsert("c", record("r" + i));
    }
    client.transact(transaction);
    List<String> deleted = expected.keySet().stream().sorted().skip(step).limit(DELETED).toList();
    client.deleteMany("c", deleted);
    expected.keySet().removeAll(deleted);
  }

  /** In requests that are small beside a segment. */
  private static void write(VecraftClient client, List<Upsert> records) {
    client.upload("c", records.stream(), UploadOptions.create().batchRecords(50));
  }

  private Upsert record(String id) {
    expected.put(id, ++written);
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = random.nextFloat();
    }
    // Text that cannot be compressed to much less.
    var bytes = new byte[TEXT / 4 * 3];
    random.nextBytes(bytes);
    return Upsert.of(id, vector)
        .with("n", written)
        .with("text", Base64.getEncoder().encodeToString(bytes));
  }

  /** Everything is in the archive, which has been cleaned since. */
  private void awaitArchived(VecraftClient client, RawHttp http) {
    client.createSnapshot("now");
    client.deleteSnapshot("now");
    // The first cleaning that ends may have begun before.
    for (int i = 0; i < 2; i++) {
      Instant now = Instant.ofEpochMilli(millis());
      await()
          .atMost(PATIENCE)
          .pollInterval(SOON)
          .until(() -> {
            String cleaned = json(http.send("GET", "/v1/archive", "")).path("cleaned").asText();
            return !cleaned.isEmpty() && Instant.parse(cleaned).isAfter(now);
          });
    }
  }

  /**
   * The shards of the collection.
   *
   * @param checksums of their records
   * @param indexVersion how many operations were applied
   */
  private record Shards(String checksums, String indexVersion) {}

  private static RawHttp.Response checksums(RawHttp http) {
    return http.send("GET", "/v1/collections/c/checksums", "", "X-Consistency-Level: strong");
  }

  private static Shards shards(RawHttp http) {
    return shards(checksums(http));
  }

  private static Shards shards(RawHttp.Response response) {
    assertThat(response.status()).isEqualTo(200);
    return new Shards(
        json(response).path("shards").toString(),
        response.header("x-index-version-used").orElseThrow());
  }

  private List<Path> partitions() {
    try (Stream<Path> files = Files.list(directory.resolve("data/journal"))) {
      return files.filter(Files::isDirectory).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertWithin(Path path, long promised) {
    await()
        .atMost(PATIENCE)
        .pollInterval(SOON)
        .untilAsserted(() ->
            assertThat(bytes(path))
                .as("%s, promised are %d", path, promised)
                .isLessThanOrEqualTo((long) (TOLERANCE * promised)));
  }

  /** Bytes of all files below, also while some of them are being deleted. */
  private static long bytes(Path path) {
    var sum = new AtomicLong();
    try {
      Files.walkFileTree(
          path,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              sum.addAndGet(attributes.size());
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sum.get();
  }
}
