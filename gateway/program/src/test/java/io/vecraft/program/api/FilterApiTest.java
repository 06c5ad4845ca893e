package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.Filter;
import io.vecraft.client.Filter.Point;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.CountRequest;
import io.vecraft.proto.api.RecordServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operators of filters through a server, among them every row of the page on filters. */
class FilterApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path PAGE = Path.of("../../docs/reference/filters.md");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** Each id is one letter. */
  private static final String RECORDS =
      """
      {'ack':'applied','vectors':[
        {'id':'x','vector':[1,0],'metadata':{'a':1,'b':1,'title':'Red shoes','on':'2026-03-01',
          'at':{'lat':52.52,'lon':13.41}}},
        {'id':'y','vectors':{'image':[1,1]},'metadata':{'a':[0,4],'title':'shoes, 50% red',
          'items':[{'color':'red','size':40},{'color':'blue','size':38}],'on':'2026-03-01 00:30',
          'at':{'lat':-17,'lon':179}}},
        {'id':'z','metadata':{'a':[2,null],'title':'A hat','items':[{'color':'red','size':38}],
          'on':'2026-03-01T01:00:00+02:00','at':[{'lat':-10,'lon':-175},{'lat':51,'lon':13}]}},
        {'id':'t','metadata':{'a':true,'b':1}},
        {'id':'n','metadata':{'a':null}},
        {'id':'m','metadata':{'c':'Häuser'}},
        {'id':'e','metadata':{'a':[]}}]}
      """;

  /** What each row of the tables of operators matches, table by table. */
  private static final String DOCUMENTED =
      """
      x emntyz yz xyz xz emnty ty t
      xy xyz x x y x y
      x xy
      etxyz emn nz yz txyz z xz
      y z
      xy x y x tx emnyz x
      x yz xz
      """;

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() throws IOException {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    http = new RawHttp(server.port());
    create("plain", "");
    create(
        "declared",
        ",'schema':{'title':'keyword','b':'integer','on':'datetime'},"
            + "'text_fields':{'title':{},'c':{'language':'german'}}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void create(String name, String fields) throws IOException {
    String definition =
        "{'dimension':2,'shards':2,'vectors':{'image':{'dimension':2}}" + fields + "}";
    RawHttp.Response created = http.send("PUT", "/v1/collections/" + name, quoted(definition));
    assertThat(created.status()).as(created.text()).isEqualTo(201);
    post(name + "/vectors", quoted(RECORDS));
  }

  private static String quoted(String json) {
    return json.replace('\'', '"');
  }

  private static JsonNode post(String path, String body, String... headers) throws IOException {
    RawHttp.Response response = http.send("POST", "/v1/collections/" + path, body, headers);
    assertThat(response.status()).as("%s: %s", body, response.text()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private static String ids(JsonNode records) {
    return records
        .valueStream()
        .map(r -> r.path("id").asText())
        .sorted()
        .collect(Collectors.joining());
  }

  private static String matching(String collection, String filters) throws IOException {
    return ids(
        post(collection + "/vectors/scroll", "{\"filters\":" + filters + "}").path("vectors"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "declared"})
  void everyDocumentedExampleMatchesWhatThePageSays(String collection) throws IOException {
    List<String> expected = new ArrayList<>(List.of(DOCUMENTED.strip().split("\\s+", -1)));
    for (String row : Files.readAllLines(PAGE)) {
      if (!row.startsWith("| `{")) {
        continue;
      }
      String ids = expected.removeFirst();
      String examples = row.substring(0, row.lastIndexOf(" | "));
      for (String example : CODE.matcher(examples).results().map(m -> m.group(1)).toList()) {
        String filters = example.startsWith("{") ? example : TextNode.valueOf(example).toString();
        assertThat(matching(collection, filters)).as(example).isEqualTo(ids);
      }
    }
    assertThat(expected).isEmpty();
  }

  @Test
  void theJavaClientBuildsEachOperator() {
    List<Point> triangle = List.of(new Point(50, 10), new Point(50, 17), new Point(55, 13));
    List<Point> hole = List.of(new Point(52, 13), new Point(52, 14), new Point(53, 13.4));
    try (VecraftClient client = VecraftClient.connect("localhost:" + server.port())) {
      for (Map.Entry<Filter, Integer> built :
          List.of(
              Map.entry(Filter.text("title", "Red", Map.of("lowercase", false)), 1),
              Map.entry(Filter.textAny("title", "ha sh", Map.of("split", "prefix")), 3),
              Map.entry(Filter.phrase("title", "shoes red", Map.of("min_length", 3)), 1),
              Map.entry(Filter.except("a", List.of(1, 2)), 2),
              Map.entry(Filter.isEmpty("a"), 3),
              Map.entry(Filter.isNull("a"), 2),
              Map.entry(Filter.size("a", 1, 1), 2),
              Map.entry(Filter.text("title", "shoe red"), 2),
              Map.entry(Filter.textAny("title", "red hat"), 3),
              Map.entry(Filter.phrase("title", "red shoes"), 1),
              Map.entry(Filter.prefix("title", "shoes"), 1),
              Map.entry(Filter.contains("title", "shoes"), 2),
              Map.entry(Filter.like("title", "_ h%"), 1),
              Map.entry(
                  Filter.elemMatch(
                      "items", Filter.and(Filter.eq("color", "red"), Filter.eq("size", 38))),
                  1),
              Map.entry(Filter.withinBox("at", -20, 170, 0, -170), 2),
              Map.entry(Filter.withinRadius("at", new Point(52.5, 13.4), 5_000), 1),
              Map.entry(Filter.withinPolygon("at", triangle), 2),
              Map.entry(Filter.withinPolygon("at", triangle, List.of(hole)), 1),
              Map.entry(Filter.ids(List.of("x", "e", "none")), 2),
              Map.entry(Filter.and(Filter.hasVector(), Filter.eq("b", 1)), 1),
              Map.entry(Filter.not(Filter.hasVector("image")), 6),
              Map.entry(
                  Filter.atLeast(2, Filter.eq("a", 1), Filter.eq("a", 2), Filter.eq("b", 1)), 1))) {
        assertThat(client.count("declared", built.getKey()))
            .as("%s", built.getKey())
            .isEqualTo(built.getValue().longValue());
      }
    }
  }

  @Test
  void grpcTakesTheObjectFormAsItsText() {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var count =
          CountRequest.newBuilder()
              .setCollection("plain")
              .setFilter(quoted("{'a':{'$null':true}}"));
      assertThat(RecordServiceGrpc.newBlockingStub(channel).count(count.build()).getCount())
          .isEqualTo(2);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aSearchKeepsToItsIdsAndWords() throws IOException {
    Map<String, String> found =
        Map.of(
            "{'$ids':['x','y']}", "x",
            "{'$ids':['y']}", "",
            "{'title':{'$text':'shoe'}}", "x",
            "{'title':{'$text':'hat'}}", "");
    for (Map.Entry<String, String> filter : found.entrySet()) {
      String body = quoted("{'vector':[1,1],'filters':" + filter.getKey() + "}");
      assertThat(ids(post("declared/search", body).path("results"))).isEqualTo(filter.getValue());
    }
  }

  @Test
  void wordsGetTheAnalysisOfTheirFieldOrAWarning() throws IOException {
    String body = quoted("{'filters':{'c':{'$text':'Haus'}}}");
    JsonNode german = post("declared/vectors/count", body);
    assertThat(german.path("count").asInt()).isEqualTo(1);
    assertThat(german.has("warnings")).isFalse();
    JsonNode plain = post("plain/vectors/count", body);
    assertThat(plain.path("count").asInt()).isZero();
    assertThat(plain.at("/warnings/0/code").asText()).isEqualTo("field_not_indexed");
    assertThat(plain.at("/warnings/0/message").asText()).contains("field c", "text_fields");
  }

  @Test
  void timesMayLackTheirZoneSecondsOrTimeOfDay() throws IOException {
    assertThat(matching("declared", quoted("{'on':{'$gte':'2026-03-01T00:00:00Z'}}")))
        .isEqualTo("xy");
    assertThat(matching("plain", quoted("{'on':{'$datetime':'2026-03-01T01:30+01:00'}}")))
        .isEqualTo("y");
  }

  @ParameterizedTest
  @ValueSource(strings = {"schema", "indexes"})
  void timesAreFoundAndOrderedHoweverProgramsPrintThem(String declared) throws IOException {
    String name = "times-" + declared;
    create(name, ",'%s':{'when':'datetime'}".formatted(declared));
    String records =
        """
        {'ack':'applied','vectors':[
          {'id':'d','metadata':{'when':'2024-01-01T10:00:00+0200'}},
          {'id':'c','metadata':{'when':'2024-01-01 09:00:00+00'}},
          {'id':'b','metadata':{'when':'2024-01-01T05:00-05:00[America/New_York]'}},
          {'id':'a','metadata':{'when':'Mon, 01 Jan 2024 11:00:00 GMT'}}]}
        """;
    post(name + "/vectors", quoted(records));
    String bound = "2024-01-01 11:00:00 +0200 EET";
    assertThat(matching(name, quoted("{'when':{'$gte':{'$datetime':'" + bound + "'}}}")))
        .isEqualTo("abc");
    assertThat(matching(name, "\"when < DATETIME '" + bound + "'\"")).isEqualTo("d");
    assertThat(matching(name, "\"when IN (DATETIME '2024-1-1 10:00 UTC')\"")).isEqualTo("b");
    JsonNode ordered = post(name + "/query", quoted("{'order_by':[{'field':'when'}],'k':4}"));
    assertThat(ordered.findValuesAsText("id")).containsExactly("d", "c", "b", "a");
  }

  @Test
  void thePresentMillisecondIsNotInTheFuture() throws IOException {
    create("present", "");
    for (int i = 0; i < 100; i++) {
      JsonNode counted = post("present/vectors/count", quoted("{'as_of':'now'}"));
      assertThat(counted.path("count").asInt()).isEqualTo(7);
    }
    String later = quoted("{'as_of':'" + Instant.now().plusSeconds(600) + "'}");
    assertThat(http.send("POST", "/v1/collections/present/vectors/count", later).text())
        .contains("stamp_in_future");
  }

  @Test
  void whatTheCollectionCannotAnswerIsRefused() {
    Map.of(
            "{'$not':{'$has_vector':'imgae'}}",
            "its named vectors are [image]",
            "{'title':{'$phrase':'" + "ab ".repeat(10_240) + "'}}",
            "10240 terms, at most 1024")
        .forEach((filter, reason) -> {
          String body = quoted("{'filters':" + filter + "}");
          RawHttp.Response refused =
              http.send("POST", "/v1/collections/plain/vectors/delete", body);
          assertThat(refused.status()).isEqualTo(400);
          assertThat(refused.text()).contains("invalid_filter", reason);
        });
  }

  @Test
  void aDeleteByTheseOperatorsIsRepeatableAndItsRequestIdFitsNoOtherFilter() throws IOException {
    create("deleted", ",'text_fields':{'title':{}}");
    String body = "{'ack':'applied','filters':{'$or':[{'$ids':%s},{'title':{'$text':'shoe'}}]}}";
    String id = "X-Request-Id: once";
    for (int attempt = 0; attempt < 2; attempt++) {
      JsonNode answer = post("deleted/vectors/delete", quoted(body.formatted("['e','m']")), id);
      assertThat(answer.path("deleted").asInt()).isEqualTo(4);
    }
    String other = quoted(body.formatted("['e, m']"));
    assertThat(http.send("POST", "/v1/collections/deleted/vectors/delete", other, id).status())
        .isEqualTo(409);
    assertThat(matching("deleted", "{}")).isEqualTo("ntz");
  }
}
