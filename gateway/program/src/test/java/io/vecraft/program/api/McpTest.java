package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.limits.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The endpoint for agents, on one server that requires keys. */
class McpTest {
  private static final List<String> READING =
      List.of(
          "list_collections",
          "describe_collection",
          "search",
          "evaluate",
          "get_records",
          "record_history");

  private static AuditedServer server;
  private static McpCalls admin;

  @BeforeAll
  static void start(@TempDir Path data) {
    server = new AuditedServer(data, c -> c.limits(Limits.defaults().with(AccessMatrix.LIMITS)));
    admin = McpCalls.of(server.http, server.adminKey).with("X-Timeout-Ms: 300000");
    // Loading the SDK may take a busy machine longer than the client waits for one answer.
    await().atMost(Duration.ofMinutes(10)).ignoreExceptions().until(() -> !admin.tools().isEmpty());
    admin.ok("create_collection", "{'collection':'Pets & 100% more','schema':{'age':'integer'}}");
    admin.ok(
        "add_documents",
        """
        {'collection':'Pets & 100% more','documents':[
          {'id':'cat','text':'Cats sleep all day','metadata':{'age':3,'kind':'cat'}},
          {'id':'dog','text':'Dogs run and sleep','metadata':{'age':5,'kind':'dog'}},
          {'id':7,'text':'A fish swims','metadata':{'age':1,'kg':0.10000000000000000001}}]}
        """);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String pets(String more) {
    return "{'collection':'Pets & 100% more'" + more + "}";
  }

  private static McpCalls as(String grant) {
    return McpCalls.of(server.http, server.key(grant).path("key").asText());
  }

  private static List<String> ids(JsonNode items) {
    return items.valueStream().map(item -> item.path("id").asText()).toList();
  }

  private static List<String> found(McpCalls caller, String arguments) {
    return ids(caller.ok("search", arguments).path("results"));
  }

  @Test
  void bothGenerationsOfTheProtocolAreServedWithoutASession() {
    var hello =
        admin.request(
            "initialize",
            "{'protocolVersion':'2025-06-18','capabilities':{},'clientInfo':{'name':'t','version':'1'}}");
    assertThat(json(hello).at("/result/protocolVersion").asText()).isEqualTo("2025-06-18");
    assertThat(json(hello).at("/result/instructions").asText()).contains("list_collections");
    assertThat(hello.headers()).doesNotContainKey("mcp-session-id");
    assertThat(admin.post("{'jsonrpc':'2.0','method':'notifications/initialized'}").status())
        .isEqualTo(202);
    assertThat(admin.modern("server/discover", "").text()).contains(McpCalls.MODERN, "vecraft");
    assertThat(McpCalls.result(admin.sendModern("search", pets(",'text':'fish'"))).text())
        .contains("A fish swims", "0.10000000000000000001");
    assertThat(server.send(server.adminKey, "GET", "/mcp", "").status()).isEqualTo(405);
    assertThat(new McpCalls(server.http, "/mcp/", admin.headers()).tools()).hasSize(9);
  }

  @Test
  void whatIsNoMessageIsRefusedInTheProtocol() {
    String ping = "{'jsonrpc':'2.0','id':1,'method':'ping'}";
    for (String body : List.of("", "{", ping + ping, "{'id':1,'id':2}")) {
      refused(admin.post(body), 400, -32700);
    }
    for (String body : List.of("[" + ping + "]", "3", "null", "{'id':1}")) {
      refused(admin.post(body), 400, -32600);
    }
    refused(admin.request("no/such", "{}"), 200, -32601);
    refused(admin.modern("no/such", ""), 404, -32601);
    refused(admin.send("drop_everything", "{}"), 200, -32602);
    refused(admin.modern("tools/call", ",'name':'search'"), 400, -32020);
    McpCalls named = admin.with("Mcp-Name: search");
    refused(named.modern("tools/call", ",'name':'list_collections'"), 400, -32020);
    refused(named.modern("tools/call", ",'name':'search','requestState':'x'"), 400, -32602);
    assertThat(admin.with("MCP-Protocol-Version: 1999").post(ping).status()).isEqualTo(400);
    assertThat(admin.query("read_only=yes").post(ping).text()).contains("true or false");
    assertThat(admin.query("max_chars=10").post(ping).text()).contains("4000 to 1000000");
    var huge = admin.send("search", pets(",'vector':[" + "0,".repeat(500_000) + "0]"));
    assertThat(huge.status()).isEqualTo(413);
    assertThat(json(huge).path("id").asInt()).isEqualTo(7);
    assertThat(server.http.send("GET", "/metrics", "").text())
        .contains("vecraft_gateway_in_flight_bytes 0.0");
  }

  @Test
  void wrongParametersAreRefusedWithTheIdOfTheirRequest() {
    String initialize = "'initialize','params':{'protocolVersion':'2025-11-25',";
    Map.of(
            "'tools/call'",
            "params.name",
            "'tools/call','params':3",
            "params: an object",
            "'tools/call','params':{'name':'search','arguments':[]}",
            "params.arguments",
            "'tools/call','params':{'name':'serach'}",
            "Unknown tool: serach",
            "'tools/list','params':{'cursor':'x'}",
            "params.cursor",
            "'initialize'",
            "params.protocolVersion",
            initialize + "'capabilities':{'roots':3}}",
            "params.capabilities",
            "'ping','params':{'_meta':1}",
            "params._meta")
        .forEach((rest, reason) -> {
          RawHttp.Response answer = admin.post("{'jsonrpc':'2.0','id':'a','method':" + rest + "}");
          refused(answer, 200, -32602);
          assertThat(json(answer).path("id").asText()).isEqualTo("a");
          assertThat(answer.text()).contains(reason);
        });
    refused(admin.sendModern("search", "[]"), 400, -32602);
    assertThat(admin.sendModern("serach", "{}").text()).contains("Unknown tool: serach");
    assertThat(json(admin.request("tools/list", "[]")).at("/result/tools")).isNotEmpty();
    assertThat(json(admin.request("ping", "{'a':1,'a':2}")).path("id").asInt()).isEqualTo(7);
  }

  @Test
  void everyRevisionThatIsServedIsListed() {
    String all = "[\"2026-07-28\",\"2025-11-25\",\"2025-06-18\",\"2025-03-26\",\"2024-11-05\"]";
    assertThat(admin.modern("server/discover", "").text()).contains(all);
    RawHttp.Response unknown = admin.with("MCP-Protocol-Version: 1999").request("ping", "{}");
    refused(unknown, 400, -32022);
    assertThat(unknown.text()).contains(all, "1999");
  }

  @Test
  void aWrongKeyIsRefusedInTheFormThatItsClientReads() {
    McpCalls stranger = McpCalls.of(server.http, "wrong");
    RawHttp.Response answer = stranger.request("ping", "{}");
    refused(answer, 401, -32600);
    assertThat(json(answer).at("/error/message").asText()).isEqualTo("the key is not valid");
    assertThat(answer.header("www-authenticate")).contains("Bearer");
    assertThat(json(stranger.query("stdio=true").request("ping", "{}")).at("/error/code").asText())
        .isEqualTo("unauthenticated");
  }

  @Test
  void onlyADenseVectorIsOfferedForSearches() {
    assertThat(waysToSearch("sparse", "{'kind':'sparse'}")).doesNotContain("vector");
    assertThat(waysToSearch("dense", "{'dimension':2}")).contains("vector");
  }

  private static String waysToSearch(String collection, String vector) {
    String definition = ("{'vectors':{'v':" + vector + "}}").replace('\'', '"');
    server.send(server.adminKey, "PUT", "/v1/collections/" + collection, definition);
    JsonNode described = admin.ok("describe_collection", "{'collection':'" + collection + "'}");
    return described.path("search_by").toString();
  }

  private static void refused(RawHttp.Response answer, int status, int code) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(status);
    assertThat(json(answer).at("/error/code").asInt()).as(answer.text()).isEqualTo(code);
  }

