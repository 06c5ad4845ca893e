package io.vecraft.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BarriersTest {
  private final FakeCluster cluster = new FakeCluster();
  private final Barriers barriers = cluster.access().barriers();

  @Test
  void nobodyJoinsARoundThatHasBeenSent() throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Boolean>> readers = new ArrayList<>();
      for (int i = 0; i < 64; i++) {
        int partition = 3 + i % 2;
        readers.add(() -> {
          for (int round = 0; round < 200; round++) {
            long before = cluster.acknowledged();
            long began = System.nanoTime();
            var barrier = barriers.sync(Set.of(partition), Deadline.afterMillis(60_000));
            assertThat(barrier.stamp()).isGreaterThanOrEqualTo(before);
            assertThat(barrier.sentNanos()).isGreaterThanOrEqualTo(began);
            assertThat(barrier.closed()).contains(1, 2, partition);
          }
          return true;
        });
      }
      for (var reader : threads.invokeAll(readers)) {
        assertThat(reader.get()).isTrue();
      }
    }
  }

  @Test
  void aPartitionIsNotClosedAgainUntilSomethingIsWritten() {
    cluster.agrees = true;
    long written = cluster.acknowledged();
    var closes = new AtomicInteger();
    cluster.beforeClosing = _ -> closes.incrementAndGet();
    // A pause of this thread lets a barrier expire.
    await()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          barriers.sync(Set.of(3), Deadline.afterMillis(60_000));
          int before = closes.get();
          return barriers.sync(Set.of(3), Deadline.afterMillis(60_000)).stamp() == written
              && closes.get() == before;
        });

    barriers.sync(Set.of(4), Deadline.afterMillis(60_000));
    assertThat(cluster.closed).containsEntry(4, written);

    long later = cluster.acknowledged();
    barriers.sync(Set.of(4), Deadline.afterMillis(60_000));
    assertThat(cluster.closed).containsEntry(4, later);
  }

  @Test
  void aPartitionThatFailsConcernsOnlyItsReaders() throws Exception {
    cluster.unavailable.add(4);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Boolean>> readers = new ArrayList<>();
      for (int i = 0; i < 32; i++) {
        boolean fails = i % 2 == 0;
        readers.add(() -> {
          for (int round = 0; round < 100; round++) {
            Set<Integer> partitions = fails ? Set.of(4) : Set.of(3);
            if (fails) {
              assertThatThrownBy(() -> barriers.sync(partitions, Deadline.afterMillis(60_000)))
                  .isInstanceOf(VecraftException.class);
            } else {
              barriers.sync(partitions, Deadline.afterMillis(60_000));
            }
          }
          return true;
        });
      }
      for (var reader : threads.invokeAll(readers)) {
        assertThat(reader.get()).isTrue();
      }
    }
  }
}
