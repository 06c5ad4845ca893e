package io.vecraft.edge.grpc;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.SearchAnswer.ScoredHit;
import io.vecraft.coordinator.read.SearchManyAnswer;
import io.vecraft.coordinator.read.SearchManySpec;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.SearchManyParams;
import io.vecraft.edge.call.Services;
import io.vecraft.proto.api.SearchManyRequest;
import io.vecraft.proto.api.SearchManyResponse;
import io.vecraft.proto.api.SearchRequest;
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
    SearchManyAnswer answer =
        Convert.filtered(
            shared.getFilter(), () -> services.batchSearches().search(inSession, params));
    SearchManyResponse.Builder response = SearchManyResponse.newBuilder();
    for (List<ScoredHit> hits : answer.rows()) {
      var row = SearchManyResponse.Row.newBuilder();
      hits.forEach(hit -> row.addResults(SearchGrpc.scored(hit, shared)));
      response.addRows(row);
    }
    String token = convert.tokens().encode(answer.consistency().sessionStamp());
    return response
        .setConsistencyInfo(Convert.consistency(answer.consistency()))
        .setSearchInfo(SearchGrpc.info(answer.info()))
        .addAllWarnings(Convert.warnings(answer.warnings(), shared.getFilter()))
        .setSessionToken(call.token(token))
        .build();
  }

  private SearchManyParams params(SearchManyRequest request) {
    SearchRequest shared = request.getSearch();
    if (shared.getVectorCount() > 0 || !shared.getText().isEmpty()) {
      throw Checks.invalid(
          "search has only the options; the queries belong in vectors or texts", "search");
    }
    Checks checks = convert.checks();
    var params = new SearchManyParams(SearchGrpc.params(shared, convert));
    if (request.getVectorsCount() > 0) {
      checks.items(request.getVectorsCount(), SearchManySpec.FIELD);
      var vectors = new ArrayList<float[]>(request.getVectorsCount());
      for (ByteString bytes : request.getVectorsList()) {
        String field = SearchManySpec.field(vectors.size());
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