  @Test
  void aWebPageOfAnotherOriginIsRefusedEvenWithAKey() {
    for (String origin : List.of("http://localhost:3000", "https://example.org", "null")) {
      var answer = admin.with("Origin: " + origin).request("ping", "{}");
      assertThat(answer.status()).isEqualTo(403);
      assertThat(answer.headers()).doesNotContainKey("access-control-allow-origin");
    }
    assertThat(admin.with("Origin: http://localhost").request("ping", "{}").status())
        .isEqualTo(200);
  }

  @Test
  void aCallerSeesTheToolsThatItMayUse() {
    assertThat(as("read").tools()).isEqualTo(READING);
    assertThat(as("search:x").tools()).containsExactlyElementsOf(READING.subList(0, 5));
    assertThat(as("write:x").tools()).hasSize(8).doesNotContain("create_collection");
    for (JsonNode tool : json(admin.request("tools/list", "{}")).at("/result/tools")) {
      assertThat(tool.at("/annotations/readOnlyHint").asBoolean())
          .isEqualTo(READING.contains(tool.path("name").asText()));
      assertThat(tool.at("/inputSchema/properties")).allMatch(one -> one.has("description"));
    }

    McpCalls reader = admin.query("read_only=true");
    assertThat(reader.tools()).isEqualTo(READING);
    String delete = pets(",'ids':['cat']");
    assertThat(reader.error("delete_records", delete)).contains("only reads");
    assertThat(McpCalls.result(reader.sendModern("delete_records", delete)).isError()).isTrue();
    assertThat(ids(reader.ok("get_records", delete).path("records"))).containsExactly("cat");
  }

