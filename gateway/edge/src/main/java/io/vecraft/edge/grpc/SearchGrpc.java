package io.vecraft.edge.grpc;

import static io.vecraft.edge.body.SearchBody.TABLE;

import io.grpc.stub.StreamObserver;
import io.vecraft.coordinator.read.SearchAnswer;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.SearchParams;
import io.vecraft.edge.call.Searches;
import io.vecraft.proto.api.ScoredVector;
import io.vecraft.proto.api.SearchInfo;
import io.vecraft.proto.api.SearchManyRequest;
import io.vecraft.proto.api.SearchManyResponse;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.SearchResponse;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import io.vecraft.storage.read.Include;

/** {@code VectorSearchService}. */
final class SearchGrpc extends VectorSearchServiceGrpc.VectorSearchServiceImplBase {
  private final GrpcRunner runner;
  private final Convert convert;
  private final Searches searches;
  private final SearchManyGrpc batches;

  SearchGrpc(GrpcRunner runner, Convert convert, Searches searches, SearchManyGrpc batches) {
    this.runner = runner;
    this.convert = convert;
    this.searches = searches;
    this.batches = batches;
  }

  @Override
  public void search(SearchRequest request, StreamObserver<SearchResponse> out) {
    runner.staged(out, call -> prepare(call, request));
  }

  @Override
  public void searchMany(SearchManyRequest request, StreamObserver<SearchManyResponse> out) {
    runner.read(out, call -> batches.search(call, request));
  }

  private GrpcRunner.Staged<SearchResponse> prepare(GrpcCall call, SearchRequest request) {
    SearchParams params = params(request, convert);
    params.read.headers(call.headers());
    Searches.Prepared prepared =
        searches.prepare(call.call().inSession(convert.token(request.getSessionToken())), params);
    return new GrpcRunner.Staged<>() {
      @Override
      public boolean atOnce() {
        return prepared.atOnce();
      }

      @Override
      public SearchResponse run() {
        SearchAnswer answer = Convert.filtered(request.getFilter(), prepared::run);
        String token = convert.tokens().encode(answer.consistency().sessionStamp());
        return response(answer, request).setSessionToken(call.token(token)).build();
      }
    };
  }

  /** Each field is read by its getter: a search is too frequent for reflection. */
  static SearchParams params(SearchRequest request, Convert convert) {
    Checks checks = convert.checks();
    var params = new SearchParams();
    if (request.getVectorCount() > 0) {
      params.vector(
          checks.vector(Convert.floats(request.getVectorCount(), request::getVector), "vector"));
    }
    if (!request.getText().isEmpty()) {
      params.text(checks.text(request.getText(), "text"));
    }
    if (request.getK() != 0) {
      TABLE.set("k", request.getK(), checks, params);
    }
    if (request.getEf() != 0) {
      TABLE.set("ef", request.getEf(), checks, params);
    }
    Convert.level(request.getConsistencyLevel(), params.read);
    Convert.staleness(request.getMaxStalenessMs(), params.read);
    params.read.minRequiredStamp(
        Convert.stamp(request.getMinRequiredOffset(), "min_required_offset"));
    if (request.getAsOf() != 0) {
      params.read.asOf(Convert.asOf(request.getAsOf()));
    }
    params.read.allowPartial(request.getAllowPartial());
    params.collection(convert.collection(request.getCollection(), "collection"));
    convert.filter(request.getFilter(), request.getFiltersMap()).ifPresent(params::filter);
    if (request.getExact()) {
      TABLE.set("exact", true, checks, params);
    }
    params.include(new Include(true, request.getIncludeVector()));
    if (request.hasScoreThreshold()) {
      TABLE.set("score_threshold", request.getScoreThreshold(), checks, params);
    }
    return params;
  }

  private static SearchResponse.Builder response(SearchAnswer answer, SearchRequest request) {
    SearchResponse.Builder response = SearchResponse.newBuilder();
    for (SearchAnswer.ScoredHit hit : answer.hits()) {
      response.addResults(scored(hit, request));
    }
    return response
        .setConsistencyInfo(Convert.consistency(answer.consistency()))
        .addAllWarnings(Convert.warnings(answer.warnings(), request.getFilter()))
        .setSearchInfo(info(answer.info()));
  }

  static ScoredVector.Builder scored(SearchAnswer.ScoredHit hit, SearchRequest request) {
    ScoredVector.Builder scored =
        ScoredVector.newBuilder()
            .setId(hit.record().id())
            .setScore(hit.score())
            .setDistance(hit.distance())
            .setVersion(hit.record().version());
    if (request.getMetadataAsJson()) {
      scored.setMetadataJsonBytes(Convert.json(hit.record().metadata()));
    } else {
      scored.setMetadata(Structs.struct(hit.record().metadata()));
    }
    if (request.getIncludeVector()) {
      for (float value : hit.record().vector()) {
        scored.addVector(value);
      }
    }
    return scored;
  }

  static SearchInfo.Builder info(io.vecraft.coordinator.read.SearchInfo info) {
    return SearchInfo.newBuilder()
        .setExact(info.exact())
        .setStrategy(info.strategy())
        .setVisited(info.visited())
        .setTookUs(info.tookMicros());
  }
}
