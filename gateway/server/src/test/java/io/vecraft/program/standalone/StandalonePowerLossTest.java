package io.vecraft.program.standalone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.CloseStack;
import io.vecraft.hooks.CrashingFiles;
import io.vecraft.hooks.DiskImage;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.DataDirectory;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.recovery.UnfinishedRestore;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The power is cut before each step of the first start of a single node, and of its restore. */
@Tag("ci_tier")
class StandalonePowerLossTest {
  private static final String DATA = "new/data";

  @TempDir Path directory;
  private final long seed = Long.getLong("vecraft.seed", 1);
  private final Random random = new Random(seed);
  private CrashingFiles disk;
  private int copies;

  @BeforeEach
  void mount() throws IOException {
    System.out.println("seed " + seed + " (-Dvecraft.seed)");
    disk = new CrashingFiles(Files.createDirectory(directory.resolve("disk")));
  }

  /** The data directory of an image, on a simulated disk again, which spares the syncs. */
  private Path boot(DiskImage image) throws IOException {
    Path copy = image.writeTo(directory.resolve("copy-" + copies++));
    return new CrashingFiles(copy).root().resolve(DATA);
  }

  private ArchiveSettings archive() {
    return new ArchiveSettings(
        directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
  }

  private StandaloneConfig config(Path data) {
    return StandaloneConfig.builder(data)
        .port(0)
        .dataPartitions(1)
        .archive(Optional.of(archive()))
        .build();
  }

  /** Opens the files that a start needs, and returns the records of SYSTEM. */
  private List<Record> open(Path data) {
    try (var opened = new CloseStack()) {
      LiveJournal journal = LiveJournal.open(config(data), opened);
      AdminKey.createIfAbsent(data.resolve("admin.key"));
      new EndpointFile(data).publish("http://127.0.0.1:1", false);
      var all = PullRequest.newBuilder().setPartition(Partitions.SYSTEM).setFromOffset(1);
      return journal.journal().pull(all.build()).getRecordsList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aFirstStartLeavesEveryFileWholeOrAbsent() throws IOException {
    Path first = disk.root().resolve(DATA);
    List<DiskImage> images = disk.imagesDuring(random, 1, () -> open(first));
    assertThat(images).hasSizeGreaterThan(10);
    for (DiskImage image : images) {
      Path data = boot(image);
      for (String name : List.of("admin.key", EndpointFile.ADDRESS, JournalBound.MARKER)) {
        if (Files.exists(data.resolve(name))) {
          assertThat(Files.readString(data.resolve(name)))
              .isEqualTo(Files.readString(first.resolve(name)));
        }
      }
      open(data);
      assertThat(Files.exists(data.resolve(JournalBound.MARKER))).as("%s", image).isTrue();
    }
    assertThat(disk.synced().files())
        .containsKeys(DATA + "/admin.key", DATA + "/journal/" + ClusterIdentity.FILE);
  }

  @Test
  void aRestoreIsCompleteOrCanBeRepeatedAndNeverLooksLikeAnEmptyDatabase() throws Exception {
    DatabaseRestore restore = archiveACollection();
    Path first = disk.root().resolve(DATA);
    List<DiskImage> images = disk.imagesDuring(random, 1, () -> restore.write(first, _ -> {}));
    List<Record> expected = open(boot(disk.synced()));
    assertThat(expected).isNotEmpty().isEqualTo(open(first));
    for (DiskImage image : images) {
      Path data = boot(image);
      if (!Files.exists(data.resolve(DataDirectory.JOURNAL))) {
        if (UnfinishedRestore.exists(data)) {
          assertThatThrownBy(() -> open(data)).hasMessageContaining("was interrupted");
        } else {
          assertThat(image.files()).isEmpty();
        }
        restore.write(data, _ -> {});
      }
      if (image.folders().contains(DATA + "/journal") || random.nextInt(8) == 0) {
        assertThat(open(data)).as("%s", image).isEqualTo(expected);
      }
    }
  }

  private DatabaseRestore archiveACollection() throws Exception {
    try (Standalone server = Standalone.start(config(directory.resolve("original")));
        HttpClient http = HttpClient.newHttpClient()) {
      var create =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + server.port() + "/v1/collections/a"))
              .header("Content-Type", "application/json")
              .PUT(HttpRequest.BodyPublishers.ofString("{\"dimension\":2,\"shards\":1}"));
      assertThat(http.send(create.build(), BodyHandlers.discarding()).statusCode()).isIn(200, 201);
      return await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .until(
              () -> DatabaseRestore.of(new Past(archive(), "latest", Optional.empty())),
              restore -> restore.collections().contains("a"));
    }
  }
}
