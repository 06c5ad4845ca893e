package io.vecraft.storage.node.life;

import static io.vecraft.storage.node.life.ReplicaAction.ACCEPT;
import static io.vecraft.storage.node.life.ReplicaAction.FETCH;
import static io.vecraft.storage.node.life.ReplicaAction.REMOVE;
import static io.vecraft.storage.node.life.ReplicaAction.STOP_FEEDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.node.life.ReplicaEvent.Asked;
import io.vecraft.storage.node.life.ReplicaEvent.Broken;
import io.vecraft.storage.node.life.ReplicaEvent.CaughtUp;
import io.vecraft.storage.node.life.ReplicaEvent.DropReplayed;
import io.vecraft.storage.node.life.ReplicaEvent.Ended;
import io.vecraft.storage.node.life.ReplicaEvent.Fetched;
import io.vecraft.storage.node.life.ReplicaEvent.NotFetched;
import io.vecraft.storage.node.life.ReplicaEvent.Offered;
import io.vecraft.storage.node.life.ReplicaEvent.Opened;
import io.vecraft.storage.node.life.ReplicaEvent.Removed;
import io.vecraft.storage.node.life.ReplicaEvent.Stop;
import io.vecraft.storage.node.life.ReplicaEvent.Tick;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Single rules of the life. The simulation runs it under random events. */
class ReplicaLifeTest {
  private static final Opened OPENED = new Opened(Optional.empty());
  private static final Optional<Refusal> NOTHING =
      Optional.of(new Refusal(Refusal.Kind.LOST, "no copy"));

  private ReplicaLife life = ReplicaLife.ABSENT;
  private long now;

  @BeforeEach
  void open() {
    assertThat(on(OPENED)).containsExactly(ACCEPT);
  }

  private Set<ReplicaAction> on(ReplicaEvent event) {
    ReplicaLife.Step step = life.on(event, now);
    life = step.life();
    return step.actions();
  }

  private Set<ReplicaAction> tick(Place place, long seconds) {
    now += seconds * 1_000;
    return on(new Tick(place, false));
  }

  private ReplicaState.Fetching fetching() {
    return (ReplicaState.Fetching) life.state();
  }

  @Test
  void aShardHasOneReplica() {
    assertThat(on(OPENED)).isEmpty();
  }

  @Test
  void aShardIsOpenedAgainOnlyOnceItsFilesAreRemoved() {
    assertThat(tick(Place.ELSEWHERE, 0)).containsExactly(STOP_FEEDING, REMOVE);
    assertThat(on(OPENED)).isEmpty();
    assertThat(tick(Place.HERE, 1)).isEmpty();
    on(new Removed());
    assertThat(tick(Place.HERE, 0)).containsExactly(FETCH);
  }

  /** The replay of a drop may be behind the catalog, or ahead of it. */
  @Test
  void aReplicaEndsWhenItsDropIsReplayedAndIsNotOpenedAgain() {
    assertThat(tick(Place.DROPPED, 1)).isEmpty();
    assertThat(on(new DropReplayed())).containsExactly(STOP_FEEDING, REMOVE);
    on(new Removed());
    assertThat(on(OPENED)).isEmpty();
    assertThat(tick(Place.HERE, 1)).isEmpty();
  }

  @Test
  void aRepairWaitsForTheJobsThatItCancelsAndDiscardsTheirResults() {
    int epoch = life.epoch();
    assertThat(on(new Asked(JobKind.COMPACTION))).containsExactly(ACCEPT);
    assertThat(on(Broken.damaged(epoch, "rows"))).containsExactly(STOP_FEEDING);
    assertThat(on(new Asked(JobKind.CHECKPOINT))).isEmpty();
    assertThat(on(new Offered(epoch))).isEmpty();
    assertThat(on(new Ended())).containsExactly(FETCH);
    assertThat(on(new Fetched(life.epoch()))).containsExactly(ACCEPT);

    assertThat(on(Broken.damaged(epoch, "seen by a slow read"))).isEmpty();
    assertThat(life.refusal()).isPresent();
    on(new CaughtUp(life.epoch()));
    assertThat(life.refusal()).isEmpty();
  }

  @Test
  void theArchiveIsTheLastResortAndIsTriedLessOften() {
    on(Broken.damaged(life.epoch(), "rows"));
    assertThat(on(new NotFetched(life.epoch(), NOTHING))).containsExactly(FETCH);
    assertThat(fetching().fromArchive()).isTrue();
    on(new NotFetched(life.epoch(), Optional.empty()));

    assertThat(tick(Place.HERE, 4)).isEmpty();
    assertThat(tick(Place.HERE, 1)).containsExactly(FETCH);
    assertThat(fetching().source()).isEqualTo(Source.PEERS);
    assertThat(on(new NotFetched(life.epoch(), NOTHING))).isEmpty();
    tick(Place.HERE, 25);
    assertThat(on(new NotFetched(life.epoch(), NOTHING))).containsExactly(FETCH);
  }

  @Test
  void aReplicaThatDifferedTakesNoCheckpointUntilItIsRebuilt() {
    on(new Broken(life.epoch(), Source.JOURNAL, "checksum"));
    on(new Fetched(life.epoch()));
    on(Broken.damaged(life.epoch(), "rows"));
    assertThat(fetching().source()).isEqualTo(Source.JOURNAL);

    on(new Fetched(life.epoch()));
    on(new CaughtUp(life.epoch()));
    on(Broken.damaged(life.epoch(), "rows"));
    assertThat(fetching().source()).isEqualTo(Source.PREVIOUS);
  }

  @Test
  void aChildWhoseFirstCheckpointIsLostIsBuiltAgain() {
    life = ReplicaLife.ABSENT;
    tick(Place.UNBUILT, 0);
    assertThat(tick(Place.HERE, 1)).containsExactly(FETCH);
    on(new NotFetched(life.epoch(), Optional.empty()));

    tick(Place.UNBUILT, 0);

    assertThat(on(new Asked(JobKind.BUILD))).containsExactly(ACCEPT);
  }

  @Test
  void aRetiredShardStaysForAMomentAndWhileItIsPinned() {
    assertThat(tick(Place.RETIRED, 0)).isEmpty();
    assertThat(tick(Place.RETIRED, 4)).isEmpty();
    now += 1_000;
    assertThat(on(new Tick(Place.RETIRED, true))).isEmpty();
    assertThat(tick(Place.RETIRED, 0)).containsExactly(STOP_FEEDING, REMOVE);
  }

  @Test
  void theCloseOfTheNodeKeepsTheFilesUnlessTheReplicaWasLeaving() {
    ReplicaLife serving = life;
    on(new Stop());
    assertThat(life.state()).isEqualTo(new ReplicaState.Leaving(true, false));

    life = serving;
    tick(Place.ELSEWHERE, 0);
    on(new Stop());
    assertThat(life.state()).isEqualTo(new ReplicaState.Leaving(false, false));
  }
}
