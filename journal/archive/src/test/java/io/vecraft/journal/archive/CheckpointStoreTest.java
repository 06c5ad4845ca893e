package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.CloseStack;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CheckpointSummary;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.Operation;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints are uploaded, read and cleaned at the same time. */
class CheckpointStoreTest {
  private static final Duration WINDOW = Duration.ofHours(5);

  @TempDir Path directory;

  private final MemoryStore store = new MemoryStore();
  private final ClusterArchive archive = Archive.create(store, "test").cluster("c", 1);
  private final CheckpointStore checkpoints = new CheckpointStore(() -> archive);
  private final RandomJournal journal = new RandomJournal(new Random(1));
  private final long collection = journal.create();
  private Instant time = Instant.ofEpochMilli(journal.millis());

  @BeforeEach
  void archive() {
    journal.archive(List.of(archive));
  }

  @AfterEach
  void close() {
    journal.close();
  }

  /** One of the present moment, which no base overtakes. */
  private ArchivedCheckpoint.Builder now(int shard) {
    journal.audit();
    long stamp = journal.stamps().getLast();
    return ArchivedCheckpoint.newBuilder()
        .setUsableFrom(stamp)
        .setSummary(
            CheckpointSummary.newBuilder()
                .setCollectionId(collection)
                .setShard(shard)
                .setStamp(stamp));
  }

  private ArchivedCheckpoint upload(
      ArchivedCheckpoint.Builder checkpoint, Runnable beforePart, String... contents)
      throws IOException {
    try (var opened = new CloseStack()) {
      var files = new LinkedHashMap<String, FileChannel>();
      for (String content : contents) {
        String name = "file-" + files.size();
        files.put(
            name,
            opened.add(FileChannel.open(Files.writeString(directory.resolve(name), content))));
      }
      return checkpoints.write(checkpoint.build(), files, beforePart);
    }
  }

  private ArchivedCheckpoint upload(String... contents) throws IOException {
    return upload(now(0), () -> {}, contents);
  }

  private String download(ArchivedCheckpoint checkpoint) {
    return CheckpointFolder.partsOf(checkpoint).stream()
        .map(part ->
            new String(checkpoints.read(checkpoint.getSummary(), part), StandardCharsets.UTF_8))
        .collect(Collectors.joining());
  }

  /** Each cleaning deletes what the one before has listed. */
  private void clean(Duration window, int kept) {
    archive();
    time = time.plus(ArchiveRetention.GRACE);
    var rules = new ArchiveRetention.Rules(window, Duration.ZERO, WINDOW, kept);
    try (var retention = new ArchiveRetention(() -> archive, rules, () -> true, () -> time)) {
      retention.run();
    }
  }

  private void leaveTheWindow() {
    long end = journal.millis() + WINDOW.toMillis();
    while (journal.millis() <= end) {
      journal.audit();
    }
  }

  private List<String> parts() {
    return store.objects.keySet().stream().filter(name -> name.contains("/parts/")).toList();
  }

  @Test
  void unchangedPartsAreSentOnce() throws IOException {
    String full = "x".repeat(CheckpointStore.PART_BYTES);
    upload(full + "a", "");
    ArchivedCheckpoint second = upload(full + "bc");
    assertThat(checkpoints.uploadedBytes()).isEqualTo(full.length() + 3);
    assertThat(download(second).equals(full + "bc")).isTrue();
  }

  @Test
  void aRestoreSeesNoneThatNeedsALaterMoment() throws IOException {
    ArchivedCheckpoint first = upload("a");
    ArchivedCheckpoint.Builder second = now(0);
    long moment = second.getSummary().getStamp();
    upload(second.setUsableFrom(moment + 1), () -> {}, "b");
    assertThat(checkpoints.upTo(moment, _ -> true).list(collection, 0)).containsExactly(first);
  }

  @Test
  void aDownloadOutlastsTheCleaningOfItsCheckpoint() throws IOException {
    ArchivedCheckpoint oldest = upload("shared", "1");
    ArchivedCheckpoint middle = upload("shared", "2");
    ArchivedCheckpoint newest = upload("shared", "3");
    clean(WINDOW, 2);
    assertThat(checkpoints.list(collection, 0)).containsExactly(newest, middle);
    assertThat(download(oldest)).isEqualTo("shared1");
    clean(WINDOW, 2);
    assertThatThrownBy(() -> download(oldest)).hasMessageContaining("damaged or missing");
    assertThat(download(middle)).isEqualTo("shared2");
    clean(Duration.ZERO, 0);
    clean(Duration.ZERO, 0);
    assertThat(parts()).isEmpty();
  }

  @Test
  void anUploadOutlastsTheCleaningOfOrphanedParts() throws IOException {
    var calls = new AtomicInteger();
    Runnable failing =
        () -> {
          if (calls.incrementAndGet() == 3) {
            throw new CancellationException();
          }
        };
    assertThatThrownBy(() -> upload(now(0), failing, "a", "orphan", "c"))
        .isInstanceOf(CancellationException.class);
    assertThat(checkpoints.summaries()).isEmpty();
    clean(WINDOW, 2);
    assertThat(parts()).hasSize(2);
    ArchivedCheckpoint written =
        upload(
            now(0),
            () -> {
              if (calls.incrementAndGet() == 5) {
                clean(WINDOW, 2);
              }
            },
            "a",
            "b");
    assertThat(download(written)).isEqualTo("ab");
    assertThat(parts()).hasSize(2);
  }

  @Test
  void whatWasReplacedSplitOrDroppedStaysForTheWindow() throws IOException {
    upload("erased");
    ArchivedCheckpoint compacted = upload("rest");
    upload(now(1), () -> {}, "parent");
    journal.system(
        Operation.newBuilder()
            .setBeginSplit(
                BeginSplit.newBuilder()
                    .setCollectionId(collection)
                    .setShard(1)
                    .setFirstChild(2)
                    .addCuts(-2)));
    journal.system(
        Operation.newBuilder()
            .setFinishSplit(FinishSplit.newBuilder().setCollectionId(collection).setShard(1)));
    clean(WINDOW, 2);
    assertThat(checkpoints.summaries()).hasSize(3);
    leaveTheWindow();
    journal.replaceCollections();
    clean(WINDOW, 2);
    assertThat(checkpoints.summaries()).containsExactly(compacted.getSummary());
    leaveTheWindow();
    clean(WINDOW, 2);
    clean(WINDOW, 2);
    assertThat(store.objects.keySet()).noneMatch(name -> name.contains("checkpoints"));
  }

  @Test
  void damageIsNamedAndALaterFormatIsLeftAlone() throws IOException {
    ArchivedCheckpoint written = upload("a", "b");
    assertThat(checkpoints.verify(_ -> {})).isEmpty();
    store.objects.put(parts().getFirst(), new byte[1]);
    assertThat(checkpoints.verify(_ -> {})).singleElement().asString().contains(parts().getFirst());
    store.objects.remove(parts().getFirst());
    new CheckpointFolder(archive, collection, 0)
        .write(written.toBuilder().clearFiles().setFormat(2).build());
    assertThat(checkpoints.list(collection, 0)).isEmpty();
    clean(WINDOW, 0);
    clean(WINDOW, 0);
    assertThat(parts()).hasSize(1);
  }

  @Test
  void nothingIsWrittenWhereTheArchiveHasVanished() {
    store.objects.clear();
    assertThatThrownBy(() -> upload("a")).hasMessageContaining("the journal is not archived");
    assertThat(store.objects).isEmpty();
  }
}
