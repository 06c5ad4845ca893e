package io.vecraft.operator.simulation;

import static io.vecraft.operator.simulation.Manifest.Field.ETCD_IMAGE;
import static io.vecraft.operator.simulation.Manifest.Field.ETCD_VOLUME;
import static io.vecraft.operator.simulation.Manifest.Field.IMAGE;
import static io.vecraft.operator.simulation.Manifest.Field.MEMBERS;
import static io.vecraft.operator.simulation.Manifest.Field.MEMORY;
import static io.vecraft.operator.simulation.Manifest.Field.REPLICAS;
import static io.vecraft.operator.simulation.Manifest.Field.STOPPED;
import static io.vecraft.operator.simulation.Manifest.Field.STORAGE;
import static io.vecraft.operator.simulation.Manifest.Field.STORAGE_VOLUME;
import static io.vecraft.operator.simulation.Manifest.Field.TOPOLOGY;
import static io.vecraft.operator.simulation.Manifest.Field.VOLUME;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.operator.simulation.Action.Commit;
import io.vecraft.operator.simulation.Action.Drain;
import io.vecraft.operator.simulation.Action.LoseVolume;
import io.vecraft.operator.simulation.Action.Machines;
import io.vecraft.operator.simulation.Action.Pass;
import io.vecraft.operator.simulation.Action.Reapply;
import io.vecraft.operator.simulation.Action.Revert;
import io.vecraft.operator.simulation.Action.Target;
import io.vecraft.operator.simulation.Action.Wait;
import io.vecraft.operator.simulation.Manifest.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The operator keeps every {@link Violation.Rule} in the scenarios of many seeds, and in those in
 * which it has once broken one. {@link World} has the models against which it runs.
 */
