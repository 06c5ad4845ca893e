package io.vecraft.edge.admin;

import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.call.Call;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ArchiveStatus;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.CheckpointSummary;
import io.vecraft.proto.journal.CreateSnapshotRequest;
import io.vecraft.proto.journal.DeleteSnapshotRequest;
import io.vecraft.proto.journal.DescribeArchiveResponse;
import io.vecraft.proto.journal.DiskStatus;
import io.vecraft.proto.journal.ListSnapshotsRequest;
import io.vecraft.proto.journal.RekeyResponse;
import io.vecraft.proto.journal.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The archive of the journal and its snapshots. Calls block. Safe for concurrent use. */
public final class Archives {
  private final ArchiveApi archive;
  private final Lineage lineage;

  public Archives(ArchiveApi archive, Lineage lineage) {
    this.archive = archive;
    this.lineage = lineage;
  }

  /**
   * A snapshot that is to be created.
   *
   * @param name empty: one is made
   * @param stamp the moment; 0: now
   * @param keepSeconds how long it is kept; 0: until it is deleted
   */
  public record NewSnapshot(String name, long stamp, long keepSeconds) {}

  /**
   * An archive.
   *
   * @param moments what can be restored, and what has come of cleaning
   * @param lagMs age of the oldest write that may be missing in it, by partition
   * @param problem why something is missing in it, or may soon be; empty: nothing is
   */
  public record Description(
      DescribeArchiveResponse moments,
      Map<Integer, Long> lagMs,
      Optional<String> problem,
      List<Checkpoint> checkpoints) {}

  /**
   * A checkpoint in the archive.
   *
   * @param collection its name; the last one if it was dropped
   */
  public record Checkpoint(String collection, CheckpointSummary summary) {}

  /** Names a moment, once the archive has it. */
  public ArchivedSnapshot create(Call call, NewSnapshot snapshot) {
    call.permit().checkCluster();
    return archive.createSnapshot(
        CreateSnapshotRequest.newBuilder()
            .setName(snapshot.name())
            .setStamp(snapshot.stamp())
            .setKeepS(snapshot.keepSeconds())
            .setRequestId(call.requestId())
            .build(),
        call.deadline());
  }

  /** All snapshots, by name. */
  public List<ArchivedSnapshot> list(Call call) {
    return find(call, "");
  }

  /**
   * The snapshot with a name.
   *
   * @throws io.vecraft.common.error.VecraftException {@code not_found} if there is none
   */
  public ArchivedSnapshot get(Call call, String name) {
    return find(call, name).getFirst();
  }

  private List<ArchivedSnapshot> find(Call call, String name) {
    call.permit().checkCluster();
    return archive
        .listSnapshots(ListSnapshotsRequest.newBuilder().setName(name).build(), call.deadline())
        .getSnapshotsList();
  }

  /**
   * Deletes a snapshot.
   *
   * @throws io.vecraft.common.error.VecraftException {@code not_found} if there is none
   */
  public void delete(Call call, String name) {
    call.permit().checkCluster();
    archive.deleteSnapshot(
        DeleteSnapshotRequest.newBuilder().setName(name).build(), call.deadline());
  }

  /** Encrypts all objects with the present key, or reports how far that is. */
  public RekeyResponse rekey(Call call) {
    call.permit().checkCluster();
    return archive.rekey(call.deadline());
  }

  /** Describes the archive. */
  public Description describe(Call call) {
    call.permit().checkCluster();
    DescribeArchiveResponse moments = archive.describe(call.deadline());
    StatusResponse journal =
        moments.getConfigured() ? lineage.status() : StatusResponse.getDefaultInstance();
    List<ArchiveStatus> nodes = archives(journal);
    Optional<String> problem =
        Stream.concat(
                nodes.stream().map(ArchiveStatus::getProblem), Stream.of(moments.getProblem()))
            .filter(text -> !text.isEmpty())
            .findFirst();
    List<Checkpoint> checkpoints =
        moments.getCheckpointsList().stream()
            .flatMap(one ->
                lineage
                    .collectionName(one.getCollectionId())
                    .map(name -> new Checkpoint(name, one))
                    .stream())
            .toList();
    return new Description(moments, lags(journal), problem, checkpoints);
  }

  private static List<ArchiveStatus> archives(StatusResponse journal) {
    return journal.getDisksList().stream()
        .filter(DiskStatus::hasArchive)
        .map(DiskStatus::getArchive)
        .toList();
  }

  /**
   * A new leader reports no lag until its first run. Its partition then gets that of SYSTEM, which
   * is the age of the newest moment up to which all partitions are archived.
   */
  static SortedMap<Integer, Long> lags(StatusResponse journal) {
    var lags = new TreeMap<Integer, Long>();
    archives(journal)
        .forEach(node ->
            node.getPartitionLagMsMap()
                .forEach((partition, ms) -> lags.merge(partition, ms, Math::max)));
    Long ofAll = lags.get(Partitions.SYSTEM);
    if (ofAll != null) {
      journal.getPartitionsList().forEach(one -> lags.putIfAbsent(one.getPartition(), ofAll));
    }
    return lags;
  }
}
