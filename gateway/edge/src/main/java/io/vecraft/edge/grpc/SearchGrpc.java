package io.vecraft.edge.grpc;

import static io.vecraft.edge.body.SearchBody.TABLE;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.Warning;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.BoostFields;
import io.vecraft.edge.body.MessageJson;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.PageFields;
import io.vecraft.edge.body.VectorMessages;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.edge.search.Searches;
import io.vecraft.proto.api.SearchInfo;
import io.vecraft.proto.api.SearchManyRequest;
import io.vecraft.proto.api.SearchManyResponse;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.SearchResponse;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import io.vecraft.proto.api.VectorValue;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.storage.read.Include;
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

  /** Each field is read by its getter: a search is too frequent for reflection. */
  static SearchParams params(SearchRequest request, Convert convert) {
    Checks checks = convert.checks();
    var params = new SearchParams();
    if (request.getVectorCount() > 0) {
      params.vector(
          checks.vector(
              MessageValues.floats(request.getVectorCount(), request::getVector), "vector"));
    }
    if (!request.getText().isEmpty()) {
      TABLE.set("text", request.getText(), checks, params);
    }
    if (request.getK() != 0) {
      TABLE.set("k", request.getK(), checks, params);
    }
    if (request.getEf() != 0) {
      TABLE.set("ef", request.getEf(), checks, params);
    }
    MessageValues.level(request.getConsistencyLevel(), params.read);
    MessageValues.staleness(request.getMaxStalenessMs(), params.read);
    params.read.minRequiredStamp(
        MessageValues.stamp(request.getMinRequiredOffset(), "min_required_offset"));
    if (request.getAsOf() != 0) {
      params.read.asOf(MessageValues.asOf(request.getAsOf()));
    }
    params.read.allowPartial(request.getAllowPartial());
    params.collection(convert.collection(request.getCollection(), "collection"));
    convert
        .checks()
        .filterOfMessage(request.getFilter(), request.getFiltersMap())
        .ifPresent(params::filter);
    if (request.getExact()) {
      TABLE.set("exact", true, checks, params);
    }
    params.include(new Include(true, request.getIncludeVector()));
    if (request.hasPassageCutoff()) {
      TABLE.set("passage_cutoff", request.getPassageCutoff(), checks, params);
    }
    if (request.hasScoreThreshold()) {
      TABLE.set("score_threshold", request.getScoreThreshold(), checks, params);
    }
    if (!request.getMode().isEmpty()) {
      TABLE.set("mode", request.getMode(), checks, params);
    }
    params.nearest().setUsing(request.getUsing());
    params.byPassage(request.getByPassage());
    if (request.hasSparseVector()) {
      if (request.getVectorCount() > 0) {
        throw Checks.invalid("vector and sparse_vector exclude each other", "sparse_vector");
      }
      var value = VectorValue.newBuilder().setSparse(request.getSparseVector()).build();
      params.sparseOrMulti(VectorMessages.read(value, checks, "sparse_vector"));
    }
    if (request.hasMultiVector()) {
      if (request.getVectorCount() > 0 || request.hasSparseVector()) {
        throw Checks.invalid("multi_vector excludes vector and sparse_vector", "multi_vector");
      }
      var value = VectorValue.newBuilder().setMulti(request.getMultiVector()).build();
      params.sparseOrMulti(VectorMessages.read(value, checks, "multi_vector"));
    }
    if (request.hasTextWeight()) {
      TABLE.set("text_weight", request.getTextWeight(), checks, params);
    }
    if (!request.getMatch().isEmpty()) {
      TABLE.set("match", request.getMatch(), checks, params);
    }
    if (request.hasTypos()) {
      params.typos(request.getTypos());
    }
    params.prefix(request.getPrefix());
    if (request.hasSynonyms()) {
      TABLE.set("synonyms", request.getSynonyms(), checks, params);
    }
    if (request.getBoostCount() > 0) {
      BoostFields.read(new Bodies(checks), MessageJson.of(request, "boost"::equals), params);
    }
    params.read.standby(request.getStandby());
    if (request.getCandidates() != 0) {
      TABLE.set("candidates", request.getCandidates(), checks, params);
    }
    if (hasPageField(request)) {
      byte[] json = MessageJson.of(request, PageFields::has);
      PageFields.read(new Bodies(checks), json, params.page());
    }
    return params;
  }

  private static boolean hasPageField(SearchRequest request) {
    return request.hasOffset()
        || request.hasPassages()
        || request.getFieldsCount() > 0
        || request.getFacetsCount() > 0
        || request.getOrderByCount() > 0
        || request.hasGroupBy()
        || request.getRerank() != 0
        || request.hasHighlight()
        || request.getTotal();
  }

  static SearchInfo.Builder info(io.vecraft.coordinator.read.SearchInfo info) {
    return SearchInfo.newBuilder()
        .setExact(info.exact())
        .setStrategy(info.strategy())
        .setVisited(info.visited())
        .setTookUs(info.tookMicros());
  }
}
