package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.vecraft.client.AccessCheck;
import io.vecraft.client.Caller;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.AccessCheckRequest;
import io.vecraft.proto.api.CallerDescription;
import io.vecraft.proto.api.CallerServiceGrpc;
import io.vecraft.proto.api.ScoredVector;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import io.vecraft.proto.api.WhoAmIRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every read of a role with a filter equals the administrator's with that filter added. */
class RoleFiltersTest {
  private static final String DOCS = "/v1/collections/docs";
  private static final String ONE_SHARD = "/v1/collections/docs-1";
  private static final String TENANTS = "/v1/collections/docs-of-tenants";
  private static final List<String> COLLECTIONS =
      List.of("/v1/collections/live", ONE_SHARD, TENANTS);
  private static final String VISIBLE = "{'$or':[{'acl':{'$in':['hr']}},{'owner':'ana'}]}";
  private static final String STRONG = "X-Consistency-Level: strong";
  private static final List<String> WORDS = List.of("red", "blue", "shoes", "coat", "road", "mud");
  private static final int RECORDS = 150;

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;
  private static String admin;
  private static String ana;
  private static String past;

  @BeforeAll
  static void start() throws IOException {
    server =
        Standalone.start(StandaloneConfig.builder(directory).port(0).requireKeys(true).build());
    http = new RawHttp(server.port());
    admin = Files.readString(directory.resolve("admin.key")).strip();
    String definition =
        "{'dimension':3,%s,'text_fields':{'text':{}},'schema':{'tag':'keyword'},"
            + "'vectors':{'terms':{'kind':'sparse','weighting':'idf'},"
            + "'tokens':{'kind':'multi','dimension':3}}}";
    ok(admin, "PUT " + DOCS, definition.formatted("'shards':3"));
    ok(admin, "PUT " + ONE_SHARD, definition.formatted("'shards':1"));
    ok(admin, "PUT " + TENANTS, definition.formatted("'shards':2,'tenancy':true"));
    ok(admin, "POST /v1/aliases", "{'actions':[{'set':'live','collection':'docs'}]}");
    var random = new Random(Long.getLong("vecraft.seed", 1));
    past = write(random);
    write(random);
    String reads = "{'permissions':['records.read','collection.read'],'read_filter':%s}";
    ok(admin, "PUT /v1/roles/staff", reads.formatted("{'acl':{'$in':'$groups'}}"));
    ok(admin, "PUT /v1/roles/author", reads.formatted("{'owner':'$user'}"));
    ok(admin, "PUT /v1/identities/hr", "{'kind':'group','grants':['staff:doc*']}");
    ana = login("ana", "['author:docs*']");
    ok(admin, "PUT /v1/groups/hr/members/ana", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String login(String name, String grants) {
    String password = "'password':'twelve characters'";
    ok(
        admin,
        "PUT /v1/identities/" + name,
        "{'kind':'user',%s,'grants':%s}".formatted(password, grants));
    String body = "{'name':'%s',%s}".formatted(name, password).replace('\'', '"');
    return json(http.send("POST", "/v1/sessions", body)).path("token").asText();
  }

  /**
   * Gives all records new labels; r0 and r1 are always visible, and r2 never. Returns the stamp.
   */
  private static String write(Random random) {
    List<String> labels =
        List.of(
            "'acl':['hr'],",
            "'owner':'ana',",
            "'acl':['it'],",
            "",
            "'acl':['it','hr'],",
            "'owner':'bo',");
    var records = new ArrayList<String>();
    for (int i = 0; i < RECORDS; i++) {
      String text =
          random
              .ints(1 + random.nextInt(9), 0, WORDS.size())
              .mapToObj(WORDS::get)
              .collect(Collectors.joining(" "));
      records.add(
          ("{'id':'r%s','vector':%s,'vectors':{'terms':{'indices':[%s],'values':[%s]},'tokens':[%s]},"
                  + "'metadata':{%s'text':'%s','tag':'t%s','price':%s}}")
              .formatted(
                  i,
                  vector(random),
                  random.nextInt(3),
                  0.1f + random.nextFloat(),
                  vector(random),
                  labels.get(i < 3 ? i : random.nextInt(labels.size())),
                  text,
                  random.nextInt(7),
                  random.nextInt(100)));
    }
    COLLECTIONS.forEach(
        path -> ok(admin, "POST " + path + "/vectors", "{'vectors':" + records + "}"));
    return ok(admin, "POST " + DOCS + "/vectors/count", "{}")
        .at("/consistency_info/as_of")
        .asText();
  }

  private static List<Float> vector(Random random) {
    return List.of(random.nextFloat() - 0.5f, random.nextFloat() - 0.5f, 0.1f + random.nextFloat());
  }

  private static RawHttp.Response send(String key, String route, String body) {
    String[] parts = route.split(" ");
    String tenant = parts[1].startsWith(TENANTS + "/") ? "X-Tenant: acme" : "X-A: b";
    return http.send(
        parts[0],
        parts[1],
        body.replace('\'', '"'),
        "Authorization: Bearer " + key,
        STRONG,
        tenant);
  }

  private static JsonNode ok(String key, String route, String body) {
    RawHttp.Response answer = send(key, route, body);
    assertThat(answer.status()).as("%s %s: %s", route, body, answer.text()).isBetween(200, 201);
    return json(answer);
  }

  private static JsonNode content(JsonNode answer) {
    return ((ObjectNode) answer)
        .without(
            List.of("consistency_info", "search_info", "session_token", "request_id", "cursor"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "search | 'vector':[1,0,1],'k':20",
        "search | 'text':'red shoes'",
        "search | 'text':'red','total':true,'boost':[{'field':'price','half':9},{'filters':{'acl':'it'}}]",
        "search | 'text':'red shoes','highlight':true,'facets':['tag']",
        "search | 'text':'red','vector':[1,0,1],'mode':'hybrid','group_by':'tag'",
        "search/batch | 'vectors':[[1,0,1],[0,1,1]],'k':15",
        "search/batch | 'texts':['red','mud']",
        "vectors/count | 'allow_partial':false",
        "vectors/scroll | 'limit':200",
        "query | 'order_by':'-price','offset':5,'facets':['acl','owner']",
        "query | 'query':{'text':'coat'},'order_by':'price','facets':{'acl':{'scope':'filter'}}",
        "query | 'query':{'nearest':{'id':'r0'}},'facets':['acl']",
        "query | 'query':{'nearest':{'vector':[1,1,1]}},'group_by':{'field':'acl','size':3}",
        "query | 'query':{'nearest':{'vector':{'indices':[1],'values':[1]},'using':'terms'}}",
        "query | 'query':{'recommend':{'positive':['r0'],'negative':['r1']}}",
        "query | 'query':{'fuse':[{'text':'red'},{'nearest':{'id':'r1'},'filters':'price > 9'}]}",
        "query | 'from_id':'r2','numeric_ids':true,'k':3",
        "query | 'order_by':{'field':'price','each_value':true,'start_from':20},'k':30",
        "query | 'query':{'sorted':{'order_by':'-price'},'candidates':30},'k':30",
        "query | 'query':{'recommend':{'negative':['r1'],'strategy':'best_score'}},'k':30",
        "query | 'query':{'nearest':{'vector':[[1,0,1]],'using':'tokens','exact':true}},'k':30",
        "query | 'query':{'rescore':{'from':{'sorted':{}},"
            + "'recommend':{'positive':['r0'],'strategy':'sum_scores'}}},'k':30",
        "query | 'query':{'mmr':{'from':{'nearest':{'vector':[1,0,1]}}}},'include':['vector']",
        "query | 'query':{'rescore':{'from':{'text':'road','candidates':20},"
            + "'nearest':{'vector':[[1,0,1]],'using':'tokens'}}}",
      })
  void aReadEqualsThatOfTheAdministratorWithTheFilter(String route, String fields) {
    COLLECTIONS.forEach(collection -> compare("POST " + collection + "/" + route, fields));
  }

  private static void compare(String path, String fields) {
    String exact = path.contains("/search") && fields.startsWith("'vector") ? "'exact':true," : "";
    for (String moment : List.of("", "'as_of':'" + past + "',")) {
      for (String own : List.of("", "{'price':{'$lt':70}}")) {
        String body = "{" + moment + fields + (own.isEmpty() ? "" : ",'filters':" + own) + "}";
        String both = own.isEmpty() ? VISIBLE : "{'$and':[" + own + "," + VISIBLE + "]}";
        // The same request comes first from the administrator, whose answer is then cached.
        JsonNode everything = content(ok(admin, path, body));
        JsonNode expected =
            content(ok(admin, path, "{" + moment + exact + fields + ",'filters':" + both + "}"));
        assertThat(expected).as(path + body).isNotEqualTo(everything);
        for (int time = 0; time < 2; time++) {
          JsonNode answer = ok(ana, path, body);
          assertThat(answer.at("/search_info/visited").asLong()).as(path + body).isZero();
          assertThat(content(answer)).as(path + body).isEqualTo(expected);
        }
        assertThat(content(ok(admin, path, body))).as(path + body).isEqualTo(everything);
      }
    }
  }

  private static List<String> visibleIds() {
    return ok(admin, "POST " + DOCS + "/vectors/scroll", "{'limit':200,'filters':" + VISIBLE + "}")
        .path("vectors")
        .findValuesAsText("id");
  }

  @Test
  void noPassageOfAHiddenRecordIsShown() {
    String path = "/v1/collections/docs-long";
    ok(admin, "PUT " + path, "{'embedding':" + PassageServer.HASHING + "}");
    ok(
        admin,
        "POST " + path + "/vectors",
        "{'vectors':[{'id':'hidden','text':'%s'},{'text':'%s','metadata':{'owner':'ana'}}]}"
            .formatted(PassageServer.text("road", "secret"), PassageServer.text("mud", "coat")));
    String body = "{'text':'secret coat','passages':5,'include':[]}";
    assertThat(ok(admin, "POST " + path + "/search", body).toString()).contains("secret");
    assertThat(ok(ana, "POST " + path + "/search", body).toString())
        .contains("coat", "mud")
        .doesNotContain("secret");
  }

  @Test
  void aHiddenRecordIsMissingAsAnAbsentOne() {
    List<String> all = IntStream.range(0, RECORDS).mapToObj(i -> "'r" + i + "'").toList();
    JsonNode got = ok(ana, "POST " + DOCS + "/vectors/get", "{'ids':" + all + "}");
    List<String> visible = visibleIds();
    assertThat(got.path("vectors").findValuesAsText("id"))
        .containsExactlyInAnyOrderElementsOf(visible);
    assertThat(got.path("missing")).hasSize(RECORDS - visible.size());
    for (String request :
        List.of(
            "vectors/get {'id':'%s'}",
            "query {'query':{'nearest':{'id':'%s'}}}",
            "query {'query':{'recommend':{'positive':['r0'],'negative':['%s']}}}",
            "query {'query':{'recommend':{'negative':['%s'],'strategy':'best_score'}}}",
            "query {'query':{'nearest':{'id':'%s','lookup':{'collection':'docs-1'}}}}",
            "query {'query':{'rescore':{'from':{'text':'red'},'nearest':{'id':'%s'}}}}")) {
      String route = "POST " + DOCS + "/" + request.split(" ")[0];
      String body = request.split(" ")[1];
      if (route.endsWith("query")) {
        // This answer is in the cache, under nearly the same request.
        ok(admin, route, "{'filters':" + VISIBLE + "," + body.formatted("r2").substring(1));
      }
      RawHttp.Response hidden = send(ana, route, body.formatted("r2"));
      assertThat(hidden.status()).as(hidden.text()).isEqualTo(404);
      assertThat(json(hidden).at("/error/message").asText().replace("r2", "none"))
          .isEqualTo(json(send(ana, route, body.formatted("none"))).at("/error/message").asText());
    }
  }

  @Test
  void aLookupHasTheRightsOfTheCallerOnItsOwnCollection() {
    String route = "POST " + DOCS + "/query";
    String body = "{'query':{'nearest':{'id':'%s','lookup':{'collection':'%s'}}},'k':200}";
    ok(
        admin,
        "PUT /v1/roles/of-bo",
        "{'permissions':['records.read'],'read_filter':{'owner':'bo'}}");
    String cy = login("cy", "['search:docs','of-bo:docs-1']");
    assertThat(ok(cy, route, body.formatted("r2", "docs")).path("results")).hasSize(RECORDS);
    assertThat(send(cy, route, body.formatted("r2", "docs-1")).status()).isEqualTo(404);
    assertThat(send(cy, route, body.formatted("r0", "docs-of-tenants")).status()).isEqualTo(403);
    assertThat(send(cy, route, body.formatted("r0", "absent")).status()).isEqualTo(403);
    assertThat(
            ok(ana, route, body.formatted("r0", "docs-1")).path("results").findValuesAsText("id"))
        .containsExactlyInAnyOrderElementsOf(visibleIds());
  }

  @Test
  void aScrollHasTheVisibleRecordsAndEndsWhenTheFilterDiffers() {
    String route = "POST " + DOCS + "/vectors/scroll";
    var scrolled = new ArrayList<String>();
    JsonNode page = ok(ana, route, "{'limit':7}");
    String first = page.path("cursor").asText();
    scrolled.addAll(page.path("vectors").findValuesAsText("id"));
    while (page.path("cursor").isTextual()) {
      page = ok(ana, route, "{'limit':7,'cursor':'" + page.path("cursor").asText() + "'}");
      scrolled.addAll(page.path("vectors").findValuesAsText("id"));
    }
    assertThat(scrolled).isEqualTo(visibleIds());

    String ofAdmin = ok(admin, route, "{'limit':7}").path("cursor").asText();
    check(send(ana, route, "{'cursor':'" + ofAdmin + "'}"), 400, "invalid_argument", "cursor");
    String bo = login("bo", "['author:docs']");
    check(send(bo, route, "{'cursor':'" + first + "'}"), 400, "invalid_argument", "cursor");
  }

  @Test
  void aSearchThatTheDirectPathWouldAnswerHasTheFilter() {
    String body = "{\"vector\":[1,0,1],\"k\":50}";
    List<String> visible = visibleIds();
    http.send("POST", DOCS + "/search", body, "X-Api-Key: " + admin);
    JsonNode found = json(http.send("POST", DOCS + "/search", body, "X-Api-Key: " + ana));
    assertThat(found.path("results").findValuesAsText("id")).hasSize(50).isSubsetOf(visible);
    assertThat(found.at("/search_info/strategy").asText()).isEqualTo("hidden");
  }

  /** The administrator's request shows that the direct path takes it, and fills the cache. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "search | 'text':'blue road'",
        "search | 'text':'blue road','vector':[0,1,1]",
        "query | 'query':{'text':'mud coat'}",
        "query | 'query':{'fuse':[{'text':'mud'},{'nearest':{'vector':[1,1,0]}}]}",
      })
  void aShortSearchByWordsHasTheFilterWithAColdAndAWarmCache(String route, String fields) {
    for (String collection : List.of(DOCS, ONE_SHARD)) {
      String path = collection + "/" + route;
      for (boolean cold : List.of(true, false)) {
        String body = "{'k':%d,%s}".formatted(cold ? 11 : 12, fields);
        JsonNode first = eventually(cold ? ana : admin, path, body, false);
        JsonNode second = eventually(cold ? admin : ana, path, body, false);
        JsonNode expected =
            content(ok(admin, "POST " + path, "{'filters':" + VISIBLE + "," + body.substring(1)));
        assertThat(cold ? first : second).as(path + body).isEqualTo(expected);
        assertThat(expected.path("results")).hasSize(cold ? 11 : 12);
        assertThat(eventually(ana, path, body, true)).as(path + body).isEqualTo(expected);
        assertThat(eventually(admin, path, body, true))
            .isEqualTo(cold ? second : first)
            .isNotEqualTo(expected);
      }
    }
  }

  /** An eventual read, which the direct path answers unless the caller has a filter. */
  private static JsonNode eventually(String key, String path, String body, boolean cached) {
    double before = directSearches();
    RawHttp.Response answer = http.send("POST", path, body.replace('\'', '"'), "X-Api-Key: " + key);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    assertThat(directSearches() - before).as(path + body).isEqualTo(key.equals(admin) ? 1 : 0);
    assertThat(json(answer).at("/consistency_info/cache_hit").asBoolean())
        .as(path + body)
        .isEqualTo(cached);
    return content(json(answer));
  }

  private static double directSearches() {
    String name = "vecraft_gateway_direct_searches_total ";
    return http.send("GET", "/metrics", "")
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  @Test
  void grpcHasTheFilterAndReportsIt() {
    ManagedChannel plain = GrpcAccessTest.channel(server);
    try {
      Channel channel = GrpcAccessTest.withKey(plain, ana);
      var search = SearchRequest.newBuilder().setCollection("docs-1").setK(20);
      for (SearchRequest.Builder request :
          List.of(search.clone().setText("red"), search.addAllVector(List.of(1f, 0f, 1f)))) {
        assertThat(
                VectorSearchServiceGrpc.newBlockingStub(channel)
                    .search(request.build())
                    .getResultsList())
            .extracting(ScoredVector::getId)
            .hasSize(20)
            .isSubsetOf(visibleIds());
      }
      var callers = CallerServiceGrpc.newBlockingStub(channel);
      CallerDescription caller = callers.whoAmI(WhoAmIRequest.getDefaultInstance());
      assertThat(caller.getGroupsList()).containsExactly("hr");
      assertThat(caller.getRightsList())
          .extracting(CallerDescription.Right::getFilterJson)
          .contains("{\"owner\":\"ana\"}");
      var question = AccessCheckRequest.newBuilder().setCollection("docs");
      assertThat(callers.checkAccess(question.setOperation("Search").build()).getFilterJson())
          .contains("$or", "hr", "ana");
      assertThat(callers.checkAccess(question.setOperation("Upsert").build()).getReason())
          .contains("records.write");
    } finally {
      plain.shutdownNow();
    }
  }

  @Test
  void nothingElseRevealsHiddenRecords() {
    for (JsonNode described :
        List.of(
            ok(ana, "GET " + DOCS, ""), ok(ana, "GET /v1/collections", "").at("/collections/0"))) {
      assertThat(described.path("records").asLong()).isZero();
      assertThat(described.path("shard_states")).isEmpty();
      assertThat(described.at("/warnings/0/code").asText()).isEqualTo("counts_hidden");
    }
    for (String target :
        List.of(
            DOCS + "/vectors/r0/history",
            DOCS + "/checksums",
            "/v1/journal/tail?collection=docs",
            "/v1/journal",
            "/v1/cluster")) {
      check(send(ana, "GET " + target, ""), 403, "permission_denied", "");
    }
    ok(admin, "PUT /v1/roles/editor", "{'permissions':['records.write','records.delete']}");
    String editor = login("cy", "['editor:docs','author:docs']");
    String none = "'filters':{'price':-1}";
    check(
        send(editor, "POST " + DOCS + "/vectors/delete", "{" + none + "}"),
        403,
        "permission_denied",
        "");
    check(
        send(editor, "POST " + DOCS + "/vectors/patch", "{'metadata':{}," + none + "}"),
        403,
        "permission_denied",
        "");
  }

  @Test
  void theCallerAndAnAdministratorCanAskForItsRights() {
    try (VecraftClient client =
        VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).apiKey(ana).build()) {
      Caller caller = client.whoami();
      assertThat(caller.user()).contains("ana");
      assertThat(caller.groups()).containsExactly("hr");
      assertThat(caller.rights())
          .extracting(
              right -> right.collections() + right.filterJson().orElseThrow().replace('"', '\''))
          .containsExactlyInAnyOrder("doc*{'acl':{'$in':['hr']}}", "docs*{'owner':'ana'}");
      assertThat(client.checkAccess(AccessCheck.of("scroll").collection("doc-absent")).grant())
          .contains("staff:doc*");
      assertThat(
              client
                  .checkAccess(AccessCheck.of("upsert").collection("docs"))
                  .reason()
                  .orElseThrow())
          .contains("records.write on collection docs");
    }
    String route = "POST /v1/access/check";
    String question = "{'operation':'records.read','collection':'live','principal':'%s'}";
    assertThat(ok(admin, route, question.formatted("ana")).at("/filter/$or")).hasSize(2);
    check(send(admin, route, question.formatted("absent")), 404, "not_found", "principal");
    for (String other : List.of("hr", "absent")) {
      check(send(ana, route, question.formatted(other)), 403, "permission_denied", "");
    }
    check(send(ana, route, "{'operation':'search'}"), 400, "invalid_argument", "collection");
    check(send(ana, route, "{'operation':'peek'}"), 400, "invalid_argument", "operation");
  }

  @Test
  void anEvaluationKnowsOnlyTheVisibleRecords() {
    for (String collection : COLLECTIONS) {
      String route = "POST " + collection + "/evaluate";
      String labelled = "{'k':200,'queries':[{'vector':[1,0,1],'relevant':['r0','r2']}]}";
      assertThat(ok(admin, route, labelled).path("unknown_ids").asInt()).isZero();
      JsonNode seen = ok(ana, route, labelled);
      assertThat(seen.path("unknown_ids").asInt()).isOne();
      assertThat(seen.at("/variants/0/worst/0/missed")).map(JsonNode::asText).containsExactly("r2");
      assertThat(ok(ana, route, "{'variants':[{},{'using':'terms'}]}").path("sample"))
          .containsExactlyInAnyOrderElementsOf(seen.at("/variants/0/worst/0/ids"));
    }
  }
}
