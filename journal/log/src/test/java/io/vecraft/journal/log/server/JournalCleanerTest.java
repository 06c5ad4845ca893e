package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.CloseStack;
import io.vecraft.hooks.CrashingFiles;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.JournalCleaningRequest;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionNeed;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.SealSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What keeps a journal from cutting erased contents, and that it cuts nothing else. */
final class JournalCleanerTest implements ArchiveProgress {

  private static final int DATA = Partitions.FIRST_DATA;
  private static final Duration RETRIES = Duration.ofHours(1);

  @TempDir Path directory;
  private final AtomicLong millis = new AtomicLong(System.currentTimeMillis());
  private volatile long needed = 1;
  private volatile long archived = 1;
  private volatile boolean uploads = true;
  private QuorumClock clock;
  private JournalServer journal;
  private JournalCleaner cleaner;
  private PendingErasure erasure;

  @Override
  public long next(int partition) {
    return archived;
  }

  @Override
  public Map<Integer, Duration> lags() {
    return Map.of();
  }

  @Override
  public Optional<String> problem() {
    return Optional.empty();
  }

  @Override
  public boolean isWritingSince(long nanos) {
    return uploads;
  }

  private AppendResult append(Append append) {
    AppendResult result =
        journal
            .appendBatch(
                AppendBatchRequest.newBuilder().setPartition(DATA).addAppends(append).build())
            .join()
            .getResults(0);
    assertThat(result.getFailure().getMessage()).isEmpty();
    return result;
  }

  /** Takes more steps than any stage needs, as a gateway does; returns what is left. */
  private String clean() {
    var request =
        JournalCleaningRequest.newBuilder()
            .setCleaning(Cleaning.newBuilder().addErasures(erasure).setMode(Cleaning.Mode.REMOVE));
    for (int step = 0; step < 4; step++) {
      if (cleaner.inspect(request.setNow(clock.ask().join()).build()).getSealCount() > 0) {
        append(
            Appends.of(
                "", Operation.newBuilder().setSealSegment(SealSegment.newBuilder()).build()));
      }
    }
    return cleaner.inspect(request.build()).getFindingsList().stream()
        .map(ErasureFinding::getDetail)
        .collect(Collectors.joining());
  }

  @Test
  void anIdlePartitionIsCutOnceNothingNeedsItsRecords() throws IOException {
    try (var opened = new CloseStack()) {
      clock =
          QuorumClock.single(
              opened.add(FileClockBound.open(directory.resolve("clock"))), millis::get);
      var disk = new CrashingFiles(directory);
      JournalConfig config =
          JournalConfig.defaults(disk.root().resolve("journal")).withDedup(RETRIES, 1 << 20);
      journal = JournalServer.open(config, clock);
      opened.add((AutoCloseable) () -> journal.close());
      journal.archived(this);
      cleaner =
          journal.cleaner(
              _ -> PartitionNeed.newBuilder().setOffset(needed).setBy("a shard").build(),
              () -> Duration.ZERO);
      append(
          Appends.of(
              "",
              Operation.newBuilder()
                  .setRaiseFeatureLevel(
                      RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.DOCUMENTS))
                  .build()));
      append(Appends.open(1, 0));
      AppendResult erased = append(Appends.write("a", 1, 0));
      erasure =
          Erasures.begun(
              Erase.newBuilder().setId("e").setCollectionId(1).addIds("record of a").build(),
              erased.getStamp());

      assertThat(clean()).contains("kept for retries");
      millis.addAndGet(RETRIES.toMillis() / 2);
      Append again = Appends.of("again", Appends.upsert(1, 0, "record of a", 16));
      append(again);
      millis.addAndGet(RETRIES.toMillis() / 2 + 1_000);
      needed = erased.getOffset();
      assertThat(clean()).contains("needed by a shard");
      needed = Long.MAX_VALUE;
      archived = erased.getOffset();
      assertThat(clean()).contains("not archived");
      archived = Long.MAX_VALUE;
      assertThat(clean()).contains("an earlier upload");
      uploads = false;
      for (String name :
          List.of(
              "damaged",
              "partition-003.incoming",
              "partition-003/00000000000000000001.segment.damaged")) {
        Path stray = Files.createFile(config.directory().resolve(name));
        assertThat(clean()).contains(stray.toString());
        Files.delete(stray);
      }
      assertThat(clean()).isEmpty();
      for (String name : List.of("damaged", "partition-003/00000000000000000001.open.damaged")) {
        Path stray = Files.createFile(config.directory().resolve(name));
        new DiskFiles().syncDirectory(stray.getParent());
        Files.delete(stray);
      }
      assertThat(clean()).isEmpty();
      assertThat(disk.synced().files().keySet()).noneMatch(name -> name.contains("damaged"));

      journal.close();
      journal = JournalServer.open(config, clock);
      var rest = PullRequest.newBuilder().setPartition(DATA).setFromOffset(erased.getOffset() + 1);
      assertThat(journal.pull(rest.build()).getFirstOffset()).isEqualTo(erased.getOffset() + 1);
      assertThat(append(again).getDuplicate()).isTrue();
    }
  }
}
