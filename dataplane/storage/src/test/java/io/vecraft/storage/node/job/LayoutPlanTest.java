package io.vecraft.storage.node.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.budget.Sharers;
import io.vecraft.storage.node.job.LayoutPlan.Replica;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The plan of automatic layouts, its budget and its pauses. */
class LayoutPlanTest {
  private static final long BUDGET = 1_000;
  private static final long GIB = 1L << 30;

  private long nanos;

  private static Replica replica(int step, double searches, Long... bytes) {
    return new Replica(List.of(bytes), step, 0, searches);
  }

  private static int[] plan(long fixedBytes, Replica... replicas) {
    return LayoutPlan.of(List.of(replicas), fixedBytes, BUDGET, 0);
  }

  @Test
  void aReplicaStepsDownAboveSeventyPercentAndUpBelowFifty() {
    assertThat(plan(299, replica(0, 0, 400L, 80L))).containsExactly(0);
    assertThat(plan(301, replica(0, 0, 400L, 80L))).containsExactly(1);
    assertThat(plan(100, replica(1, 0, 400L, 80L))).containsExactly(1);
    assertThat(plan(99, replica(1, 0, 400L, 80L))).containsExactly(0);
  }

  @Test
  void aReplicaMakesRoomForABuildAndDoesNotTakeItBack() {
    assertThat(LayoutPlan.of(List.of(replica(0, 0, 600L, 80L)), 0, BUDGET, 300)).containsExactly(0);
    assertThat(LayoutPlan.of(List.of(replica(0, 0, 600L, 80L)), 0, BUDGET, 400)).containsExactly(1);
    assertThat(LayoutPlan.of(List.of(replica(1, 0, 450L, 80L)), 0, BUDGET, 400)).containsExactly(1);
  }

  /** Returns the budgets of some seconds in which the replicas have a steady need. */
  private List<Long> seconds(SteadyBudget steady, int count, long needed, long available) {
    var present = new MemoryBudget(needed, available);
    return IntStream.range(0, count)
        .mapToObj(_ -> steady.of(present, BUDGET, nanos += 1_000_000_000))
        .toList();
  }

  @Test
  void theBudgetFollowsOtherProgramsOnlyAfterAMinuteOrWhenWritesWouldBeRefused() {
    var steady = new SteadyBudget();
    assertThat(seconds(steady, 5, 500, 900)).containsOnly(900L);
    for (int round = 0; round < 3; round++) {
      assertThat(seconds(steady, 50, 500, 600)).containsOnly(900L);
      assertThat(seconds(steady, 50, 500, 1_000)).containsOnly(900L);
    }
    seconds(steady, 30, 500, 700);
    assertThat(seconds(steady, 40, 500, 600)).containsOnly(900L, 700L).endsWith(700L);
    assertThat(seconds(steady, 1, 500, 550)).containsOnly(550L);
    assertThat(seconds(steady, 70, 500, 1_000)).startsWith(550L).endsWith(1_000L);
  }

  @Test
  void theLeastSearchedBytesStepDownFirstAndNoMoreThanNeeded() {
    assertThat(plan(0, replica(0, 50, 400L, 80L), replica(0, 5, 400L, 80L))).containsExactly(0, 1);
    // The larger one has more searches, but fewer for each byte.
    assertThat(plan(0, replica(0, 100, 700L, 100L), replica(0, 50, 70L, 10L)))
        .containsExactly(1, 0);
    assertThat(plan(0, replica(0, 0, 70L, 10L), replica(0, 0, 700L, 100L))).containsExactly(0, 1);
  }

  @Test
  void theMostSearchedBytesStepUpFirstAndWhatDoesNotFitKeepsNoOtherDown() {
    assertThat(plan(0, replica(1, 5, 300L, 60L), replica(1, 50, 300L, 60L))).containsExactly(1, 0);
    assertThat(plan(0, replica(1, 900, 600L, 90L), replica(1, 0, 50L, 10L))).containsExactly(1, 0);
  }

  @Test
  void severalStepsAreTakenAtOnce() {
    assertThat(plan(0, replica(0, 0, 3_000L, 900L, 800L))).containsExactly(2);
    assertThat(plan(0, replica(2, 0, 300L, 90L, 80L))).containsExactly(0);
  }

