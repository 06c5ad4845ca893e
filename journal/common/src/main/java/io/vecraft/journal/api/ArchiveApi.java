package io.vecraft.journal.api;

import io.vecraft.common.Deadline;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.CreateSnapshotRequest;
import io.vecraft.proto.journal.DeleteSnapshotRequest;
import io.vecraft.proto.journal.DescribeArchiveResponse;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.ListSnapshotsRequest;
import io.vecraft.proto.journal.ListSnapshotsResponse;
import io.vecraft.proto.journal.RekeyResponse;
import java.util.List;

/**
 * The operations of {@code ArchiveService}, with the same messages. Calls block up to the deadline;
 * failures are {@link io.vecraft.common.error.VecraftException}s. Where no archive is configured,
 * all but {@link #describe} and {@link #clean} fail with {@code conflict}.
 *
 * <p>Safe for concurrent use.
 */
public interface ArchiveApi {

  /**
   * Names a moment, once the archive has it.
   *
   * @throws io.vecraft.common.error.VecraftException {@code conflict} if another request has used
   *     the name, {@code stamp_in_future}, {@code snapshot_expired} if the archive no longer has
   *     the moment, {@code deadline_exceeded} if it does not have it yet
   */
  ArchivedSnapshot createSnapshot(CreateSnapshotRequest request, Deadline deadline);

  /** All snapshots, or the one that is named. */
  ListSnapshotsResponse listSnapshots(ListSnapshotsRequest request, Deadline deadline);

  /** Removes a name; the archive may then delete what no other moment needs. */
  void deleteSnapshot(DeleteSnapshotRequest request, Deadline deadline);

  DescribeArchiveResponse describe(Deadline deadline);

  /** Finds or removes erased contents. Work that outlasts the call continues, and is a finding. */
  List<ErasureFinding> clean(Cleaning cleaning, Deadline deadline);

  /** Encrypts all objects with the present key. The caller repeats it until that is done. */
  RekeyResponse rekey(Deadline deadline);
}
