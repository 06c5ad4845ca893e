package io.vecraft.storage.node.job;

import io.vecraft.common.Deadline;
import io.vecraft.common.HeldDirectory;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.TextPart;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the checkpoint of a replica that has been compacted, so that a shard's graph is built once.
 * Ordinals differ between replicas, so the graph cannot be taken without the rest.
 *
 * <p>Invariant: what is taken has the same records as the replica here, and lacks nothing that a
 * read or a pin here may need. So a fault of one replica does not spread.
 */
final class SharedCompaction {
  private static final Logger LOG = LoggerFactory.getLogger(SharedCompaction.class);

  private static final long CATCH_UP_MILLIS = 10_000;

  private final StorageConfig config;
  private final HeldDirectory directory;
  private final ShardOpener opener;

  SharedCompaction(StorageConfig config, HeldDirectory directory, ShardOpener opener) {
    this.config = config;
    this.directory = directory;
    this.opener = opener;
  }

  /**
   * A compaction that is due.
   *
   * @param state of the replica, in use
   * @param isWorthwhile whether a compaction up to an earlier horizon would do
   */
  record Due(
      ShardReplica replica,
      ShardState state,
      Predicate<Horizon> isWorthwhile,
      BooleanSupplier stop) {}

  /** A node whose last checkpoint would do. */
  Optional<CheckpointSource> source(Due due) {
    for (CheckpointSource peer : config.peers().get()) {
      try {
        if (!peer.name().equals(config.name())
            && peer.lastCheckpoint(due.replica().shard()).filter(m -> suits(m, due)).isPresent()) {
          return Optional.of(peer);
        }
      } catch (IOException | VecraftException e) {
        LOG.debug("the checkpoint of {} is not known: {}", peer.name(), e.toString());
      }
    }
    return Optional.empty();
  }

  private boolean suits(Manifest manifest, Due due) {
    Compacted theirs = manifest.contents().compacted();
    Horizon allowed = due.replica().horizon();
    return opener.isOfThisCluster(manifest)
        && theirs.stamp() > due.state().compacted().stamp()
        && theirs.stamp() <= Math.min(allowed.versions(), manifest.stamp())
        && theirs.outcomes() <= allowed.outcomes()
        && due.replica().collection().getSchemaStamp() <= manifest.stamp()
        && due.isWorthwhile().test(new Horizon(theirs.stamp(), theirs.outcomes()));
  }

  /**
   * The state of another replica, from files in this one's directory that stay until {@link
   * CheckpointFiles#endCopy}; empty if the replica has to compact by itself.
   */
  Optional<ShardState> take(Due due) {
    Optional<CheckpointSource> peer = source(due);
    if (peer.isEmpty()) {
      return Optional.empty();
    }
    ShardDirectory copy = due.replica().files().directory().source();
    try {
      directory.requireInPlace();
      try {
        Optional<Manifest> manifest = peer.get().copyWithoutReplay(due.replica().shard(), copy);
        return manifest.isEmpty() ? Optional.empty() : open(due, copy, manifest.get(), peer.get());
      } finally {
        directory.requireInPlace();
        copy.discard();
      }
    } catch (IOException | DamagedBlockException | VecraftException | IllegalArgumentException e) {
      LOG.warn("the compaction of {} cannot be used: {}", peer.get().name(), e.toString());
      return Optional.empty();
    }
  }

  private Optional<ShardState> open(
      Due due, ShardDirectory copy, Manifest manifest, CheckpointSource peer) throws IOException {
    ShardReplica replica = due.replica();
    replica.awaitFrontier(manifest.stamp(), Deadline.afterMillis(CATCH_UP_MILLIS));
    if (!suits(manifest, due)) {
      return Optional.empty();
    }
    try (ShardState theirs = mapped(due, copy, manifest, TextPart.without(manifest.contents()))) {
      if (!ShardCompaction.agree(due.state(), theirs)) {
        LOG.error(
            "shard {} of collection {} has other records on {}, so it is compacted here too",
            replica.shard().shard(),
            replica.shard().collectionId(),
            peer.name());
        return Optional.empty();
      }
    }
    directory.requireInPlace();
    if (due.stop().getAsBoolean() || !replica.files().takeCopy(copy.path(), manifest)) {
      return Optional.empty();
    }
    LOG.info(
        "shard {} of collection {} takes the compaction of {}",
        replica.shard().shard(),
        replica.shard().collectionId(),
        peer.name());
    return Optional.of(mapped(due, replica.files().directory(), manifest, manifest.contents()));
  }

  private static ShardState mapped(
      Due due, ShardDirectory in, Manifest manifest, ShardContents contents) throws IOException {
    return ShardCut.open(
        manifest.shard(), due.state().shape(), in.path(), contents, manifest.stamp());
  }
}
