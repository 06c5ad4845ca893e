package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.SearchManyAnswer;
import io.vecraft.coordinator.read.SearchManySpec;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.storage.SearchOptions;
import io.vecraft.storage.read.SearchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Several searches in one call, for REST and gRPC alike. Safe for concurrent use. */
public final class BatchSearches {
  private static final String VECTORS = SearchManySpec.FIELD;
  private static final String TEXTS = "texts";

  private final ReadPath reads;
  private final TextEmbedder texts;
  private final BatchLimits limits;

  BatchSearches(ReadPath reads, TextEmbedder texts, BatchLimits limits) {
    this.reads = reads;
    this.texts = texts;
    this.limits = limits;
  }

  /**
   * Searches for each vector or text, and returns what one of the functions makes of the answer, as
   * {@link Searches.Prepared#run} does. Blocks.
   */
  public <R> R search(
      Call call,
      SearchManyParams params,
      Function<SearchManyAnswer, R> plain,
      Function<Pages, R> paged) {
    boolean ofTexts = params.texts.isPresent();
    if (params.vectors.isPresent() && ofTexts) {
      throw Checks.invalid("vectors and texts exclude each other", TEXTS);
    }
    if (params.vectors.isEmpty() && !ofTexts) {
      throw Checks.invalid("vectors or texts is needed", VECTORS);
    }
    SearchParams shared = params.search;
    String field = ofTexts ? TEXTS : VECTORS;
    List<String> words = params.texts.orElse(List.of());
    int queries = params.vectors.map(List::size).orElse(words.size());
    limits.admit(call, shared.collection, queries, queries * shared.hits(), field);
    SearchSources sources =
        SearchSources.of(shared, ofTexts, !ofTexts, () -> texts.definition(shared, false), TEXTS);
    List<float[]> vectors =
        ofTexts && sources != SearchSources.TEXT
            ? List.of(texts.embedQueries(call, shared.collection, words, TEXTS))
            : params.vectors.orElse(List.of());
    if (sources == SearchSources.VECTOR && !shared.needsTree()) {
      return plain.apply(search(call, shared, vectors, field));
    }
    var trees = new TreeSearches(reads.of(call), shared, sources);
    for (int i = 0; i < queries; i++) {
      trees.add(
          ofTexts ? words.get(i) : "",
          vectors.isEmpty() ? NamedVector.getDefaultInstance() : Queries.dense(vectors.get(i)));
    }
    IntFunction<String> row = i -> field + "[" + i + "]";
    return paged.apply(trees.run(shared.read.options(call), row, row));
  }

  /** Errors about a vector name {@code field}, which it was made of. */
  private SearchManyAnswer search(
      Call call, SearchParams shared, List<float[]> vectors, String field) {
    SearchOptions options = shared.options().build();
    var searches = new ArrayList<SearchSpec>(vectors.size());
    for (float[] vector : vectors) {
      searches.add(new SearchSpec(vector, shared.filter, options));
    }
    try {
      return reads
          .of(call)
          .searchMany(new SearchManySpec(shared.collection, searches, shared.read.options(call)));
    } catch (VecraftException e) {
      String about = e.field().orElse("");
      throw about.startsWith(VECTORS) ? e.about(field + about.substring(VECTORS.length())) : e;
    }
  }
}
