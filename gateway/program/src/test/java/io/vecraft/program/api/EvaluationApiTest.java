package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Evaluation;
import io.vecraft.client.EvaluationResult;
import io.vecraft.client.Search;
import io.vecraft.client.SearchHit;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.EvaluateRequest;
import io.vecraft.proto.api.EvaluateResponse;
import io.vecraft.proto.api.QueryServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Evaluations through REST, Java and gRPC. */
class EvaluationApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  @TempDir static Path directory;
  private static Standalone server;
  private static VecraftClient client;

  @BeforeAll
  static void start() throws IOException {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    client = VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build();
    send(
        "PUT",
        "both",
        "{'shards': 2, 'embedding': {'provider': 'hashing'}, 'text_fields': {'text': {}}}");
    send("PUT", "words", "{'text_fields': {'text': {}}}");
    send("PUT", "empty", "{'dimension': 2}");
    for (String name : List.of("both", "words")) {
      send(
          "POST",
          name + "/vectors",
          "{'vectors': [{'id': 'a', 'text': 'red shoes'}, {'id': 'b', 'text': 'red coat'}, {'id': 'c', 'text': 'hat'}]}");
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static JsonNode send(String method, String path, String body) throws IOException {
    return JSON.readTree(
        new RawHttp(server.port())
            .send(
                method,
                "/v1/collections/" + path,
                body.replace('\'', '"'),
                "X-Consistency-Level: strong")
            .body());
  }

  @Test
  void ndcgEqualsThatOfRanx() throws IOException {
    JsonNode cases;
    try (InputStream in = getClass().getResourceAsStream("ranx_ndcg.json")) {
      cases = JSON.readTree(in);
    }
    List<String> queries =
        cases.valueStream().map(one -> "{'relevant': " + one.get("relevant") + "}").toList();
    JsonNode variant =
        send(
                "POST",
                "words/evaluate",
                "{'k': 5, 'queries': %s, 'variants': [{'rankings': %s}]}"
                    .formatted(queries, cases.findValues("ranking")))
            .at("/variants/0");
    double[] expected =
        cases.valueStream().mapToDouble(one -> one.get("ndcg").asDouble()).toArray();
    assertThat(numbers(variant.path("values").valueStream()))
        .hasSize(20)
        .containsExactly(expected, within(1e-6));
    assertThat(numbers(variant.findValues("value").stream()))
        .containsExactly(Arrays.stream(expected).sorted().limit(10).toArray(), within(1e-6));
  }

  private static double[] numbers(Stream<JsonNode> nodes) {
    return nodes.mapToDouble(JsonNode::asDouble).toArray();
  }

  @ParameterizedTest
  @CsvSource({"both, text vector hybrid", "words, text"})
  void labelledQueriesAreSearchedInEachMode(String collection, String modes) throws IOException {
    JsonNode answer =
        send(
            "POST",
            collection + "/evaluate",
            "{'queries': [{'text': 'hat', 'relevant': ['c', 'gone']}, {'text': 'coat', 'relevant': {'b': 2, 'x': 0}}]}");
    assertThat(answer.findValuesAsText("name")).as("%s", answer).containsExactly(modes.split(" "));
    assertThat(answer.get("unknown_ids").asInt()).isEqualTo(1);
    for (JsonNode variant : answer.get("variants")) {
      assertThat(numbers(variant.get("values").valueStream()))
          .containsExactly(new double[] {0.6131, 1}, within(1e-4));
      assertThat(variant.at("/worst/0/missed")).hasToString("[\"gone\"]");
    }
  }

  @Test
  @Tag("ci_tier")
  void recallIsWhatSingleSearchesShowAndLeavesOutTheRecordItself() throws IOException {
    send("PUT", "graph", "{'dimension': 24, 'index': {'m': 4, 'ef_construction': 16}}");
    var random = new Random(1);
    var records = new ArrayList<Upsert>();
    for (int i = 0; i < 1_500; i++) {
      float[] vector = new float[24];
      for (int d = 0; d < vector.length; d++) {
        vector[d] = (float) random.nextGaussian();
      }
      records.add(Upsert.of("r" + i, vector));
    }
    client.upsert("graph", records);
    Evaluation asked =
        Evaluation.at(5)
            .variant("hasty", Search.options().ef(1))
            .variant("exact", Search.options().exact());
    // The searches agree once the graph has stopped changing.
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          EvaluationResult result = client.evaluate("graph", asked);
          assertThat(result.sample()).hasSize(100).doesNotHaveDuplicates();
          assertThat(result.variants().getLast().mean()).isEqualTo(1);
          assertThat(result.variants().getLast().gain())
              .isGreaterThan(result.variants().getLast().margin());
          for (EvaluationResult.Ranked worst : result.variants().getFirst().worst()) {
            String id = result.sample().get(worst.query());
            List<String> found = others(id, Search.like(id).ef(1));
            List<String> missed =
                others(id, Search.like(id).exact()).stream()
                    .filter(one -> !found.contains(one))
                    .toList();
            assertThat(worst)
                .isEqualTo(
                    new EvaluationResult.Ranked(
                        worst.query(), (5 - missed.size()) / 5.0, found, missed));
          }
        });
  }

  private static List<String> others(String id, Search search) {
    return client.search("graph", search.k(6)).hits().stream()
        .map(SearchHit::id)
        .filter(one -> !one.equals(id))
        .limit(5)
        .toList();
  }

  @Test
  void allSearchesSeeOneTimestampWhileRecordsChange() {
    client.createCollection("moving", CollectionSpec.ofDimension(2));
    client.upsert("moving", Upsert.of("still", 1f, 1f));
    Evaluation asked = Evaluation.at(1);
    for (int i = 0; i < 1_000; i++) {
      asked = asked.query(Search.nearest(1f, 0f), Map.of("still", 1));
    }
    CompletableFuture<EvaluationResult> result = client.async().evaluate("moving", asked);
    for (float side = 1; !result.isDone(); side = -side) {
      client.upsert("moving", Upsert.of("mover", side, 0f));
    }
    assertThat(Set.copyOf(result.join().variants().getFirst().values())).hasSize(1);
  }

  @Test
  void typosPrefixesSynonymsAndPassagesAreVariants() throws IOException {
    send(
        "PUT", "long", "{'text_fields': {'text': {}}, 'embedding': " + PassageServer.HASHING + "}");
    send(
        "POST",
        "long/vectors",
        "{'vectors': [{'id': 'a', 'text': '%s'}, {'id': 'b', 'text': '%s'}]}"
            .formatted(
                PassageServer.text("apple", "leather"), PassageServer.text("river", "stone")));
    List<String> queries =
        Stream.of("lether", "lea", "hide")
            .map("{'text': '%s', 'mode': 'text', 'typos': false, 'relevant': ['a']}"::formatted)
            .toList();
    String variants =
        "[{'passages': 2}, {'typos': true, 'boost': [{'filters': {'$ids': ['a']}}]}, {'prefix': true}, {'synonyms': [['hide', 'leather']]}]";
    JsonNode answer =
        send(
            "POST",
            "long/evaluate",
            "{'queries': %s, 'variants': %s}".formatted(queries, variants));
    assertThat(answer.findValues("values"))
        .as("%s", answer)
        .map(values -> values.valueStream().map(JsonNode::asInt).toList())
        .containsExactly(List.of(0, 0, 0), List.of(1, 0, 0), List.of(0, 1, 0), List.of(0, 0, 1));

    JsonNode recall =
        send("POST", "long/evaluate", "{'variants': [{'boost': [{'filters': {'$ids': ['a']}}]}]}");
    assertThat(recall.findValues("ids"))
        .as("%s", recall)
        .map(JsonNode::toString)
        .containsExactlyInAnyOrder("[\"a\"]", "[\"b\"]");
  }

  @Test
  void theOptionsOfAVariantWinInRestAndGrpc() throws IOException {
    JsonNode rest =
        send(
            "POST",
            "words/evaluate",
            "{'queries': [{'text': 'red', 'filters': {'text': 'hat'}, 'relevant': ['b']}], 'variants': [{}, {'filters': {'text': 'red coat'}}]}");
    assertThat(numbers(rest.findValues("mean").stream())).containsExactly(0, 1);

    EvaluateRequest request =
        TextFormat.parse(
            """
            collection: 'words' read {consistency_level: STRONG}
            queries {search {text: 'red' filters {key: 'text' value: 'hat'}} relevant {key: 'b' value: 1}}
            variants {}
            variants {search {filters {key: 'text' value: 'red coat'}}}
            variants {rankings {ids: ['x', 'y', 'b']}}
            """,
            EvaluateRequest.class);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var stub = QueryServiceGrpc.newBlockingStub(channel);
      assertThat(stub.evaluate(request).getVariantsList())
          .map(EvaluateResponse.Variant::getMean)
          .containsExactly(0.0, 1.0, 0.5);
      var many =
          request.toBuilder().addAllQueries(Collections.nCopies(1_000, request.getQueries(0)));
      assertThatThrownBy(() -> stub.evaluate(many.build()))
          .hasMessageContaining("more than 1000 queries");
    } finally {
      channel.shutdownNow();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          both  | 'queries': [{'text': 'a', 'relevant': ['a']}, {'text': 'b'}] | queries[1].relevant
          both  | 'queries': [{'text': 'a', 'relevant': {'a': 0}}]             | queries[0].relevant
          both  | 'queries': [{'text': 'a'}, {'txt': 'a'}]                     | queries[1].txt
          both  | 'queries': [{'vector': [1]}]                                 | queries[0].vector
          both  | 'queries': [{'relevant': ['a']}]                             | queries[0].text
          both  | 'queries': [{'text': 'a', 'as_of': '1'}]                     | queries[0].as_of
          both  | 'queries': []                                                | queries
          both  | 'variants': [{}, {'ef': 0}]                                  | variants[1].ef
          both  | 'variants': [{'using': 'none'}]                              | variants[0].using
          both  | 'variants': [{'collection': 'words'}]                        | variants[0].collection
          both  | 'variants': [{'name': 'x'}, {'name': 'x'}]                   | variants[1].name
          both  | 'variants': [{'rankings': [['a']]}]                          | variants[0].rankings
          both  | 'variants': [{}, {}, {}, {}, {}, {}, {}, {}, {}]             | variants
          words | 'queries': [{'text': 'a'}]                                   | queries[0].relevant
          words | 'k': 1                                                       | queries
          empty | 'k': 1                                                       | queries
          """)
  void aMistakeIsNamed(String collection, String members, String field) throws IOException {
    JsonNode answer = send("POST", collection + "/evaluate", "{" + members + "}");
    assertThat(answer.at("/error/field").asText()).as("%s", answer).isEqualTo(field);
  }
}
