package io.vecraft.journal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.partition.Decision;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.SegmentSettings;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.Record;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The contract, on real files. */
final class LocalLogTest extends ReplicatedLogContract {
  @TempDir Path directory;
  private LocalLog log;

  @BeforeEach
  void open() {
    open(8 << 10);
  }

  private void open(long segmentBytes) {
    open(segmentBytes, FatalError.HALT);
  }

  private void open(long segmentBytes, FatalError fatal) {
    var settings =
        new SegmentSettings(
            directory, new UUID(1, 2), 1, PARTITION, segmentBytes, Duration.ofHours(1), false);
    log =
        new LocalLog(
            "local",
            SegmentStore.open(
                settings, SETTINGS, new DiskFiles(), FatalError.HALT, MachineTime.SYSTEM),
            1000,
            fatal);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "5, false"})
  void aLargeSegmentIsSealedAtTheEndAndItsRequestsAreRemembered(int mebibytes, boolean staysOpen) {
    log.close();
    open(64 << 20);
    append(Appends.open(1, 0));
    for (int i = 0; i < mebibytes; i++) {
      append(large("r" + i));
    }
    List<Record> before = log.committed().read(1, Integer.MAX_VALUE, Long.MAX_VALUE);
    log.close();
    open(64 << 20);
    assertThat(log.store().openBytes() > 0).isEqualTo(staysOpen);
    assertThat(log.committed().read(1, Integer.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(before);
    assertThat(append(large("r0"))).isInstanceOf(Decision.Duplicate.class);
    assertThat(append(large("next"))).isInstanceOf(Decision.Accepted.class);
  }

  @Test
  void aWriterThatDiesIsFatal() throws Exception {
    log.close();
    var death = new CompletableFuture<Throwable>();
    open(8 << 10, (_, cause) -> death.complete(cause));
    var fault = new InternalError("planted");
    log.committed()
        .onMove(() -> {
          throw fault;
        });
    var unanswered =
        log.append(new Proposal(Stamp.of(1_000_000, 0, 0), List.of(Appends.open(1, 0))));
    assertThat(death.get(1, TimeUnit.MINUTES)).isSameAs(fault);
    assertThat(unanswered).isNotDone();
  }

  private static Append large(String requestId) {
    return Appends.of(requestId, Appends.upsert(1, 0, requestId, 1 << 20));
  }

  private Decision append(Append append) {
    return log.append(new Proposal(Stamp.of(1_000_000, 0, 0), List.of(append))).join().getFirst();
  }

  @Override
  protected ReplicatedLog log() {
    return log;
  }

  @Override
  protected void settle() {}

  @Override
  protected void restart() {
    log.close();
    open();
  }
}
