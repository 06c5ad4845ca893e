package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.common.Idleness;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.MergeTarget;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.replay.PartitionProgress;
import io.vecraft.storage.replay.PartitionReplay;
import io.vecraft.storage.replay.ReplayGate;
import io.vecraft.storage.replay.ReplaySettings;
import io.vecraft.storage.replay.Undecided;
import io.vecraft.storage.shard.state.ShardState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the background thread of a replay does between writes, and whom it must not hold up. */
class ReplayHelpTest {
  @TempDir Path directory;

  @Test
  void whatWaitsForAStampDoesNotWaitForTheGraph() throws Exception {
    var linking = new CountDownLatch(1);
    var linked = new CountDownLatch(1);
    try (var journal = new TestJournal(directory)) {
      CollectionState c = journal.create("docs", 2, 1, Map.of());
      int partition = journal.partition(c, "r");
      var merge =
          new PartitionMerge(
              partition,
              PartitionMerge.Offsets.START,
              Catalog.empty(journal.partitions),
              0,
              new NoShards());
      try (var news = new PartitionProgress(journal.api(), Idleness.inCluster());
          var replay =
              new PartitionReplay(
                  journal.api(),
                  news,
                  journal.clock,
                  merge,
                  ReplaySettings.of(Duration.ofMillis(1)),
                  ReplayGate.OPEN,
                  new Linking(linking, linked, new AtomicInteger()))) {
        replay.start();
        linking.await();
        for (int i = 0; i < 3; i++) {
          long written =
              journal.write(c, journal.upsert(c, "r", "{}", TestJournal.always(), i, 1), "r");
          replay.awaitFrontier(journal.barrier(), Deadline.afterMillis(60_000));
          assertThat(replay.frontier()).isGreaterThan(written);
        }
        assertThat(linked.getCount()).isOne();
        linked.countDown();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aReplayKeepsItselfAwakeOnlyForCollectionsWithSeveralShards(int shards) {
    var turns = new AtomicInteger();
    var open = new CountDownLatch(0);
    try (var journal = new TestJournal(directory);
        var news = new PartitionProgress(journal.api(), Idleness.inCluster())) {
      CollectionState c = journal.create("docs", 2, shards, Map.of());
      var merge =
          new PartitionMerge(
              journal.partition(c, "r"),
              PartitionMerge.Offsets.START,
              Catalog.empty(journal.partitions),
              0,
              new NoShards());
      try (var replay =
          new PartitionReplay(
              journal.api(),
              news,
              journal.clock,
              merge,
              ReplaySettings.of(Duration.ofHours(1)),
              ReplayGate.OPEN,
              new Linking(open, open, turns))) {
        replay.start();
        long written =
            journal.write(c, journal.upsert(c, "r", "{}", TestJournal.always(), 0, 1), "r");
        ConditionFactory soon = await().atMost(Duration.ofMinutes(1));
        soon.until(() -> replay.frontier() >= written);
        if (shards == 1) {
          soon.during(Duration.ofMillis(500)).until(() -> turns.getAndSet(0) == 0);
        } else {
          soon.until(() -> turns.get() > 30);
        }
      }
    }
  }

  /** Links one vector, which takes until the test says that it is done. */
  private record Linking(CountDownLatch begun, CountDownLatch done, AtomicInteger turns)
      implements PartitionReplay.Hooks {
    @Override
    public void applied() {
      turns.incrementAndGet();
    }

    @Override
    public boolean helpToLink() {
      begun.countDown();
      try {
        done.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return false;
    }

    @Override
    public void decide(Undecided transaction, Deadline deadline) {}

    @Override
    public long decideAfterNanos() {
      return Long.MAX_VALUE;
    }

    @Override
    public void cutOff(String why) {}

    @Override
    public void failed(Throwable cause) {
      throw new AssertionError(cause);
    }
  }

  private static final class NoShards implements MergeTarget {
    @Override
    public Optional<ShardState> shard(ShardId shard) {
      return Optional.empty();
    }

    @Override
    public void merged(Catalog catalog, PartitionMerge.Offsets next) {}
  }
}
