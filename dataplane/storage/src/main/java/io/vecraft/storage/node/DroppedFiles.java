package io.vecraft.storage.node;

import io.vecraft.common.HeldDirectory;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.storage.checkpoint.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the files of dropped collections that no replica removes: those that a crash has left,
 * and those of children and copies that were written and never opened. Not thread-safe.
 */
final class DroppedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(DroppedFiles.class);

  private final Path path;
  private final HeldDirectory directory;
  private final ReplicaRegistry registry;
  private String lastFailure = "";

  DroppedFiles(Path path, HeldDirectory directory, ReplicaRegistry registry) {
    this.path = path;
    this.directory = directory;
    this.registry = registry;
  }

  /** A failure that repeats is logged once. */
  void sweep() {
    Catalog catalog = registry.catalog();
    try {
      directory.requireInPlace();
      ShardDirectory.removeCollections(path, id -> isDropped(catalog, id) && !hasReplica(id));
    } catch (IOException e) {
      if (!e.toString().equals(lastFailure)) {
        lastFailure = e.toString();
        LOG.warn("files of dropped collections cannot be removed for now: {}", lastFailure);
      }
    }
  }

  /** An id that is not known yet is left alone: this node may not have seen all of SYSTEM. */
  private static boolean isDropped(Catalog catalog, long id) {
    return id < catalog.nextId() && catalog.collection(id).isEmpty();
  }

  /** A replica whose replay has not reached the drop yet still writes checkpoints. */
  private boolean hasReplica(long id) {
    return registry.all().stream().anyMatch(replica -> replica.shard().collectionId() == id);
  }
}
