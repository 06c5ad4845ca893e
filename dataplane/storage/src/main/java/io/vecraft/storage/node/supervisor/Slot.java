package io.vecraft.storage.node.supervisor;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.fetch.ShardOpener.Opened;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.life.Refusal;
import io.vecraft.storage.node.life.ReplicaAction;
import io.vecraft.storage.node.life.ReplicaEvent;
import io.vecraft.storage.node.life.ReplicaLife;
import io.vecraft.storage.node.life.ReplicaLife.Step;
import io.vecraft.storage.node.life.ReplicaState;
import io.vecraft.storage.node.life.Source;
import io.vecraft.storage.node.replica.Feed;
import io.vecraft.storage.node.replica.ReplicaMemory;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One shard on this node: its {@link ReplicaLife}, and the memory, feed and files that the life
 * stands for. Events are handled one at a time, on the thread that reports them.
 *
 * <p>A replay reports with its lock held, so handling an event must never wait for a replay, a job
 * or a file. Whatever waits is a job.
 */
final class Slot {
  private static final Logger LOG = LoggerFactory.getLogger(Slot.class);

  private final ShardId shard;
  private final Node node;

  // Written under the lock of this object.
  private volatile ReplicaLife life = ReplicaLife.ABSENT;
  private volatile Optional<ShardReplica> replica = Optional.empty();

  // Guarded by this.
  private Optional<ReplicaMemory> memory = Optional.empty();
  private Optional<Fed> fed = Optional.empty();
  private String lastFailure = "";
  private Optional<String> lastReason = Optional.empty();

  private record Fed(Feed feed, ReplicaGroup group) {}

  /**
   * What all slots of a node share. Its functions return at once.
   *
   * @param released is run when a replay has a lease to end
   */
  record Node(
      StorageConfig config,
      ReplicaRegistry registry,
      ShardOpener opener,
      Consumer<Fetch> fetches,
      Consumer<Removal> removals,
      Runnable released) {}

  /** What is left of a replica that leaves. */
  record Removal(Slot slot, Optional<ReplicaMemory> memory, boolean keepsFiles) {}

  Slot(ShardId shard, Node node) {
    this.shard = shard;
    this.node = node;
  }

  ShardId shard() {
    return shard;
  }

  ReplicaLife life() {
    return life;
  }

  /** Empty until the shard has had a first state. */
  Optional<ShardReplica> replica() {
    return replica;
  }

  /** Returns whether the event is accepted. */
  boolean on(ReplicaEvent event) {
    return on(event, () -> {});
  }

  /** Admits a job if the life allows it. */
  synchronized Optional<Job> begin(JobKind kind, BooleanSupplier isClosing) {
    return on(new ReplicaEvent.Asked(kind))
        ? Optional.of(new Job(this, life.epoch(), isClosing))
        : Optional.empty();
  }

  /** Makes sure that it never gets a replica if it has none; returns whether that is so. */
  synchronized boolean endIfEmpty() {
    if (life.state() instanceof ReplicaState.Absent) {
      on(new ReplicaEvent.Stop());
    }
    return life.state() instanceof ReplicaState.Gone;
  }

  /**
   * Offers the first state of a shard, or one that was fetched.
   *
   * @return whether it is accepted; otherwise the caller has to close it
   */
  synchronized boolean offer(ReplicaEvent event, Mount mount) {
    boolean accepted = on(event, () -> mount(mount));
    if (accepted) {
      mount.damage().ifPresent(why -> on(ReplicaEvent.Broken.damaged(life.epoch(), why)));
    }
    return accepted;
  }

  /** Offers another replay, which applies nothing meanwhile, and neither does the present one. */
  synchronized boolean offer(Feed present, ReplicaGroup group, long reached) {
    return !present.isStopped()
        && on(new ReplicaEvent.Offered(present.epoch()), () -> refeed(group, reached));
  }

  /** Offers a compacted state. The caller holds the lock of the replay. */
  boolean offer(int epoch, ShardState compacted) {
    return on(
        new ReplicaEvent.Offered(epoch),
        () -> {
          ReplicaMemory before = memory.orElseThrow();
          ReplicaGroup group = fed.orElseThrow().group();
          memory = Optional.of(new ReplicaMemory(compacted, epoch));
          refeed(group, 0);
          group.endLeases();
          before.retire();
        });
  }