@Tag("ci_tier")
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatorSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("vecraft.operator.seeds", 100 * Integer.getInteger("vecraft.scale", 1));
  private static final Map<Field, String> COMPACT = Map.of();
  private static final Map<Field, String> SEPARATE = Map.of(TOPOLOGY, "Separate");
  private static final Map<Field, String> WITH_THREE_MEMBERS =
      Map.of(TOPOLOGY, "Separate", MEMBERS, "3");

  private final Simulation simulation = new Simulation();

  @AfterAll
  void close() {
    simulation.close();
  }

  @Test
  void noSeedBreaksARule() {
    long first = Long.getLong("vecraft.seed", 1);
    var failures = new LinkedHashMap<String, String>();
    for (long seed = first; seed < first + SEEDS; seed++) {
      Scenario scenario = Scenario.of(seed);
      String repeat = "-Dvecraft.seed=%d -Dvecraft.operator.seeds=1 breaks ".formatted(seed);
      simulation
          .run(scenario)
          .ifPresent(violation ->
              failures.computeIfAbsent(
                  violation.kind(), _ -> repeat + simulation.explain(scenario, violation)));
    }
    assertThat(failures.values()).isEmpty();
  }

  private void keepsTheRules(Map<Field, String> first, Action... actions) {
    var scenario = new Scenario(first, Map.of(), List.of(actions));
    assertThat(simulation.run(scenario).map(found -> simulation.explain(scenario, found)))
        .isEmpty();
  }

  private static Action loseVolume(String component, int ordinal) {
    return new LoseVolume(new Target(component, ordinal));
  }

  @Test
  void retainedClaimsGrowToTheSizeOfTheNewManifest() {
    keepsTheRules(COMPACT, new Reapply(Map.of(VOLUME, "20Gi"), List.of()));
  }

  @Test
  void claimsWithoutLabelsGrowToo() {
    keepsTheRules(
        SEPARATE, new Reapply(Map.of(STORAGE_VOLUME, "20Gi"), List.of("annotations", "labels")));
  }

  @Test
  void volumesThatNeverGrewAreNotKept() {
    keepsTheRules(
        COMPACT, new Reapply(Map.of(VOLUME, "20Gi"), List.of()), new Wait(1), new Revert());
  }

  @Test
  void aSetThatIsRecreatedGetsNoUntriedImage() {
    keepsTheRules(COMPACT, new Commit(Map.of(IMAGE, Manifest.BAD_IMAGE, VOLUME, "20Gi")));
  }

  @Test
  void aClusterThatReturnsCompactDrainsItsFormerStorageNodes() {
    keepsTheRules(
        COMPACT, new Commit(SEPARATE), new Wait(6), new Revert(), new Reapply(Map.of(), List.of()));
  }

  @Test
  void aDrainThatARestartHasInterruptedIsCancelled() {
    keepsTheRules(
        SEPARATE,
        new Commit(Map.of(STORAGE, "1")),
        new Pass(Operator.Mishap.Kind.RESTART, 1),
        new Revert());
  }

  @Test
  void aDrainIsCancelledAlthoughItsClaimsHaveLostTheirRecord() {
    for (var lost : List.of(List.of("annotations"), List.of("annotations", "labels"))) {
      keepsTheRules(
          SEPARATE,
          new Commit(Map.of(STORAGE, "1")),
          new Wait(2),
          new Reapply(Map.of(STORAGE, "2"), lost));
    }
  }

  @Test
  void storageThatIsScaledToZeroReturnsBeforeTheGateways() {
    keepsTheRules(
        COMPACT,
        new Commit(SEPARATE),
        new Action.Settle(),
        new Reapply(Map.of(), List.of("annotations")),
        new Wait(1),
        new Action.ScaleToZero("storage"));
  }

  @Test
  void aGrowthWithLargerVolumesWaitsForTheReplicasOfTheShards() {
    keepsTheRules(
        COMPACT,
        new Action.Slow(World.Work.SHARD_COPY),
        new Commit(Map.of(REPLICAS, "3", VOLUME, "20Gi")),
        new Action.Settle());
  }

  @Test
  void aVoterThatIsNotReadyYetStaysWhileItIsNeeded() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Commit(Map.of(MEMORY, "3Gi")),
        new Wait(2),
        loseVolume("journal", 0),
        new Revert(),
        new Wait(2));
  }

  @Test
  void aVoterThatHasJustStartedStaysUntilTheGatewaysReport() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Action.CutOff(1),
        new Reapply(Map.of(), List.of()),
        new Wait(1),
        new Commit(Map.of(MEMORY, "3Gi")),
        new Wait(2));
  }

  @Test
  void aVoterStaysWhileALongReplayKeepsTheGatewaysFromReporting() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Action.Slow(World.Work.SHARD_REPLAY),
        new Action.CutOff(1),
        new Reapply(Map.of(), List.of()),
        new Wait(3),
        new Action.WithoutOperator(10),
        new Commit(Map.of(MEMORY, "3Gi")),
        new Wait(2));
  }

  @Test
  void aVoterStaysAlthoughEarlierGatewaysDoNotSayThatAnotherIsCutOff() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Action.EarlierGateways(),
        new Commit(SEPARATE),
        new Action.CutOff(1),
        new Action.Settle());
  }

  @Test
  void aVoterThatIsNotReadyStaysAlthoughEarlierGatewaysSeeLeaders() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Action.EarlierGateways(),
        new Commit(Map.of(MEMORY, "3Gi")),
        new Wait(2),
        loseVolume("journal", 0),
        new Revert(),
        new Wait(2));
  }

  @Test
  void aBudgetDoesNotGrowBeforeItsSet() {
    keepsTheRules(
        WITH_THREE_MEMBERS,
        new Commit(Map.of(MEMBERS, "5", ETCD_VOLUME, "20Gi")),
        new Drain(List.of(0, 2)));
  }

  @Test
  void aSeparationKeepsNoResourcesThatNoMachineHas() {
    keepsTheRules(
        COMPACT,
        new Reapply(Map.of(TOPOLOGY, "Separate", MEMORY, Manifest.TOO_MUCH_MEMORY), List.of()));
  }

  @Test
  void aGrowthOfEtcdNamesThePodWithoutAMachine() {
    keepsTheRules(SEPARATE, new Machines(2), new Commit(Map.of(MEMBERS, "3")));
  }

  @Test
  void anEtcdWithoutMostOfItsVolumesStalls() {
    keepsTheRules(WITH_THREE_MEMBERS, loseVolume("etcd", 0), loseVolume("etcd", 1));
  }

  @Test
  void aJournalWithoutMostOfItsVolumesStalls() {
    keepsTheRules(
        Map.of(TOPOLOGY, "Separate", REPLICAS, "3"),
        loseVolume("journal", 0),
        loseVolume("journal", 1));
  }

  @Test
  void aClusterStopsWhileItsSetIsRecreated() {
    keepsTheRules(
        COMPACT,
        new Commit(Map.of(VOLUME, "20Gi")),
        new Wait(1),
        new Commit(Map.of(STOPPED, "true")));
  }

  @Test
  void aWrongImageOfEtcdIsCorrectedDuringAGrowth() {
    keepsTheRules(
        COMPACT,
        new Commit(Map.of(REPLICAS, "3", ETCD_IMAGE, Manifest.BAD_IMAGE)),
        new Wait(4),
        new Commit(Map.of(ETCD_IMAGE, "etcd:1")));
  }

  @Test
  void aRecreatedSetKeepsTheFoundersOfThePodsThatItAdopts() {
    keepsTheRules(
        COMPACT,
        new Commit(Map.of(REPLICAS, "3", VOLUME, "20Gi")),
        loseVolume("journal", 0),
        new Wait(1));
  }

  @Test
  void claimsWithoutLabelsCountBesideASet() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Reapply(Map.of(), List.of("annotations", "labels")),
        new Pass(Operator.Mishap.Kind.STALE_CACHE, 1),
        loseVolume("journal", 1));
  }

  @Test
  void etcdLosesTheMembersForWhichTheClaimsRecordNoPod() {
    keepsTheRules(
        COMPACT,
        new Action.Slow(World.Work.JOURNAL_COPY),
        new Commit(Map.of(REPLICAS, "5")),
        new Action.Settle(),
        new Revert(),
        new Reapply(Map.of(), List.of("annotations")));
  }

  @Test
  void aBudgetClosesWhileItsSetIsRecreated() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Commit(Map.of(VOLUME, "20Gi")),
        new Action.CutOff(1),
        new Wait(1),
        new Drain(List.of(2)));
  }

  @Test
  void aDrainTakesNoReplicaFromEachSetOfASeparation() {
    keepsTheRules(
        COMPACT,
        new Commit(SEPARATE),
        new Wait(1),
        new Action.WithoutOperator(3),
        new Drain(List.of(0)));
  }

  @Test
  void aPodThatDoesNotRunIsReplacedBeforeTheVotersThatDo() {
    keepsTheRules(
        Map.of(REPLICAS, "3"),
        new Action.ScaleToZero("journal"),
        new Wait(1),
        new Action.HoldUp(new Target("journal", 0)),
        new Action.Slow(World.Work.SHARD_REPLAY),
        new Commit(Map.of(ETCD_IMAGE, Manifest.BAD_IMAGE)),
        new Action.Settle());
  }

  @Test
  void aSharedBudgetClosesWhileTheJournalHasNoPod() {
    keepsTheRules(
        COMPACT,
        new Machines(2),
        new Reapply(Map.of(TOPOLOGY, "Separate", REPLICAS, "3"), List.of()),
        new Action.Settle(),
        new Action.ScaleToZero("journal"),
        new Drain(List.of(1)));
  }
}
