package io.vecraft.qdrant.grpc;

import com.google.protobuf.Timestamp;
import io.qdrant.client.grpc.SnapshotsGrpc;
import io.qdrant.client.grpc.SnapshotsService.CreateSnapshotResponse;
import io.qdrant.client.grpc.SnapshotsService.DeleteSnapshotResponse;
import io.qdrant.client.grpc.SnapshotsService.ListSnapshotsResponse;
import io.qdrant.client.grpc.SnapshotsService.SnapshotDescription;
import io.vecraft.edge.admin.Archives;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.qdrant.CollectionCalls;
import io.vecraft.qdrant.QdrantErrors;
import java.time.Instant;
import java.util.List;

/** The service {@code Snapshots}. A snapshot is a moment of the whole database in the archive. */
final class SnapshotMethods {

  private SnapshotMethods() {}

  static void bind(Methods methods, CollectionCalls collections, Archives archives) {
    methods.blocking(
        SnapshotsGrpc.getListMethod(),
        Endpoint.GET_COLLECTION,
        (call, request) -> collections.get(call, request.getCollectionName()),
        (_, time) -> listed(List.of(), time));
    methods.blocking(
        SnapshotsGrpc.getListFullMethod(),
        Endpoint.LIST_SNAPSHOTS,
        (call, _) ->
            archives.describe(call.call()).moments().getConfigured()
                ? archives.list(call.call())
                : List.<ArchivedSnapshot>of(),
        SnapshotMethods::listed);
    methods.blocking(
        SnapshotsGrpc.getCreateFullMethod(),
        Endpoint.CREATE_SNAPSHOT,
        (call, _) -> archives.create(call.call(), new Archives.NewSnapshot("", 0, 0)),
        (made, time) ->
            CreateSnapshotResponse.newBuilder()
                .setSnapshotDescription(described(made))
                .setTime(time)
                .build());
    methods.blocking(
        SnapshotsGrpc.getDeleteFullMethod(),
        Endpoint.DELETE_SNAPSHOT,
        (call, request) -> {
          archives.delete(call.call(), Checks.snapshot(request.getSnapshotName(), "snapshot_name"));
          return true;
        },
        (_, time) -> DeleteSnapshotResponse.newBuilder().setTime(time).build());
    methods.refuse(SnapshotsGrpc.getCreateMethod(), QdrantErrors.snapshotAdvice());
    methods.refuse(SnapshotsGrpc.getDeleteMethod(), QdrantErrors.snapshotAdvice());
  }

  private static ListSnapshotsResponse listed(List<ArchivedSnapshot> snapshots, double time) {
    return ListSnapshotsResponse.newBuilder()
        .addAllSnapshotDescriptions(snapshots.stream().map(SnapshotMethods::described).toList())
        .setTime(time)
        .build();
  }

  private static SnapshotDescription described(ArchivedSnapshot snapshot) {
    Instant time = Stamp.instant(snapshot.getStamp());
    return SnapshotDescription.newBuilder()
        .setName(snapshot.getName())
        .setCreationTime(
            Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()))
        .build();
  }
}
