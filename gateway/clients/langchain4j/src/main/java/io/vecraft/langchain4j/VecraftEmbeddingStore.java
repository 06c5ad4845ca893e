package io.vecraft.langchain4j;

import static dev.langchain4j.internal.Utils.isNullOrEmpty;
import static dev.langchain4j.internal.ValidationUtils.ensureNotNull;

import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.exception.LangChain4jException;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingSearchResult;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.filter.Filter;
import io.vecraft.client.BatchResult;
import io.vecraft.client.CollectionInfo;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Consistency;
import io.vecraft.client.HitPassage;
import io.vecraft.client.Metric;
import io.vecraft.client.Operations;
import io.vecraft.client.Search;
import io.vecraft.client.SearchHit;
import io.vecraft.client.Upsert;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection as an embedding store. It is immutable, and safe for use by many threads.
 *
 * <pre>{@code
 * EmbeddingStore<TextSegment> store = VecraftEmbeddingStore.create(client, "notes", 384);
 * }</pre>
 *
 * <p>A search whose request has a {@code query} is hybrid: it ranks by those words and by the
 * embedding. The score of a match is always that of its embedding, from 0 to 1, so that {@code
 * minScore} means the same for every query.
 */
public final class VecraftEmbeddingStore implements EmbeddingStore<TextSegment> {
  private final Operations client;
  private final String collection;
  private final boolean usesWords;
  private final Consistency consistency;
  private final int passages;

  private VecraftEmbeddingStore(
      Operations client,
      String collection,
      boolean usesWords,
      Consistency consistency,
      int passages) {
    this.client = client;
    this.collection = collection;
    this.usesWords = usesWords;
    this.consistency = consistency;
    this.passages = passages;
  }

  /**
   * Opens a collection, and creates it if it is missing.
   *
   * @param client a client or a session, which the caller closes
   * @param dimension that of the embedding model
   */
  public static VecraftEmbeddingStore create(Operations client, String collection, int dimension) {
    return create(client, collection, CollectionSpec.ofDimension(dimension));
  }

  /** Opens a collection, and creates it if it is missing, with the text field {@code text}. */
  public static VecraftEmbeddingStore create(
      Operations client, String collection, CollectionSpec definition) {
    return of(
        client,
        collection,
        client.createCollection(collection, definition.textField(Segments.TEXT)));
  }

  /** Opens a collection or an alias that exists; this needs no right to create collections. */
  public static VecraftEmbeddingStore open(Operations client, String collection) {
    return of(client, collection, client.collection(collection));
  }

  private static VecraftEmbeddingStore of(Operations client, String name, CollectionInfo info) {
    if (info.dimension() == 0) {
      throw new IllegalArgumentException(
          "collection " + name + " has no dimension, so it cannot store embeddings");
    }
    return new VecraftEmbeddingStore(client, name, true, Consistency.DEFAULT, 0);
  }

  /** The store of one tenant, in a collection with tenancy. It takes no request to make. */
  public VecraftEmbeddingStore tenant(String name) {
    return new VecraftEmbeddingStore(
        client.tenant(name), collection, usesWords, consistency, passages);
  }

  /** A store whose searches read that state, such as {@code Consistency.asOf(instant)}. */
  public VecraftEmbeddingStore consistency(Consistency level) {
    return new VecraftEmbeddingStore(client, collection, usesWords, level, passages);
  }

  /** A store whose searches rank by the embedding alone. */
  public VecraftEmbeddingStore withoutWords() {
    return new VecraftEmbeddingStore(client, collection, false, consistency, passages);
  }

  /**
   * A store whose matches are so many of the best passages of each record, in a collection with
   * passages. {@code maxResults} counts records, and score and embedding are those of the record.
   */
  public VecraftEmbeddingStore passages(int count) {
    return new VecraftEmbeddingStore(client, collection, usesWords, consistency, count);
  }

  @Override
  public String add(Embedding embedding) {
    return addAll(List.of(embedding)).get(0);
  }

  @Override
  public void add(String id, Embedding embedding) {
    addAll(List.of(id), List.of(embedding), null);
  }

  @Override
  public String add(Embedding embedding, @Nullable TextSegment segment) {
    return addAll(List.of(embedding), Collections.singletonList(segment)).get(0);
  }

