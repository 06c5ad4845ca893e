package io.vecraft.qdrant.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static io.vecraft.edge.auth.Endpoint.COUNT;
import static io.vecraft.edge.auth.Endpoint.GET_RECORDS;
import static io.vecraft.edge.auth.Endpoint.SCROLL;
import static io.vecraft.edge.auth.Endpoint.SEARCH;

import io.qdrant.client.grpc.Points.GetPoints;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.rest.Exchange;
import io.vecraft.edge.rest.Route;
import io.vecraft.qdrant.Point;
import io.vecraft.qdrant.PointIds;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.QdrantCall;
import io.vecraft.qdrant.QueryCalls;
import io.vecraft.qdrant.ReadCalls;
import io.vecraft.qdrant.rest.Envelopes.At;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Reads of points, queries, and the searches that older clients send. */
record ReadRoutes(Qdrant qdrant, Envelopes make, PointJson points) {
  private static final String POINTS = Envelopes.COLLECTION + "/points";

  List<Route> routes() {
    return Stream.of(reads(), queries()).flatMap(List::stream).toList();
  }

  private List<Route> reads() {
    ReadCalls calls = qdrant.reads();
    return List.of(
        make.withBody(
            new At(POST, POINTS, GET_RECORDS),
            ReadForms.GET,
            (c, request, out) -> PointJson.records(out, calls.get(c, request.build()))),
        make.ofUrl(
            new At(GET, POINTS + "/{id}", GET_RECORDS),
            GetPoints::newBuilder,
            ReadRoutes::wholePoint,
            this::one),
        make.withBody(
            new At(POST, POINTS + "/scroll", SCROLL),
            ReadForms.SCROLL,
            (c, request, out) -> PointJson.page(out, calls.scroll(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/count", COUNT),
            ReadForms.COUNT,
            (c, request, out) ->
                out.object().number("count", calls.count(c, request.build())).endObject()),
        make.withBody(
            new At(POST, Envelopes.COLLECTION + "/facet", SEARCH),
            ReadForms.FACET,
            (c, request, out) ->
                MessageJson.list(out.object().name("hits"), calls.facet(c, request.build()))
                    .endObject()));
  }

  private static void wholePoint(GetPoints.Builder request, Exchange x) {
    request.addIds(PointIds.message(x.parameter(1))).getWithVectorsBuilder().setEnable(true);
  }

  private void one(QdrantCall call, GetPoints.Builder request, JsonOut out) {
    List<Point> found = qdrant.reads().get(call, request.build());
    if (found.isEmpty()) {
      var id = request.getIds(0);
      throw new VecraftException(
          ErrorCode.RECORD_NOT_FOUND,
          "No point with id %s found"
              .formatted(id.hasNum() ? Long.toUnsignedString(id.getNum()) : id.getUuid()));
    }
    PointJson.record(out, found.getFirst());
  }

  private List<Route> queries() {
    QueryCalls calls = qdrant.queries();
    return List.of(
        make.staged(
            at("/query"),
            ReadForms.QUERY,
            (c, request) -> calls.query(c, request.build()),
            points::queried),
        make.withBody(
            at("/query/batch"),
            ReadForms.QUERY_BATCH,
            (c, request, out) -> each(out, calls.queryBatch(c, request.build()), points::queried)),
        make.withBody(
            at("/query/groups"),
            ReadForms.QUERY_GROUPS,
            (c, request, out) -> points.groups(out, calls.queryGroups(c, request.build()))),
        make.staged(
            at("/search"),
            ReadForms.SEARCH,
            (c, request) -> calls.search(c, request.build()),
            points::hits),
        make.withBody(
            at("/search/batch"),
            ReadForms.SEARCH_BATCH,
            (c, request, out) -> each(out, calls.searchBatch(c, request.build()), points::hits)),
        make.withBody(
            at("/search/groups"),
            ReadForms.SEARCH_GROUPS,
            (c, request, out) -> points.groups(out, calls.searchGroups(c, request.build()))),
        make.withBody(
            at("/recommend"),
            ReadForms.RECOMMEND,
            (c, request, out) -> points.hits(out, calls.recommend(c, request.build()))),
        make.withBody(
            at("/recommend/batch"),
            ReadForms.RECOMMEND_BATCH,
            (c, request, out) -> each(out, calls.recommendBatch(c, request.build()), points::hits)),
        make.withBody(
            at("/recommend/groups"),
            ReadForms.RECOMMEND_GROUPS,
            (c, request, out) -> points.groups(out, calls.recommendGroups(c, request.build()))));
  }

  private static At at(String path) {
    return new At(POST, POINTS + path, SEARCH);
  }

  private static void each(
      JsonOut out, List<List<Point>> results, BiConsumer<JsonOut, List<Point>> writer) {
    out.array();
    results.forEach(points -> writer.accept(out, points));
    out.endArray();
  }
}