  private synchronized boolean on(ReplicaEvent event, Runnable accept) {
    try {
      ReplicaLife before = life;
      Step step = before.on(event, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
      life = step.life();
      boolean accepted = step.actions().contains(ReplicaAction.ACCEPT);
      if (accepted) {
        accept.run();
      }
      if (!life.state().equals(before.state())) {
        log(before, event);
        replica.ifPresent(this::show);
        notifyAll();
      }
      step.actions().forEach(this::perform);
      assert fed.isPresent() == life.state().isFed() : shard + " is " + life + " with " + fed;
      return accepted;
    } catch (RuntimeException | Error e) {
      // The life no longer says what exists.
      node.config().onFailure().accept(e);
      throw e;
    }
  }

  private void show(ShardReplica shown) {
    if (life.state() instanceof ReplicaState.Leaving) {
      // First, so that a refused reader finds that the node no longer lists it.
      node.registry().remove(shown);
      shown.refuse(life.refusal());
    } else {
      shown.refuse(life.refusal());
      node.registry().add(shown);
    }
  }

  private void perform(ReplicaAction action) {
    switch (action) {
      case ACCEPT -> {}
      case STOP_FEEDING -> {
        replica.orElseThrow().mount(memory.orElseThrow(), Optional.empty(), 0);
        release();
      }
      case FETCH ->
          node.fetches()
              .accept(new Fetch(this, life.epoch(), (ReplicaState.Fetching) life.state()));
      case REMOVE -> {
        var removal = new Removal(this, memory, ((ReplicaState.Leaving) life.state()).keepsFiles());
        replica = Optional.empty();
        memory = Optional.empty();
        node.removals().accept(removal);
      }
    }
  }

  private void mount(Mount mount) {
    Opened opened = mount.opened();
    var next = new ReplicaMemory(opened.state(), life.epoch());
    boolean rebuilds = replica.isPresent();
    ShardReplica shown = replica.orElseGet(() -> create(opened, next));
    shown.defined(mount.collection());
    if (life.state().isFed()) {
      ReplicaGroup group = mount.group();
      var feed = new Feed(shown, next, group.replay(), mount.collection(), rebuilds);
      // Before readers find it: they apply on their own threads, and it would miss that.
      group.add(feed);
      fed = Optional.of(new Fed(feed, group));
    }
    shown.mount(next, fed.map(Fed::feed), mount.goal());
    memory.ifPresent(ReplicaMemory::retire);
    memory = Optional.of(next);
    replica = Optional.of(shown);
  }

  private ShardReplica create(Opened opened, ReplicaMemory first) {
    return new ShardReplica(
        node.config(),
        opened.collection(),
        shard,
        first,
        node.opener().files(opened),
        node.registry(),
        this::on);
  }

  private void refeed(ReplicaGroup group, long reached) {
    Feed next = fed.orElseThrow().feed().next(memory.orElseThrow(), group.replay(), reached);
    release();
    group.add(next);
    fed = Optional.of(new Fed(next, group));
    replica.orElseThrow().mount(memory.orElseThrow(), Optional.of(next), 0);
  }

  private void release() {
    fed.orElseThrow().group().release(fed.get().feed());
    fed = Optional.empty();
    node.released().run();
  }

  private void log(ReplicaLife before, ReplicaEvent event) {
    String name = "shard %d of collection %d".formatted(shard.shard(), shard.collectionId());
    Optional<Refusal> refusal = life.refusal();
    if (event instanceof ReplicaEvent.Broken(int _, Source remedy, String why)) {
      switch (remedy) {
        case PREVIOUS -> LOG.error("{} is quarantined and rebuilt: {}", name, why);
        case JOURNAL ->
            LOG.error("{} differs from its other replicas and is quarantined: {}", name, why);
        case FILES, PEERS -> LOG.warn("{} cannot be replayed from where it was: {}", name, why);
      }
    } else if (life.state() instanceof ReplicaState.Leaving && life.epoch() != before.epoch()) {
      LOG.atLevel(event instanceof ReplicaEvent.Tick ? Level.INFO : Level.DEBUG)
          .log("the replica of {} leaves this node", name);
    } else if (life.state() instanceof ReplicaState.Fetching && before.epoch() != life.epoch()) {
      LOG.info("a replica of {} joins this node", name);
    } else if (replica.isEmpty()
        && life.state() instanceof ReplicaState.Fetching fetching
        && fetching.fromArchive()) {
      LOG.info("{} is looked for in the archive", name);
    } else if (!refusal.equals(before.refusal())
        || (replica.isEmpty()
            && before.state() instanceof ReplicaState.Fetching fetching
            && fetching.fromArchive())) {
      // A replica that only joins has lost nothing.
      refusal
          .filter(now -> now.kind() == Refusal.Kind.LOST || now.kind() == Refusal.Kind.UNOPENABLE)
          .ifPresent(now ->
              LOG.atLevel(replica.isPresent() ? Level.ERROR : Level.WARN)
                  .log("{} cannot be read: {}", name, now.why()));
    }
  }

  /** Reports the failure of a job. One that repeats is logged once. */
  synchronized void failed(String job, Throwable failure) {
    boolean repeated = lastFailure.equals(job + failure);
    lastFailure = job + failure;
    lastReason = Optional.ofNullable(failure.getMessage());
    if (failure instanceof IOException
        || failure instanceof UncheckedIOException
        || failure instanceof DamagedBlockException
        || failure instanceof VecraftException) {
      LOG.atLevel(repeated ? Level.DEBUG : Level.WARN)
          .log("no {} of shard {}: {}", job, shard, failure.toString());
    } else {
      Threads.failed("the " + job + " of shard " + shard, failure);
    }
  }

  /** What the last job that failed has said. */
  synchronized Optional<String> lastFailure() {
    return lastReason;
  }

  /** Returns whether it is gone. */
  synchronized boolean awaitGone(Deadline deadline) throws InterruptedException {
    while (!(life.state() instanceof ReplicaState.Gone) && !deadline.passed()) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
    }
    return life.state() instanceof ReplicaState.Gone;
  }
}
