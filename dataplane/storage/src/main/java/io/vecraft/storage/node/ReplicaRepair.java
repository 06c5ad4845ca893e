package io.vecraft.storage.node;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.ShardOpener.Opened;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionReplay;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the state of a replica that is damaged or differs from the others: quarantines its files
 * and rebuilds it from an older checkpoint, another node or the journal. A replica that the journal
 * was cut behind, and one of which no state was found, get one from another node as soon as one has
 * it, or from the archive of the journal. Safe for concurrent use: repairs are made by the thread
 * of {@code tasks}, and {@link ShardReplica#setAside} lets one caller at a time begin one.
 *
 * <p>Invariant: from the report of the damage until the new state has reached the frontier that was
 * promised before, the replica answers {@code data_damaged}.
 */
final class ReplicaRepair {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

  private final ReplicaRegistry registry;
  private final ShardOpener opener;
  private final ReplicaLoader loader;
  private final Replays replays;
  private final BackgroundTasks tasks;
  private final ArchiveRepair archive;

  ReplicaRepair(
      ReplicaRegistry registry,
      ShardOpener opener,
      ReplicaLoader loader,
      Replays replays,
      BackgroundTasks tasks) {
    this.registry = registry;
    this.opener = opener;
    this.loader = loader;
    this.replays = replays;
    this.tasks = tasks;
    this.archive = new ArchiveRepair(opener, loader, replays);
  }

  /** A stored block is damaged: the replica is rebuilt from whatever is whole. */
  void damaged(ShardReplica replica, DamagedBlockException damage) {
    repair(replica, damage, replica.setAside(String.valueOf(damage.getMessage())));
  }

  /** As {@link #damaged}, when the replay has met the damage and feeds the replica no more. */
  void damagedUnfed(ShardReplica replica, DamagedBlockException damage) {
    repair(replica, damage, replica.setAsideUnfed(String.valueOf(damage.getMessage())));
  }

  private void repair(ShardReplica replica, DamagedBlockException damage, boolean isFirst) {
    if (isFirst) {
      LOG.error(
          "shard {} of collection {} is quarantined and rebuilt: {}",
          replica.shard().shard(),
          replica.shard().collectionId(),
          damage.getMessage());
      tasks.later(() -> rebuild(replica, c -> opener.again(c, replica.shard())));
    }
  }

  /**
   * The replica of a shard differs from what the log says: it is rebuilt from the journal and its
   * archive alone, because other replicas may be wrong too. It answers no reads while these do not
   * hold all of the shard.
   */
  void diverged(ShardId shard, String how) {
    Optional<ShardReplica> found = registry.find(shard);
    if (found.isPresent() && found.get().setAsideDiverged(how)) {
      LOG.error(
          "shard {} of collection {} differs from its other replicas and is quarantined: {}",
          shard.shard(),
          shard.collectionId(),
          how);
      tasks.later(() -> rebuild(found.get(), c -> opener.diverged(c, shard, how)));
    }
  }

  /** The journal no longer has what comes next for a replica. */
  void cutOff(ShardReplica replica, String why) {
    replays.feedNoMore(replica);
    replica.unreadable(new ShardOpener.Problem(ErrorCode.DATA_DAMAGED, why));
    tasks.later(() -> restore(replica));
  }

  /** Looks again for states of replicas that have none. */
  void restoreLost() {
    registry.all().stream().filter(ShardReplica::isLost).forEach(this::restore);
    Map<ShardReplica, CollectionState> lost = new LinkedHashMap<>();
    registry.all().stream()
        .filter(ShardReplica::isLost)
        .forEach(replica -> collection(replica).ifPresent(c -> lost.put(replica, c)));
    archive.restore(lost);
  }

  private void restore(ShardReplica replica) {
    Optional<CollectionState> collection = collection(replica);
    if (collection.isEmpty() || !replica.isLost() || replica.isDiverged()) {
      return;
    }
    Opened opened = opener.elsewhere(collection.get(), replica.shard());
    if (opened.problem().isEmpty()) {
      replace(replica, opened);
      return;
    }
    lose(replica, opened);
  }

  private static void lose(ShardReplica replica, Opened opened) {
    ShardOpener.Problem problem = opened.problem().orElseThrow();
    opened.state().close();
    if (!replica.damage().equals(Optional.of(problem.what()))) {
      LOG.error("{}", problem.what());
    }
    replica.unreadable(problem);
  }

  /** The collection of a replica that is still here. */
  private Optional<CollectionState> collection(ShardReplica replica) {
    return registry.isClosing() || registry.find(replica.shard()).filter(replica::equals).isEmpty()
        ? Optional.empty()
        : registry.catalog().collection(replica.shard().collectionId());
  }

  /** Compares all files of all checkpoints with their checksums. */
  void scrub() {
    for (ShardReplica replica : registry.all()) {
      try {
        replica.files().verify();
      } catch (DamagedBlockException e) {
        if (replica.files().isOfText(e)) {
          LOG.error("the text index of shard {} is rebuilt: {}", replica.shard(), e.getMessage());
          replica.state().text().rebuild();
        } else {
          damaged(replica, e);
        }
      } catch (IOException e) {
        LOG.warn("files of shard {} cannot be verified: {}", replica.shard(), e.toString());
      }
    }
  }

  /** Replaces a damaged state by an older one that is whole, with a dedicated replay. */
  private void rebuild(ShardReplica replica, Function<CollectionState, Opened> source) {
    Optional<CollectionState> collection = collection(replica);
    if (collection.isEmpty()) {
      return;
    }
    replays.feedNoMore(replica);
    try {
      replica.files().setAside();
    } catch (IOException e) {
      LOG.error("files of shard {} cannot be quarantined", replica.shard(), e);
      return;
    }
    Opened opened = source.apply(collection.get());
    if (opened.problem().isPresent()) {
      lose(replica, opened);
      return;
    }
    replace(replica, opened);
  }

  private void replace(ShardReplica replica, Opened opened) {
    replica.files().restored(opened.manifest());
    ReplicaGroup separate = loader.separate(opened);
    PartitionReplay before = replica.replay();
    // Fed before readers find the replay: a reader that waits for it applies on its own thread, and
    // what is applied before the shard is fed would be missing from it.
    separate.feed(replica);
    CollectionState collection = separate.withEarlierChanges(opened.collection());
    if (replica.rebuild(opened.state(), collection, separate.replay())) {
      replays.keep(separate);
      separate.replay().start();
    } else {
      opened.state().close();
    }
    replays.endIfIdle(before);
  }
}
