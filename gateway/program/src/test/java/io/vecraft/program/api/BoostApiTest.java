package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.Boost;
import io.vecraft.client.Filter;
import io.vecraft.client.Search;
import io.vecraft.client.VecraftClient;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.QueryRequest;
import io.vecraft.proto.api.QueryServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Boosts through REST, Java, gRPC and MCP. The factors are worked out from the table of the manual.
 */
class BoostApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LIKES = "'boost': [{'field': 'n', 'half': 100}]";
  private static final int MANY = 1_100;
  @TempDir static Path directory;
  private static Standalone server;

  @BeforeAll
  static void start() throws IOException {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    create(
        "shop",
        2,
        """
        {'id': 'a', 'vector': [-1], 'metadata': {'text': 'boots', 'n': -20, 'day': '2020-01-01', 'at': {'lat': 1, 'lon': 0}}},
        {'id': 'b', 'vector': [-1], 'metadata': {'text': 'boots', 'n': [100, 'x', 300], 'day': '2020-01-03T02:00+02:00',
         'at': [{'lat': 50, 'lon': 0}, {'lat': 0, 'lon': 0}], 'offers': [{'n': 1}, {'n': 3}]}},
        {'id': 'c', 'vector': [-1], 'metadata': {'text': 'boots', 'n': '100', 'day': 7, 'at': null}}
        """);
    String many =
        IntStream.range(0, MANY)
            .mapToObj(i ->
                "{'id': 'r%04d', 'vector': [%1$d], 'metadata': {'text': 'boots', 'n': %d}}"
                    .formatted(i, i / 4))
            .collect(Collectors.joining(","));
    create("one", 1, many);
    create("five", 5, many);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void create(String name, int shards, String records) throws IOException {
    send(
        "PUT",
        name,
        "'dimension': 1, 'metric': 'dot', 'text_fields': {'text': {}}, 'shards': " + shards);
    post(name + "/vectors", "'ack': 'applied', 'vectors': [" + records + "]");
  }

  private static JsonNode send(String method, String path, String members) throws IOException {
    return JSON.readTree(
        new RawHttp(server.port())
            .send(method, "/v1/collections/" + path, "{" + members.replace('\'', '"') + "}")
            .body());
  }

  private static JsonNode post(String path, String members) throws IOException {
    JsonNode answer = send("POST", path, members);
    assertThat(answer.get("error")).isNull();
    return answer;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'field': 'n', 'half': 100}                                        | b a c | 1     | 1.75
          {'field': 'n', 'near': 60, 'half': 40}                             | b a c | 1.25  | 1.5
          {'field': 'offers\\\\[].n', 'half': 1, 'weight': 4}                | b a c | 1     | 4
          {'field': 'day', 'near': '2020-01-02T12:00:00Z', 'half': '720m'}   | b a c | 1.125 | 1.5
          {'field': 'at', 'near': {'lat': 0, 'lon': 0}, 'half': '111.195km'} | b a c | 1.5   | 2
          {'filters': 'n < 0', 'weight': -0.5}                               | b c a | 0.5   | 1
          {'filters': 'n > 0'}, {'field': 'n', 'half': 300}                  | b a c | 1     | 3
          """)
  void aFactorMultipliesAScoreAndDividesANegativeOne(
      String boosts, String order, double a, double b) throws IOException {
    for (String query :
        List.of("'text': 'boots'", "'vector': [1]", "'text': 'boots', 'vector': [1]")) {
      JsonNode plain = post("shop/search", query).at("/results/0");
      JsonNode hits = post("shop/search", query + ", 'boost': [" + boosts + "]").get("results");
      assertThat(hits.findValuesAsText("id")).containsExactly(order.split(" "));
      for (JsonNode hit : hits) {
        double factor = Map.of("a", a, "b", b).getOrDefault(hit.get("id").asText(), 1.0);
        double score = plain.get("score").asDouble();
        assertThat(hit.at("/scores/boost").asDouble()).isCloseTo(factor, within(1e-5));
        assertThat(hit.get("score").asDouble())
            .isCloseTo(score < 0 ? score / factor : score * factor, within(1e-5));
        assertThat(hit.get("distance")).isEqualTo(plain.get("distance"));
      }
    }
  }

  @Test
  void nowIsTheTimestampOfTheReadAndBypassesTheCache() throws IOException {
    Instant written = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    create("news", 1, "{'id': 'a', 'metadata': {'text': 'news', 'at': '" + written + "'}}");
    String recent =
        "'text': 'news', 'boost': [{'field': 'at', 'half': '1m'%s}], 'consistency_level': 'strong'";
    JsonNode first = post("news/search", recent.formatted(""));
    JsonNode asOf = first.at("/consistency_info/as_of");
    double minutes = Math.abs(Stamp.millis(asOf.asLong()) - written.toEpochMilli()) / 60e3;
    assertThat(first.at("/results/0/scores/boost").asDouble())
        .isCloseTo(1 + Math.pow(0.5, minutes), within(1e-6));
    assertThat(
            post("news/search", recent.formatted("")).at("/consistency_info/cache_hit").asBoolean())
        .isFalse();
    assertThat(post("news/search", recent.formatted("") + ", 'as_of': " + asOf).get("results"))
        .isEqualTo(first.get("results"));

    String fixed = recent.formatted(", 'near': '2020-01-01'");
    post("news/search", fixed);
    assertThat(post("news/search", fixed).at("/consistency_info/cache_hit").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "five"})
  void pagesJoinWithinAThousandCandidatesAndFacetsCountAllMatches(String name) throws IOException {
    String search = "'text': 'boots', 'total': true, 'facets': ['text'], 'k': 350, " + LIKES;
    var ids = new ArrayList<String>();
    for (int offset = 0; offset < 1_000; offset += 350) {
      JsonNode page = post(name + "/search", search + ", 'offset': " + offset);
      ids.addAll(page.get("results").findValuesAsText("id"));
      assertThat(page.findValuesAsText("scope")).containsExactly("matches", "matches");
      assertThat(page.findValuesAsText("count")).containsExactly("" + MANY, "" + MANY);
      assertThat(page.has("warnings")).isEqualTo(offset == 700);
    }
    assertThat(ids)
        .isEqualTo(
            IntStream.range(0, 1_000)
                .boxed()
                .sorted(Comparator.comparing(i -> -(i / 4)))
                .map("r%04d"::formatted)
                .toList());
    assertThat(post(name + "/search", search + ", 'candidates': 2000").at("/results/0/id").asText())
        .isEqualTo("r1096");
    assertThat(
            post(name + "/search", search + ", 'order_by': 'n'").at("/warnings/0/field").asText())
        .isEqualTo("order_by");
    assertThat(
            post(name + "/search", "'text': 'boots', 'vector': [1], 'total': true, " + LIKES)
                .at("/total/count")
                .asInt())
        .isEqualTo(200);
  }

  @Test
  void batchesVariantsAndAgentsHaveBoosts() throws IOException {
    assertThat(
            post(
                    "shop/search/batch",
                    "'k': 1, 'texts': " + Collections.nCopies(200, "'boots'") + ", " + LIKES)
                .findValues("ids"))
        .hasSize(200)
        .allMatch(ids -> ids.get(0).asText().equals("b"));
    var agent = new McpCalls(new RawHttp(server.port()), "/mcp", List.of());
    assertThat(
            agent
                .ok("search", "{'collection': 'shop', 'text': 'boots', " + LIKES + "}")
                .findValuesAsText("id"))
        .startsWith("b");
    assertThat(
            agent
                .ok(
                    "evaluate",
                    "{'collection': 'shop', 'k': 1, 'queries': [{'text': 'boots', 'relevant': ['b']}], 'variants': [{}, {"
                        + LIKES
                        + "}]}")
                .findValues("mean"))
        .map(JsonNode::asDouble)
        .containsExactly(0.0, 1.0);
  }

  @Test
  void javaAndGrpcHaveBoosts() throws IOException {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try (var client =
        VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build()) {
      Search search =
          Search.text("boots")
              .boost(
                  Boost.near("day", Instant.parse("2020-01-02T00:00:00Z"), Duration.ofDays(1)),
                  Boost.near("n", 60, 40),
                  Boost.nearPlace("at", 0, 0, 5),
                  Boost.matching(Filter.eq("n", 100)).weight(3));
      assertThat(client.search("shop", search).hits().getFirst().scores().get("boost"))
          .hasToString("18.0");
      QueryRequest request =
          TextFormat.parse(
              "collection: 'shop' queries {query {boost {from {text: 'boots'} by {field: 'n' near {number: 0} half {number: 20}}}}}",
              QueryRequest.class);
      assertThat(
              QueryServiceGrpc.newBlockingStub(channel)
                  .query(request)
                  .getQueries(0)
                  .getResults(0)
                  .getScoresMap())
          .containsEntry("boost", 1.5f);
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
          'field': 'n'                                               | /error      | boost[1]
          'field': 'n', 'half': 1, 'filters': 'n > 0'                | /error      | boost[1]
          'field': 'n', 'half': 0                                    | /error      | boost[1].half
          'field': 'at', 'half': '5km'                               | /error      | boost[1].half
          'field': 'n', 'near': 1, 'half': '1d'                      | /error      | boost[1].half
          'field': 'day', 'near': 'soon', 'half': '1d'               | /error      | boost[1].near
          'field': 'at', 'near': {'lat': 91, 'lon': 0}, 'half': '1m' | /error      | boost[1].near
          'filters': 'n > 0', 'weight': -1                           | /error      | boost[1].weight
          'field': 'lieks', 'half': 1                                | /warnings/0 | boost[1].field
          'filters': 'lieks > 0'                                     | /warnings/0 | boost[1].filters
          'field': 'n', 'half': '1d'                                 | /warnings/0 | boost[1]
          """)
  void aMistakeIsNamed(String boost, String where, String field) throws IOException {
    JsonNode answer =
        send(
            "POST",
            "shop/search",
            "'text': 'boots', 'boost': [{'filters': 'n > 0'}, {" + boost + "}]");
    assertThat(answer.at(where + "/field").asText()).as("%s", answer).isEqualTo(field);
  }
}
