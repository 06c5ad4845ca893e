package io.vecraft.langchain4j;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.output.Response;
import dev.langchain4j.rag.content.retriever.EmbeddingStoreContentRetriever;
import dev.langchain4j.rag.query.Query;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.EmbeddingStoreWithFilteringIT;
import dev.langchain4j.store.embedding.EmbeddingStoreWithRemovalIT;
import dev.langchain4j.store.embedding.filter.Filter;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Consistency;
import io.vecraft.client.HitPassage;
import io.vecraft.client.Metric;
import io.vecraft.client.NotFoundException;
import io.vecraft.client.Search;
import io.vecraft.client.StoredRecord;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store against a server: LangChain4j's published suites, and what it does beyond them. */
class VecraftEmbeddingStoreTest {
  private static final int DIMENSION = 16;
  private static final EmbeddingModel MODEL = new RandomModel();
  private static final Embedding EAST = Embedding.from(new float[] {1, 0});
  private static final Embedding NORTH = Embedding.from(new float[] {0, 1});

  @TempDir static Path directory;
  private static Standalone server;
  private static VecraftClient client;
  private static VecraftEmbeddingStore shared;

  @BeforeAll
  static void start() {
    server =
        Standalone.start(StandaloneConfig.builder(directory).port(0).warmUp(Duration.ZERO).build());
    client =
        VecraftClient.builder()
            .endpoint("127.0.0.1:" + server.port())
            .timeout(Duration.ofMinutes(5))
            .build();
    shared = VecraftEmbeddingStore.create(client, "shared", DIMENSION);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  /** Equal texts get equal vectors, and others unrelated ones. */
  private static final class RandomModel implements EmbeddingModel {
    @Override
    public Response<List<Embedding>> embedAll(List<TextSegment> segments) {
      return Response.from(segments.stream().map(one -> of(one.text())).toList());
    }

    private static Embedding of(String text) {
      var random = new Random(text.hashCode());
      var vector = new float[DIMENSION];
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] = (float) random.nextGaussian();
      }
      return Embedding.from(vector);
    }
  }

  /** It includes {@code EmbeddingStoreIT} and {@code EmbeddingStoreWithoutMetadataIT}. */
  @Nested
  class PublishedFiltering extends EmbeddingStoreWithFilteringIT {
    @Override
    protected EmbeddingStore<TextSegment> embeddingStore() {
      return shared;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
      return MODEL;
    }

    @Override
    protected void clearStore() {
      shared.removeAll();
    }

    @Override
    protected boolean supportsContains() {
      return true;
    }

    /** The suite skips this for a store with that filter; without the annotation it is no test. */
    @Override
    protected void should_throw_exception_when_contains_is_not_supported() {}
  }

  @Nested
  class PublishedRemoval extends EmbeddingStoreWithRemovalIT {
    @BeforeEach
    void clear() {
      shared.removeAll();
    }

    @Override
    protected EmbeddingStore<TextSegment> embeddingStore() {
      return shared;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
      return MODEL;
    }
  }

  @Test
  void aWordFindsWhatTheEmbeddingMisses() {
    var store = VecraftEmbeddingStore.create(client, "hybrid", 2);
    store.addAll(
        List.of("shoes", "boots"),
        List.of(EAST, NORTH),
        List.of(TextSegment.from("running shoes"), TextSegment.from("boots WB-2041")));
    var request = EmbeddingSearchRequest.builder().query("WB-2041").queryEmbedding(EAST);

    List<EmbeddingMatch<TextSegment>> hybrid = store.search(request.build()).matches();
    assertThat(hybrid).extracting(EmbeddingMatch::embeddingId).containsExactly("boots", "shoes");
    assertThat(hybrid).extracting(EmbeddingMatch::score).containsExactly(0.5, 1.0);
    assertThat(ids(store.withoutWords(), request.build())).containsExactly("shoes", "boots");
    assertThat(ids(store, request.minScore(0.6).build())).containsExactly("shoes");
  }

  @Test
  void aStoreHasTheMetricAndTheWordsOfTheCollectionBehindItsAlias() {
    client.createCollection("former", CollectionSpec.ofDimension(2).metric(Metric.DOT));
    client.setAlias("live", "former");
    var store = VecraftEmbeddingStore.open(client, "live");
    VecraftEmbeddingStore.create(client, "next", 2)
        .addAll(
            List.of("shoes", "boots"),
            List.of(EAST, NORTH),
            List.of(TextSegment.from("running shoes"), TextSegment.from("boots WB-2041")));
    client.setAlias("live", "next");

    var request = EmbeddingSearchRequest.builder().query("WB-2041").queryEmbedding(EAST).build();
    List<EmbeddingMatch<TextSegment>> found = store.search(request).matches();
    assertThat(found).extracting(EmbeddingMatch::embeddingId).containsExactly("boots", "shoes");
    assertThat(found).extracting(EmbeddingMatch::score).containsExactly(0.5, 1.0);
  }

  @Test
  void theContentRetrieverSearchesWordsToo() {
    var store = VecraftEmbeddingStore.create(client, "retriever", DIMENSION);
    store.add(MODEL.embed("WB-2041").content(), TextSegment.from("the same vector"));
    store.add(MODEL.embed("other").content(), TextSegment.from("boots WB-2041"));
    var retriever =
        EmbeddingStoreContentRetriever.builder()
            .embeddingStore(store)
            .embeddingModel(MODEL)
            .build();
    assertThat(retriever.retrieve(Query.from("WB-2041")))
        .extracting(content -> content.textSegment().text())
        .containsExactly("boots WB-2041", "the same vector");
  }

  @Test
  void tenantsSeeTheirOwnRecordsAlsoInThePast() {
    var store =
        VecraftEmbeddingStore.create(
            client, "tenants", CollectionSpec.ofDimension(2).tenancy(true));
    store.tenant("acme").add("anvil", EAST);
    store.tenant("globex").add("globe", EAST);
    var before = Consistency.asOf(client.tenant("globex").get("tenants", "globe").version());
    store.tenant("acme").removeAll();

    assertThat(ids(store.tenant("acme"), east(null))).isEmpty();
    assertThat(ids(store.tenant("globex"), east(null))).containsExactly("globe");
    assertThat(ids(store.consistency(before).tenant("acme"), east(null))).containsExactly("anvil");
  }

  @Test
  void anyIdAndAnyKeyComeBackAndCanBeFiltered() {
    var store = VecraftEmbeddingStore.create(client, "keys", 2);
    Map<String, Object> keys = Map.of("text", "own", "_text", "b", "a.b", "c", "$cost", 3L);
    var segment = TextSegment.from("page", Metadata.from(keys));
    String id = "docs/a b.pdf#3";
    store.addAll(List.of(id, id), List.of(NORTH, EAST), List.of(TextSegment.from("old"), segment));

    assertThat(store.search(east(null)).matches())
        .containsExactly(new EmbeddingMatch<>(1.0, id, EAST, segment));
    keys.forEach((key, value) ->
        assertThat(ids(store, east(metadataKey(key).isIn(List.of(value))))).containsExactly(id));
    Filter chain =
        IntStream.range(0, 200)
            .mapToObj(cost -> metadataKey("$cost").isEqualTo(cost))
            .reduce((left, right) -> left.or(right))
            .orElseThrow();
    assertThat(ids(store, east(chain))).containsExactly(id);
  }

  @Test
  void recordsOfOtherProgramsAreReadable() {
    client.createCollection("foreign", CollectionSpec.ofDimension(2));
    client.upsert(
        "foreign",
        Upsert.of("a", 1f, 0f)
            .metadata(Map.of("text", "page", "tags", List.of("x", 1), "seen", true))
            .with("none", null));
    var request = EmbeddingSearchRequest.builder().query("page").queryEmbedding(EAST).build();
    assertThat(VecraftEmbeddingStore.open(client, "foreign").search(request).matches())
        .extracting(match -> match.embedded().metadata().toMap())
        .containsExactly(Map.of("tags", "[\"x\",1]", "seen", "true"));
  }

  @ParameterizedTest
  @CsvSource({"DOT, 0.5", "L2, 0.4142"})
  void otherMetricsScoreFromZeroToOne(Metric metric, double ofARightAngle) {
    var store =
        VecraftEmbeddingStore.create(
            client, metric.name(), CollectionSpec.ofDimension(2).metric(metric));
    store.addAll(List.of(EAST, NORTH));
    List<EmbeddingMatch<TextSegment>> matches = store.search(east(null)).matches();
    assertThat(matches.get(0).score()).isEqualTo(1);
    assertThat(matches.get(1).score()).isCloseTo(ofARightAngle, within(1e-4));
  }

  @Test
  void mistakesAreNamed() {
    assertThatThrownBy(() -> shared.addAll(List.of("a", "b"), List.of(EAST), null))
        .hasMessage("2 ids are given for 1 embeddings");
    assertThatThrownBy(() -> shared.add(EAST)).hasMessageContaining("dimension");
    assertThatThrownBy(() -> shared.removeAll((Filter) metadata -> true))
        .isInstanceOf(UnsupportedFeatureException.class);
    assertThatThrownBy(() -> VecraftEmbeddingStore.open(client, "missing"))
        .isInstanceOf(NotFoundException.class);
  }

  private static EmbeddingSearchRequest east(Filter filter) {
    return EmbeddingSearchRequest.builder().queryEmbedding(EAST).filter(filter).build();
  }

  private static List<String> ids(VecraftEmbeddingStore store, EmbeddingSearchRequest request) {
    return store.search(request).matches().stream().map(EmbeddingMatch::embeddingId).toList();
  }

  @Test
  void passagesAreMatchesAndCanBeCopied() {
    String text = "🐈 The committee took no decision.\f".repeat(40) + "🐈 The boiler is serviced.";
    CollectionSpec spec = CollectionSpec.ofTexts().passageTokens(64);
    client.createCollection("original", spec);
    client.upsert("original", List.of(Upsert.ofText("a", text)));
    StoredRecord record = client.get("original", "a");
    var store = VecraftEmbeddingStore.create(client, "copy", spec);
    client.upsert("copy", List.of(Upsert.of(record).passages(record.passages())));

    List<HitPassage> found =
        client.search("copy", Search.text("boiler").passages(2)).hits().get(0).passages();
    assertThat(found).hasSize(2);
    assertThat(found.get(0).passage().marked("<", ">")).endsWith("🐈 The <boiler> is serviced.");
    assertThat(found.get(0).endCodePoint()).isEqualTo(text.codePointCount(0, text.length()));

    float[] last = record.passages().get(record.passages().size() - 1).vector();
    var request = EmbeddingSearchRequest.builder().queryEmbedding(Embedding.from(last)).build();
    assertThat(store.search(request).matches().get(0).embedded().text()).isEqualTo(text);
    TextSegment best = store.passages(1).search(request).matches().get(0).embedded();
    assertThat(best.text()).isEqualTo(found.get(0).text());
    assertThat(found.get(0).page()).as("the page of the word").hasValue(41);
    assertThat(best.metadata().getInteger("_page"))
        .as("without words, of the beginning")
        .isEqualTo(37);
  }
}
