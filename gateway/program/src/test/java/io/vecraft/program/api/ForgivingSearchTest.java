package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.QueryRequest;
import io.vecraft.proto.api.QueryServiceGrpc;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Typos, prefixes, synonyms and exact matches, through a server. Ids are the places of texts. */
class ForgivingSearchTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String[] SHOP = {
    "waterproof leather boots",
    "running organization XK4471",
    "a carpet",
    "a car",
    "television from New York",
    "TV from NYC",
    "York 12345 NASA getUser 東京都庁舎",
    "which theory",
    "screen",
    "Häuser"
  };

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;
  private static String admin;

  @BeforeAll
  static void start() throws IOException {
    open();
    create("shop", "{}", SHOP);
  }

  private static void open() throws IOException {
    server =
        Standalone.start(StandaloneConfig.builder(directory).port(0).requireKeys(true).build());
    http = new RawHttp(server.port());
    admin = "Authorization: Bearer " + Files.readString(directory.resolve("admin.key")).strip();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          Watreprof lether     |                | 0 Watreprof=waterproof lether=leather
          waterprof            | 'typos':false  | ""
          lethr                |                | ""
          Häusre               |                | 9 Häusre=hauser
          12346 NASE getuzEr   |                | ""
          cax YK4472           |                | ""
          東京都庁社           | 'match':'all'  | ""
          whcih lether boots   | 'match':'all'  | 0 whcih=which lether=leather
          lether car           | 'match':'all'  | lether=leather
          boots                | 'filters':{'text':{'$text':'lether'}} | ""
          car                  | 'prefix':true  | 3 2
          "car "               | 'prefix':true  | 3
          c                    | 'prefix':true  | ""
          boots the            | 'prefix':true  | 7 0
          boots the            | 'prefix':true,'match':'all' | ""
          lether bo            | 'prefix':true,'match':'all' | 0 lether=leather
          waterprof            | 'prefix':true  | 0 waterprof=waterproof
          TVs                  | 'synonyms':[['tv','television'],['television','screen']] | 5 4
          televison            | 'synonyms':[['tv','television']] | 5 4 televison=television
          tv new york          | 'synonyms':[['nyc','new york'],['new','car']],'match':'all' | 5
          nyc                  | 'synonyms':[['nyc','new york']] | 5 4
          car                  | 'synonyms':[['car','boots']],'prefix':true | 3 2 0
          cart                 | 'synonyms':[['cart','trolley']] | ""
          is it leather        | 'synonyms':[['it','screen']] | 0
          tokyo                | 'synonyms':[['tokyo','東京都']] | 6
          """)
  void wordsFind(String words, String options, String expected) {
    String more = options == null ? "" : "," + options;
    assertThat(found(search("shop", words, more))).isEqualTo(expected);

    // Counts, orders and highlights take other ways to the same matches.
    JsonNode page =
        search(
            "shop", words, more + ",'total':true,'facets':['n'],'order_by':'n','highlight':true");
    assertThat(found(page).split(" ")).containsExactlyInAnyOrder(expected.split(" "));
    assertThat(page.get("results"))
        .hasSize(page.at("/total/count").asInt())
        .hasSameSizeAs(page.at("/facets/n/values"))
        .allMatch(hit -> hit.has("highlights"));
  }

  @Test
  void everyKeystrokeFindsItsWord() {
    for (String word : List.of("running", "organization", "xk4471")) {
      for (int end = 2; end <= word.length(); end++) {
        assertThat(found(search("shop", word.substring(0, end), ",'prefix':true"))).isEqualTo("1");
      }
    }
  }

  @Test
  void shardsChangeNeitherCorrectionsNorScoresAndCompletionsHaveNoCap() {
    var random = new Random(1);
    Supplier<String> word =
        () ->
            random
                .ints(3, 'b', 'j')
                .mapToObj(Character::toString)
                .collect(Collectors.joining("", "qu", ""));
    String[] texts =
        IntStream.range(0, 300)
            .mapToObj(i -> word.get() + " " + word.get() + " code" + i)
            .toArray(String[]::new);
    create("one", "{}", texts);
    create("five", "{'shards':5}", texts);
    int corrected = 0;
    for (int i = 0; i < 20; i++) {
      String words = word.get() + " " + word.get().substring(0, 2 + i % 4);
      JsonNode one = search("one", words, ",'prefix':true");
      JsonNode five = search("five", words, ",'prefix':true");
      assertThat(found(five)).isEqualTo(found(one));
      assertThat(five.findValues("score")).isEqualTo(one.findValues("score"));
      corrected += one.path("corrections").size();
    }
    assertThat(corrected).isPositive();
    assertThat(search("one", "qu", ",'prefix':true,'total':true").at("/total/count").asInt())
        .isEqualTo(300);
  }

  @Test
  void skippingCompletionsLosesNoneOfTheBest() {
    var random = new Random(1);
    List<String> words = List.of("car", "cart", "carpet", "cat", "red", "blue", "green", "boat");
    create(
        "skipped",
        "{}",
        IntStream.range(0, 1_000)
            .mapToObj(_ ->
                random
                    .ints(3 + random.nextInt(2), 0, words.size())
                    .mapToObj(words::get)
                    .collect(Collectors.joining(" ")))
            .toArray(String[]::new));
    for (String typed : List.of("ca", "car", "bo", "red ca", "red bl")) {
      String all = found(search("skipped", typed, ",'prefix':true,'k':1000"));
      for (int k : List.of(1, 10, 50)) {
        assertThat(all)
            .as(typed)
            .startsWith(found(search("skipped", typed, ",'prefix':true,'k':" + k)) + " ");
      }
    }
  }

  @Test
  void exactlyWhatWasTypedComesFirstAlsoAtTheCut() {
    List<String> texts =
        List.of(
            "while loop",
            "for loops",
            "for loop",
            "2024-01-03",
            "2024-03-01",
            "Paris to Rome",
            "Rome to Paris",
            "runs",
            "running");
    for (int shards : List.of(1, 5)) {
      create("exact" + shards, "{'shards':" + shards + "}", texts.toArray(String[]::new));
      for (String text : texts) {
        assertThat(found(search("exact" + shards, text, ",'k':1")))
            .isEqualTo("" + texts.indexOf(text));
      }
      assertThat(found(search("exact" + shards, "for loop", ""))).isEqualTo("2 1 0");
    }
  }

  @Test
  void aRareWordIsATypoOfAFarCommonerOneButAWordOfAnotherFieldIsNone() {
    create(
        "rare",
        "{'text_fields':{'text':{},'title':{}}}",
        "borow",
        "cast",
        "cast",
        "cast",
        "notebuuk",
        "notebouk");
    for (int i = 0; i < 11; i++) {
      assertThat(found(search("rare", "borow", ""))).isEqualTo("0");
      ok(
          "POST",
          "rare/vectors",
          "{'vectors':[{'id':'t%d','metadata':{'title':'borrow cost notebook'}}]}".formatted(i));
    }
    assertThat(found(search("rare", "borow", ",'k':2"))).isEqualTo("0 t0 borow=borrow");
    assertThat(found(search("rare", "notebuuk", ",'k':1"))).isEqualTo("4 notebuuk=notebook");
    assertThat(found(search("rare", "notebouq", ""))).isEqualTo("5 notebouq=notebouk");
    assertThat(found(search("rare", "cast", ""))).isEqualTo("1 2 3");
  }

  @Test
  void deletedWordsCorrectOnlyThePastAndErasedOnesNothing() {
    create("past", "{}", "secret", "other");
    String before = search("past", "secrit", "").at("/consistency_info/as_of").asText();
    String body = "{'text':'secrit sec','prefix':true,'as_of':'" + before + "'}";
    Supplier<String> past = () -> found(send("POST", "/v1/collections/past/search", body, admin));
    ok("POST", "past/vectors/delete", "{'ids':['0']}");

    assertThat(found(search("past", "secrit", ""))).isEmpty();
    assertThat(past.get()).isEqualTo("0 secrit=secret");

    send("POST", "/v1/erasures", "{'collection':'past','ids':['0']}", admin);
    assertThat(past.get()).isEmpty();
  }

  @Test
  void neitherATenantNorARoleWithAFilterLearnsHiddenWords() {
    ok("PUT", "tenants", "{'tenancy':true}");
    for (String word : List.of("secret", "second")) {
      ok(
          "POST",
          "tenants/vectors",
          "{'vectors':[{'id':'0','text':'" + word + "'}]}",
          "X-Tenant: " + word);
    }
    String typo = "{'text':'secrit'}";
    assertThat(found(ok("POST", "tenants/search", typo, "X-Tenant: secret")))
        .isEqualTo("0 secrit=secret");
    assertThat(found(ok("POST", "tenants/search", typo, "X-Tenant: second"))).isEmpty();
    assertThat(
            ok("POST", "tenants/search", "{'text':'sec','prefix':true}", "X-Tenant: second")
                .at("/results/0/score")
                .asDouble())
        .isCloseTo(Math.log(1 + 0.5 / 1.5) / 2.2, within(1e-6));

    send("PUT", "/v1/roles/first", "{'permissions':['records.read'],'read_filter':{'n':0}}", admin);
    String key =
        send("POST", "/v1/keys", "{'name':'first','grants':['first:shop']}", admin)
            .required("key")
            .asText();
    assertThat(
            found(
                send(
                    "POST",
                    "/v1/collections/shop/search",
                    "{'text':'lether carpte'}",
                    "X-Api-Key: " + key)))
        .isEqualTo("0");
  }

  @Test
  void aFieldWithoutSpellingsAnswersAsBeforeUntilItGetsThem() throws IOException {
    create("old", "{'text_fields':{'text':{'spellings':false}}}", "while loop", "for loop");
    create("first", "{'text_revision':1}", "while loop", "for loop");
    for (String name : List.of("old", "first")) {
      assertThat(ok("GET", name, "").at("/text_fields/text")).hasToString("{\"spellings\":false}");
      assertThat(found(search(name, "for loop", ""))).isEqualTo("0 1");
      assertThat(found(search(name, "lopo", ""))).isEmpty();
      assertThat(refusal(name, "'typos':true")).startsWith("typos ").contains("no spellings");
      assertThat(refusal(name, "'prefix':true")).startsWith("prefix ");
      ok("PATCH", name, "{'text_fields':{'text':{'spellings':true}}}");
      assertThat(found(search(name, "for loop", ""))).isEqualTo("1 0");
    }
    stop();
    open();
    for (String name : List.of("old", "first")) {
      assertThat(found(search(name, "lopo", ""))).isEqualTo("0 1 lopo=loop");
    }
  }

  @Test
  void changedSynonymsReplaceCachedAnswers() {
    create("changing", "{'synonyms':[['couch','sofa']]}", "sofa", "divan");
    assertThat(found(search("changing", "couch", ""))).isEqualTo("0");
    assertThat(found(search("changing", "couch", ",'synonyms':[]"))).isEmpty();
    assertThat(search("changing", "couch ".repeat(33), "").findValuesAsText("code"))
        .containsExactly("terms_left_out");
    ok("PATCH", "changing", "{'synonyms':[['couch','divan']]}");
    assertThat(found(search("changing", "couch", ""))).isEqualTo("1");
    assertThat(ok("PATCH", "changing", "{'synonyms':[]}").has("synonyms")).isFalse();
    assertThat(found(search("changing", "couch", ""))).isEmpty();
  }

  @Test
  void aBadRuleIsNamed() {
    assertThat(refusal("shop", "'synonyms':['tv','television']")).startsWith("synonyms[0] ");
    assertThat(refusal("shop", "'synonyms':[['tv, television']]")).contains("two or more");
    assertThat(refusal("shop", "'synonyms':[['tv','?!']]")).startsWith("synonyms[0][1] ");
  }

  @Test
  void hybridSearchesAndQueriesCorrectOnlyOnRequest() {
    create("hybrid", "{'embedding':{'provider':'hashing'},'text_fields':{'text':{}}}", "leather");
    JsonNode plain = search("hybrid", "lether", "");
    JsonNode asked = search("hybrid", "lether", ",'typos':true");
    assertThat(found(plain)).isEqualTo("0");
    assertThat(found(asked)).isEqualTo("0 lether=leather");
    assertThat(asked.findValues("distance")).isEqualTo(plain.findValues("distance"));
    assertThat(refusal("hybrid", "'mode':'vector','prefix':true")).contains("only a vector");
    assertThat(found(ok("POST", "hybrid/query", "{'query':{'text':'lether'}}"))).isEmpty();
  }

  @Test
  void grpcAndMcpReportCorrections() {
    var key = new Metadata();
    key.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), admin.split(": ")[1]);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
            .usePlaintext()
            .intercept(MetadataUtils.newAttachHeadersInterceptor(key))
            .build();
    try {
      var search = SearchRequest.newBuilder().setCollection("shop").setText("lether").build();
      assertThat(
              VectorSearchServiceGrpc.newBlockingStub(channel).search(search).getCorrectionsMap())
          .containsEntry("lether", "leather");
      var query = QueryRequest.newBuilder().setCollection("shop");
      var node = query.addQueriesBuilder().getQueryBuilder().setText("lether rug scr");
      node.setTypos(true)
          .setPrefix(true)
          .getSynonymsBuilder()
          .addRulesBuilder()
          .addWords("rug")
          .addWords("carpet");
      var page = QueryServiceGrpc.newBlockingStub(channel).query(query.build()).getQueries(0);
      assertThat(page.getResultsCount()).isEqualTo(3);
      assertThat(page.getCorrectionsMap()).containsEntry("lether", "leather");
    } finally {
      channel.shutdownNow();
    }
    String call =
        "{'jsonrpc':'2.0','id':1,'method':'tools/call','params':{'name':'search','arguments':"
            + "{'collection':'shop','text':'lether rug scr','prefix':true,'synonyms':[['rug','carpet']]}}}";
    assertThat(
            send("POST", "/mcp", call, admin, "Accept: application/json, text/event-stream")
                .toString())
        .contains("corrections", "boots", "a carpet", "screen");
  }

  private static void create(String name, String definition, String... texts) {
    ok("PUT", name, definition);
    List<String> records =
        IntStream.range(0, texts.length)
            .mapToObj(i -> "{'id':'%d','text':'%s','metadata':{'n':%1$d}}".formatted(i, texts[i]))
            .toList();
    ok("POST", name + "/vectors", "{'ack':'applied','vectors':" + records + "}");
  }

  private static JsonNode search(String name, String words, String more) {
    return ok("POST", name + "/search", "{'text':'" + words + "'" + more + "}");
  }

  /** The field and the message of the error. */
  private static String refusal(String name, String option) {
    JsonNode error =
        send("POST", "/v1/collections/" + name + "/search", "{'text':'word'," + option + "}", admin)
            .required("error");
    return error.path("field").asText() + " " + error.path("message").asText();
  }

  /** The ids, then the corrections. */
  private static String found(JsonNode page) {
    List<String> parts = new ArrayList<>(page.required("results").findValuesAsText("id"));
    page.path("corrections").forEachEntry((word, other) -> parts.add(word + "=" + other.asText()));
    return String.join(" ", parts);
  }

  private static JsonNode ok(String method, String path, String body, String... headers) {
    String[] all =
        Stream.concat(Stream.of(admin, "X-Consistency-Level: strong"), Stream.of(headers))
            .toArray(String[]::new);
    JsonNode answer = send(method, "/v1/collections/" + path, body, all);
    assertThat(answer.has("error")).as("%s", answer).isFalse();
    return answer;
  }

  private static JsonNode send(String method, String path, String body, String... headers) {
    try {
      return JSON.readTree(http.send(method, path, body.replace('\'', '"'), headers).body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