  @Test
  void everyToolServesExactlyTheKeysThatItsRouteDeclares() {
    record Case(Endpoint endpoint, String tool, String more) {}
    List<Case> cases =
        List.of(
            new Case(Endpoint.LIST_COLLECTIONS, "list_collections", ""),
            new Case(Endpoint.GET_COLLECTION, "describe_collection", ""),
            new Case(Endpoint.SEARCH, "search", ",'vector':[1,2]"),
            new Case(Endpoint.SEARCH, "search", ""),
            new Case(Endpoint.SEARCH, "evaluate", ",'queries':[{'vector':[1,2]}]"),
            new Case(Endpoint.GET_RECORDS, "get_records", ",'ids':['a']"),
            new Case(Endpoint.HISTORY, "record_history", ",'id':'a'"),
            new Case(Endpoint.UPSERT, "add_documents", ",'documents':[{'vector':[1,2]}]"),
            new Case(Endpoint.DELETE_RECORDS, "delete_records", ",'ids':['a']"),
            new Case(Endpoint.DELETE_RECORDS, "delete_records", ",'filter':'filters = 1'"),
            new Case(Endpoint.CREATE_COLLECTION, "create_collection", ",'dimension':2"));
    assertThat(cases.stream().map(Case::tool).distinct().toList()).isEqualTo(admin.tools());
    var matrix = new AccessMatrix(server.server.port(), server.adminKey);
    var trials = new ArrayList<Executable>();
    for (Case one : cases) {
      String arguments =
          one.endpoint == Endpoint.LIST_COLLECTIONS
              ? "{}"
              : "{'collection':'first'" + one.more + "}";
      trials.add(() ->
          matrix.verify(
              one.endpoint,
              one.tool + " " + arguments,
              (key, place) -> outcome(key, place, one.tool, place.in(arguments))));
    }
    assertAll(trials);
  }

  private static AccessMatrix.Outcome outcome(
      Optional<String> key, AccessMatrix.Target place, String tool, String arguments) {
    var headers = new ArrayList<String>();
    key.ifPresent(text -> headers.add("X-Api-Key: " + text));
    place.tenant().ifPresent(tenant -> headers.add("X-Tenant: " + tenant));
    RawHttp.Response answer = new McpCalls(server.http, "/mcp", headers).send(tool, arguments);
    if (answer.status() != 200) {
      return new AccessMatrix.Outcome(answer.status(), answer.text());
    }
    String text = McpCalls.result(answer).text();
    return text.startsWith("permission_denied")
        ? new AccessMatrix.Outcome(403, text.replaceAll("^\\w+: |\\. Repeating.*", ""))
        : new AccessMatrix.Outcome(200, text);
  }

  @Test
  void searchesRankListAndCount() {
    assertThat(found(admin, pets(",'text':'sleeping cat'"))).containsExactly("cat", "dog");
    assertThat(found(admin, pets(",'text':'sleeping cat','match':'all'"))).containsExactly("cat");
    assertThat(found(admin, pets(",'text':'sleep','filter':'kind = `dog`'")))
        .containsExactly("dog");
    JsonNode listed =
        admin.ok(
            "search",
            pets(
                ",'filter':{'age':{'$gt':1}},'k':1,'order_by':'-age','facets':['kind'],'fields':['age']"));
    assertThat(listed.path("results")).hasToString("[{\"id\":\"dog\",\"metadata\":{\"age\":5}}]");
    assertThat(listed.path("matches").asInt()).isEqualTo(2);
    assertThat(listed.at("/facets/kind/values")).hasSize(2);
    assertThat(admin.ok("search", pets(",'text':'fish','highlight':true")).toString())
        .contains("\"ranges\":[[2,6]]");
    JsonNode described = admin.ok("describe_collection", pets(""));
    assertThat(described.path("records").asInt()).isEqualTo(3);
    assertThat(described.at("/schema/age").asText()).isEqualTo("integer");
    assertThat(described.path("search_by")).hasToString("[\"words\"]");
  }

