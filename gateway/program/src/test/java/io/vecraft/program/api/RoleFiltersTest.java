package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.client.AccessCheck;
import io.vecraft.client.Caller;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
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
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).requireKeys(true).build());
    http = new RawHttp(server.port());
    admin = Files.readString(directory.resolve("admin.key")).strip();
    ok(
        admin,
        "PUT " + DOCS,
        "{'dimension':3,'shards':3,'text_fields':{'text':{}},'schema':{'tag':'keyword'},"
            + "'vectors':{'terms':{'kind':'sparse','weighting':'idf'},"
            + "'tokens':{'kind':'multi','dimension':3}}}");
    ok(admin, "POST /v1/aliases", "{'actions':[{'set':'live','collection':'docs'}]}");
    var random = new Random(Long.getLong("vecraft.seed", 1));
    past = write(random);
    write(random);
    String reads = "{'permissions':['records.read','collection.read'],'read_filter':%s}";
    ok(admin, "PUT /v1/roles/staff", reads.formatted("{'acl':{'$in':'$groups'}}"));
    ok(admin, "PUT /v1/roles/author", reads.formatted("{'owner':'$user'}"));
    ok(admin, "PUT /v1/identities/hr", "{'kind':'group','grants':['staff:doc*']}");
    ana = login("ana", "['author:docs']");
    ok(admin, "PUT /v1/groups/hr/members/ana", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String login(String name, String grants) {
    String password = "'password':'twelve characters'";
    ok(admin, "PUT /v1/identities/" + name, "{'kind':'user',%s,'grants':%s}".formatted(password, grants));
    String body = "{'name':'%s',%s}".formatted(name, password).replace('\'', '"');
    return json(http.send("POST", "/v1/sessions", body)).path("token").asText();
  }

  /** Gives all records new labels; r0 and r1 are always visible, and r2 never. Returns the stamp. */
  private static String write(Random random) {
    List<String> labels =
        List.of("'acl':['hr'],", "'owner':'ana',", "'acl':['it'],", "", "'acl':['it','hr'],", "'owner':'bo',");
    var records = new ArrayList<String>();
    for (int i = 0; i < RECORDS; i++) {
      String text =
          random.ints(1 + random.nextInt(9), 0, WORDS.size()).mapToObj(WORDS::get).collect(Collectors.joining(" "));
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
    ok(admin, "POST " + DOCS + "/vectors", "{'vectors':" + records + "}");
    return ok(admin, "POST " + DOCS + "/vectors/count", "{}").at("/consistency_info/as_of").asText();
  }

  private static List<Float> vector(Random random) {
    return List.of(random.nextFloat() - 0.5f, random.nextFloat() - 0.5f, 0.1f + random.nextFloat());
  }

  private static RawHttp.Response send(String key, String route, String body) {
    String[] parts = route.split(" ");
    return http.send(parts[0], parts[1], body.replace('\'', '"'), "Authorization: Bearer " + key, STRONG);
  }

  private static JsonNode ok(String key, String route, String body) {
    RawHttp.Response answer = send(key, route, body);
    assertThat(answer.status()).as("%s %s: %s", route, body, answer.text()).isBetween(200, 201);
    return json(answer);
  }

  private static JsonNode content(JsonNode answer) {
    return ((ObjectNode) answer).without(List.of("consistency_info", "search_info", "session_token", "request_id", "cursor"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "search | 'vector':[1,0,1],'k':20",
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
        "query | 'query':{'mmr':{'from':{'nearest':{'vector':[1,0,1]}}}},'include':['vector']",
        "query | 'query':{'rescore':{'from':{'text':'road','candidates':20},"
            + "'nearest':{'vector':[[1,0,1]],'using':'tokens'}}}",
      })
  void aReadEqualsThatOfTheAdministratorWithTheFilter(String route, String fields) {
    String path = "POST /v1/collections/live/" + route;
    String exact = route.startsWith("search") && fields.startsWith("'vector") ? "'exact':true," : "";
    for (String moment : List.of("", "'as_of':'" + past + "',")) {
      for (String own : List.of("", "{'price':{'$lt':70}}")) {
        String body = "{" + moment + fields + (own.isEmpty() ? "" : ",'filters':" + own) + "}";
        String both = own.isEmpty() ? VISIBLE : "{'$and':[" + own + "," + VISIBLE + "]}";
        // The same request comes first from the administrator, whose answer is then cached.
        JsonNode everything = content(ok(admin, path, body));
        JsonNode expected =
            content(ok(admin, path, "{" + moment + exact + fields + ",'filters':" + both + "}"));
        assertThat(expected).as(body).isNotEqualTo(everything);
        for (int time = 0; time < 2; time++) {
          JsonNode answer = ok(ana, path, body);
          assertThat(answer.at("/search_info/visited").asLong()).as(body).isZero();
          assertThat(content(answer)).as(body).isEqualTo(expected);
        }
        assertThat(content(ok(admin, path, body))).as(body).isEqualTo(everything);
      }
    }
  }

  private static List<String> visibleIds() {
    return ok(admin, "POST " + DOCS + "/vectors/scroll", "{'limit':200,'filters':" + VISIBLE + "}")
        .path("vectors")
        .findValuesAsText("id");
  }

  @Test
  void aHiddenRecordIsMissingAsAnAbsentOne() {
    List<String> all = IntStream.range(0, RECORDS).mapToObj(i -> "'r" + i + "'").toList();
    JsonNode got = ok(ana, "POST " + DOCS + "/vectors/get", "{'ids':" + all + "}");
    List<String> visible = visibleIds();
    assertThat(got.path("vectors").findValuesAsText("id")).containsExactlyInAnyOrderElementsOf(visible);
    assertThat(got.path("missing")).hasSize(RECORDS - visible.size());
    for (String request :
        List.of(
            "vectors/get {'id':'%s'}",
            "query {'query':{'nearest':{'id':'%s'}}}",
            "query {'query':{'recommend':{'positive':['r0'],'negative':['%s']}}}",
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

  @Test
  void nothingElseRevealsHiddenRecords() {
    for (JsonNode described :
        List.of(ok(ana, "GET " + DOCS, ""), ok(ana, "GET /v1/collections", "").at("/collections/0"))) {
      assertThat(described.path("records").asLong()).isZero();
      assertThat(described.path("shard_states")).isEmpty();
      assertThat(described.at("/warnings/0/code").asText()).isEqualTo("counts_hidden");
    }
    for (String target :
        List.of(DOCS + "/vectors/r0/history", DOCS + "/checksums", "/v1/journal/tail?collection=docs", "/v1/journal", "/v1/cluster")) {
      check(send(ana, "GET " + target, ""), 403, "permission_denied", "");
    }
    ok(admin, "PUT /v1/roles/editor", "{'permissions':['records.write','records.delete']}");
    String editor = login("cy", "['editor:docs','author:docs']");
    String none = "'filters':{'price':-1}";
    check(send(editor, "POST " + DOCS + "/vectors/delete", "{" + none + "}"), 403, "permission_denied", "");
    check(send(editor, "POST " + DOCS + "/vectors/patch", "{'metadata':{}," + none + "}"), 403, "permission_denied", "");
  }

  @Test
  void theCallerAndAnAdministratorCanAskForItsRights() {
    try (VecraftClient client =
        VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).apiKey(ana).build()) {
      Caller caller = client.whoami();
      assertThat(caller.user()).contains("ana");
      assertThat(caller.groups()).containsExactly("hr");
      assertThat(caller.rights())
          .extracting(right -> right.collections() + right.filterJson().orElseThrow().replace('"', '\''))
          .containsExactlyInAnyOrder("doc*{'acl':{'$in':['hr']}}", "docs{'owner':'ana'}");
      assertThat(client.checkAccess(AccessCheck.of("scroll").collection("doc-absent")).grant())
          .contains("staff:doc*");
      assertThat(client.checkAccess(AccessCheck.of("upsert").collection("docs")).reason().orElseThrow())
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
}