  @Test
  void noReplicaIsInAFasterStepThanItIsAllowed() {
    assertThat(plan(0, new Replica(List.of(30L, 9L, 8L), 0, 2, 0))).containsExactly(2);
    assertThat(plan(0, new Replica(List.of(30L, 9L, 8L), 2, 1, 0))).containsExactly(1);
  }

  @Test
  void plansFitAndComeToRest() {
    long seed = Long.getLong("vecraft.seed", 1);
    var random = new Random(seed);
    for (int round = 0; round < 500; round++) {
      List<Replica> replicas =
          random
              .longs(1 + random.nextInt(12), 2, 80)
              .mapToObj(n -> replica(random.nextInt(3), random.nextInt(99), 5 * n, 2 * n, n))
              .toList();
      // The second plan may use what a large step down has left.
      List<Replica> planned = applied(applied(replicas));
      assertThat(applied(planned)).as("seed %d", seed).isEqualTo(planned);
      if (planned.stream().anyMatch(replica -> replica.step() < 2)) {
        assertThat(planned.stream().mapToLong(r -> r.bytes().get(r.step())).sum())
            .as("seed %d", seed)
            .isLessThanOrEqualTo(700);
      }
    }
  }

  private static List<Replica> applied(List<Replica> replicas) {
    int[] steps = LayoutPlan.of(replicas, 0, BUDGET, 0);
    return IntStream.range(0, steps.length)
        .mapToObj(
            i -> new Replica(replicas.get(i).bytes(), steps[i], 0, replicas.get(i).searches()))
        .toList();
  }

  private static long available(long used, long needed, long releasable, int nodes) {
    return available(used, needed, releasable, Sharers.inOneProcess(nodes));
  }

  private static long available(long used, long needed, long releasable, Sharers nodes) {
    var uses =
        List.of(
            new ResourceUse(Resource.MEMORY, used, 10 * GIB, 11 * GIB),
            new ResourceUse(Resource.HEAP, 0, GIB, 3 * GIB / 2));
    return MemoryBudget.of(uses, needed, releasable, nodes).available();
  }

  @Test
  void mappedFilesDoNotEnlargeTheBudget() {
    assertThat(available(6 * GIB, 5 * GIB, 0, 1)).isEqualTo(8 * GIB);
    assertThat(available(GIB, 5 * GIB, 0, 1)).isEqualTo(8 * GIB);
  }

  @Test
  void otherProgramsAndOtherNodesShrinkTheBudget() {
    assertThat(available(9 * GIB, 2 * GIB, 0, 1)).isEqualTo(3 * GIB);
    assertThat(available(9 * GIB, 2 * GIB, GIB, 1)).isEqualTo(4 * GIB);
    assertThat(available(11 * GIB, 0, 0, 1)).isZero();
    assertThat(available(GIB, GIB, 0, 2)).isEqualTo(4 * GIB);
  }

  @Test
  void eachProcessOfAMachineKeepsItsHeap() {
    assertThat(available(GIB, GIB, 0, Sharers.onOneMachine(2))).isEqualTo(3 * GIB);
  }

  @Test
  void aSystemWithoutFiguresHasABudget() {
    assertThat(MemoryBudget.of(List.of(), 0, 0, Sharers.ALONE).available()).isPositive();
  }

  @Test
  void thePauseGrowsWhenAStepUpIsUndone() {
    long first = StepPause.FIRST.toNanos();
    var pause = new StepPause();
    assertThat(pause.allowsStepUp(0)).isTrue();
    pause.steppedDown(0);
    assertThat(pause.allowsStepUp(first - 1)).isFalse();
    assertThat(pause.allowsStepUp(first)).isTrue();

    pause.steppedUp(first);
    pause.steppedDown(2 * first);
    assertThat(pause.allowsStepUp(5 * first)).isFalse();
    assertThat(pause.allowsStepUp(6 * first)).isTrue();

    pause.steppedUp(6 * first);
    long muchLater = 6 * first + StepPause.LONGEST.toNanos();
    pause.steppedDown(muchLater);
    assertThat(pause.allowsStepUp(muchLater + first)).isTrue();
  }
}
