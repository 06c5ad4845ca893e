package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.ArchiveResponses.ARCHIVE;
import static io.vecraft.edge.response.ArchiveResponses.REKEY;
import static io.vecraft.edge.response.ArchiveResponses.SNAPSHOT;
import static io.vecraft.edge.response.ArchiveResponses.SNAPSHOTS;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.body.SnapshotBody;
import io.vecraft.edge.call.Archives;
import io.vecraft.edge.call.Checks;
import io.vecraft.proto.api.ArchiveDescription;
import io.vecraft.proto.api.ArchiveRekey;
import io.vecraft.proto.api.ArchiveServiceGrpc;
import io.vecraft.proto.api.CreateSnapshotRequest;
import io.vecraft.proto.api.DeleteSnapshotRequest;
import io.vecraft.proto.api.DeleteSnapshotResponse;
import io.vecraft.proto.api.GetArchiveRequest;
import io.vecraft.proto.api.GetSnapshotRequest;
import io.vecraft.proto.api.ListSnapshotsRequest;
import io.vecraft.proto.api.ListSnapshotsResponse;
import io.vecraft.proto.api.RekeyArchiveRequest;
import io.vecraft.proto.api.Snapshot;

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
        call -> {
          Archives.NewSnapshot wanted =
              SnapshotBody.checked(request.getName(), request.getAt(), request.getKeepS());
          return fill(Snapshot.newBuilder(), SNAPSHOT, archives.create(call.call(), wanted))
              .build();
        });
  }

  @Override
  public void getSnapshot(GetSnapshotRequest request, StreamObserver<Snapshot> out) {
    runner.read(
        out,
        call -> {
          String name = Checks.snapshot(request.getName(), "name");
          return fill(Snapshot.newBuilder(), SNAPSHOT, archives.get(call.call(), name)).build();
        });
  }

  @Override
  public void listSnapshots(
      ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> out) {
    runner.read(
        out,
        call ->
            fill(ListSnapshotsResponse.newBuilder(), SNAPSHOTS, archives.list(call.call()))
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

  @Override
  public void getArchive(GetArchiveRequest request, StreamObserver<ArchiveDescription> out) {
    runner.read(
        out,
        call ->
            fill(ArchiveDescription.newBuilder(), ARCHIVE, archives.describe(call.call())).build());
  }

  @Override
  public void rekeyArchive(RekeyArchiveRequest request, StreamObserver<ArchiveRekey> out) {
    runner.write(
        out, call -> fill(ArchiveRekey.newBuilder(), REKEY, archives.rekey(call.call())).build());
  }
}