  @Override
  public List<String> addAll(List<Embedding> embeddings) {
    List<String> ids = generateIds(embeddings.size());
    addAll(ids, embeddings, null);
    return ids;
  }

  /** Adds or replaces records. Of those with the same id the last one stays. */
  @Override
  public void addAll(
      List<String> ids, List<Embedding> embeddings, @Nullable List<TextSegment> segments) {
    requireOneEach("ids", ids, embeddings);
    if (segments != null) {
      requireOneEach("segments", segments, embeddings);
    }
    var records = new LinkedHashMap<String, Upsert>();
    for (int i = 0; i < ids.size(); i++) {
      Upsert record = Upsert.of(ids.get(i), embeddings.get(i).vector());
      TextSegment segment = segments == null ? null : segments.get(i);
      records.put(
          ids.get(i), segment == null ? record : record.metadata(Segments.metadata(segment)));
    }
    if (records.isEmpty()) {
      return;
    }
    BatchResult result = client.upsert(collection, records.values());
    if (!result.undecided().isEmpty()) {
      throw new LangChain4jException(
          "%d embeddings may not be written (request %s); add them again with their ids, the first of which is %s"
              .formatted(
                  result.undecided().size(), result.requestId(), result.undecided().get(0).id()));
    }
  }

  private static void requireOneEach(String name, List<?> given, List<Embedding> embeddings) {
    if (given.size() != embeddings.size()) {
      throw new IllegalArgumentException(
          "%d %s are given for %d embeddings".formatted(given.size(), name, embeddings.size()));
    }
  }

  @Override
  public void removeAll(Collection<String> ids) {
    if (!isNullOrEmpty(ids)) {
      client.deleteMany(collection, new LinkedHashSet<>(ids));
    }
  }

  /** Removes what matches now. A record that another call writes meanwhile stays. */
  @Override
  public void removeAll(Filter filter) {
    client.deleteMatching(collection, Filters.of(ensureNotNull(filter, "filter")));
  }

  /** Removes all records, or those of the tenant. The collection and its past stay. */
  @Override
  public void removeAll() {
    client.deleteMatching(collection, io.vecraft.client.Filter.ALL);
  }

  @Override
  public EmbeddingSearchResult<TextSegment> search(EmbeddingSearchRequest request) {
    // The name may stand for a collection with another definition by now.
    CollectionInfo info = client.collection(collection);
    boolean isHybrid =
        usesWords
            && info.details().get("text_fields") instanceof Map<?, ?> fields
            && !fields.isEmpty();
    float[] vector = request.queryEmbedding().vector();
    String words = request.query();
    Search search =
        (isHybrid && words != null ? Search.hybrid(words, vector) : Search.nearest(vector))
            .k(request.maxResults())
            .withVectors()
            .consistency(consistency);
    if (request.filter() != null) {
      search = search.filter(Filters.of(request.filter()));
    }
    if (passages != 0) {
      search = search.passages(passages);
    }
    var matches = new ArrayList<EmbeddingMatch<TextSegment>>();
    for (SearchHit hit : client.search(collection, search)) {
      float[] stored = hit.record().vector();
      // The words can find a record that another program has written without a vector.
      double score = stored.length == 0 ? 0 : relevance(hit.distance(), info.metric());
      if (score >= request.minScore()) {
        Embedding embedding = stored.length == 0 ? null : Embedding.from(stored);
        if (passages == 0 || hit.passages().isEmpty()) {
          matches.add(
              new EmbeddingMatch<>(score, hit.id(), embedding, Segments.of(hit.metadata())));
        } else {
          for (HitPassage passage : hit.passages()) {
            matches.add(
                new EmbeddingMatch<>(
                    score, hit.id(), embedding, Segments.of(hit.metadata(), passage)));
          }
        }
      }
    }
    return new EmbeddingSearchResult<>(matches);
  }

  private double relevance(double distance, Metric metric) {
    double score =
        switch (metric) {
          case COSINE -> 1 - distance / 2;
          case DOT -> (1 - distance) / 2;
          case L2 -> 1 / (1 + distance);
          default ->
              throw new UnsupportedFeatureException(
                  "the metric of collection " + collection + " has no score from 0 to 1");
        };
    return Math.max(0, Math.min(1, score));
  }
}
