package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.SearchManyAnswer;
import io.vecraft.coordinator.read.SearchManySpec;
import io.vecraft.edge.limits.Limit;
import io.vecraft.proto.storage.SearchOptions;
import io.vecraft.storage.read.SearchSpec;
import java.util.ArrayList;
import java.util.List;

/** Several searches in one call, for REST and gRPC alike. Safe for concurrent use. */
public final class BatchSearches {
  private static final String VECTORS = SearchManySpec.FIELD;
  private static final String TEXTS = "texts";

  private final QueryProcessor query;
  private final TextEmbedder texts;
  private final CallFactory calls;
  private final Checks checks;

  BatchSearches(QueryProcessor query, TextEmbedder texts, CallFactory calls, Checks checks) {
    this.query = query;
    this.texts = texts;
    this.calls = calls;
    this.checks = checks;
  }

  /** Searches for each vector or text. Blocks. */
  public SearchManyAnswer search(Call call, SearchManyParams params) {
    if (params.vectors.isPresent() && params.texts.isPresent()) {
      throw Checks.invalid("vectors and texts exclude each other", TEXTS);
    }
    if (params.vectors.isPresent()) {
      admit(call, params.search, params.vectors.get().size(), VECTORS);
      return search(call, params.search, params.vectors.get());
    }
    List<String> given =
        params.texts.orElseThrow(() -> Checks.invalid("vectors or texts is needed", VECTORS));
    admit(call, params.search, given.size(), TEXTS);
    float[][] vectors = texts.embedQueries(call, params.search.collection, given, TEXTS);
    try {
      return search(call, params.search, List.of(vectors));
    } catch (VecraftException e) {
      String field = e.field().orElse("");
      throw field.startsWith(VECTORS) ? e.about(TEXTS + field.substring(VECTORS.length())) : e;
    }
  }

  private SearchManyAnswer search(Call call, SearchParams shared, List<float[]> vectors) {
    SearchOptions options = shared.options().build();
    var searches = new ArrayList<SearchSpec>(vectors.size());
    for (float[] vector : vectors) {
      searches.add(new SearchSpec(vector, shared.filter, options));
    }
    return query.searchMany(
        new SearchManySpec(shared.collection, searches, shared.read.options(call)));
  }

  /** Checks the limits and the grants, and counts each query as a request of the caller. */
  private void admit(Call call, SearchParams shared, int queries, String field) {
    checks.items(queries, field);
    int k = shared.options().getK();
    long hits = (long) queries * k;
    if (hits > checks.limits().get(Limit.BATCH_HITS)) {
      String value = "%d (%d queries with k %d)".formatted(hits, queries, k);
      throw checks.limits().exceeded(Limit.BATCH_HITS, value, field);
    }
    if (queries > checks.limits().get(Limit.REQUESTS_PER_SECOND)) {
      // Not rate_limited: waiting would never help.
      String value = "%d (each query counts as a request)".formatted(queries);
      throw checks.limits().exceeded(Limit.REQUESTS_PER_SECOND, value, field);
    }
    call.permit().check(shared.collection);
    calls.countAs(call, queries);
  }
}
