package io.vecraft.qdrant;

import io.qdrant.client.grpc.Points.QueryPoints;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.edge.search.Searches;
import io.vecraft.proto.query.QueryHit;
import java.util.ArrayList;
import java.util.List;

/** A query by the default vector alone, which needs no translation into a tree here. */
final class PlainSearch implements Staged<List<Point>> {
  private final QdrantCall call;
  private final Selection selection;
  private final boolean byDistance;
  private final float distanceBelow;
  private final Searches.Prepared prepared;

  /** Whether the query is one. */
  static boolean suits(QueryPoints request, Shape shape) {
    return request.getQuery().getNearest().hasDense()
        && request.getPrefetchCount() == 0
        && request.getOffset() == 0
        && request.getUsing().isEmpty()
        && !Float.isNaN(request.getScoreThreshold())
        && shape.definition().getDimension() != 0;
  }

  PlainSearch(Database database, QdrantCall call, QueryPoints request, Shape shape) {
    Checks checks = database.checks();
    this.call = call;
    this.selection =
        new Selection(shape, request.getWithPayload(), request.getWithVectors(), false);
    this.byDistance = Scoring.of(shape.requireVector("")) == Scoring.DISTANCE;
    this.distanceBelow =
        request.hasScoreThreshold() ? request.getScoreThreshold() : Float.POSITIVE_INFINITY;
    var params =
        new SearchParams()
            .collection(request.getCollectionName())
            .vector(
                VectorInputs.floats(request.getQuery().getNearest().getDense(), checks, "query"))
            .include(selection.include());
    Conditions.of(request.getFilter(), shape, checks, "filter").ifPresent(params::filter);
    int ef = Trees.ef(request.getParams(), checks);
    params.k(Math.min(QueryCalls.limit(request), Trees.hitsMax(checks.limits())));
    params
        .nearest()
        .setExact(request.getParams().getExact())
        .setEf(request.getParams().getExact() ? 0 : ef);
    if (request.hasScoreThreshold() && !byDistance) {
      params.scoreThreshold(Math.nextUp(request.getScoreThreshold()));
    }
    Database.reading(call, request.getReadConsistency(), params.read);
    this.prepared = database.services().records().searches().prepare(call.call(), params);
  }

  @Override
  public boolean atOnce() {
    return prepared.atOnce();
  }

  @Override
  public List<Point> run() {
    Pages answer = prepared.run();
    call.hasRead(answer.consistency());
    var points = new ArrayList<Point>();
    for (QueryHit hit : answer.pages().getFirst().getHitsList()) {
      if (!byDistance) {
        points.add(selection.point(hit, hit.getScore()));
      } else if (Pages.distance(hit) < distanceBelow) {
        points.add(selection.point(hit, Pages.distance(hit)));
      }
    }
    return points;
  }
}
