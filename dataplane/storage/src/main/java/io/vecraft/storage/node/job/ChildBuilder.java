package io.vecraft.storage.node.job;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.vector.LayoutSteps;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.budget.CopyBudget;
import io.vecraft.storage.node.budget.CpuShare;
import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.budget.NodeTerms;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.SharedWork;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.CheckpointFiles;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.node.supervisor.Job;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import io.vecraft.storage.shard.state.TextPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the first checkpoints of the children that a split places on this node, side by side if
 * the memory allows. The supervisor then opens them like any replica that joins.
 *
 * <p>Each child has one node that builds it, and the others wait for a while to copy it. It is made
 * from the replica of its parent here, or from a copy of another node's checkpoint of the parent.
 * That copy is only mapped, so the node needs memory for its children alone. After a crash the work
 * begins again.
 *
 * <p>Invariant: the parent's state is from after the beginning of the split. Each later transaction
 * that the child cannot decide alone has an outcome in the log.
 */
final class ChildBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(ChildBuilder.class);

  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

  /** A growing shard waits for its split, so that gets all cores that replay leaves. */
  private static final double CPU_SHARE = 1;

  private final StorageConfig config;
  private final NodeParts node;
  private final Compactor compactor;
  private final AutomaticLayouts layouts;
  private final ChildTurns turns;

  /** The splits that have failed lately, by their parents. The others do not wait for them. */
  private final Map<ShardId, Deadline> paused = new HashMap<>();

  /** The children whose files were written or copied, and are not read yet. */
  private final Set<ShardId> unread = ConcurrentHashMap.newKeySet();

  /** All linkers help one child at a time. */
  private final Lock linking = new ReentrantLock();

  /**
   * A state of a parent.
   *
   * @param place in the logs up to which it is used; its files do not matter
   * @param isLate whether replay needs the cores
   */
  private record Parent(
      ShardState state, Manifest place, BooleanSupplier isLate, BooleanSupplier isCancelled) {
    /** The same, cancelled also by another event. */
    Parent until(BooleanSupplier event) {
      return new Parent(
          state, place, isLate, () -> event.getAsBoolean() || isCancelled.getAsBoolean());
    }
  }

  ChildBuilder(NodeParts node, Compactor compactor, AutomaticLayouts layouts) {
    this.config = node.config();
    this.node = node;
    this.compactor = compactor;
    this.layouts = layouts;
    this.turns = new ChildTurns(config.name(), config.others());
  }

  BackgroundLoop loop() {
    return node.loop("split", INTERVAL, this::buildAll);
  }

  private void buildAll() {
    paused.values().removeIf(Deadline::passed);
    unread.removeIf(this::preload);
    for (CollectionState collection : node.registry().catalog().collections()) {
      if (!ShardSplits.hasChildren(collection)) {
        continue;
      }
      for (ShardPlacement parent : collection.getPlacementsList()) {
        if (ShardSplits.isSplitting(parent)) {
          new Split(collection, parent).run();
        }
      }
    }
  }

  /** Reads the files of a child once it is open; returns whether nothing is left to do. */
  private boolean preload(ShardId child) {
    Optional<ShardReplica> replica = node.registry().serving(child);
    replica.ifPresent(open -> ShardReplica.preload(List.of(open), config.resources().get()));
    return replica.isPresent()
        || ReplicaRegistry.placement(node.registry().catalog(), child).isEmpty();
  }

  /** One attempt at the children of one shard. */
  private final class Split {
    private final CollectionState collection;
    private final ShardPlacement parent;
    private final ShardId parentId;
    private final ShardDirectory ofParent;

    Split(CollectionState collection, ShardPlacement parent) {
      this.collection = collection;
      this.parent = parent;
      this.parentId = id(parent);
      this.ofParent = node.opener().directory(parentId);
    }

    private ShardId id(ShardPlacement shard) {
      return new ShardId(collection.getId(), shard.getShard());
    }

    private List<ShardPlacement> missing() {
      return ShardSplits.children(collection, parent).stream()
          .filter(child -> node.supervisor().admits(id(child), JobKind.BUILD))
          .filter(child -> node.opener().isUnbuilt(id(child), child))
          .toList();
    }

    private List<ShardPlacement> toBuild() {
      return missing().stream().filter(child -> !turns.leaves(parentId, parent, child)).toList();
    }

    void run() {
      if (paused.containsKey(parentId)) {
        return;
      }
      if (missing().isEmpty()) {
        turns.forget(parentId);
        return;
      }
      try {
        node.directory().requireInPlace();
        missing().forEach(child -> asJob(child, _ -> copy(child)));
        if (!toBuild().isEmpty()) {
          compactor.insteadOfCompaction(this::build);
        }
      } catch (IOException | UncheckedIOException | DamagedBlockException | VecraftException e) {
        if (node.registry().newest().collection(collection.getId()).isEmpty()) {
          // The drop has taken the files away.
          return;
        }
        LOG.warn(
            "shard {} of collection {} is split later: {}",
            parent.getShard(),
            collection.getDefinition().getName(),
            e.toString());
        pause();
      } catch (RuntimeException | Error e) {
        Threads.failed("the split of shard " + parentId, e);
        pause();
      }
    }

    private void pause() {
      paused.put(parentId, Deadline.afterMillis(AFTER_FAILURE.toMillis()));
    }

    private void asJob(ShardPlacement child, Consumer<Job> work) {
      node.supervisor()
          .begin(id(child), JobKind.BUILD)
          .ifPresent(job -> {
            try (job) {
              if (!job.isCancelled()) {
                work.accept(job);
              }
            }
          });
    }

    private void copy(ShardPlacement child) {
      node.opener()
          .fromPeers(collection, id(child), node.opener().directory(id(child)))
          .ifPresent(opened -> {
            opened.state().close();
            unread.add(id(child));
            // Until the replica is opened and says what it needs.
            node.retention().lend(opened.manifest().orElseThrow()).run();
          });
    }

    private void build(CopyBudget memory) {
      Optional<Job> here =
          node.registry()
              .serving(parentId)
              .flatMap(_ -> node.supervisor().begin(parentId, JobKind.SPLIT));
      if (here.isEmpty()) {
        fromCheckpoint(memory);
        return;
      }
      try (Job job = here.get()) {
        if (job.replica().frontier() >= ShardSplits.begunStamp(collection, parent)) {
          fromReplica(job, memory);
        }
      }
    }

    /** No compaction replaces the state meanwhile, so the place is that of the lease. */
    private void fromReplica(Job job, CopyBudget memory) {
      ShardReplica replica = job.replica();
      try (Lease lease = job.lease()) {
        replica
            .whileStill(place -> manifest(place, replica.safePoint()))
            .ifPresent(place ->
                build(new Parent(lease.state(), place, replica::isLate, job::isCancelled), memory));
      } catch (DamagedBlockException e) {
        job.damaged(e);
      }
    }

    private Manifest manifest(ShardReplica.LogPlace place, long safePoint) {
      return new Manifest(
          "",
          0,
          parentId,
          0,
          place.stamp(),
          place.catalogStamp(),
          safePoint,
          place.partition(),
          place.offsets(),
          new ShardContents(Compacted.NOTHING, List.of()));
    }

    private void fromCheckpoint(CopyBudget memory) {
      ShardDirectory copy = ofParent.source();
      long begun = ShardSplits.begunStamp(collection, parent);
      try {
        Optional<Manifest> copied =
            node.opener()
                .copy(
                    collection,
                    parentId,
                    copy,
                    (_, m) -> Optional.of(m).filter(_ -> m.stamp() >= begun));
        if (copied.isEmpty()) {
          return;
        }
        Manifest manifest = copied.get();
        ShardShape shape = ShardShape.of(collection.getDefinition());
        ShardContents rows = TextPart.without(manifest.contents());
        try (ShardState state =
            ShardCut.open(parentId, shape, copy.path(), rows, manifest.stamp())) {
          // This node may have less memory than the other. It steps the children up if it can.
          state.graphs().stream().filter(ShardVectors::isAutomatic).forEach(ChildBuilder::stepDown);
          build(new Parent(state, manifest, () -> false, () -> false), memory);
        }
        if (!toBuild().isEmpty()) {
          // Each attempt copies the whole checkpoint.
          pause();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        discard(copy);
      }
    }

    private void build(Parent source, CopyBudget memory) {
      Manifest place = source.place();
      long safePoint = Math.max(place.safePoint(), source.state().compacted().stamp());
      Horizon horizon = Horizon.of(safePoint, place.stamp(), config.outcomeWindow());
      var room = new SplitRoom(config, source.state(), horizon, parent.getChildrenCount());
      Runnable endLoan = node.retention().lend(place);
      try {
        // A crash may have left them, and an older release has other names for them.
        ofParent.unfinishedChildren().forEach(ChildBuilder.this::discard);
        int atOnce = room.childrenAtOnce();
        boolean isCompact = !room.keepsLayoutOf(missing().size(), layouts.budget());
        for (List<ShardPlacement> group : Lists.partition(toBuild(), atOnce)) {
          if (memory.fits(parentId, room.bytesOfChild() * group.size(), "split")) {
            SideBySide.run(
                "split",
                group,
                (child, hasFailed) ->
                    asJob(
                        child,
                        job -> write(source.until(hasFailed), horizon, isCompact, child, job)));
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        endLoan.run();
      }
    }

    private void write(
        Parent source, Horizon horizon, boolean isCompact, ShardPlacement child, Job job) {
      ShardDirectory scratch = ofParent.forChild(id(child));
      CheckpointFiles files = node.opener().files(scratch);
      try (ShardCompaction copy =
          ShardCompaction.ofChild(
              source.state(),
              collection,
              child,
              source.place().stamp(),
              horizon,
              part -> store(files, part))) {
        // Without a graph the child has no such codes yet.
        if (isCompact && !source.state().awaitsEndOfImport()) {
          copy.keepCompact();
        }
        if (!fill(copy, source, job)) {
          return;
        }
        int records;
        try (ShardState state = copy.finish()) {
          node.directory().requireInPlace();
          state.endGrowth();
          files.writeFirst(state, source.place());
          records = state.records();
        }
        node.opener().directory(id(child)).adopt(scratch);
        unread.add(id(child));
        LOG.info(
            "shard {} of collection {} is built from shard {}: {} records",
            child.getShard(),
            collection.getDefinition().getName(),
            parent.getShard(),
            records);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        discard(scratch);
      }
    }

    /** Returns false if the job of the child or of its parent is cancelled. */
    private boolean fill(ShardCompaction copy, Parent source, Job job) {
      var cpu = new CpuShare(CPU_SHARE, source.isLate());
      BooleanSupplier stop =
          () -> {
            cpu.pause();
            node.registry().bulkTurns().noteSplitStep();
            return job.isCancelled() || source.isCancelled().getAsBoolean();
          };
      copy.allowBulk(
          new NodeTerms(config.unlinkedMax(), config.resources(), node.registry().bulkTurns()));
      if (source.state().awaitsEndOfImport()) {
        // The rest of the import would need the child's graph to be built again.
        copy.skipGraphs();
      }
      if (!copy.copy(stop)) {
        return false;
      }
      while (!Uninterruptibles.tryLockUninterruptibly(linking, INTERVAL)) {
        copy.followOriginal();
        if (job.isCancelled() || source.isCancelled().getAsBoolean()) {
          return false;
        }
      }
      try (var work = SharedWork.urgent(() -> !source.isLate().getAsBoolean() && copy.linkSome())) {
        node.linkers().offer(Optional.of(work));
        return copy.link(stop, bytes -> MemoryBudget.hasRoom(config.resources().get(), bytes));
      } finally {
        node.linkers().offer(Optional.empty());
        linking.unlock();
      }
    }
  }

  private static void stepDown(ShardVectors graph) {
    var unused = graph.step(graph.config(), LayoutSteps.of(graph.config(), graph.size()).getLast());
  }

  private void store(CheckpointFiles files, Releasable part) {
    try {
      node.directory().requireInPlace();
      files.storeCopy(part);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Files are removed by name, and a directory that took the place of ours is another node's. */
  private void discard(ShardDirectory scratch) {
    try {
      node.directory().requireInPlace();
      scratch.discard();
    } catch (IOException e) {
      LOG.warn("{} stays until the next start: {}", scratch.path(), e.toString());
    }
  }
}
