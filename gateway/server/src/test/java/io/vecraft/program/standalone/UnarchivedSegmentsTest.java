package io.vecraft.program.standalone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.vecraft.common.CloseStack;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.ArchivedJournal;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.client.SingleAppends;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.storage.node.config.CompactionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a server keeps segments that nothing else needs until they are archived. */
class UnarchivedSegmentsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int DATA = Partitions.FIRST_DATA;
  private static final int SEGMENT_BYTES = 64 << 10;

  @TempDir private Path directory;
  private final AtomicLong movedMillis = new AtomicLong();
  private JournalServer journal;
  private long schemaStamp;

  @Test
  void segmentsAreKeptWhileTheStoreFails() throws Exception {
    Path working = Files.createDirectory(directory.resolve("store"));
    Path failing = Files.writeString(directory.resolve("file"), "not a directory");
    linkArchive(failing);
    try (var opened = new CloseStack()) {
      LiveJournal live = LiveJournal.open(config(), opened);
      live.beforeServing(List.of(), new Metrics());
      journal = (JournalServer) live.journal();
      createShard();

      AppendResult first = writeSegments();
      awaitFailure();
      assertThat(truncate()).as("the store has never worked").isEqualTo(1);

      linkArchive(working);
      awaitArchived(first);
      linkArchive(failing);
      AppendResult second = writeSegments();
      awaitFailure();
      assertThat(truncate()).as("only archived records go").isBetween(2L, first.getOffset() + 1);

      linkArchive(working);
      awaitArchived(second);
      assertThat(truncate()).isGreaterThan(first.getOffset() + 1);
    }
  }

  @Test
  void aNewServerRemovesOnlyArchivedSegmentsByDefault() throws Exception {
    Path working = Files.createDirectory(directory.resolve("store"));
    linkArchive(working);
    Duration often = Duration.ofMillis(100);
    StandaloneConfig config =
        StandaloneConfig.builder(directory.resolve("data"))
            .port(0)
            .dataPartitions(1)
            .time(() -> System.currentTimeMillis() + movedMillis.get())
            .checkpointInterval(often)
            .journalBytesMax(16L * SEGMENT_BYTES)
            .cleanup(
                new CleanupSettings(
                    SEGMENT_BYTES, often, CompactionSettings.DEFAULTS, ArchiveRetention.PAUSE))
            .archive(Optional.of(archive()))
            .build();
    try (Standalone server = Standalone.start(config)) {
      journal = (JournalServer) server.assembly().cluster().journal();
      createShard();
      linkArchive(Files.writeString(directory.resolve("file"), "not a directory"));
      // Both together pass the share of the limit at which a setting removes unarchived segments.
      writeSegments();
      AppendResult last = writeSegments();
      await().during(Duration.ofSeconds(3)).atMost(PATIENCE).until(() -> !isCutAfterAWrite());
      assertThat(journal.space().used()).isGreaterThan(journal.space().limit() * 8 / 10);

      linkArchive(working);
      awaitArchived(last);
      await().atMost(PATIENCE).until(this::isCutAfterAWrite);
      assertThat(journal.space().used()).isGreaterThan(journal.space().limit() / 2);
    }
  }

  /** Each write leads to a further checkpoint. */
  private boolean isCutAfterAWrite() throws InterruptedException {
    append(DATA, onShard().setDelete(Delete.newBuilder().setId("r")));
    return data(journal.status()).getFirstOffset() > 1;
  }

  private ArchiveSettings archive() {
    return new ArchiveSettings(
        directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
  }

  private StandaloneConfig config() {
    return StandaloneConfig.builder(directory.resolve("data"))
        .dataPartitions(1)
        .time(() -> System.currentTimeMillis() + movedMillis.get())
        .cleanup(
            new CleanupSettings(
                SEGMENT_BYTES, PATIENCE, CompactionSettings.DEFAULTS, ArchiveRetention.PAUSE))
        .archive(Optional.of(archive()))
        .build();
  }

  private void linkArchive(Path target) throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), target);
    Files.move(link, directory.resolve("archive"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void createShard() throws InterruptedException {
    var definition =
        CollectionDefinition.newBuilder().setName("a").setDimension(1).setMetric("l2").setShards(1);
    var create = CreateCollection.newBuilder().setDefinition(definition);
    schemaStamp =
        append(Partitions.SYSTEM, Operation.newBuilder().setCreateCollection(create)).getStamp();
    append(
        DATA,
        onShard().setOpenShard(OpenShard.newBuilder().setEpoch(1).setSchemaStamp(schemaStamp)));
  }

  /** Fills some segments; returns the last record, the only one in the deduplication window. */
  private AppendResult writeSegments() throws InterruptedException {
    String metadata = "{\"t\":\"%s\"}".formatted("x".repeat(SEGMENT_BYTES / 2));
    var upsert =
        Upsert.newBuilder()
            .setId("r")
            .setVector(ByteString.copyFrom(new byte[Float.BYTES]))
            .setMetadata(ByteString.copyFromUtf8(metadata));
    for (int i = 0; i < 12; i++) {
      append(DATA, onShard().setUpsert(upsert));
    }
    movedMillis.addAndGet(Duration.ofHours(1).toMillis());
    return append(DATA, onShard().setUpsert(upsert));
  }

  private Operation.Builder onShard() {
    return Operation.newBuilder().setCollectionId(1).setShardEpoch(1).setSchemaStamp(schemaStamp);
  }

  private AppendResult append(int partition, Operation.Builder operation)
      throws InterruptedException {
    return new SingleAppends(journal, "tester", PATIENCE).append(partition, operation.build(), 0);
  }

  /** Removes as much as the journal permits; returns the first offset that is left. */
  private long truncate() {
    journal.truncate(DATA, Long.MAX_VALUE, Long.MAX_VALUE, 0);
    return data(journal.status()).getFirstOffset();
  }

  private void awaitFailure() {
    await()
        .atMost(PATIENCE)
        .until(() -> !journal.status().getDisks(0).getArchive().getProblem().isEmpty());
  }

  /** Waits until the archive has a record, and checks that it has all earlier ones. */
  private void awaitArchived(AppendResult record) {
    ArchivedJournal archived =
        await()
            .atMost(PATIENCE)
            .ignoreExceptions()
            .until(
                () ->
                    ArchivedJournal.at(
                        RecoverablePoint.find(archive().open().clusters().getFirst()),
                        record.getStamp()),
                found -> journal.status().getDisks(0).getArchive().getProblem().isEmpty());
    assertThat(data(archived.status()).getFirstOffset()).isEqualTo(1);
    assertThat(data(archived.status()).getLastOffset()).isEqualTo(record.getOffset());
  }

  private static PartitionStatus data(StatusResponse status) {
    return status.getPartitionsList().stream()
        .filter(partition -> partition.getPartition() == DATA)
        .findFirst()
        .orElseThrow();
  }
}
