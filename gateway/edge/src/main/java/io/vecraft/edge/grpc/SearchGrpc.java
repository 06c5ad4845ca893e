package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.Warning;
import io.vecraft.edge.body.SearchMessages;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.edge.search.Searches;
import io.vecraft.proto.api.SearchInfo;
import io.vecraft.proto.api.SearchManyRequest;
import io.vecraft.proto.api.SearchManyResponse;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.SearchResponse;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import io.vecraft.proto.query.QueryPage;
import java.util.List;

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
    SearchParams params = SearchMessages.params(request, convert.checks());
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
        Pages answer = Convert.filtered(request.getFilter(), prepared::run);
        QueryPage page = answer.pages().getFirst();
        SearchResponse.Builder response =
            SearchResponse.newBuilder()
                .addAllResults(
                    PageMessages.hits(
                        page, params.include(), answer.shape(), request.getMetadataAsJson()))
                .putAllCorrections(page.getCorrectionsMap())
                .putAllFacets(PageMessages.facets(page));
        PageMessages.total(page).ifPresent(response::setTotal);
        List<Warning> warnings = call.call().warnings().and(answer.warnings());
        return response
            .setConsistencyInfo(Convert.consistency(answer.consistency()))
            .addAllWarnings(Convert.warnings(warnings, request.getFilter()))
            .setSearchInfo(info(answer.info()))
            .setSessionToken(
                call.token(convert.tokens().encode(answer.consistency().sessionStamp())))
            .build();
      }
    };
  }

  static SearchInfo.Builder info(io.vecraft.coordinator.read.SearchInfo info) {
    return SearchInfo.newBuilder()
        .setExact(info.exact())
        .setStrategy(info.strategy())
        .setVisited(info.visited())
        .setTookUs(info.tookMicros());
  }
}
