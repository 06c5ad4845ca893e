package io.vecraft.edge.search;

import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.read.ReadPath;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.proto.journal.NamedVector;
import java.util.List;

/** Several searches in one call, for REST and gRPC alike. Safe for concurrent use. */
public final class BatchSearches {
  private static final String VECTORS = "vectors";
  private static final String TEXTS = "texts";

  private final ReadPath reads;
  private final TextEmbedder texts;
  private final BatchLimits limits;

  BatchSearches(ReadPath reads, TextEmbedder texts, BatchLimits limits) {
    this.reads = reads;
    this.texts = texts;
    this.limits = limits;
  }

  /** Searches for each vector or text. Blocks. */
  public Pages search(Call call, SearchManyParams params) {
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
    return texts.preparing(call, () -> search(call, params, queries, field));
  }

  private Pages search(Call call, SearchManyParams params, int queries, String field) {
    SearchParams shared = params.search;
    boolean ofTexts = params.texts.isPresent();
    List<String> words = params.texts.orElse(List.of());
    SearchSources sources =
        SearchSources.of(shared, ofTexts, !ofTexts, () -> shared.definition(texts, false), TEXTS);
    List<float[]> vectors =
        ofTexts && sources != SearchSources.TEXT
            ? List.of(texts.embedQueries(call, shared.collection, shared.read, words, TEXTS))
            : params.vectors.orElse(List.of());
    var trees = new TreeSearches(shared, sources, new TreeSearches.Origin(field, field, true));
    for (int i = 0; i < queries; i++) {
      trees.add(
          ofTexts ? words.get(i) : "",
          vectors.isEmpty() ? NamedVector.getDefaultInstance() : Queries.dense(vectors.get(i)));
    }
    return trees.run(reads.of(call), shared.read.options(call));
  }
}
