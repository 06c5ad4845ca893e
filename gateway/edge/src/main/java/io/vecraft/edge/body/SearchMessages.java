package io.vecraft.edge.body;

import static io.vecraft.edge.body.SearchBody.TABLE;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.VectorValue;
import io.vecraft.storage.read.Include;

/** Searches, as gRPC messages have them. */
public final class SearchMessages {
  private SearchMessages() {}

  /** Each field is read by its getter: a search is too frequent for reflection. */
  public static SearchParams params(SearchRequest request, Checks checks) {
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
    params.collection(MessageValues.collection(request.getCollection(), checks, "collection"));
    checks.filterOfMessage(request.getFilter(), request.getFiltersMap()).ifPresent(params::filter);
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
}
