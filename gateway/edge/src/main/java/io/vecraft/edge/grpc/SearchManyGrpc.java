package io.vecraft.edge.grpc;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.edge.body.SearchMessages;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.SearchManyParams;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.SearchManyRequest;
import io.vecraft.proto.api.SearchManyResponse;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.List;

/** {@code VectorSearchService/SearchMany}. Errors name the shared fields as those of a search. */
final class SearchManyGrpc {
  private final Convert convert;
  private final Services services;

  SearchManyGrpc(Convert convert, Services services) {
    this.convert = convert;
    this.services = services;
  }

  SearchManyResponse search(GrpcCall call, SearchManyRequest request) {
    SearchRequest shared = request.getSearch();
    SearchManyParams params = params(request);
    params.search.read.headers(call.headers());
    Call inSession = call.call().inSession(convert.token(shared.getSessionToken()));
    Include include = params.search.include();
    Pages answer =
        Convert.filtered(
            shared.getFilter(), () -> services.records().batchSearches().search(inSession, params));
    SearchManyResponse.Builder response = SearchManyResponse.newBuilder();
    for (QueryPage page : answer.pages()) {
      var row =
          SearchManyResponse.Row.newBuilder()
              .addAllResults(
                  PageMessages.hits(page, include, answer.shape(), shared.getMetadataAsJson()))
              .putAllCorrections(page.getCorrectionsMap())
              .putAllFacets(PageMessages.facets(page));
      PageMessages.total(page).ifPresent(row::setTotal);
      response.addRows(row);
    }
    List<Warning> warnings = call.call().warnings().and(answer.warnings());
    return response
        .setSearchInfo(SearchGrpc.info(answer.info()))
        .setConsistencyInfo(Convert.consistency(answer.consistency()))
        .addAllWarnings(Convert.warnings(warnings, shared.getFilter()))
        .setSessionToken(call.token(convert.tokens().encode(answer.consistency().sessionStamp())))
        .build();
  }

  private SearchManyParams params(SearchManyRequest request) {
    SearchRequest shared = request.getSearch();
    if (shared.getVectorCount() > 0
        || shared.hasSparseVector()
        || shared.hasMultiVector()
        || !shared.getText().isEmpty()) {
      throw Checks.invalid(
          "search has only the options; the queries belong in vectors or texts", "search");
    }
    Checks checks = convert.checks();
    var params = new SearchManyParams(SearchMessages.params(shared, checks));
    if (request.getVectorsCount() > 0) {
      checks.items(request.getVectorsCount(), "vectors");
      var vectors = new ArrayList<float[]>(request.getVectorsCount());
      for (ByteString bytes : request.getVectorsList()) {
        String field = "vectors[" + vectors.size() + "]";
        vectors.add(checks.vector(floats(bytes, field), field));
      }
      params.vectors(vectors);
    }
    if (request.getTextsCount() > 0) {
      checks.items(request.getTextsCount(), "texts");
      var texts = new ArrayList<String>(request.getTextsCount());
      for (String text : request.getTextsList()) {
        texts.add(checks.text(text, "texts[" + texts.size() + "]"));
      }
      params.texts(texts);
    }
    return params;
  }

  private static float[] floats(ByteString bytes, String field) {
    try {
      return WireBytes.floats(bytes);
    } catch (VecraftException e) {
      throw e.about(field);
    }
  }
}
