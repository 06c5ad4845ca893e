package io.vecraft.coordinator.read;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.Admission;
import io.vecraft.common.load.Claim;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.FakeShard;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.read.ReadPlan.Target;
import io.vecraft.storage.read.TestSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A search of large shards uses the cores that nothing else needs. */
class IdleCoresTest {
  /** A helper on another thread, which ends before the thread of the read takes a part. */
  private static final Executor QUICK =
      task -> Uninterruptibles.joinUninterruptibly(Thread.ofPlatform().start(task));

  private final FakeCluster cluster = new FakeCluster();
  private final FakeCluster.Node node = cluster.node("a");
  private final Thread caller = Thread.currentThread();
  private final List<Target> targets = new ArrayList<>();
  private long now;

  @BeforeEach
  void createLargeShards() {
    cluster.collection("docs", 2, 3, "l2");
    for (int i = 0; i < 20; i++) {
      cluster.write("docs", "r" + i, i, 0);
    }
    for (int i = 0; i < 3; i++) {
      FakeShard shard = node.shard(i);
      shard.localRecords = IdleCores.RECORDS_MIN;
      targets.add(new Target(shard.shard(), shard));
    }
  }

  private IdleCores entered(int cores, Executor threads) {
    var idle = new IdleCores(cores, threads, () -> now);
    idle.enter();
    return idle;
  }

  private boolean isCaller() {
    return Thread.currentThread().equals(caller);
  }

  private static <T> List<T> all(int count, IntFunction<T> parts) {
    return IntStream.range(0, count).mapToObj(parts).toList();
  }

  @Test
  void onlySearchesOfLargeShardsWithoutAnImportGetHelp() {
    IdleCores idle = entered(2, QUICK);
    assertThat(idle.wouldHelp(targets, PartKind.QUERY_SEARCH)).isTrue();
    assertThat(idle.wouldHelp(targets, PartKind.QUERY_LOOKUP)).isFalse();
    assertThat(idle.wouldHelp(targets.subList(0, 1), PartKind.QUERY_SEARCH)).isFalse();
    node.shard(0).unlinked = IdleCores.UNLINKED_MAX + 1;
    assertThat(idle.wouldHelp(targets, PartKind.QUERY_SEARCH)).isFalse();
    node.shard(0).unlinked = 0;
    node.shard(0).localRecords = IdleCores.RECORDS_MIN - 1;
    assertThat(idle.wouldHelp(targets, PartKind.QUERY_SEARCH)).isFalse();
  }

  @Test
  void noCoreIsLentSoonAfterAllWereBusy() {
    IdleCores idle = entered(2, QUICK);
    idle.enter();
    idle.leave();
    assertThat(idle.wouldHelp(targets, PartKind.QUERY_SEARCH)).isFalse();
    now += IdleCores.CROWDED_NANOS;
    assertThat(idle.wouldHelp(targets, PartKind.QUERY_SEARCH)).isTrue();
  }

  @Test
  void aReadNeitherWaitsForLateHelpersNorAsksForMoreThanAreIdle() {
    List<Runnable> late = new ArrayList<>();
    IdleCores idle = entered(4, late::add);
    idle.enter();
    var calls = new AtomicInteger();
    assertThat(all(5, idle.share(5, _ -> calls.getAndIncrement()))).containsExactly(0, 1, 2, 3, 4);
    assertThat(late).hasSize(2);
    late.forEach(Runnable::run);
    assertThat(calls).hasValue(5);

    assertThat(all(2, idle.share(2, i -> i))).containsExactly(0, 1);
    assertThat(late).hasSize(3);
  }

  @Test
  void aHelperLeavesItsCoreToAnotherRead() {
    IdleCores idle = entered(2, QUICK);
    IntFunction<Boolean> part =
        i -> {
          if (i == 1) {
            idle.enter();
          }
          return isCaller();
        };
    assertThat(all(4, idle.share(4, part))).containsExactly(false, false, true, true);
  }

  @Test
  void aFailureEndsTheHelpAndStaysWithItsPart() {
    var failure = new VecraftException(ErrorCode.DEADLINE_EXCEEDED, "late");
    var calls = new AtomicInteger();
    IntFunction<Integer> parts =
        entered(2, QUICK)
            .share(
                3,
                i -> {
                  if (calls.incrementAndGet() == 2) {
                    throw failure;
                  }
                  return i;
                });
    assertThat(parts.apply(0)).isZero();
    assertThatThrownBy(() -> parts.apply(1)).isSameAs(failure);
    assertThat(calls).hasValue(2);
    assertThat(parts.apply(2)).as("for a partial answer").isEqualTo(2);
  }

  @Test
  void helpersReserveForTheRequestAndLeaveItThePartsThatLackMemory() {
    IntFunction<Boolean> part =
        i -> {
          if (i == 1 && !isCaller()) {
            throw new VecraftException(ErrorCode.BACK_PRESSURE, "no memory");
          }
          CurrentRequest.reserve(100);
          return isCaller();
        };
    Claim claim = Admission.ofProcess().open();
    assertThat(claim.during(() -> all(2, entered(2, QUICK).share(2, part))))
        .containsExactly(false, true);
    assertThat(claim.used()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSearchFindsTheSameWithHelp(boolean atOnce) throws Exception {
    assumeTrue(Runtime.getRuntime().availableProcessors() > 1);
    var helped = new CountDownLatch(1);
    try (var wired = Wiring.ONE_PROCESS.wire(cluster, QueryConfig.defaults())) {
      var alone = wired.query.read(search(ConsistencyLevel.STRONG, 100)).pages().getFirst();
      assertThat(alone.getHitsList()).hasSize(5);
      for (FakeShard shard : node.replicas.values()) {
        shard.beforeRound =
            () -> {
              if (isCaller()) {
                Uninterruptibles.awaitUninterruptibly(helped, 20, MILLISECONDS);
              } else {
                helped.countDown();
              }
            };
      }
      // Other tests may crowd the cores for a while. Each attempt has a new key for the cache.
      var ef = new AtomicInteger();
      Supplier<QuerySpec> next =
          () -> search(ConsistencyLevel.EVENTUAL, 5 + ef.incrementAndGet() % 90);
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            QueryAnswer answer =
                atOnce
                    ? wired.query.atOnce(next.get()).orElseThrow()
                    : wired.query.read(next.get());
            assertThat(answer.pages().getFirst().getHitsList()).isEqualTo(alone.getHitsList());
            return helped.getCount() == 0;
          });
    }
  }

  private static QuerySpec search(ConsistencyLevel level, int ef) {
    return PlainSearches.one(
        "docs",
        TestSearch.near(7, 0).k(5).ef(ef).build(),
        ReadOptions.of(level, Deadline.afterMillis(120_000)));
  }
}
