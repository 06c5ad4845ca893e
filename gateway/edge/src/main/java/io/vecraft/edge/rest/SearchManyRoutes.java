package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.coordinator.read.SearchAnswer.ScoredHit;
import io.vecraft.coordinator.read.SearchManyAnswer;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.SearchManyBody;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Pages;
import io.vecraft.edge.call.SearchManyParams;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.storage.read.Include;
import java.util.List;

/**
 * Several searches in one request. The hits of a query are columns, not objects: the answer is half
 * as long, and a client makes one list where it would make a map for each hit.
 */
final class SearchManyRoutes {
  private static final int ANSWER_BYTES = 768;
  private static final int ROW_BYTES = 96;
  private static final int HIT_BYTES = 56;
  private static final int FLOAT_CHARS = 14;

  private final SearchManyBody bodies;
  private final Services services;
  private final Writers writers;

  SearchManyRoutes(SearchManyBody bodies, Services services, Writers writers) {
    this.bodies = bodies;
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(
            HttpMethod.POST,
            "/v1/collections/{collection}/search/batch",
            Endpoint.SEARCH,
            this::search));
  }

  private Answer search(Exchange x, byte[] body) {
    String collection = services.checks().collection(x.parameter(0), "collection");
    SearchManyParams params = bodies.read(body);
    x.read(params.search.collection(collection).read);
    Include include = params.search.include();
    return services
        .batchSearches()
        .search(
            x.call(),
            params,
            plain -> plain(x.call(), plain, include),
            paged -> paged(x.call(), paged, include));
  }

  private Answer paged(Call call, Pages answer, Include include) {
    JsonOut out = PageJson.buffer(answer.pages()).object().array("results");
    answer.pages().forEach(page -> PageJson.columns(out, page, include));
    out.endArray();
    return SearchRoutes.end(
        writers, out, call, answer.consistency(), answer.info(), answer.warnings());
  }

  private Answer plain(Call call, SearchManyAnswer answer, Include include) {
    var out = new JsonOut(size(answer));
    out.object().array("results");
    for (List<ScoredHit> hits : answer.rows()) {
      row(out, hits, include);
    }
    out.endArray();
    return SearchRoutes.end(
        writers, out, call, answer.consistency(), answer.info(), answer.warnings());
  }

  /** A buffer that has to grow would hold a large answer three times. */
  private static int size(SearchManyAnswer answer) {
    long size = ANSWER_BYTES;
    for (List<ScoredHit> hits : answer.rows()) {
      size += ROW_BYTES;
      for (ScoredHit hit : hits) {
        size += HIT_BYTES + hit.record().id().length() + hit.record().metadata().length;
        size += (long) FLOAT_CHARS * hit.record().vector().length;
      }
    }
    return Math.toIntExact(size);
  }

  private static void row(JsonOut out, List<ScoredHit> hits, Include include) {
    float[] scores = new float[hits.size()];
    float[] distances = new float[hits.size()];
    out.object().array("ids");
    for (int i = 0; i < scores.length; i++) {
      ScoredHit hit = hits.get(i);
      out.text(hit.record().id());
      scores[i] = hit.score();
      distances[i] = hit.distance();
    }
    out.endArray().floats("scores", scores).floats("distances", distances).array("versions");
    for (ScoredHit hit : hits) {
      out.text(Long.toUnsignedString(hit.record().version()));
    }
    out.endArray();
    if (include.metadata()) {
      out.array("metadata");
      for (ScoredHit hit : hits) {
        out.raw(hit.record().metadata());
      }
      out.endArray();
    }
    if (include.vector()) {
      out.array("vectors");
      for (ScoredHit hit : hits) {
        out.floats(hit.record().vector());
      }
      out.endArray();
      PageJson.namedVectors(out, hits.stream().map(hit -> hit.record().vectors()).toList());
    }
    out.endObject();
  }
}
