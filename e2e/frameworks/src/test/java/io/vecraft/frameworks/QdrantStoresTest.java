package io.vecraft.frameworks;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.qdrant.QdrantEmbeddingStore;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.qdrant.QdrantVectorStore;

/** The published Qdrant stores of LangChain4j and Spring AI, unmodified, against a server. */
@Tag("last_tier")
class QdrantStoresTest {
  private static final String SHOES = "red shoes";
  private static final String COAT = "red coat";
  private static final String HAT = "blue hat";
  private static final Map<String, Integer> PRICES = Map.of(SHOES, 90, COAT, 120, HAT, 20);
  private static final List<String> TEXTS = List.of(SHOES, COAT, HAT);

  @TempDir static Path directory;
  private static Standalone server;
  private static String key;
  private static QdrantClient client;

  @BeforeAll
  static void start() throws IOException {
    server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .qdrantPorts(List.of(0))
                .requireKeys(true)
                .build());
    key = Files.readString(directory.resolve("admin.key")).strip();
    client =
        new QdrantClient(
            QdrantGrpcClient.newBuilder("127.0.0.1", port(), false).withApiKey(key).build());
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static int port() {
    return server.qdrantPorts().getFirst();
  }

  /** Says which of three words a text has; the last number keeps all texts a little alike. */
  private static float[] embed(String text) {
    return new float[] {
      text.contains("red") ? 1 : 0,
      text.contains("shoes") ? 1 : 0,
      text.contains("coat") ? 1 : 0,
      .1f
    };
  }

  private static Map<String, Object> metadata(String text) {
    return Map.of("color", text.split(" ")[0], "price", PRICES.get(text));
  }

  @Test
  void langChain4jAddsFindsFiltersAndRemoves() throws Exception {
    var params = VectorParams.newBuilder().setSize(4).setDistance(Distance.Cosine).build();
    client.createCollectionAsync("segments", params).get();
    QdrantEmbeddingStore store =
        QdrantEmbeddingStore.builder()
            .host("127.0.0.1")
            .port(port())
            .apiKey(key)
            .collectionName("segments")
            .build();
    try {
      List<String> ids =
          store.addAll(
              TEXTS.stream().map(text -> Embedding.from(embed(text))).toList(),
              TEXTS.stream()
                  .map(text -> TextSegment.from(text, Metadata.from(metadata(text))))
                  .toList());

      EmbeddingMatch<TextSegment> best = matches(store, null).getFirst();
      assertThat(best.embeddingId()).isEqualTo(ids.getFirst());
      assertThat(best.score()).isCloseTo(1, within(1e-5));
      assertThat(best.embedded().metadata().getInteger("price")).isEqualTo(90);
      assertThat(texts(store, null)).isEqualTo(TEXTS);
      assertThat(
              texts(
                  store,
                  metadataKey("color")
                      .isEqualTo("red")
                      .and(metadataKey("price").isGreaterThan(100))))
          .containsExactly(COAT);
      assertThat(texts(store, metadataKey("price").isIn(20, 90))).containsExactly(SHOES, HAT);
      assertThat(texts(store, metadataKey("color").isNotIn("red"))).containsExactly(HAT);

      // Its deletes do not wait.
      store.remove(ids.getFirst());
      assertThat(texts(store, null)).containsExactly(COAT, HAT);
      store.removeAll(metadataKey("color").isEqualTo("blue"));
      assertThat(texts(store, null)).containsExactly(COAT);
      store.removeAll();
      assertThat(texts(store, null)).isEmpty();
    } finally {
      store.close();
    }
  }

  private static List<EmbeddingMatch<TextSegment>> matches(
      QdrantEmbeddingStore store, Filter filter) {
    var request =
        EmbeddingSearchRequest.builder()
            .queryEmbedding(Embedding.from(embed(SHOES)))
            .filter(filter)
            .maxResults(10);
    return store.search(request.build()).matches();
  }

  private static List<String> texts(QdrantEmbeddingStore store, Filter filter) {
    return matches(store, filter).stream().map(match -> match.embedded().text()).toList();
  }

  @Test
  void springAiCreatesAddsFindsFiltersAndDeletes() throws Exception {
    QdrantVectorStore store =
        QdrantVectorStore.builder(client, new Words())
            .collectionName("documents")
            .initializeSchema(true)
            .build();
    store.afterPropertiesSet();
    // A second start of the application finds the collection.
    store.afterPropertiesSet();
    List<Document> documents =
        TEXTS.stream().map(text -> new Document(text, metadata(text))).toList();
    store.add(documents);

    Document best = store.similaritySearch(SHOES).getFirst();
    assertThat(best.getId()).isEqualTo(documents.getFirst().getId());
    assertThat(best.getScore()).isCloseTo(1, within(1e-5));
    assertThat(best.getMetadata()).containsEntry("color", "red").containsEntry("price", 90L);
    assertThat(texts(store, SearchRequest.builder())).isEqualTo(TEXTS);
    assertThat(texts(store, SearchRequest.builder().similarityThreshold(.4)))
        .containsExactly(SHOES, COAT);
    assertThat(
            texts(store, SearchRequest.builder().filterExpression("color == 'red' && price > 100")))
        .containsExactly(COAT);
    assertThat(texts(store, SearchRequest.builder().filterExpression("color nin ['red']")))
        .containsExactly(HAT);

    store.delete(List.of(best.getId()));
    store.delete("color == 'blue'");
    assertThat(texts(store, SearchRequest.builder())).containsExactly(COAT);
  }

  private static List<String> texts(QdrantVectorStore store, SearchRequest.Builder request) {
    return store.similaritySearch(request.query(SHOES).build()).stream()
        .map(Document::getText)
        .toList();
  }

  /** {@link #embed} as a model of Spring AI. */
  private static final class Words implements EmbeddingModel {
    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
      List<String> texts = request.getInstructions();
      return new EmbeddingResponse(
          IntStream.range(0, texts.size())
              .mapToObj(i ->
                  new org.springframework.ai.embedding.Embedding(
                      QdrantStoresTest.embed(texts.get(i)), i))
              .toList());
    }

    @Override
    public float[] embed(Document document) {
      return QdrantStoresTest.embed(document.getText());
    }
  }
}
