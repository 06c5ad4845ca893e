package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.body.SnapshotBody;
import io.vecraft.edge.call.Archives;
import io.vecraft.edge.call.Checks;
import io.vecraft.proto.api.ArchiveDescription;
import io.vecraft.proto.api.ArchiveServiceGrpc;
import io.vecraft.proto.api.CreateSnapshotRequest;
import io.vecraft.proto.api.DeleteSnapshotRequest;
import io.vecraft.proto.api.DeleteSnapshotResponse;
import io.vecraft.proto.api.GetArchiveRequest;
import io.vecraft.proto.api.GetSnapshotRequest;
import io.vecraft.proto.api.ListSnapshotsRequest;
import io.vecraft.proto.api.ListSnapshotsResponse;
import io.vecraft.proto.api.Snapshot;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.DescribeArchiveResponse;

/** {@code ArchiveService}. */
final class ArchiveGrpc extends ArchiveServiceGrpc.ArchiveServiceImplBase {
  private final GrpcRunner runner;
  private final Archives archives;

  ArchiveGrpc(GrpcRunner runner, Archives archives) {
    this.runner = runner;
    this.archives = archives;
  }

  @Override
  public void createSnapshot(CreateSnapshotRequest request, StreamObserver<Snapshot> out) {
    runner.write(
        out,
        call ->
            snapshot(
                archives.create(
                    call.call(),
                    SnapshotBody.checked(request.getName(), request.getAt(), request.getKeepS()))));
  }

  @Override
  public void getSnapshot(GetSnapshotRequest request, StreamObserver<Snapshot> out) {
    runner.read(
        out,
        call -> snapshot(archives.get(call.call(), Checks.snapshot(request.getName(), "name"))));
  }

  @Override
  public void listSnapshots(
      ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> out) {
    runner.read(
        out,
        call ->
            ListSnapshotsResponse.newBuilder()
                .addAllSnapshots(
                    archives.list(call.call()).stream().map(ArchiveGrpc::snapshot).toList())
                .build());
  }

  @Override
  public void deleteSnapshot(
      DeleteSnapshotRequest request, StreamObserver<DeleteSnapshotResponse> out) {
    runner.write(
        out,
        call -> {
          archives.delete(call.call(), Checks.snapshot(request.getName(), "name"));
          return DeleteSnapshotResponse.newBuilder().setRequestId(call.call().requestId()).build();
        });
  }

  private static Snapshot snapshot(ArchivedSnapshot snapshot) {
    return Snapshot.newBuilder()
        .setName(snapshot.getName())
        .setHlc(snapshot.getStamp())
        .setExpiresMs(snapshot.getExpiresMs())
        .setProblem(snapshot.getProblem())
        .build();
  }

  @Override
  public void getArchive(GetArchiveRequest request, StreamObserver<ArchiveDescription> out) {
    runner.read(
        out,
        call -> {
          Archives.Description archive = archives.describe(call.call());
          DescribeArchiveResponse moments = archive.moments();
          return ArchiveDescription.newBuilder()
              .setConfigured(moments.getConfigured())
              .setPlace(moments.getPlace())
              .setOldestHlc(moments.getOldestStamp())
              .setNewestHlc(moments.getNewestStamp())
              .putAllPartitionLagMs(archive.lagMs())
              .setProblem(archive.problem().orElse(""))
              .setCleanedMs(moments.getCleanedMs())
              .setCleaningProblem(moments.getCleaningProblem())
              .build();
        });
  }
}
