package io.vecraft.qdrant.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static io.vecraft.edge.auth.Endpoint.HEALTH;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.admin.Archives;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.rest.Answer;
import io.vecraft.edge.rest.Exchange;
import io.vecraft.edge.rest.Route;
import io.vecraft.edge.rest.Writers;
import io.vecraft.edge.service.Services;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.rest.Envelopes.At;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;

/** Version, health, metrics and snapshots. */
record ServiceRoutes(Qdrant qdrant, Services services, Envelopes make) {
  /** They choose among details that Vecraft's reports lack. */
  private static final String[] DETAILS = {
    "anonymize", "details_level", "per_collection", "timeout"
  };

  List<Route> routes() {
    return Stream.of(state(), snapshots()).flatMap(List::stream).toList();
  }

  private List<Route> state() {
    return List.of(
        Route.of(GET, "/", HEALTH, (_, _) -> version()),
        Route.probe("/healthz", _ -> text("healthz check passed")),
        Route.probe("/livez", _ -> text("healthz check passed")),
        Route.probe("/readyz", _ -> ready()),
        Route.of(
            GET,
            "/metrics",
            Endpoint.METRICS,
            (x, _) -> Writers.metrics(x, services.metrics()),
            DETAILS),
        make.plain(
            new At(GET, "/telemetry", Endpoint.GET_CLUSTER),
            (_, x, out) -> telemetry(x, out),
            DETAILS),
        // There are no peers that a client of Qdrant could manage.
        make.plain(
            new At(GET, "/cluster", Endpoint.GET_CLUSTER),
            (_, x, out) -> {
              x.call().permit().checkCluster();
              out.object().text("status", "disabled").endObject();
            }));
  }

  private static Answer version() {
    JsonOut out = new JsonOut().object().text("title", Qdrant.TITLE);
    return Answer.json(
        200, out.text("version", Qdrant.VERSION).text("commit", Qdrant.COMMIT).endObject());
  }

  private static Answer text(String text) {
    return Answer.of(200, MediaType.PLAIN_TEXT_UTF_8, HttpData.ofUtf8(text));
  }

  private Answer ready() {
    List<String> failing = services.health().failures().stream().map(Health.Failure::name).toList();
    if (!failing.isEmpty()) {
      throw new VecraftException(ErrorCode.NOT_READY, "not ready: " + String.join(", ", failing));
    }
    return text("all shards are ready");
  }

  private void telemetry(Exchange x, JsonOut out) {
    out.object().text("id", services.admin().cluster().describe(x.call()).journal().getClusterId());
    out.object("app").text("name", Qdrant.TITLE).text("version", Qdrant.VERSION).endObject();
    out.object("collections")
        .number("number_of_collections", services.catalog().get().collections().size())
        .endObject()
        .endObject();
  }

  /** A snapshot is a named moment of the whole database in the archive, not a file. */
  private List<Route> snapshots() {
    Archives archives = services.admin().archives();
    return List.of(
        make.plain(
            new At(GET, "/snapshots", Endpoint.LIST_SNAPSHOTS),
            (_, x, out) -> {
              out.array();
              if (archives.describe(x.call()).moments().getConfigured()) {
                archives.list(x.call()).forEach(snapshot -> snapshot(out, snapshot));
              }
              out.endArray();
            }),
        make.plain(
            new At(POST, "/snapshots", Endpoint.CREATE_SNAPSHOT),
            (_, x, out) ->
                snapshot(out, archives.create(x.call(), new Archives.NewSnapshot("", 0, 0))),
            "wait"),
        make.plain(
            new At(DELETE, "/snapshots/{snapshot}", Endpoint.DELETE_SNAPSHOT),
            (_, x, out) -> {
              archives.delete(x.call(), Checks.snapshot(x.parameter(0), "snapshot"));
              out.bool(true);
            },
            "wait"),
        make.plain(
            new At(GET, Envelopes.COLLECTION + "/snapshots", Endpoint.GET_COLLECTION),
            (c, x, out) -> {
              if (!qdrant.collections().exists(c, x.parameter(0))) {
                throw new VecraftException(
                    ErrorCode.COLLECTION_NOT_FOUND, "no collection " + x.parameter(0));
              }
              out.array().endArray();
            }));
  }

  /** Its size is 0, because it only keeps the archive from condensing that moment. */
  private static void snapshot(JsonOut out, ArchivedSnapshot snapshot) {
    var time = LocalDateTime.ofInstant(Stamp.instant(snapshot.getStamp()), ZoneOffset.UTC);
    out.object()
        .text("name", snapshot.getName())
        .text("creation_time", DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time))
        .number("size", 0L)
        .endObject();
  }
}
