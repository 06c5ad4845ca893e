package io.vecraft.e2e.sim;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.log.CommittedLog;
import io.vecraft.journal.log.model.ModelReplica;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.MergeTarget.Child;
import io.vecraft.storage.replay.SiblingScan;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Optional;

/** Splits the one root shard between the two records, and makes children as storage nodes do. */
final class SimSplit {
  private static final long WAIT_TICKS = 600;

  private final SimWorld world;

  /** The collection with the children, once any storage node has seen it. */
  private Optional<CollectionState> known = Optional.empty();

  private long children;
  private Optional<CollectionState> finished = Optional.empty();

  SimSplit(SimWorld world) {
    this.world = world;
  }

  static Operation level(int level) {
    return Operation.newBuilder()
        .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level))
        .build();
  }

  /** Takes both steps, each after a while. */
  void start() {
    var begin =
        BeginSplit.newBuilder()
            .setCollectionId(SimCollection.ID)
            .setFirstChild(1)
            .addCuts((int) (RecordHashes.COUNT / 2))
            .setControlEpoch(SimCollection.CONTROL_EPOCH);
    var finish =
        FinishSplit.newBuilder()
            .setCollectionId(SimCollection.ID)
            .setControlEpoch(SimCollection.CONTROL_EPOCH);
    later(
        Operation.newBuilder().setBeginSplit(begin),
        () ->
            later(
                Operation.newBuilder().setFinishSplit(finish),
                () -> finished = Optional.of(after(begin))));
  }

  private CollectionState after(BeginSplit.Builder begin) {
    var record =
        Record.newBuilder()
            .setStamp(1)
            .addOperations(world.collection().create())
            .addOperations(SimCollection.control())
            .addOperations(Operation.newBuilder().setBeginSplit(begin));
    return Catalog.empty(SimCollection.PARTITIONS).apply(record.build()).requireCollection("c");
  }

  private void later(Operation.Builder step, Runnable then) {
    String request = step.getKindCase().toString();
    Append append =
        Append.newBuilder()
            .setRequestId(request)
            .setRequestDigest(ByteString.copyFromUtf8(request))
            .addOperations(step)
            .build();
    world
        .loop()
        .after(
            world.loop().between(1, world.scenario() == Scenario.DETACHES ? 2 : WAIT_TICKS),
            () ->
                world
                    .network()
                    .watch(world.move().append(Partitions.SYSTEM, append).thenRun(then)));
  }

  void learn(CollectionState collection) {
    if (ShardSplits.hasChildren(collection)) {
      known = Optional.of(collection);
    }
  }

  /** The collection without its moves, if its children move alone by now. */
  Optional<CollectionState> detachable() {
    return finished.filter(_ -> world.scenario() == Scenario.DETACHES);
  }

  /** Children that were made, from a parent or from nothing. */
  long children() {
    return children;
  }

  /** The child with one of the two records from a parent that has reached a stamp. */
  Optional<Child> fromParent(ShardId of, ShardState parent, long frontier) {
    if (known.isEmpty()) {
      return Optional.empty();
    }
    ShardPlacement child = placement(of);
    if (frontier < child.getOrigin().getBegunStamp()
        && world.mistake() != Mistake.SPLIT_FROM_OLD_STATE) {
      return Optional.empty();
    }
    try (var copy =
        ShardCompaction.ofChild(parent, known.get(), child, frontier, new Horizon(0, 0), _ -> {})) {
      return child(copy.finish(), child);
    }
  }

  /** The empty child, if a replica of TRANSACTION has everything from before the split. */
  Optional<Child> fromNothing(ShardId of) {
    if (known.isEmpty()) {
      return Optional.empty();
    }
    ShardPlacement child = placement(of);
    Optional<CommittedLog> log =
        world
            .journal()
            .partition(Partitions.TRANSACTION)
            .any()
            .map(ModelReplica::committed)
            .filter(l -> l.position().closed() >= child.getOrigin().getBegunStamp());
    if (log.isEmpty()) {
      return Optional.empty();
    }
    ShardState state =
        ShardState.create(
            new ShardId(SimCollection.ID, child.getShard()),
            ShardShape.of(known.get().getDefinition()));
    if (world.mistake() != Mistake.SPLIT_WITHOUT_SIBLINGS && log.get().position().offset() > 0) {
      var scan = new SiblingScan(known.get(), child);
      log.get().read(1, Integer.MAX_VALUE, Long.MAX_VALUE).forEach(scan::add);
      scan.giveTo(state);
    }
    return child(state, child);
  }

  private ShardPlacement placement(ShardId of) {
    return known.orElseThrow().getPlacements(1 + of.shard());
  }

  private Optional<Child> child(ShardState state, ShardPlacement child) {
    children++;
    return ShardSplits.part(known.orElseThrow(), child).map(part -> new Child(state, part));
  }
}
