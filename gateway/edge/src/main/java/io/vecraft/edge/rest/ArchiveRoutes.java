package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SnapshotBody;
import io.vecraft.edge.call.Archives;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.DescribeArchiveResponse;
import java.time.Instant;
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
        Route.of(GET, "/v1/archive", Endpoint.GET_ARCHIVE, this::describe));
  }

  private static String name(Exchange x) {
    return Checks.snapshot(x.parameter(0), "snapshot");
  }

  private Answer create(Exchange x, byte[] body) {
    JsonOut out = new JsonOut().object();
    snapshot(out, archives.create(x.call(), bodies.read(body)));
    return Answer.json(201, out.endObject());
  }

  private Answer list(Exchange x, byte[] body) {
    JsonOut out = new JsonOut(2_048).object().array("snapshots");
    for (ArchivedSnapshot snapshot : archives.list(x.call())) {
      out.object();
      snapshot(out, snapshot);
      out.endObject();
    }
    return Answer.json(200, out.endArray().endObject());
  }

  private Answer get(Exchange x, byte[] body) {
    JsonOut out = new JsonOut().object();
    snapshot(out, archives.get(x.call(), name(x)));
    return Answer.json(200, out.endObject());
  }

  private Answer delete(Exchange x, byte[] body) {
    String name = name(x);
    archives.delete(x.call(), name);
    return Answer.json(
        200, new JsonOut().object().text("name", name).text("outcome", "deleted").endObject());
  }

  private static void snapshot(JsonOut out, ArchivedSnapshot snapshot) {
    out.text("name", snapshot.getName());
    Writers.moment(out, "hlc", snapshot.getStamp());
    if (snapshot.getExpiresMs() != 0) {
      out.text("expires", Instant.ofEpochMilli(snapshot.getExpiresMs()).toString());
    }
    if (!snapshot.getProblem().isEmpty()) {
      out.text("problem", snapshot.getProblem());
    }
  }

  private Answer describe(Exchange x, byte[] body) {
    Archives.Description archive = archives.describe(x.call());
    DescribeArchiveResponse moments = archive.moments();
    JsonOut out = new JsonOut().object().bool("configured", moments.getConfigured());
    if (!moments.getPlace().isEmpty()) {
      out.text("place", moments.getPlace());
    }
    moment(out, "oldest", moments.getOldestStamp());
    moment(out, "newest", moments.getNewestStamp());
    out.array("partitions");
    archive
        .lagMs()
        .forEach((partition, ms) ->
            out.object().number("id", partition).number("lag_ms", ms).endObject());
    out.endArray();
    archive.problem().ifPresent(problem -> out.text("problem", problem));
    if (moments.getCleanedMs() != 0) {
      out.text("cleaned", Instant.ofEpochMilli(moments.getCleanedMs()).toString());
    }
    if (!moments.getCleaningProblem().isEmpty()) {
      out.text("cleaning_problem", moments.getCleaningProblem());
    }
    return Answer.json(200, out.endObject());
  }

  private static void moment(JsonOut out, String name, long stamp) {
    if (stamp != 0) {
      out.object(name);
      Writers.moment(out, "hlc", stamp);
      out.endObject();
    }
  }
}
