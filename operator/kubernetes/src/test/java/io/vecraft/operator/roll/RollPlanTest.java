package io.vecraft.operator.roll;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.operator.roll.PodState.Phase;
import io.vecraft.operator.roll.RollPlan.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RollPlanTest {
  private static final String IMAGE = "vecraft:2";

  private static PodState pod(String name, String revision, Phase phase) {
    return new PodState(name, revision, IMAGE, phase);
  }

  /** A Pod with another image than that of the newest revision. */
  private static PodState before(String name, Phase phase) {
    return new PodState(name, "old", "vecraft:1", phase);
  }

  private static SetState set(String name, int replicas, PodState... pods) {
    return set(name, replicas, ImageTrial.READY, pods);
  }

  private static SetState set(String name, int replicas, ImageTrial trial, PodState... pods) {
    return new SetState(
        name, replicas, Optional.of("new"), IMAGE, trial, List.of(pods), Optional.empty());
  }

  private static Decision plan(SetState... sets) {
    return RollPlan.of(List.of(sets), List.of(gate(Optional.empty())), false);
  }

  private static RollPlan.Gate gate(Optional<String> closed) {
    return gate(_ -> closed);
  }

  private static RollPlan.Gate gate(Function<String, Optional<String>> closed) {
    return pod -> closed.apply(pod).map(why -> new RollPlan.Wait("engine", why));
  }

  private static void assertReplaces(Decision decision, String pod) {
    assertThat(decision)
        .isInstanceOfSatisfying(RollPlan.Replace.class, r -> assertThat(r.pod()).isEqualTo(pod));
  }

  private static void assertWaits(Decision decision, String gate) {
    assertThat(decision)
        .isInstanceOfSatisfying(RollPlan.Wait.class, w -> assertThat(w.gate()).isEqualTo(gate));
  }

  @Test
  void theLastPodOfTheFirstSetComesFirst() {
    assertReplaces(
        plan(
            set(
                "journal",
                2,
                pod("journal-0", "old", Phase.READY),
                pod("journal-1", "old", Phase.READY)),
            set("storage", 1, pod("storage-0", "old", Phase.READY))),
        "journal-1");
  }

  @Test
  void noReadyPodIsReplacedWhileAnotherIsMissing() {
    SetState storage = set("storage", 2, pod("storage-0", "new", Phase.READY));
    assertThat(plan(set("journal", 1, pod("journal-0", "old", Phase.READY)), storage))
        .isEqualTo(new RollPlan.Wait("every_pod_is_ready", "storage has 1 of 2 Pods"));
  }

  @Test
  void aPodThatIsStuckOnABadRevisionIsReplacedWhateverTheGatesSay() {
    for (Phase phase : List.of(Phase.BLOCKED, Phase.CRASHING, Phase.RUNNING)) {
      assertReplaces(
          RollPlan.of(
              List.of(
                  set(
                      "journal",
                      3,
                      pod("journal-0", "older", Phase.READY),
                      pod("journal-1", "older", Phase.READY),
                      pod("journal-2", "bad", phase))),
              List.of(gate(Optional.of("closed"))),
              false),
          "journal-2");
    }
  }

  @Test
  void aStuckPodOfALaterSetIsReplacedBeforeReadyPodsOfAnEarlierOne() {
    assertReplaces(
        plan(
            set("journal", 1, pod("journal-0", "old", Phase.READY)),
            set("storage", 1, pod("storage-0", "bad", Phase.CRASHING))),
        "storage-0");
  }

  @Test
  void aBadImageReachesNoPodWithData() {
    for (ImageTrial trial : List.of(ImageTrial.FAILED, ImageTrial.RUNS)) {
      assertWaits(
          plan(set("journal", 1, trial, before("journal-0", Phase.READY))), "new_image_works");
    }
    for (Phase phase : List.of(Phase.RUNNING, Phase.STARTING, Phase.CRASHING, Phase.BLOCKED)) {
      assertWaits(
          plan(
              set(
                  "journal",
                  2,
                  ImageTrial.FAILED,
                  before("journal-0", Phase.READY),
                  before("journal-1", phase))),
          "new_image_works");
    }
  }

  /** Pods without data become ready only with the journal, which the correction must repair. */
  @Test
  void aClusterThatNeverRanIsRepairedByAnImageThatRuns() {
    assertReplaces(
        plan(set("journal", 1, ImageTrial.RUNS, before("journal-0", Phase.BLOCKED))), "journal-0");
  }

  @Test
  void aChangeWithTheSameImageNeedsNoTrial() {
    assertReplaces(
        plan(set("journal", 1, ImageTrial.FAILED, pod("journal-0", "old", Phase.READY))),
        "journal-0");
  }

  @Test
  void anUnreadyPodThatMayRecoverStaysWhilePodsOfTheNewRevisionFail() {
    for (Phase failing : List.of(Phase.BLOCKED, Phase.CRASHING, Phase.STARTING)) {
      for (Phase old : List.of(Phase.RUNNING, Phase.STARTING, Phase.CRASHING)) {
        assertWaits(
            plan(
                set(
                    "journal",
                    3,
                    pod("journal-0", "old", Phase.READY),
                    pod("journal-1", "old", old),
                    pod("journal-2", "new", failing))),
            "new_pods_run");
      }
    }
  }

  /** Journal nodes need a majority to become ready. */
  @Test
  void anUnreadyPodIsReplacedWhenPodsOfTheNewRevisionRun() {
    assertReplaces(
        plan(
            set(
                "journal",
                3,
                pod("journal-0", "old", Phase.RUNNING),
                pod("journal-1", "old", Phase.RUNNING),
                pod("journal-2", "new", Phase.RUNNING))),
        "journal-1");
  }

  @Test
  void aPodThatCannotStartIsReplacedAlthoughPodsOfTheNewRevisionFail() {
    assertReplaces(
        plan(
            set(
                "journal",
                3,
                pod("journal-0", "old", Phase.RUNNING),
                pod("journal-1", "old", Phase.BLOCKED),
                pod("journal-2", "new", Phase.CRASHING))),
        "journal-1");
  }

  @Test
  void aPodThatIsBeingDeletedIsNotDeletedAgain() {
    assertWaits(
        plan(set("journal", 1, pod("journal-0", "old", Phase.TERMINATING))), "every_pod_is_ready");
  }

  /** A member that misses its probes may still vote, and the new revision may never start. */
  @Test
  void membersThatMayStillVoteAreReplacedOneAtATime() {
    PodState first = pod("journal-0", "old", Phase.RUNNING);
    PodState second = pod("journal-1", "old", Phase.RUNNING);
    assertThat(plan(set("journal", 3, first, second, pod("journal-2", "old", Phase.TERMINATING))))
        .isEqualTo(new RollPlan.Wait("every_pod_is_ready", "Pod journal-2 is terminating"));
    assertThat(plan(set("journal", 3, first, second)))
        .isEqualTo(new RollPlan.Wait("every_pod_is_ready", "journal has 2 of 3 Pods"));
  }

  @Test
  void aPodThatCannotStartDoesNotWaitForOneThatTerminates() {
    assertReplaces(
        plan(
            set(
                "journal",
                3,
                pod("journal-0", "bad", Phase.BLOCKED),
                pod("journal-2", "bad", Phase.TERMINATING))),
        "journal-0");
  }

  /** Kubernetes and the operator take turns in any order, and no Pod of the new revision fits. */
  @Property
  void aRevisionThatCannotStartCostsAtMostOneMember(
      @ForAll @Size(3) List<Boolean> ready,
      @ForAll @Size(40) List<@IntRange(max = 5) Integer> turns) {
    var pods = new TreeMap<String, PodState>();
    for (int i = 0; i < 3; i++) {
      pods.put("j-" + i, pod("j-" + i, "old", ready.get(i) ? Phase.READY : Phase.RUNNING));
    }
    for (int turn : turns) {
      String name = "j-" + turn;
      if (turn >= 3) {
        if (plan(set("j", 3, pods.values().toArray(PodState[]::new)))
            instanceof RollPlan.Replace chosen) {
          pods.put(chosen.pod(), pod(chosen.pod(), "old", Phase.TERMINATING));
        }
      } else if (!pods.containsKey(name)) {
        pods.put(name, pod(name, "new", Phase.BLOCKED));
      } else if (pods.get(name).phase() == Phase.TERMINATING) {
        pods.remove(name);
      }
      assertThat(pods.values()).filteredOn(PodState::runs).hasSizeGreaterThanOrEqualTo(2);
    }
  }

  @Test
  void aPodThatHasJustStartedStaysBehindAnyClosedGate() {
    Function<Phase, Decision> besideAVoter =
        phase ->
            RollPlan.of(
                List.of(set("j", 2, pod("j-0", "old", phase), pod("j-1", "old", Phase.RUNNING))),
                List.of(gate(Optional.of("the gateways do not report"))),
                false);
    assertReplaces(besideAVoter.apply(Phase.STARTING), "j-0");
    assertReplaces(besideAVoter.apply(Phase.OPENING), "j-1");

    SetState opening = set("j", 1, pod("j-0", "old", Phase.OPENING));
    assertWaits(RollPlan.of(List.of(opening), List.of(gate(Optional.of("none"))), false), "engine");
    assertReplaces(plan(opening), "j-0");
  }

  @Test
  void aClosedGateIsNamed() {
    assertThat(
            RollPlan.of(
                List.of(set("storage", 1, pod("storage-0", "old", Phase.READY))),
                List.of(gate(Optional.of("a shard is behind"))),
                false))
        .isEqualTo(new RollPlan.Wait("engine", "a shard is behind"));
  }

  @Test
  void nothingHappensUntilKubernetesHasProcessedAChange() {
    assertWaits(
        plan(
            new SetState(
                "journal",
                1,
                Optional.empty(),
                IMAGE,
                ImageTrial.READY,
                List.of(pod("journal-0", "old", Phase.RUNNING)),
                Optional.empty())),
        "revision_is_known");
  }

  /** Members of etcd; the last one has lost its data. */
  private static SetState lost(Phase other, String revision) {
    return new SetState(
        "etcd",
        3,
        Optional.of("new"),
        IMAGE,
        ImageTrial.READY,
        List.of(
            pod("etcd-0", revision, Phase.READY),
            pod("etcd-1", revision, other),
            pod("etcd-2", "new", Phase.CRASHING)),
        Optional.of("etcd-2"));
  }

  @Test
  void otherSetsDoNotWaitForAPodWhoseDataIsBeingRestored() {
    SetState journal = set("journal", 1, pod("journal-0", "old", Phase.READY));
    for (String revision : List.of("old", "new")) {
      assertReplaces(plan(lost(Phase.READY, revision), journal), "journal-0");
    }
    assertReplaces(
        plan(lost(Phase.READY, "new"), set("journal", 1, pod("journal-0", "old", Phase.CRASHING))),
        "journal-0");
    assertWaits(plan(lost(Phase.RUNNING, "new"), journal), "every_pod_is_ready");
  }

  @Test
  void aSetThatLacksAPodWhoseDataIsBeingRestoredWaits() {
    assertThat(plan(lost(Phase.READY, "old")))
        .isEqualTo(
            new RollPlan.Wait(
                "every_pod_is_ready", "Pod etcd-2 has lost its data and is replaced"));
  }

  /** In any state: a ready Pod is only replaced when all others are ready. */
  @Property
  void atMostOneReadyPodIsUnavailable(
      @ForAll @Size(min = 1, max = 12) List<@IntRange(max = 11) Integer> kinds) {
    var pods = new ArrayList<PodState>();
    for (int i = 0; i < kinds.size(); i++) {
      int kind = kinds.get(i);
      pods.add(pod("s-" + i, kind % 2 == 0 ? "old" : "new", Phase.values()[kind / 2]));
    }
    SetState set = set("s", kinds.size(), pods.toArray(PodState[]::new));
    if (plan(set) instanceof RollPlan.Replace(var name, var reason)) {
      PodState chosen = pods.stream().filter(p -> p.name().equals(name)).findFirst().orElseThrow();
      assertThat(chosen.revision()).isEqualTo("old");
      assertThat(!chosen.ready() || pods.stream().allMatch(PodState::ready)).isTrue();
    }
  }

  /** The last Pod has the only replica of a shard until the first one gets more memory. */
  @Test
  void aPodThatMustStayDoesNotHoldUpTheOthersOfItsSet() {
    SetState storage =
        set("storage", 2, pod("s-0", "old", Phase.READY), pod("s-1", "old", Phase.READY));
    RollPlan.Gate gate = gate(pod -> Optional.of("one replica").filter(_ -> pod.equals("s-1")));

    assertReplaces(RollPlan.of(List.of(storage), List.of(gate), false), "s-0");
  }
}
