package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.ClockReading;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.raft.RaftCluster;
import io.vecraft.journal.log.raft.RaftLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TickerTest {
  private static final PartitionSettings PARTITION =
      new PartitionSettings(
          Partitions.FIRST_DATA, new Partitions(1), Duration.ofMinutes(10), 1000, 1);

  @TempDir Path directory;

  /** Stores on the caller's thread, like a clock whose member is in the process. */
  private static final class SlowClock implements StampClock {
    final CountDownLatch storing = new CountDownLatch(1);
    final CountDownLatch go = new CountDownLatch(1);
    final AtomicBoolean interrupted = new AtomicBoolean();

    @Override
    public CompletableFuture<Long> ask() {
      return CompletableFuture.completedFuture(Stamp.of(1_000_000, 0, 0));
    }

    @Override
    public CompletableFuture<Void> store(long stamp) {
      storing.countDown();
      try {
        go.await();
      } catch (InterruptedException e) {
        interrupted.set(true);
      }
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<List<ClockReading>> readings() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public long latest() {
      return Stamp.of(1_000_000, 0, 0);
    }
  }

  /** Each look finds a newer stamp, as while other partitions receive writes. */
  private static final class BusyClock implements StampClock {
    private final AtomicLong millis = new AtomicLong(1_000_000);

    @Override
    public CompletableFuture<Long> ask() {
      throw new AssertionError("the clock is not idle");
    }

    @Override
    public CompletableFuture<Void> store(long stamp) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<List<ClockReading>> readings() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public long latest() {
      return Stamp.of(millis.incrementAndGet(), 0, 0);
    }
  }

  @Test
  void itsEndWaitsForWhoeverWritesTheClocksBoundAndInterruptsNobody() throws Exception {
    var clock = new SlowClock();
    try (var cluster = new RaftCluster(directory, List.of(PARTITION), UnaryOperator.identity())) {
      var ticker = new Ticker(replicas(cluster, PARTITION), clock, () -> false);
      assertThat(clock.storing.await(60, TimeUnit.SECONDS)).isTrue();
      Thread closing = Thread.ofPlatform().start(ticker::close);
      closing.join(Duration.ofMillis(300));
      assertThat(closing.isAlive()).as("waits").isTrue();
      clock.go.countDown();
      assertThat(closing.join(Duration.ofSeconds(30))).isTrue();
      assertThat(clock.interrupted).isFalse();
    }
  }

  /**
   * The ticker of one node knows one replica of a partition; here it gets all, under any number.
   */
  private static Map<Integer, RaftLog> replicas(RaftCluster cluster, PartitionSettings partition) {
    var found = new HashMap<Integer, RaftLog>();
    cluster
        .logs(partition.partition())
        .values()
        .forEach(log -> found.put(partition.partition() + found.size(), log));
    return found;
  }

  @Test
  void aDataPartitionWithoutWritesIsClosedLessOftenThanTheSharedPartitions() throws Exception {
    var shared =
        new PartitionSettings(
            Partitions.TRANSACTION, new Partitions(1), Duration.ofMinutes(10), 1000, 1);
    try (var cluster = new RaftCluster(directory, List.of(shared, PARTITION), RaftCluster.STEADY)) {
      RaftLog transaction = cluster.leader(shared.partition());
      RaftLog data = cluster.leader(PARTITION.partition());
      var closings = new AtomicInteger();
      var enough = new CountDownLatch(1);
      var dataClosings = new AtomicInteger();
      transaction
          .committed()
          .onMove(() -> {
            if (closings.incrementAndGet() == 40) {
              enough.countDown();
            }
          });
      data.committed().onMove(dataClosings::incrementAndGet);
      long began = System.nanoTime();
      try (var ticker =
          new Ticker(
              Map.of(shared.partition(), transaction, PARTITION.partition(), data),
              new BusyClock(),
              () -> false)) {
        assertThat(enough.await(60, TimeUnit.SECONDS)).isTrue();
      }
      long elapsedMillis = Duration.ofNanos(System.nanoTime() - began).toMillis();
      assertThat(dataClosings.get()).isBetween(1, (int) (elapsedMillis / 500) + 1);
      assertThat(data.committed().position().closed()).isPositive();
    }
  }

  /** A clock whose stamps come from writes alone. */
  private static final class QuietClock implements StampClock {
    final AtomicLong heard = new AtomicLong(Stamp.of(1_000_000, 0, 0));
    final AtomicInteger asked = new AtomicInteger();

    @Override
    public CompletableFuture<Long> ask() {
      asked.incrementAndGet();
      return CompletableFuture.completedFuture(heard.incrementAndGet());
    }

    @Override
    public CompletableFuture<Void> store(long stamp) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<List<ClockReading>> readings() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public long latest() {
      return heard.get();
    }
  }

  @Test
  void afterAPauseTheOtherPartitionsAreClosedAtTheStampOfTheNextWrite() throws Exception {
    var shared =
        new PartitionSettings(
            Partitions.TRANSACTION, new Partitions(1), Duration.ofMinutes(10), 1000, 1);
    try (var cluster = new RaftCluster(directory, List.of(shared, PARTITION), RaftCluster.STEADY)) {
      RaftLog transaction = cluster.leader(shared.partition());
      RaftLog data = cluster.leader(PARTITION.partition());
      var clock = new QuietClock();
      try (var ticker =
          new Ticker(
              Map.of(shared.partition(), transaction, PARTITION.partition(), data),
              clock,
              () -> false)) {
        for (int write = 0; write < 5; write++) {
          // All is closed; the loop may have found out, or not yet.
          Awaitility.await()
              .atMost(Duration.ofSeconds(60))
              .until(() -> data.committed().position().closed() >= clock.latest());
          Thread.sleep(40L * write);
          long stamp = clock.heard.addAndGet(Stamp.of(10, 0, 0));
          data.barrier(stamp).join();
          Awaitility.await()
              .atMost(Duration.ofSeconds(60))
              .until(() -> transaction.committed().position().closed() >= stamp);
        }
      }
    }
  }
}
