package io.vecraft.journal.log.server;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.api.WireErrors;
import io.vecraft.proto.journal.ArchiveCleaningResponse;
import io.vecraft.proto.journal.ArchiveServiceGrpc;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.CreateSnapshotRequest;
import io.vecraft.proto.journal.DeleteSnapshotRequest;
import io.vecraft.proto.journal.DeleteSnapshotResponse;
import io.vecraft.proto.journal.DescribeArchiveRequest;
import io.vecraft.proto.journal.DescribeArchiveResponse;
import io.vecraft.proto.journal.ListSnapshotsRequest;
import io.vecraft.proto.journal.ListSnapshotsResponse;
import io.vecraft.proto.journal.RekeyRequest;
import io.vecraft.proto.journal.RekeyResponse;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An {@link ArchiveApi} behind gRPC; for the internal port only. The server must run calls on
 * threads that may block.
 */
public final class GrpcArchiveService extends ArchiveServiceGrpc.ArchiveServiceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcArchiveService.class);

  /** Of a call without a deadline. */
  private static final long LONGEST_MS = TimeUnit.MINUTES.toMillis(5);

  private final ArchiveApi archive;
  private final BooleanSupplier leads;

  /**
   * A service over the archive of a node.
   *
   * @param leads whether the node leads SYSTEM; others refuse with {@code not_leader}
   */
  public GrpcArchiveService(ArchiveApi archive, BooleanSupplier leads) {
    this.archive = archive;
    this.leads = leads;
  }

  @Override
  public void createSnapshot(
      CreateSnapshotRequest request, StreamObserver<ArchivedSnapshot> observer) {
    answer(observer, deadline -> archive.createSnapshot(request, deadline));
  }

  @Override
  public void listSnapshots(
      ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> observer) {
    answer(observer, deadline -> archive.listSnapshots(request, deadline));
  }

  @Override
  public void deleteSnapshot(
      DeleteSnapshotRequest request, StreamObserver<DeleteSnapshotResponse> observer) {
    answer(
        observer,
        deadline -> {
          archive.deleteSnapshot(request, deadline);
          return DeleteSnapshotResponse.getDefaultInstance();
        });
  }

  @Override
  public void describe(
      DescribeArchiveRequest request, StreamObserver<DescribeArchiveResponse> observer) {
    answer(observer, archive::describe);
  }

  @Override
  public void clean(Cleaning request, StreamObserver<ArchiveCleaningResponse> observer) {
    answer(
        observer,
        deadline ->
            ArchiveCleaningResponse.newBuilder()
                .addAllFindings(archive.clean(request, deadline))
                .build());
  }

  @Override
  public void rekey(RekeyRequest request, StreamObserver<RekeyResponse> observer) {
    answer(observer, archive::rekey);
  }

  private <T> void answer(StreamObserver<T> observer, Function<Deadline, T> call) {
    T value;
    try {
      if (!leads.getAsBoolean()) {
        throw new VecraftException(ErrorCode.NOT_LEADER, "");
      }
      value = call.apply(deadline());
    } catch (VecraftException e) {
      observer.onError(WireErrors.toGrpc(e));
      return;
    } catch (RuntimeException e) {
      LOG.error("a call to the archive failed", e);
      observer.onError(
          WireErrors.toGrpc(
              new VecraftException(ErrorCode.UNAVAILABLE, "the call to the archive failed: " + e)));
      return;
    }
    observer.onNext(value);
    observer.onCompleted();
  }

  private static Deadline deadline() {
    io.grpc.Deadline asked = Context.current().getDeadline();
    return Deadline.afterMillis(
        asked == null ? LONGEST_MS : asked.timeRemaining(TimeUnit.MILLISECONDS));
  }
}
