package io.vecraft.edge.search;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.read.ReadPath;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Searches, for REST and gRPC alike. Safe for concurrent use. */
public final class Searches {
  private final ReadPath reads;
  private final TextEmbedder texts;

  public Searches(ReadPath reads, TextEmbedder texts) {
    this.reads = reads;
    this.texts = texts;
  }

  /** Several searches in one call, of the same engine. */
  public BatchSearches batches(BatchLimits limits) {
    return new BatchSearches(reads, texts, limits);
  }

  /** Query trees, of the same engine. */
  public Queries queries(BatchLimits limits) {
    return new Queries(reads, texts, limits);
  }

  public Evaluations evaluations(BatchLimits limits) {
    return new Evaluations(this, reads, texts, limits);
  }

  /** Runs one of the searches of a call that was checked. Blocks. */
  Pages run(Call call, QueryProcessor query, SearchParams params) {
    return new Prepared(call, query, params).run();
  }

  public Catalog newestCatalog() {
    return reads.newestCatalog();
  }

  /** A search that was checked and may be run. */
  public final class Prepared {
    private final Call call;
    private final QueryProcessor query;
    private final SearchParams params;
    private Optional<Pages> answered = Optional.empty();

    private Prepared(Call call, QueryProcessor query, SearchParams params) {
      this.call = call;
      this.query = query;
      this.params = params;
    }

    /** Tries it on a thread that must not wait, and returns whether {@link #run} has its answer. */
    public boolean atOnce() {
      answered =
          knownSources()
              .filter(sources -> sources == SearchSources.TEXT || hasVector())
              .flatMap(sources -> tree(sources).atOnce(query, params.read.options(call)));
      return answered.isPresent();
    }

    /** Blocks, unless it was answered at once. */
    public Pages run() {
      if (answered.isPresent()) {
        return answered.get();
      }
      return texts.preparing(call, this::search);
    }

    private Pages search() {
      TreeSearches tree = tree(sources(this::definition));
      // These options hold the read to the embedding that has just made the vector.
      return tree.run(query, params.read.options(call));
    }

    /** Empty if the journal has to be asked, and after an error, which {@link #run} reports. */
    private Optional<SearchSources> knownSources() {
      try {
        return params.text.isEmpty()
            ? Optional.of(sources(CollectionDefinition::getDefaultInstance))
            : texts
                .knownWithText(params.collection)
                .map(known -> sources(() -> params.read.embeddingOrNot(known)));
      } catch (VecraftException e) {
        return Optional.empty();
      }
    }

    private SearchSources sources(Supplier<CollectionDefinition> definition) {
      return SearchSources.of(params, params.text.isPresent(), hasVector(), definition, "text");
    }

    private boolean hasVector() {
      return params.vector.isPresent() || params.sparseOrMulti.isPresent();
    }

    /** Blocks if the sources need a vector and the search has none. */
    private TreeSearches tree(SearchSources sources) {
      NamedVector vector =
          sources == SearchSources.TEXT
              ? NamedVector.getDefaultInstance()
              : params.sparseOrMulti.orElseGet(
                  () -> Queries.dense(params.vector.orElseGet(this::embedded)));
      var origin = new TreeSearches.Origin("text", hasVector() ? "vector" : "text", false);
      return new TreeSearches(params, sources, origin).add(params.text.orElse(""), vector);
    }

    private CollectionDefinition definition() {
      try {
        return params.definition(texts, hasVector());
      } catch (VecraftException e) {
        if (isMissingDefault(e)) {
          return CollectionDefinition.getDefaultInstance();
        }
        throw e;
      }
    }

    /** The query processor answers for that collection, as it does for a search by vector. */
    private boolean isMissingDefault(VecraftException e) {
      return e.code() == ErrorCode.COLLECTION_NOT_FOUND
          && params.collection.equals(Checks.DEFAULT_COLLECTION);
    }

    private float[] embedded() {
      if (params.embedded.isPresent()) {
        return params.embedded.get();
      }
      if (params.hasBlankText()) {
        throw Checks.invalid("the text is empty", "text");
      }
      try {
        List<String> text = List.of(params.text.orElseThrow());
        return texts.embedQueries(call, params.collection, params.read, text, "text")[0];
      } catch (VecraftException e) {
        if (isMissingDefault(e)) {
          return new float[0];
        }
        throw e;
      }
    }
  }

  /** Checks what concerns more than one field, and whether the caller may. */
  public Prepared prepare(Call call, SearchParams params) {
    if (params.vector.isEmpty() && params.sparseOrMulti.isEmpty() && params.text.isEmpty()) {
      throw new VecraftException(ErrorCode.INVALID_ARGUMENT, "vector or text is needed", "vector");
    }
    call.permit().check(params.collection);
    return new Prepared(call, reads.of(call), params);
  }
}
