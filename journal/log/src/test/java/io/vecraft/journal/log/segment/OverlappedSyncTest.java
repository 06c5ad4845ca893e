package io.vecraft.journal.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.LocalLog;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.Decision;
import io.vecraft.journal.log.partition.Decision.Accepted;
import io.vecraft.journal.log.partition.Decision.Duplicate;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.proto.journal.Append;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a {@link LocalLog} does while a sync is in progress. */
class OverlappedSyncTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final long T = Stamp.of(1_000_000, 0, 0);

  @TempDir private Path directory;
  private final Semaphore syncing = new Semaphore(0);

  /** A sync waits for it, and fails if it is false. */
  private volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);

  private LocalLog log;

  @BeforeEach
  void open() {
    FatalError survived = (what, cause) -> {};
    log =
        new LocalLog(
            "local",
            SegmentStore.open(
                new SegmentSettings(
                    directory, new UUID(1, 2), 1, PARTITION, 8 << 10, Duration.ofHours(1), false),
                new PartitionSettings(PARTITION, new Partitions(1), Duration.ofMinutes(9), 999, 1),
                gated(FileAccess.class, new DiskFiles()),
                survived,
                MachineTime.SYSTEM),
            1000,
            survived);
    append(Appends.open(1, 0)).join();
  }

  @AfterEach
  void close() {
    disk.complete(true);
    log.close();
  }

  private <T> T gated(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("sync")) {
                syncing.release();
                if (!disk.join()) {
                  throw new IOException("the disk has failed");
                }
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof FileAccess.OpenFile file
                    ? gated(FileAccess.OpenFile.class, file)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  private CompletableFuture<List<Decision>> append(Append append) {
    return log.append(new Proposal(T, List.of(append)));
  }

  /** Returns once the append is being synced. */
  private CompletableFuture<List<Decision>> stalled(Append append) throws InterruptedException {
    syncing.drainPermits();
    disk = new CompletableFuture<>();
    var answer = append(append);
    syncing.acquire();
    return answer;
  }

  @Test
  void laterProposalsAreDecidedButNeitherAnsweredNorVisible() throws InterruptedException {
    Position before = log.committed().position();
    var first = stalled(Appends.write("a", 1, 0));
    var second = append(Appends.write("b", 1, 0));
    var repeated = append(Appends.write("b", 1, 0));
    long closed = T + Stamp.of(5, 0, 0);
    var barrier = log.barrier(closed);
    var third = append(Appends.write("c", 1, 0));

    assertThat(log.lastStamp()).isGreaterThan(closed);
    assertThat(List.of(first, second, repeated, barrier, third)).noneMatch(f -> f.isDone());
    assertThat(log.committed().position()).isEqualTo(before);

    disk.complete(true);
    long stamp = ((Accepted) second.join().getFirst()).record().getStamp();
    assertThat(repeated.join()).containsExactly(new Duplicate(3, stamp, 0));
    assertThat(barrier.join().offset()).isGreaterThanOrEqualTo(3);
    assertThat(barrier.join().closed()).isGreaterThanOrEqualTo(closed);
    assertThat(((Accepted) third.join().getFirst()).record().getStamp()).isGreaterThan(closed);
  }

  @Test
  void aSegmentIsSealedWithTheStateAfterItsOwnLastRecord() throws InterruptedException {
    var answers = new ArrayList<CompletableFuture<List<Decision>>>();
    for (int round = 0; round < 5; round++) {
      var large = stalled(Appends.of("large " + round, Appends.upsert(1, 0, "r", 9 << 10)));
      answers.add(large);
      for (int i = 0; i < 3; i++) {
        answers.add(append(Appends.write(round + "/" + i, 1, 0)));
      }
      // The first that finds the segment full, while those before it are not written yet.
      Append next = Appends.write("next " + round, 1, 0);
      answers.add(large.thenCompose(written -> append(next)));
      disk.complete(true);
      answers.getLast().join();
    }
    assertThat(log.store().segments()).isGreaterThan(4);
    log.close();
    open();
    assertThat(log.committed().read(1, 100, Long.MAX_VALUE)).hasSize(1 + answers.size());
    assertThat(log.store().scrub()).isEmpty();
  }

  @Test
  void aFailedSyncFailsWhatWasDecidedMeanwhile() throws InterruptedException {
    var written = stalled(Appends.write("a", 1, 0));
    var unwritten = append(Appends.write("b", 1, 0));
    var barrier = log.barrier(0);
    disk.complete(false);
    assertThat(code(written)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(code(unwritten)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(code(barrier)).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  private static ErrorCode code(CompletableFuture<?> answer) {
    return answer.handle((result, error) -> ((VecraftException) error).code()).join();
  }
}
