package io.vecraft.edge.call;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.edge.embedding.EmbeddingProvider;
import io.vecraft.edge.embedding.EmbeddingProviders;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.journal.catalog.Catalog;
import java.util.List;
import java.util.function.Supplier;

/** Turns texts into vectors by the provider of their collection. Safe for concurrent use. */
public final class TextEmbedder {
  /** How long a collection is looked for that the catalog of this process does not have yet. */
  private static final long LOOKUP_MS = 30_000;

  private final Supplier<Catalog> catalog;
  private final QueryProcessor query;
  private final EmbeddingProviders providers;
  private final InFlight.Gate waiting;

  /**
   * @param waiting bounds the calls that wait for another service
   */
  public TextEmbedder(
      Supplier<Catalog> catalog,
      QueryProcessor query,
      EmbeddingProviders providers,
      InFlight.Gate waiting) {
    this.catalog = catalog;
    this.query = query;
    this.providers = providers;
    this.waiting = waiting;
  }

  /** Whether the collection makes vectors of texts. */
  boolean embeds(String collection) {
    return providers.provider(settings(collection)).isPresent();
  }

  /**
   * One vector per text. Blocks.
   *
   * @param field the text's field, for the error of a collection that embeds nothing
   */
  public float[][] embed(String collection, List<String> texts, String field, Deadline deadline) {
    EmbeddingProvider provider =
        providers
            .provider(settings(collection))
            .orElseThrow(() ->
                new VecraftException(
                    ErrorCode.INVALID_ARGUMENT,
                    "collection %s has no embedding model: give a vector, or create a collection with an embedding"
                        .formatted(collection),
                    field));
    if (!provider.isRemote()) {
      return provider.embed(texts, deadline);
    }
    waiting.enter(1);
    try {
      return provider.embed(texts, deadline);
    } finally {
      waiting.leave(1);
    }
  }

  private String settings(String collection) {
    return catalog
        .get()
        .collection(collection)
        // Our catalog may be behind; the query processor asks the journal before it gives up.
        .orElseGet(() -> query.describe(collection, Deadline.afterMillis(LOOKUP_MS)).state())
        .getDefinition()
        .getEmbeddingJson();
  }
}
