package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A search has the same answer however it is asked, and its errors name the client's fields. */
class OneEngineTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int DIMENSION = 24;
  private static final Random RANDOM = new Random(1);

  @TempDir static Path directory;
  private static Standalone server;

  @BeforeAll
  static void start() throws IOException {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    create("ties", "{'dimension':2,'metric':'l2','shards':3,'text_fields':{'text':{}}}");
    // The ids descend, so that the order of writing is not that of the ids.
    upsert("ties", 40, i -> "{'id':'r%02d','vector':[%d,0]}".formatted(39 - i, i < 38 ? 1 : 0));
    create("named", "{'vectors':{'image':{'dimension':2}}}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'offset':0",
        "'total':false",
        "'highlight':false",
        "'using':''",
        "'mode':'vector'",
        "'exact':false",
        "'match':'any'"
      })
  void anOptionThatAsksForNothingChangesNeitherHitsNorStrategy(String option) throws IOException {
    for (String route : List.of("search", "search/batch")) {
      String search = route.equals("search") ? "'k':5,'vector':[0,0]" : "'k':5,'vectors':[[0,0]]";
      JsonNode plain = post("ties/" + route, "{" + search + "}");
      JsonNode same = post("ties/" + route, "{" + search + "," + option + "}");

      // Released programs that name an option of the page get the scores of the sources.
      String scores = route.equals("search") ? "scores" : "source_scores";
      boolean ofPage = Stream.of("offset", "total", "highlight").anyMatch(option::contains);
      for (JsonNode result : same.get("results")) {
        assertThat(((ObjectNode) result).remove(scores) != null).isEqualTo(ofPage);
      }
      assertThat(same.get("results")).isEqualTo(plain.get("results"));
      for (String field : List.of("/search_info/strategy", "/search_info/visited")) {
        assertThat(same.at(field)).isEqualTo(plain.at(field));
      }
      assertThat(plain.at("/search_info/strategy").asText()).isEqualTo("scan");
    }
  }

  @Test
  void equallyNearRecordsComeByIdInSearchesBatchesPagesAndQueries() throws IOException {
    List<String> first = List.of("r00", "r01", "r02", "r03", "r04");

    assertThat(ids(post("ties/search", "{'vector':[0,0],'k':5}"))).isEqualTo(first);
    assertThat(ids(post("ties/search", "{'vector':[0,0],'k':5,'total':true}"))).isEqualTo(first);
    assertThat(ids(post("ties/search", "{'vector':[0,0],'k':2,'offset':3}")))
        .isEqualTo(first.subList(3, 5));
    assertThat(ids(post("ties/query", "{'query':{'nearest':{'vector':[0,0]}},'k':5}")))
        .isEqualTo(first);
    assertThat(post("ties/search/batch", "{'vectors':[[0,0]],'k':5}").at("/results/0/ids"))
        .extracting(JsonNode::asText)
        .isEqualTo(first);
  }

  /** The smaller shard is scanned for the later pages. */
  @ParameterizedTest
  @ValueSource(ints = {2_000, 3_000})
  void pagesJoinAlthoughTheWalkOfTheFirstMissesRecords(int records) throws IOException {
    send("DELETE", "graph", "");
    create("graph", "{'dimension':%d,'shards':1,'index':{'m':4}}".formatted(DIMENSION));
    upsert("graph", records, i -> "{'id':'r%d','vector':%s}".formatted(i, vector()));
    // Before the replica has applied the write, no vector waits for the graph either.
    assertThat(post("graph/vectors/count", "{'filters':{}}").path("count").asInt())
        .isEqualTo(records);
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            JSON.readTree(send("GET", "graph", "").body()).findValue("not_indexed_vectors").asInt()
                == 0);

    int missed = 0;
    for (int query = 0; query < 20; query++) {
      String nearest = "{'vector':" + vector() + ",'ef':5";
      String search = nearest + ",";
      List<String> first = ids(post("graph/search", search + "'k':5}"));
      var pages = new ArrayList<>(first);
      for (int offset = 5; offset < 20; offset += 5) {
        pages.addAll(ids(post("graph/search", search + "'k':5,'offset':" + offset + "}")));
      }
      List<String> longer = ids(post("graph/search", search + "'k':100}")).subList(0, 15);

      assertThat(pages).hasSize(20).doesNotHaveDuplicates().containsAll(longer);
      assertThat(ids(post("graph/search", search + "'k':5,'total':true}"))).isEqualTo(first);
      assertThat(ids(post("graph/query", "{'query':{'nearest':" + nearest + "}},'k':5}")))
          .as("a query looks for its 100 candidates")
          .isEqualTo(longer.subList(0, 5));
      missed += longer.subList(0, 5).equals(first) ? 0 : 1;
    }
    assertThat(missed).as("first pages that differ from those of a longer walk").isPositive();
  }

  @Test
  void thePageOfAPlainSearchMayExceedTheSizeOfOtherAnswers() throws IOException {
    create("heavy", "{'dimension':1,'metric':'l2','shards':1}");
    String padding = "x".repeat(64_000);
    for (int part = 0; part < 1_100; part += 100) {
      int from = part;
      upsert(
          "heavy",
          100,
          i -> "{'id':'r%d','vector':[%1$d],'metadata':{'a':'%s'}}".formatted(from + i, padding));
    }

    assertThat(post("heavy/search", "{'vector':[0],'k':1100}").get("results")).hasSize(1_100);
    assertThat(send("POST", "heavy/query", "{'k':1100}").text()).contains("more than 64 MiB");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ties/search | {'vector':[1]} | vector | vector has 1 dimensions, collection ties has 2
          ties/search | {'vector':[1],'text':'a'} | vector | 1 dimensions
          ties/search | {'vector':[1,0],'using':'x'} | using | no vector named
          ties/search | {'vector':[1,0],'text':'a','using':'x'} | using | no vector named
          named/search | {'vector':[1,0]} | vector | no default vector
          named/search | {'vector':[1,0],'offset':1} | using | no default vector
          named/search/batch | {'vectors':[[1,0],[0,1]]} | vectors[0] | no default vector
          ties/search/batch | {'vectors':[[1,0],[1]],'offset':1} | vectors[1] | 1 dimensions
          ties/search | {'vector':[1,0],'offset':9999} | offset | offset + k
          ties/query | {'queries':[{'query':{'nearest':{'vector':[1]}}}]} | queries[0].query.nearest.vector | 1 dimensions
          """)
  void anErrorNamesTheFieldOfTheRequest(String path, String body, String field, String message)
      throws IOException {
    JsonNode error = JSON.readTree(send("POST", path, body).body()).path("error");

    assertThat(error.path("field").asText()).as(error.toString()).isEqualTo(field);
    assertThat(error.path("message").asText()).contains(message);
  }

  private static List<Double> vector() {
    return DoubleStream.generate(RANDOM::nextGaussian).limit(DIMENSION).boxed().toList();
  }

  private static List<String> ids(JsonNode answer) {
    return answer.get("results").findValuesAsText("id");
  }

  private static void create(String collection, String definition) throws IOException {
    RawHttp.Response response = send("PUT", collection, definition);
    assertThat(response.status()).as(response.text()).isEqualTo(201);
  }

  private static void upsert(String collection, int count, IntFunction<String> record)
      throws IOException {
    post(
        collection + "/vectors",
        "{'vectors':" + IntStream.range(0, count).mapToObj(record).toList() + "}");
  }

  /** A read sees all earlier writes. */
  private static JsonNode post(String path, String body) throws IOException {
    String strong = path.endsWith("/vectors") ? "{" : "{'consistency_level':'strong',";
    RawHttp.Response response = send("POST", path, strong + body.substring(1));
    assertThat(response.status()).as(response::text).isBetween(200, 201);
    return JSON.readTree(response.body());
  }

  private static RawHttp.Response send(String method, String path, String body) throws IOException {
    return new RawHttp(server.port())
        .send(method, "/v1/collections/" + path, body.replace('\'', '"'));
  }
}
