package io.vecraft.edge.operation;

import io.vecraft.edge.admin.Archives;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SnapshotBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.response.ArchiveResponses;
import io.vecraft.proto.api.CreateSnapshotRequest;
import java.util.List;

/** The archive of the journal, and its snapshots. */
final class ArchiveOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "POST /v1/snapshots",
                  Endpoint.CREATE_SNAPSHOT,
                  "createSnapshot",
                  "Name a moment, which the archive then keeps; answers once it has the moment")
              .takes(() -> SnapshotBody.Parts.TABLE)
              .returns(
                  201,
                  () -> ArchiveResponses.SNAPSHOT,
                  a ->
                      service(a)
                          .create(
                              a.call(),
                              a.body(
                                  (b, json) -> new SnapshotBody(b).read(json),
                                  CreateSnapshotRequest.class,
                                  (m, _) ->
                                      SnapshotBody.checked(m.getName(), m.getAt(), m.getKeepS())))),
          new Operation(
                  "GET /v1/snapshots",
                  Endpoint.LIST_SNAPSHOTS,
                  "snapshots",
                  "The snapshots of the archive")
              .returns(200, () -> ArchiveResponses.SNAPSHOTS, a -> service(a).list(a.call())),
          new Operation(
                  "GET /v1/snapshots/{snapshot}", Endpoint.GET_SNAPSHOT, "snapshot", "One snapshot")
              .returns(
                  200, () -> ArchiveResponses.SNAPSHOT, a -> service(a).get(a.call(), name(a))),
          new Operation(
                  "DELETE /v1/snapshots/{snapshot}",
                  Endpoint.DELETE_SNAPSHOT,
                  "deleteSnapshot",
                  "Delete a snapshot; its moment can be restored until it leaves the archive's"
                      + " window")
              .returns(
                  200,
                  () -> ArchiveResponses.SNAPSHOT_DELETED,
                  a -> {
                    service(a).delete(a.call(), name(a));
                    return name(a);
                  }),
          new Operation(
                  "GET /v1/archive", Endpoint.GET_ARCHIVE, "archive", "The archive of the journal")
              .returns(200, () -> ArchiveResponses.ARCHIVE, a -> service(a).describe(a.call())),
          new Operation(
                  "POST /v1/archive/rekey",
                  Endpoint.REKEY_ARCHIVE,
                  "rekeyArchive",
                  "Encrypt all objects of the archive with its first key; waits up to 10 seconds")
              .returns(200, () -> ArchiveResponses.REKEY, a -> service(a).rekey(a.call())));

  private ArchiveOperations() {}

  private static Archives service(Arguments a) {
    return a.services().admin().archives();
  }

  private static String name(Arguments a) {
    return a.path(0, "name", Checks::snapshot);
  }
}