  @Test
  void argumentsAreTakenAsModelsWriteThem() {
    String sloppy =
        ",'text':'sleep','vector':[],'k':'1','offset':1.0,'as_of':null,'tenant':'','mode':null,"
            + "'filter':'{\\'age\\': {\\'$gt\\': 1}}','fields':'[\\'age\\']'";
    assertThat(admin.ok("search", pets(sloppy)).at("/results/0/metadata")).hasSize(1);
    assertThat(ids(admin.ok("get_records", pets(",'ids':[7,'7']")).path("records")))
        .containsExactly("7");
  }

  @Test
  void anErrorNamesTheArgumentAndWhatToDo() {
    assertThat(admin.error("search", pets(",'query':'cat'")))
        .startsWith("unknown_field in query: ")
        .contains("collection, text, vector");
    assertThat(admin.error("search", "{}")).contains("in collection: it is needed");
    assertThat(admin.error("search", pets(",'k':500")))
        .contains("from 1 to 100 is needed, not 500");
    assertThat(admin.error("search", pets(",'mode':'text'"))).contains("needs a text");
    assertThat(admin.error("search", pets(",'filter':'age >> 1'")))
        .startsWith("invalid_filter in filter: ")
        .contains("A valid filter is");
    assertThat(admin.error("search", "{'collection':'pets'}")).contains("list_collections");
    assertThat(admin.error("search", "{'collection':'../keys'}")).contains("in collection: ");
    assertThat(admin.error("add_documents", pets(",'documents':[{'text':'a','title':'b'}]")))
        .contains("in documents[0].title", "belong in metadata");
    assertThat(admin.error("add_documents", pets(",'documents':[{'metadata':{'age':'old'}}]")))
        .startsWith("schema_violation in documents[0]");
    for (String nothing : List.of("", ",'filter':{}", ",'filter':'{}'", ",'filter':' '")) {
      assertThat(admin.error("delete_records", pets(nothing))).contains("filter that is not empty");
    }
    assertThat(admin.error("create_collection", "{'collection':'m','embedding':'no/model'}"))
        .contains("no/model", "--model");
  }

  @Test
  void writesHaveAHistoryAndAPast() {
    admin.ok("create_collection", "{'collection':'notes','embedding':{'provider':'hashing'}}");
    String notes = "{'collection':'notes',%s}";
    JsonNode added = admin.ok("add_documents", notes.formatted("'documents':[{'text':'one'}]"));
    String id = added.at("/ids/0").asText();
    String before = admin.ok("search", notes.formatted("'text':'one'")).path("as_of").asText();
    String again = "'documents':[{'id':'%s','text':'two'%s},{'id':'b','text':'three'}]";
    admin.ok("add_documents", notes.formatted(again.formatted(id, "")));
    assertThat(
            admin.error("add_documents", notes.formatted(again.formatted(id, ",'if_absent':true"))))
        .contains("\"written\":1", "\"outcome\":\"conflict\"", id);

    assertThat(admin.ok("delete_records", notes.formatted("'filter':'text = `two`'")).toString())
        .contains("\"deleted\":1");
    admin.ok("delete_records", notes.formatted("'ids':['b']"));
    String both = "'ids':['b','" + id + "']";
    assertThat(admin.ok("get_records", notes.formatted(both)).path("missing")).hasSize(2);
    JsonNode past = admin.ok("get_records", notes.formatted(both + ",'as_of':'" + before + "'"));
    assertThat(past.findValuesAsText("text")).containsExactly("one");

    JsonNode newest = admin.ok("record_history", notes.formatted("'limit':2,'id':'" + id + "'"));
    assertThat(newest.findValuesAsText("kind")).containsExactly("delete", "upsert");
    String older = "'id':'%s','cursor':'%s'".formatted(id, newest.path("cursor").asText());
    assertThat(admin.ok("record_history", notes.formatted(older)).findValuesAsText("request_id"))
        .containsExactly(added.path("request_id").asText());
  }

