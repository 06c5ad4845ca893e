package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Search;
import io.vecraft.client.SearchHit;
import io.vecraft.client.SearchManyResponse;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.ConsistencyLevel;
import io.vecraft.proto.api.SearchManyRequest;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import io.vecraft.storage.rpc.WireBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several searches in one request, through REST, the Java client and gRPC. */
class BatchSearchTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BATCH = "/v1/collections/docs/search/batch";
  private static final float[][] QUERIES = {{1, 0}, {0, 1}, {-3, 4}};

  @TempDir static Path directory;
  private static Standalone server;
  private static ManagedChannel channel;
  private static VecraftClient client;

  @BeforeAll
  static void start() {
    server = start("plain", Map.of(Limit.BATCH_ITEMS, 40L, Limit.BATCH_HITS, 100L));
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    client = VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build();
    client.createCollection("docs", CollectionSpec.ofDimension(2).shards(2));
    client.upsert(
        "docs",
        IntStream.range(0, 30)
            .mapToObj(i -> Upsert.of("r" + i, Math.cos(i), Math.sin(i)).with("i", i))
            .toList());
  }

  private static Standalone start(String name, Map<Limit, Long> limits) {
    return Standalone.start(
        StandaloneConfig.builder(directory.resolve(name))
            .port(0)
            .limits(Limits.defaults().with(limits))
            .build());
  }

  @AfterAll
  static void stop() {
    client.close();
    channel.shutdownNow();
    server.close();
  }

  @Test
  void eachRowHasTheHitsOfASingleSearchWithTheSameOptions() {
    List<UnaryOperator<Search>> options =
        List.of(
            search -> search,
            search -> search.k(3).withVectors(),
            search -> search.idsOnly().exact(),
            search -> search.filter("i < 9").scoreThreshold(0.7),
            search -> search.scoreThreshold(2));
    for (UnaryOperator<Search> option : options) {
      SearchManyResponse many =
          client.searchMany("docs", option.apply(Search.nearestToEach(QUERIES)));
      assertThat(many.hits()).hasSameSizeAs(QUERIES);
      for (int row = 0; row < QUERIES.length; row++) {
        assertThat(many.hits().get(row))
            .isEqualTo(client.search("docs", option.apply(Search.nearest(QUERIES[row]))).hits());
      }
    }
  }

  @Test
  void textsAreEmbedded() {
    client.createCollection("notes", CollectionSpec.ofTexts());
    client.upsert(
        "notes", Upsert.ofText("cats", "Cats sleep a lot"), Upsert.ofText("log", "An ordered log"));
    assertThat(client.searchMany("notes", Search.texts(List.of("ordered log", "cats sleep")).k(1)))
        .extracting(hits -> hits.stream().map(SearchHit::id).toList())
        .containsExactly(List.of("log"), List.of("cats"));
  }

  @Test
  void grpcHasTheHitsOfSingleSearchesAndNamesABadRow() {
    var stub = VectorSearchServiceGrpc.newBlockingStub(channel);
    SearchRequest options =
        SearchRequest.newBuilder()
            .setCollection("docs")
            .setK(3)
            .setFilter("i > 4")
            .setIncludeVector(true)
            .setConsistencyLevel(ConsistencyLevel.STRONG)
            .build();
    var request = SearchManyRequest.newBuilder().setSearch(options);
    for (float[] query : QUERIES) {
      request.addVectors(WireBytes.of(query));
    }
    var many = stub.searchMany(request.build());
    assertThat(many.getSessionToken()).isNotEmpty();
    for (int row = 0; row < QUERIES.length; row++) {
      var single = options.toBuilder().addVector(QUERIES[row][0]).addVector(QUERIES[row][1]);
      assertThat(many.getRows(row).getResultsList())
          .hasSize(3)
          .isEqualTo(stub.search(single.build()).getResultsList());
    }

    SearchManyRequest cut = request.clone().addVectors(ByteString.copyFromUtf8("12345")).build();
    assertThatThrownBy(() -> stub.searchMany(cut))
        .hasMessageContainingAll("INVALID_ARGUMENT", "5 bytes");
    request.getSearchBuilder().setText("a query");
    assertThatThrownBy(() -> stub.searchMany(request.build()))
        .hasMessageContaining("the queries belong in vectors or texts");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"vectors": [[1, 0], [1, 2, 3]]} | dimension_mismatch | vectors[1] | 3 dimensions
          {"vectors": [[1, 0], [0, 0]]} | invalid_vector | vectors[1] | zero vector
          {"vectors": [[1, 0], "AACAPwAAwH8="]} | invalid_vector | vectors[1][1] | not finite
          {"vectors": [1, 0]} | invalid_argument | vectors[0] | an array of numbers
          {"vectors": []} | invalid_argument | vectors | at least one
          {"k": 3} | invalid_argument | vectors | vectors or texts
          {"vectors": [[1, 0]], "texts": ["a"]} | invalid_argument | texts | exclude each other
          {"texts": ["a", " "]} | invalid_argument | texts[1] | empty
          {"texts": ["a"]} | invalid_argument | texts | no embedding
          {"vector": [1, 0]} | unknown_field | vector | vectors
          {"vectors": [[1, 0], [0, 1]], "k": 51} | limit_exceeded | vectors | max-batch-hits
          """)
  void aBadRequestNamesItsRowOrItsLimit(String body, String code, String field, String message)
      throws IOException {
    assertRefused(new RawHttp(server.port()).send("POST", BATCH, body), code, field, message);
  }

  @Test
  void theNumberOfQueriesIsLimited() throws IOException {
    var http = new RawHttp(server.port());
    assertThat(http.send("POST", BATCH, queries(40)).status()).isEqualTo(200);
    assertRefused(http.send("POST", BATCH, queries(45)), "limit_exceeded", "vectors", "45 is over");
  }

  @Test
  void eachQueryCountsAgainstTheRateAndInTheMetrics() throws IOException {
    try (Standalone limited = start("limited", Map.of(Limit.REQUESTS_PER_SECOND, 1_000L))) {
      var http = new RawHttp(limited.port());
      assertThat(http.send("PUT", "/v1/collections/docs", "{\"dimension\":2}").status())
          .isEqualTo(201);
      assertRefused(
          http.send("POST", BATCH, queries(1_001)),
          "limit_exceeded",
          "vectors",
          "max-requests-per-second");

      // Counted as one request each, a hundred batches would stay far below the rate.
      int answered = 0;
      RawHttp.Response last = http.send("POST", BATCH, queries(900));
      while (last.status() == 200 && ++answered < 100) {
        last = http.send("POST", BATCH, queries(900));
      }
      assertRefused(last, "rate_limited", "", "max-requests-per-second");
      assertThat(answered).isPositive();
      assertThat(http.send("GET", "/metrics", "").text())
          .contains("vecraft_gateway_batch_queries_total " + 900.0 * answered);
    }
  }

  private static String queries(int count) {
    return "{\"k\":1,\"vectors\":[" + String.join(",", Collections.nCopies(count, "[1,0]")) + "]}";
  }

  private static void assertRefused(
      RawHttp.Response response, String code, String field, String message) throws IOException {
    JsonNode error = JSON.readTree(response.body()).path("error");
    assertThat(error.path("code").asText()).as(response.text()).isEqualTo(code);
    assertThat(error.path("field").asText()).isEqualTo(field);
    assertThat(error.path("message").asText()).contains(message);
  }
}
