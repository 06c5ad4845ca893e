package io.vecraft.storage.node.config;

import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.storage.read.StorageNodeView;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How a node uses the checkpoints in archives.
 *
 * @param sources in the order in which they are tried
 * @param inBackground whether the node starts before it has downloaded them, as in a cluster
 * @param restoredStamp the moment that the cluster was restored to; 0 if it was not
 */
public record CheckpointArchiving(
    List<CheckpointArchive> sources,
    boolean inBackground,
    Optional<Uploads> uploads,
    long restoredStamp) {
  public static final CheckpointArchiving NONE = from(List.of());

  /**
   * Where checkpoints go.
   *
   * @param recordsMin smaller shards are quickly rebuilt from the journal
   * @param nodes those that may have other replicas; this node may be among them
   * @param failures gets the name of the node and the number of its shards whose last upload failed
   */
  public record Uploads(
      CheckpointArchive target,
      int recordsMin,
      Supplier<List<? extends StorageNodeView>> nodes,
      BiConsumer<String, Integer> failures) {}

  /** For a node of a running database, which looks in its own archive first. */
  public static CheckpointArchiving of(
      Optional<Uploads> uploads, Optional<CheckpointArchive> ancestor, boolean inBackground) {
    return new CheckpointArchiving(
        Stream.concat(uploads.map(Uploads::target).stream(), ancestor.stream()).toList(),
        inBackground,
        uploads,
        0);
  }

  public CheckpointArchiving restoredAt(long stamp) {
    return new CheckpointArchiving(sources, inBackground, uploads, stamp);
  }

  /** For a node that only downloads, before it starts. */
  public static CheckpointArchiving from(List<CheckpointArchive> sources) {
    return new CheckpointArchiving(sources, /* inBackground= */ false, Optional.empty(), 0);
  }
}