  @Test
  void aLongAnswerIsCutAndTheRestCanBeRead() {
    admin.ok("create_collection", "{'collection':'long'}");
    String text = "wörd \\\\ \\n \uD83D\uDE00 ".repeat(1_000);
    String documents =
        IntStream.range(10, 40)
            .mapToObj(
                i -> "{'id':'%d','text':'%s','metadata':{'a':{'b':[1,2]}}}".formatted(i, text))
            .collect(Collectors.joining(","));
    admin.ok("add_documents", "{'collection':'long','documents':[" + documents + "]}");
    McpCalls small = admin.query("max_chars=4000");

    var seen = new ArrayList<String>();
    while (seen.size() < 30) {
      String page = "{'collection':'long','k':30,'offset':" + seen.size() + "}";
      McpCalls.Result result = McpCalls.result(small.send("search", page));
      assertThat(result.text()).hasSizeLessThanOrEqualTo(4_000).contains("of 11000 characters");
      seen.addAll(ids(result.json().path("results")));
      assertThat(result.json().path("cut").asText())
          .contains(seen.size() < 30 ? "offset " + seen.size() : "get_records");
    }
    assertThat(seen).doesNotHaveDuplicates();

    String read = "{'collection':'long','ids':['10'],'field':'%s','start':%d}";
    var whole = new StringBuilder();
    for (int start = 0; start >= 0; ) {
      McpCalls.Result piece =
          McpCalls.result(small.send("get_records", read.formatted("text", start)));
      assertThat(piece.text()).hasSizeLessThanOrEqualTo(4_000);
      whole.append(piece.json().path("value").asText());
      start = piece.json().path("next_start").asInt(-1);
    }
    assertThat(whole).hasToString("wörd \\ \n \uD83D\uDE00 ".repeat(1_000));
    assertThat(small.ok("get_records", read.formatted("a.b", 0)).path("value").asText())
        .isEqualTo("[1,2]");
  }

  @Test
  void theFilterOfARoleHidesRecordsAndCounts() {
    server.admin(
        "PUT",
        "/v1/roles/cats",
        "{\"permissions\":[\"records.read\",\"collection.read\"],\"read_filter\":{\"kind\":\"cat\"}}");
    McpCalls cats = as("cats");
    assertThat(found(cats, pets(",'text':'sleep'"))).containsExactly("cat");
    JsonNode all = cats.ok("search", pets(",'facets':['kind']"));
    assertThat(all.path("matches").asInt()).isEqualTo(1);
    assertThat(all.toString()).doesNotContain("dog");
    assertThat(cats.error("get_records", pets(",'ids':['dog'],'field':'text'")))
        .startsWith("record_not_found");
    assertThat(cats.ok("describe_collection", pets("")).has("records")).isFalse();
    assertThat(cats.ok("list_collections", "{}").findValues("records")).isEmpty();
  }

  @Test
  void aModelCannotLeaveTheTenantOfItsConnection() {
    McpCalls acme = admin.with("X-Tenant: acme");
    acme.ok("create_collection", "{'collection':'tickets'}");
    String add = "{'collection':'tickets','documents':[{'id':'%s','text':'help'}]%s}";
    acme.ok("add_documents", add.formatted("a", ""));
    admin.ok("add_documents", add.formatted("g", ",'tenant':'globex'"));

    String globex = "{'collection':'tickets','tenant':'globex'}";
    assertThat(found(acme, "{'collection':'tickets'}")).containsExactly("a");
    assertThat(found(admin, globex)).containsExactly("g");
    assertThat(acme.error("search", globex)).contains("for tenant acme alone");
    assertThat(as("read:tickets/acme").error("search", globex)).startsWith("permission_denied");
    assertThat(admin.error("search", "{'collection':'tickets'}")).contains("the argument tenant");
  }

  @Test
  void callsAreAuditedAndMeasured() {
    server.create("watched", ",\"audit\":\"results\"");
    JsonNode key = server.key("read:watched");
    McpCalls reader = McpCalls.of(server.http, key.path("key").asText());
    reader.ok("search", "{'collection':'watched','vector':[0,0],'k':1}");
    reader.error("delete_records", "{'collection':'watched','ids':['a']}");

    String query = "principal=" + key.path("id").asText();
    await().atMost(Duration.ofMinutes(1)).until(() -> server.events(query).size() == 2);
    assertThat(server.events(query))
        .extracting(e -> e.path("operation").asText() + " " + e.path("outcome").asText())
        .containsExactlyInAnyOrder("search ok", "delete_records permission_denied");
    assertThat(server.http.send("GET", "/metrics", "").text())
        .contains("protocol=\"mcp\",route=\"delete_records\",status=\"403\"");
  }
}
