package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SnapshotBody;
import io.vecraft.edge.call.Archives;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.response.ArchiveResponses;
import java.util.List;

/** The archive of the journal, and its snapshots. */
final class ArchiveRoutes {
  private static final String SNAPSHOTS = "/v1/snapshots";
  private static final String SNAPSHOT = "/v1/snapshots/{snapshot}";

  private final Archives archives;
  private final SnapshotBody bodies;

  ArchiveRoutes(Archives archives, SnapshotBody bodies) {
    this.archives = archives;
    this.bodies = bodies;
  }

  List<Route> routes() {
    return List.of(
        Route.of(POST, SNAPSHOTS, Endpoint.CREATE_SNAPSHOT, this::create),
        Route.of(GET, SNAPSHOTS, Endpoint.LIST_SNAPSHOTS, this::list),
        Route.of(GET, SNAPSHOT, Endpoint.GET_SNAPSHOT, this::get),
        Route.of(DELETE, SNAPSHOT, Endpoint.DELETE_SNAPSHOT, this::delete),
        Route.of(GET, "/v1/archive", Endpoint.GET_ARCHIVE, this::describe),
        Route.of(POST, "/v1/archive/rekey", Endpoint.REKEY_ARCHIVE, this::rekey));
  }

  private static String name(Exchange x) {
    return Checks.snapshot(x.parameter(0), "snapshot");
  }

  private Answer create(Exchange x, byte[] body) {
    return Answer.json(
        201, ArchiveResponses.SNAPSHOT, archives.create(x.call(), bodies.read(body)));
  }

  private Answer list(Exchange x, byte[] body) {
    return Answer.json(200, ArchiveResponses.SNAPSHOTS, archives.list(x.call()));
  }

  private Answer get(Exchange x, byte[] body) {
    return Answer.json(200, ArchiveResponses.SNAPSHOT, archives.get(x.call(), name(x)));
  }

  private Answer delete(Exchange x, byte[] body) {
    String name = name(x);
    archives.delete(x.call(), name);
    return Answer.json(200, ArchiveResponses.SNAPSHOT_DELETED, name);
  }

  private Answer describe(Exchange x, byte[] body) {
    return Answer.json(200, ArchiveResponses.ARCHIVE, archives.describe(x.call()));
  }

  private Answer rekey(Exchange x, byte[] body) {
    return Answer.json(200, ArchiveResponses.REKEY, archives.rekey(x.call()));
  }
}
