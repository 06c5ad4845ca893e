package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.client.Search;
import io.vecraft.client.SearchHit;
import io.vecraft.client.VecraftClient;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.model.TinyModel;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reranking by a tiny cross-encoder, and by a service to which a longer document is better. */
class RerankApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<JsonNode> RECEIVED = new CopyOnWriteArrayList<>();
  private static final String LOCAL = "{'provider':'onnx','model':'tiny/cross'}";

  @TempDir private static Path directory;
  private static HttpServer service;
  private static Standalone server;
  private static RawHttp http;

  /** A status and a body in place of the service's answer. */
  private static volatile String fault = "";

  private static volatile int documentsMax;

  private final String name = UUID.randomUUID().toString();

  @BeforeAll
  static void start() throws IOException {
    service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext("/", RerankApiTest::answer);
    service.start();
    List<ModelSource> models =
        List.of(
            ModelSource.parse(
                "tiny/cross="
                    + new TinyModel(1).crossEncoder().writeTo(directory.resolve("cross"))),
            ModelSource.parse(
                "tiny/plain=" + new TinyModel(1).writeTo(directory.resolve("plain"))));
    server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve("data"))
                .port(0)
                .embeddingUrls(List.of(URI.create(url())))
                .models(new LocalModels(models, Optional.empty(), 1, Map.of()))
                .build());
    http = new RawHttp(server.port());
  }

  @AfterAll
  static void stop() {
    server.close();
    service.stop(0);
  }

  @BeforeEach
  void reset() {
    fault = "";
    documentsMax = Integer.MAX_VALUE;
    RECEIVED.clear();
  }

  private static String url() {
    return "http://127.0.0.1:" + service.getAddress().getPort() + "/rerank";
  }

  private static void answer(HttpExchange exchange) throws IOException {
    var request = (ObjectNode) JSON.readTree(exchange.getRequestBody());
    Optional.ofNullable(exchange.getRequestHeaders().getFirst("Authorization"))
        .ifPresent(key -> request.put("header", key));
    RECEIVED.add(request);
    boolean tei = request.has("texts");
    JsonNode documents = request.path(tei ? "texts" : "documents");
    ArrayNode results = JSON.createArrayNode();
    for (int i = documents.size() - 1; i >= 0; i--) {
      results
          .addObject()
          .put("index", i)
          .put(tei ? "score" : "relevance_score", documents.get(i).asText().length());
    }
    String[] reply =
        (fault.isEmpty() ? "200 " + (tei ? results : "{'results':" + results + "}") : fault)
            .split(" ", 2);
    if (documents.size() > documentsMax) {
      reply = new String[] {"500", "{'error':'input is too large to process'}"};
    } else if (reply[0].equals("429")) {
      exchange.getResponseHeaders().set("Retry-After", "60");
    }
    try (exchange) {
      exchange.sendResponseHeaders(Integer.parseInt(reply[0]), 0);
      exchange.getResponseBody().write(reply[1].replace('\'', '"').getBytes(UTF_8));
    }
  }

  private static String remote(String provider) {
    return "{'provider':'%s','url':'%s','model':'m'}".formatted(provider, url());
  }

  private RawHttp.Response send(String call, String body) {
    String[] parts = call.replace("~", "/v1/collections/" + name).split(" ");
    return http.send(parts[0], parts[1], body.replace('\'', '"'), "X-Consistency-Level: strong");
  }

  private JsonNode ok(String call, String body) {
    RawHttp.Response response = send(call, body);
    assertThat(response.status()).as(response.text()).isLessThan(300);
    return json(response);
  }

  /** Each text is a record with its position as its id. */
  private void create(String reranker, String more, String... texts) {
    ok(
        "PUT ~",
        "{'shards':2,'text_fields':{'text':{},'title':{}},'reranker':" + reranker + more + "}");
    ok(
        "POST ~/vectors",
        IntStream.range(0, texts.length)
            .mapToObj(i -> "{'id':'%d','text':'%s','metadata':{'n':%d}}".formatted(i, texts[i], i))
            .collect(Collectors.joining(",", "{'vectors':[", "]}")));
  }

  /** By words the first is the best, and for the service the last. */
  private static String[] growing(int count) {
    return IntStream.range(0, count).mapToObj(i -> "cat" + " x".repeat(i)).toArray(String[]::new);
  }

  private JsonNode search(String options) {
    return ok("POST ~/search", "{'text':'cat'," + options + "}");
  }

  private static List<String> ids(JsonNode answer) {
    return answer.findValuesAsText("id");
  }

  @Test
  void aServiceMayAnswerAsVoyageDoesRefuseManyDocumentsAndAskForAPause() {
    create(remote("service"), "", growing(5));
    fault = "200 {'data':[{'index':0,'relevance_score':0.9}]}";
    assertThat(ids(search("'k':1,'rerank':1"))).containsExactly("0");
    fault = "429 {}";
    assertThat(send("POST ~/search", "{'text':'cat','rerank':true}").header("retry-after"))
        .contains("60");
    fault = "";
    documentsMax = 2;
    assertThat(ids(search("'rerank':true"))).containsExactly("4", "3", "2", "1", "0");
  }

  @Test
  void aCrossEncoderReadsTheWholeQueryAndTheBeginningOfEachDocument() {
    create(LOCAL, "", "cat dog dog", "cat", "cat ".repeat(4) + "dog ".repeat(50));
    // Of 16 tokens, 3 are special and 8 the query's.
    JsonNode found = ok("POST ~/search", "{'text':'%s','rerank':true}".formatted("cat ".repeat(8)));
    assertThat(ids(found)).containsExactly("2", "1", "0");
    int[] logits = {3, 1, -1};
    for (int i = 0; i < logits.length; i++) {
      JsonNode hit = found.path("results").get(i);
      assertThat(hit.path("score").asDouble())
          .isCloseTo(1 / (1 + Math.exp(-logits[i])), within(1e-6))
          .isEqualTo(hit.at("/scores/rerank").asDouble());
    }
    check(
        send("POST ~/search", "{'text':'%s','rerank':true}".formatted("cat ".repeat(11))),
        400,
        "limit_exceeded",
        "rerank");
  }

  @Test
  void pagesLieWithinTheRerankedHitsAndNothingIsRerankedUnasked() {
    create(remote("service"), "", growing(35));
    assertThat(ids(search("'k':2")))
        .containsExactly("0", "1")
        .isEqualTo(ids(search("'k':2,'rerank':false")));
    assertThat(RECEIVED).isEmpty();
    assertThat(ids(search("'k':2,'rerank':true"))).containsExactly("29", "28");
    assertThat(ids(search("'k':2,'offset':2,'rerank':true"))).containsExactly("27", "26");
    JsonNode last = search("'k':2,'offset':4,'rerank':5,'total':true");
    assertThat(ids(last)).containsExactly("0");
    assertThat(last.at("/total/count").asInt()).isEqualTo(35);
    assertThat(last.at("/warnings/0/code").asText()).isEqualTo("beyond_candidates");
    ok("PATCH ~", "{'reranker':" + remote("tei") + "}");
    RECEIVED.clear();
    assertThat(ids(search("'k':35,'rerank':true"))).isEqualTo(ids(search("'k':35")).reversed());
    assertThat(RECEIVED).map(call -> call.path("texts").size()).containsExactly(32, 3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          service | 'documents':['Pets\\na cat sleeps'],'model':'m'
          vllm    | 'documents':['Pets\\na cat sleeps'],'model':'m','truncate_prompt_tokens':-1
          tei     | 'texts':['Pets\\na cat sleeps'],'truncate':true
          """)
  void eachServiceGetsTheRequestOfItsApi(String provider, String fields) throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "secret\n");
    create(remote(provider).replace("}", ",'api_key_ref':'file:" + key + "'}"), "", "a cat sleeps");
    ok("POST ~/vectors/patch", "{'id':'0','metadata':{'title':'Pets'}}");
    search("'rerank':true");
    assertThat(RECEIVED)
        .containsExactly(
            JSON.readTree(
                ("{'header':'Bearer secret','query':'cat'," + fields + "}").replace('\'', '"')));
  }

  @Test
  void aFailureIsNeverAnotherOrder() {
    create(remote("service"), "", growing(2));
    String first = "200 {'results':[{'index':0,'relevance_score':1}";
    for (String wrong :
        List.of(
            "500 {}",
            "400 {'message':'no such model'}",
            "200 <html>",
            first + "]}",
            first + ",{'index':0,'relevance_score':2}]}",
            first + ",{'index':2,'relevance_score':2}]}",
            first + ",{'index':1}]}",
            first + ",{'index':1,'relevance_score':1e99}]}")) {
      fault = wrong;
      check(
          send("POST ~/search", "{'text':'cat','rerank':true}"),
          503,
          "rerank_unavailable",
          "rerank");
    }
  }

  @Test
  void whatOnlyTheRerankerReadsIsInNoHitAndNoAuditEvent() {
    create(remote("service"), ",'audit':'results'", growing(3));
    JsonNode narrow = search("'k':1,'rerank':true,'fields':['n']");
    assertThat(narrow.at("/results/0/metadata")).hasToString("{\"n\":2}");
    assertThat(narrow.path("warnings")).isEmpty();
    assertThat(search("'k':1,'rerank':true,'include':[]").path("results").toString())
        .doesNotContain("cat");
    assertThat(ok("GET /v1/audit?kind=read&collection=" + name, "").findValues("results"))
        .map(RerankApiTest::ids)
        .containsExactly(List.of("2"), List.of("2"));
  }

  @Test
  void everyFormOfSearchReranks() {
    create(remote("service"), ",'embedding':{'provider':'hashing'}", growing(3));
    JsonNode byVector = search("'k':1,'mode':'vector','rerank':true");
    assertThat(ids(byVector)).containsExactly("2");
    assertThat(byVector.at("/results/0/distance").asDouble()).isPositive();
    assertThat(
            ids(
                ok(
                    "POST ~/query",
                    "{'queries':[{'query':{'nearest':{'text':'cat'}},'k':1},{'query':{'nearest':{'text':'a cat'}},'k':1,'rerank':3}]}")))
        .containsExactly("0", "2");
    ok("POST ~/search/batch", "{'texts':['one cat','two cats'],'rerank':true}");
    assertThat(RECEIVED)
        .map(call -> call.path("query").asText())
        .containsExactly("cat", "a cat", "one cat", "two cats");
    assertThat(
            ids(
                new McpCalls(http, "/mcp", List.of())
                    .ok(
                        "search",
                        "{'collection':'%s','text':'cat','rerank':true}".formatted(name))))
        .containsExactly("2", "1", "0");
    try (var client = VecraftClient.connect("127.0.0.1:" + server.port())) {
      assertThat(client.search(name, Search.text("cat").rerank()).hits())
          .map(SearchHit::id)
          .containsExactly("2", "1", "0");
    }
    JsonNode evaluated =
        ok(
            "POST ~/evaluate",
            "{'k':1,'queries':[{'text':'cat','relevant':{'2':1}}],'variants':[{'name':'plain'},{'name':'hybrid','rerank':true},{'name':'vector','mode':'vector','rerank':true}]}");
    assertThat(evaluated.findValues("mean")).map(JsonNode::asDouble).containsExactly(0.0, 1.0, 1.0);
  }

  @Test
  void aHitWithoutATextComesLast() {
    ok("PUT ~", "{'dimension':1,'text_fields':{'text':{}},'reranker':" + remote("service") + "}");
    ok(
        "POST ~/vectors",
        "{'vectors':[{'id':'bare','vector':[1]},{'id':'dog','vector':[-1],'metadata':{'text':'dog'}}]}");
    JsonNode found = search("'vector':[1],'rerank':true");
    assertThat(ids(found)).containsExactly("dog", "bare");
    assertThat(found.path("warnings").toString()).contains("1 of 2 hits have no text");
    assertThat(RECEIVED.getFirst().path("documents")).hasSize(1);
  }

  @Test
  void ofALongTextTheBestPassagesAreRead() {
    String filler = "Nothing of interest stands here. ".repeat(400);
    create(
        remote("service"),
        ",'embedding':{'provider':'hashing','passages':{'tokens':64}}",
        filler + filler + "The cat sleeps. " + filler);
    assertThat(search("'rerank':true").at("/results/0/passages")).hasSize(1);
    assertThat(search("'rerank':true,'passages':0").at("/results/0/passages")).isEmpty();
    assertThat(RECEIVED)
        .hasSize(2)
        .allSatisfy(call ->
            assertThat(call.at("/documents/0").asText())
                .contains("The cat sleeps.")
                .hasSizeLessThan(600));
  }

  @Test
  void aStandbyIsRerankedAsItWillBeOnceItServes() {
    String filler = "Nothing of interest stands here. ".repeat(40);
    create(remote("service"), ",'embedding':{'provider':'hashing'}", filler + "The cat sleeps.");
    ok("PATCH ~", "{'standby_embedding':{'provider':'hashing','passages':{'tokens':64}}}");
    JsonNode ready =
        Awaitility.await()
            .atMost(Duration.ofMinutes(2))
            .pollInSameThread()
            .until(() -> ok("GET ~", ""), is -> is.at("/standby/ready").asBoolean());
    search("'rerank':true,'standby':true");
    ok("PATCH ~", "{'embedding':" + ready.get("standby_embedding") + "}");
    search("'rerank':true");
    assertThat(RECEIVED.get(0)).isEqualTo(RECEIVED.get(1));
    assertThat(search("'rerank':true,'standby':true").path("warnings")).isEmpty();
  }

  @Test
  void mistakesAreNamed() {
    create(LOCAL, "", "cat");
    for (String options :
        List.of(
            "'rerank':true,'order_by':'n'",
            "'rerank':true,'group_by':'n'",
            "'rerank':5",
            "'rerank':201")) {
      check(
          send("POST ~/search", "{'text':'cat'," + options + "}"),
          400,
          "invalid_argument",
          "rerank");
    }
    check(send("POST ~/query", "{'rerank':true}"), 400, "invalid_argument", "rerank");
    Map.of(
            LOCAL.replace("cross", "plain"),
            "model",
            LOCAL.replace("cross", "other"),
            "model",
            remote("service").replace("/rerank", "/other"),
            "url",
            "{}",
            "provider")
        .forEach((settings, field) ->
            check(
                send("PATCH ~", "{'reranker':" + settings + "}"),
                400,
                "invalid_argument",
                "reranker." + field));
    assertThat(send("PUT ~-2", "{'embedding':" + LOCAL + "}").text())
        .contains("is a cross-encoder");
    ok("PATCH ~", "{'reranker':null}");
    assertThat(send("POST ~/search", "{'text':'cat','rerank':true}").text())
        .contains("has no reranker");
  }
}
