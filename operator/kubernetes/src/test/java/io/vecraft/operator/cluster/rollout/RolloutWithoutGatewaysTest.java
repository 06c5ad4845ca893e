package io.vecraft.operator.cluster.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.operator.roll.ImageTrial;
import io.vecraft.operator.roll.PodState;
import io.vecraft.operator.roll.PodState.Phase;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.SetState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two outdated Pods are the journal's majority, and the node of the third does not work yet. */
class RolloutWithoutGatewaysTest {
  private static RollPlan.Decision plan(Phase ofOutdated) {
    List<PodState> pods =
        List.of(
            new PodState("j-0", "old", "image", ofOutdated),
            new PodState("j-1", "old", "image", ofOutdated),
            new PodState("j-2", "new", "image", Phase.RUNNING));
    var journal =
        new SetState("j", 3, Optional.of("new"), "image", ImageTrial.READY, pods, Optional.empty());
    RollPlan.Gate gate =
        new EngineGates(Optional.of(journal), () -> Set.of("j-0", "j-1"))
            .closed("no gateway reports");
    return RollPlan.of(List.of(journal), List.of(gate), false);
  }

  @Test
  void theMajorityStays() {
    assertThat(plan(Phase.RUNNING))
        .isEqualTo(
            new RollPlan.Wait(
                "node_may_stop",
                "without Pod j-1, the journal has no majority: 1 of its 3 nodes would work, and no gateway reports"));
  }

  @Test
  void aPodWhoseEtcdCrashesIsReplacedBecauseTheNewOneNeedsEtcd() {
    assertThat(plan(Phase.SIDECAR_CRASHING))
        .isInstanceOfSatisfying(
            RollPlan.Replace.class, replace -> assertThat(replace.pod()).isEqualTo("j-1"));
  }
}
