package io.vecraft.journal.archive;

import com.google.common.base.Suppliers;
import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Deletes the manifests of checkpoints that no restore would take. Their parts go through the trash
 * like all other objects, so that downloads and uploads in progress can end.
 */
final class CheckpointCleaning {
  private final ClusterArchive archive;
  private final long from;
  private final int kept;
  private final Map<Integer, Long> condensed;
  private final Supplier<Catalog> oldest;

  /**
   * @param from earlier moments need no checkpoint
   * @param kept checkpoints of a shard, at most
   */
  CheckpointCleaning(RecoverablePoint point, long from, int kept) {
    this.archive = point.archive();
    this.from = from;
    this.kept = kept;
    this.condensed = CheckpointStore.condensed(point.log().bases());
    Coverage system =
        point.log().at(point.mark().stamp()).getOrDefault(Partitions.SYSTEM, Coverage.NONE);
    this.oldest =
        Suppliers.memoize(() ->
            ArchivedJournal.catalog(
                new ArchivedPartition(Partitions.SYSTEM, archive, system, from),
                new Partitions(point.mark().dataPartitions()),
                PortableOperations.WITH_ALL_KEYS));
  }

  /** Returns the parts that no manifest names afterwards, in the folder of the cluster. */
  List<String> run() {
    return CheckpointFolder.all(archive).stream()
        .flatMap(folder -> clean(folder).stream().map(folder::ofPart))
        .toList();
  }

  private Set<String> clean(CheckpointFolder folder) {
    // In this order, so that a checkpoint that is uploaded meanwhile does not look incomplete.
    List<String> names = folder.manifests();
    Set<String> present = folder.parts();
    Set<String> unused = new TreeSet<>(present);
    int wanted = isGone(folder) ? 0 : kept;
    for (String name : names) {
      Optional<ArchivedCheckpoint> found = folder.manifest(name);
      if (found.filter(one -> one.getFormat() > CheckpointFolder.FORMAT).isPresent()) {
        // Only the later release that wrote it knows which parts it needs.
        return Set.of();
      }
      Optional<ArchivedCheckpoint> usable =
          found
              .filter(one -> present.containsAll(CheckpointFolder.partsOf(one)))
              .filter(one -> !CheckpointArchive.isOvertaken(one, condensed));
      if (wanted == 0 || usable.isEmpty()) {
        archive.deleteObject(folder.ofManifest(name));
      } else {
        CheckpointFolder.partsOf(usable.get()).forEach(unused::remove);
        // Older ones would keep deleted records beyond the window.
        wanted = usable.get().getUsableFrom() <= from ? 0 : wanted - 1;
      }
    }
    return unused;
  }

  /** A shard that was dropped or split within the window is still restored for earlier moments. */
  private boolean isGone(CheckpointFolder folder) {
    return oldest
        .get()
        .collection(folder.collectionId())
        .map(c ->
            folder.shard() < c.getPlacementsCount()
                && ShardSplits.isRetired(c.getPlacements(folder.shard())))
        .orElse(folder.collectionId() < oldest.get().nextId());
  }
}
