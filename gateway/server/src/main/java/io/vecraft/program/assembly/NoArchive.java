package io.vecraft.program.assembly;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ArchiveApi;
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
 * Answers where no archive is configured.
 *
 * @param reason what every other call fails with
 */
public record NoArchive(String reason) implements ArchiveApi {
  @Override
  public ArchivedSnapshot createSnapshot(CreateSnapshotRequest request, Deadline deadline) {
    throw refusal();
  }

  @Override
  public ListSnapshotsResponse listSnapshots(ListSnapshotsRequest request, Deadline deadline) {
    throw refusal();
  }

  @Override
  public void deleteSnapshot(DeleteSnapshotRequest request, Deadline deadline) {
    throw refusal();
  }

  @Override
  public List<ErasureFinding> clean(Cleaning cleaning, Deadline deadline) {
    return List.of();
  }

  @Override
  public RekeyResponse rekey(Deadline deadline) {
    throw refusal();
  }

  @Override
  public DescribeArchiveResponse describe(Deadline deadline) {
    return DescribeArchiveResponse.getDefaultInstance();
  }

  private VecraftException refusal() {
    return new VecraftException(ErrorCode.CONFLICT, reason);
  }
}
