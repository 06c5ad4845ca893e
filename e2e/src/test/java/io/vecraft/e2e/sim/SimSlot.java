package io.vecraft.e2e.sim;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.life.Place;
import io.vecraft.storage.node.life.Refusal;
import io.vecraft.storage.node.life.ReplicaAction;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.ReplicaLife;
import io.vecraft.storage.node.life.ReplicaState;
import io.vecraft.storage.node.life.Source;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.read.ShardReads;
import java.util.List;
import java.util.Optional;

/**
 * The replica of one shard on a storage node, under the product's {@link ReplicaLife}. Its jobs end
 * late, fail or find nothing. It keeps its own account of jobs, memory and files, and fails if the
 * life contradicts that.
 */
final class SimSlot implements AutoCloseable {
  /** So that the pauses between fetches are as long as some requests. */
  private static final long MILLIS_PER_TICK = 20;

  private static final long JOB_TICKS_MAX = 150;
  private static final Optional<Refusal> NOTHING_FOUND =
      Optional.of(new Refusal(Refusal.Kind.LOST, "no node has a checkpoint"));
  private static final List<JobKind> MAINTENANCE =
      List.of(JobKind.CHECKPOINT, JobKind.SCRUB, JobKind.COMPACTION);

  private final SimWorld world;
  private final SimLoop loop;
  private final ShardId id;
  private Place place = Place.HERE;

  /** Whether a fetch can succeed at all. */
  private boolean hasSource = true;

  // Of the process, whose crash also ends its jobs.
  private int process;
  private ReplicaLife life = ReplicaLife.ABSENT;
  private Optional<SimShard> memory = Optional.empty();
  private boolean isFed;
  private long promised;
  private int running;

  SimSlot(SimWorld world, ShardId id) {
    this.world = world;
    this.loop = world.loop();
    this.id = id;
    open(new SimShard(world, id));
  }

  ShardId id() {
    return id;
  }

  private void open(SimShard shard) {
    on(new ReplicaEvent.Opened(Optional.empty()), () -> mount(shard));
  }

  /** Starts again: from nothing, or from a checkpoint that was cut at the frontier just before. */
  void crash(boolean hasCheckpoint) {
    Optional<SimShard> kept = memory.filter(_ -> hasCheckpoint && isFed);
    if (kept.isEmpty()) {
      close();
    }
    process++;
    life = ReplicaLife.ABSENT;
    memory = Optional.empty();
    isFed = false;
    promised = 0;
    running = 0;
    open(kept.map(SimShard::resumed).orElseGet(() -> SimShard.fromNothing(world, id)));
  }

  /** Lets time pass; returns the memory if a replay applies records to it. */
  Optional<SimShard> tick() {
    if (isFed && memory.orElseThrow().frontier() >= promised) {
      on(new ReplicaEvent.CaughtUp(life.epoch()));
    }
    if (isFed && place == Place.DROPPED) {
      on(new ReplicaEvent.DropReplayed());
    }
    on(new ReplicaEvent.Tick(place, /* isPinned= */ false));
    return memory.filter(shard -> isFed || shard.isPassedOver());
  }

  /** Something happens to it: maintenance, damage, or a move to another node and back. */
  void disturb() {
    switch ((int) loop.between(1, 4)) {
      case 1 -> breakIt();
      case 2 -> {
        place = Place.ELSEWHERE;
        loop.after(loop.between(5, JOB_TICKS_MAX), () -> place = isDropped() ? place : Place.HERE);
      }
      default -> maintain(loop.pick(MAINTENANCE));
    }
  }

  private void breakIt() {
    Source remedy = loop.pick(List.of(Source.PREVIOUS, Source.PEERS, Source.JOURNAL));
    var broken = new ReplicaEvent.Broken(life.epoch(), remedy, "simulated");
    on(broken);
    // A slow read meets the same damage, perhaps after the repair.
    later(() -> on(broken));
  }

