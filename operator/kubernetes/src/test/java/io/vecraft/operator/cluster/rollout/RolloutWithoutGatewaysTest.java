package io.vecraft.operator.cluster.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.operator.roll.ImageTrial;
import io.vecraft.operator.roll.PodState;
import io.vecraft.operator.roll.PodState.Phase;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.SetState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two outdated Pods are the journal's majority, and the node of the third does not work yet. */
class RolloutWithoutGatewaysTest {
  private static final Map<String, Boolean> TWO_WORK =
      Map.of("j-0", true, "j-1", true, "j-2", false);

  private static RollPlan.Decision plan(Phase first, Phase second, Map<String, Boolean> works) {
    List<PodState> pods =
        List.of(
            new PodState("j-0", "old", "image", first),
            new PodState("j-1", "old", "image", second),
            new PodState("j-2", "new", "image", Phase.RUNNING));
    var journal =
        new SetState("j", 3, Optional.of("new"), "image", ImageTrial.READY, pods, Optional.empty());
    RollPlan.Gate gate =
        new EngineGates(Optional.of(journal), () -> works).closed("no gateway reports");
    return RollPlan.of(List.of(journal), List.of(gate), false);
  }

  private static void assertHoldsSecond(RollPlan.Decision decision) {
    assertThat(decision)
        .isEqualTo(
            new RollPlan.Wait(
                "node_may_stop",
                "without Pod j-1, the journal has no majority: 1 of its 3 nodes would work, and no gateway reports"));
  }

  private static void assertReplacesSecond(RollPlan.Decision decision) {
    assertThat(decision)
        .isInstanceOfSatisfying(
            RollPlan.Replace.class, replace -> assertThat(replace.pod()).isEqualTo("j-1"));
  }

  @Test
  void theMajorityStays() {
    assertHoldsSecond(plan(Phase.RUNNING, Phase.RUNNING, TWO_WORK));
  }

  @Test
  void aNodeThatMissesAProbeStaysWhileAnotherWorks() {
    assertHoldsSecond(plan(Phase.RUNNING, Phase.RUNNING, Map.of("j-0", true, "j-2", false)));
  }

  @Test
  void aRolloutProceedsIfNoNodeAnswers() {
    assertReplacesSecond(plan(Phase.RUNNING, Phase.RUNNING, Map.of()));
  }

  @Test
  void aPodWhoseEtcdCrashesIsReplacedBecauseTheNewOneNeedsEtcd() {
    assertReplacesSecond(plan(Phase.SIDECAR_CRASHING, Phase.SIDECAR_CRASHING, TWO_WORK));
  }

  @Test
  void aPodWhoseEtcdCrashesStaysWhileEtcdHasAMajority() {
    assertHoldsSecond(plan(Phase.RUNNING, Phase.SIDECAR_CRASHING, TWO_WORK));
  }
}