  /** Its collection is dropped a little later; it may be lost for good by then. */
  void drop() {
    hasSource = loop.chance(0.5);
    disturb();
    loop.after(loop.between(0, JOB_TICKS_MAX), () -> place = Place.DROPPED);
  }

  private boolean isDropped() {
    return place == Place.DROPPED;
  }

  /** Whether nothing of it is left. */
  boolean isGone() {
    return life.state() instanceof ReplicaState.Gone && memory.isEmpty() && running == 0;
  }

  private void on(ReplicaEvent event) {
    on(event, () -> {});
  }

  private boolean on(ReplicaEvent event, Runnable accept) {
    ReplicaLife.Step step =
        MutantLife.on(world.mistake(), life, event, loop.now() * MILLIS_PER_TICK);
    life = step.life();
    for (ReplicaAction action : step.actions()) {
      switch (action) {
        case ACCEPT -> accept.run();
        case STOP_FEEDING -> stopFeeding();
        case FETCH -> fetch(life.epoch());
        case REMOVE -> job(this::remove);
      }
    }
    return step.actions().contains(ReplicaAction.ACCEPT);
  }

  private void mount(SimShard shard) {
    require(!isFed, "gets a second feed");
    close();
    memory = Optional.of(shard);
    isFed = true;
  }

  private void stopFeeding() {
    require(isFed, "has no feed to stop");
    promised = frontier();
    isFed = false;
    if (world.mistake() == Mistake.FRONTIER_WITHOUT_FEED) {
      memory.orElseThrow().passOver();
    }
  }

  private void maintain(JobKind kind) {
    int epoch = life.epoch();
    on(
        new ReplicaEvent.Asked(kind),
        () -> {
          SimShard leased = memory.orElseThrow();
          job(() -> {
            require(memory.equals(Optional.of(leased)), "was taken from under a job");
            boolean fails = loop.chance(0.2);
            if (!fails && kind == JobKind.COMPACTION) {
              on(new ReplicaEvent.Offered(epoch), leased::compact);
            }
            if (!fails || world.mistake() != Mistake.FAILED_JOB_NOT_REPORTED) {
              on(new ReplicaEvent.Ended());
            }
          });
        });
  }

  private void fetch(int epoch) {
    require(running == 0, "is fetched beside another job");
    job(() -> {
      if (!hasSource || loop.chance(0.3)) {
        on(new ReplicaEvent.NotFetched(epoch, NOTHING_FOUND.filter(_ -> loop.chance(0.5))));
        return;
      }
      SimShard found = SimShard.fromNothing(world, id);
      if (on(new ReplicaEvent.Fetched(epoch), () -> mount(found))) {
        world.fetched();
      } else {
        found.close();
      }
    });
  }

  private void remove() {
    require(!isFed, "is freed while a replay writes to it");
    close();
    promised = 0;
    on(new ReplicaEvent.Removed());
  }

  private void job(Runnable end) {
    running++;
    later(() -> {
      running--;
      end.run();
    });
  }

  private void later(Runnable action) {
    int own = process;
    loop.after(
        loop.between(1, JOB_TICKS_MAX),
        () -> {
          if (own == process) {
            action.run();
          }
        });
  }

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException("the replica of %s %s: %s".formatted(id, otherwise, life));
    }
  }

  /** The history up to here is complete in it, or will be before it answers again. */
  long frontier() {
    return memory.isEmpty() ? 0 : Math.max(promised, memory.get().frontier());
  }

  boolean answers() {
    return MutantLife.answers(world.mistake(), life) && memory.isPresent();
  }

  /** Whether waiting for its frontier is of use. */
  boolean advances() {
    return isFed || answers();
  }

  ShardReads reads() {
    return memory
        .filter(_ -> answers())
        .flatMap(SimShard::reads)
        .orElseThrow(() -> new VecraftException(ErrorCode.UNAVAILABLE, "no replica of " + id));
  }

  @Override
  public void close() {
    memory.ifPresent(SimShard::close);
    memory = Optional.empty();
  }
}
