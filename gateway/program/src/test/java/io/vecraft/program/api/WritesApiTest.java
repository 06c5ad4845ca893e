package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Filter;
import io.vecraft.client.Metric;
import io.vecraft.client.Patch;
import io.vecraft.client.PatchResult;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.client.WriteBatch;
import io.vecraft.client.WriteBatchResult;
import io.vecraft.common.Deadline;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.AliasAction;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.ChangeAliasesRequest;
import io.vecraft.proto.api.CollectionDescription;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.GetCollectionRequest;
import io.vecraft.proto.api.ListAliasesRequest;
import io.vecraft.proto.api.PatchManyRequest;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.WriteBatchRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Aliases, patches, batches, changed definitions, expiry and large metadata, as clients see them.
 */
class WritesApiTest {
  private static final String ALIASES = "/v1/aliases";
  private static final String STRONG = "X-Consistency-Level: strong";

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() {
    server = start("data");
    http = new RawHttp(server.port());
  }

  private static Standalone start(String data) {
    return Standalone.start(
        StandaloneConfig.builder(directory.resolve(data))
            .port(0)
            .archive(Optional.of(archive(data)))
            .build());
  }

  private static ArchiveSettings archive(String data) {
    return new ArchiveSettings(
        directory.resolve(data + "-archive").toString(), Duration.ofSeconds(1), Optional.empty());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** The body is JSON with ' for ". */
  private static RawHttp.Response send(RawHttp to, String route, String body, String... headers) {
    String[] words = route.split(" ");
    String path = words[1].startsWith("/") ? words[1] : "/v1/collections/" + words[1];
    return to.send(words[0], path, body.replace('\'', '"'), headers);
  }

  private static JsonNode ok(RawHttp to, String route, String body, String... headers) {
    RawHttp.Response response = send(to, route, body, headers);
    assertThat(response.status()).as(response.text()).isLessThan(300);
    return json(response);
  }

  private static JsonNode ok(String route, String body, String... headers) {
    return ok(http, route, body, headers);
  }

  private static void set(String alias, String collection) {
    ok(
        "POST " + ALIASES,
        "{'actions':[{'set':'%s','collection':'%s'}]}".formatted(alias, collection));
  }

  private static void pair(String name, String definition) {
    for (String collection : List.of(name + "-1", name + "-2")) {
      ok("PUT " + collection, definition);
      ok(
          "POST " + collection + "/vectors",
          "{'ack':'applied','vectors':[{'id':'%s','vector':[1,2]}]}".formatted(collection));
    }
    set(name, name + "-1");
  }

  @Test
  void theSameSearchFollowsTheAlias() {
    pair("live", "{'dimension':2}");
    for (String collection : List.of("live-1", "live-2", "live-1")) {
      set("live", collection);
      for (int i = 0; i < 3; i++) {
        assertThat(ok("POST live/search", "{'vector':[1,2]}").findValuesAsText("id"))
            .containsExactly(collection);
      }
    }
    JsonNode described = ok("PATCH live", "{'schema':{'n':'integer'}}");
    assertThat(described.path("name").asText()).isEqualTo("live-1");
    assertThat(described.path("aliases").toString()).isEqualTo("[\"live\"]");
    ok("POST live/compact", "");
    assertThat(ok("GET " + ALIASES, "").toString())
        .contains("{\"alias\":\"live\",\"collection\":\"live-1\"}");
  }

  @Test
  void grantsApplyToTheCollectionBehindTheAlias() {
    pair("granted", "{'dimension':2}");
    Function<String, String> key =
        grant ->
            "X-Api-Key: "
                + ok("POST /v1/keys", "{'name':'k','grants':['" + grant + "']}")
                    .path("key")
                    .asText();
    String first = key.apply("write:granted-1");
    String named = key.apply("admin:granted");
    String write = "{'vectors':[{'id':'a','vector':[1,2]}]}";
    ok("POST granted/vectors", write, first);
    ok("GET granted", "", first);
    assertThat(send(http, "GET granted", "", named).text()).contains("behind the alias");

    set("granted", "granted-2");

    for (String denied : List.of(first, named)) {
      assertThat(send(http, "POST granted/vectors", write, denied).status()).isEqualTo(403);
      assertThat(send(http, "POST granted/search", "{'vector':[1,2]}", denied).status())
          .isEqualTo(403);
    }
    assertThat(ok("GET " + ALIASES, "", first).path("aliases")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "POST /v1/aliases | {'actions':[]} | actions",
        "POST /v1/aliases | {'actions':[{'set':'a'}]} | actions[0].collection",
        "POST /v1/aliases | {'actions':[{'remove':'a'},{'set':'a','remove':'a'}]} | actions[1]",
        "POST /v1/aliases | {'actions':[{'set':'a/b','collection':'c'}]} | actions[0].set",
        "POST any/vectors/patch | {'metadata':{}} | id",
        "POST any/vectors/patch | {'filters':{}} | metadata",
        "POST any/vectors/patch | {'filters':{},'id':'a','metadata':{}} | id",
        "POST any/vectors/patch | {'filters':{},'if_version':'1','metadata':{}} | if_version",
        "PATCH any/vectors/a | {'replace':true} | metadata",
        "PATCH any/vectors/a | {'at':'a..b','metadata':{}} | at",
        "PATCH any/vectors/a | {'remove':['a','b[0]']} | remove[1]",
        "POST any/vectors | {'vectors':[{'if_absent':true,'if_present':true}]} | vectors[0].if_present",
        "POST any/vectors/batch | {'operations':[]} | operations",
        "POST any/vectors/batch | {'operations':[{}]} | operations[0]",
        "POST any/vectors/batch | {'operations':[{'upsert':[]}]} | operations[0].upsert",
        "POST any/vectors/batch | {'operations':[{'patch':[{'id':'a'}]}]} | operations[0].patch[0].metadata",
        "POST any/vectors/batch | {'operations':[{'delete':[{'id':'a'}],'delete_matching':{}}]} | operations[0]",
        "POST any/vectors/batch | {'operations':[{'delete_matching':{},'if_matches':{}}]} | operations[0].if_matches",
        "PUT any | {'indexes':{'a':'geo'}} | indexes.a",
      })
  void badRequestsAreRefusedByTheirPlace(String route, String body, String field) {
    check(send(http, route, body), 400, "invalid_argument", field);
  }

  @Test
  void aTextThatIsPatchedByFilterGetsItsVector() {
    ok("PUT notes", "{'embedding':{'provider':'hashing'},'dimension':64,'shards':1}");
    set("texts", "notes");
    String records =
        IntStream.range(0, 55)
            .mapToObj(i -> "{'id':'r%d','text':'secret %d','metadata':{'n':1}}".formatted(i, i))
            .collect(Collectors.joining(","));
    String own =
        "{'id':'own','vector':%s,'metadata':{'n':1,'text':'secret'}}"
            .formatted(Collections.nCopies(64, 1));
    ok(
        "POST texts/vectors",
        "{'vectors':[%s,%s,{'id':'like','text':'redacted'}]}".formatted(records, own));
    String patch = "{'filters':'n = 1','metadata':{'text':'redacted'}}";

    JsonNode answer = ok("POST texts/vectors/patch", patch, "X-Request-Id: redact");

    assertThat(answer.path("updated").asInt()).isEqualTo(56);
    assertThat(ok("POST texts/vectors/patch", patch, "X-Request-Id: redact")).isEqualTo(answer);
    JsonNode like = ok("GET texts/vectors/like", "", STRONG).path("vector");
    for (int i = 0; i < 55; i += 9) {
      assertThat(ok("GET texts/vectors/r" + i, "", STRONG).path("vector")).isEqualTo(like);
    }
    assertThat(ok("GET texts/vectors/own", "", STRONG).path("vector").path(0).asInt()).isEqualTo(1);
  }

  @Test
  void grpcAndTheJavaClientPatchByFilterAndChangeAliases() {
    pair("other", "{'dimension':2}");
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try (VecraftClient client =
        VecraftClient.builder().endpoint("127.0.0.1:" + server.port()).build()) {
      var collections = CollectionServiceGrpc.newBlockingStub(channel);
      var moved = AliasAction.newBuilder().setSet("other").setCollection("other-2");
      var unused =
          collections.changeAliases(ChangeAliasesRequest.newBuilder().addActions(moved).build());
      assertThat(collections.listAliases(ListAliasesRequest.getDefaultInstance()).getAliasesList())
          .anyMatch(a -> a.getAlias().equals("other") && a.getCollection().equals("other-2"));
      assertThat(
              collections
                  .getCollection(GetCollectionRequest.newBuilder().setName("other").build())
                  .getAliasesList())
          .containsExactly("other");
      var all =
          PatchManyRequest.newBuilder()
              .setCollection("other")
              .setAll(true)
              .setMetadataJson("{\"n\":1}");
      assertThat(RecordServiceGrpc.newBlockingStub(channel).patchMany(all.build()).getUpdated())
          .isEqualTo(1);

      client.changeAliases(Map.of("java", "other-2"), List.of("other"));
      assertThat(client.aliases()).containsEntry("java", "other-2").doesNotContainKey("other");
      assertThat(client.collection("other-2").aliases()).containsExactly("java");
      PatchResult result =
          client.patchMatching("java", Filter.eq("n", 1), Collections.singletonMap("n", null));
      assertThat(List.of(result.updated(), result.skipped())).containsExactly(1L, 0L);
      assertThat(client.count("java", Filter.eq("n", 1))).isZero();
    } finally {
      channel.shutdownNow();
    }
  }

  private static String metadata(RawHttp to, String record, String... headers) {
    String[] strong = Stream.concat(Stream.of(STRONG), Stream.of(headers)).toArray(String[]::new);
    return ok(to, "GET " + record, "", strong).path("metadata").toString().replace('"', '\'');
  }

  @Test
  void aBatchStaysWithinItsTenantAndHasAHistory() {
    ok("PUT shops", "{'dimension':2,'shards':2,'tenancy':true}");
    String mine = "X-Tenant: mine";
    String other = "X-Tenant: other";
    ok("POST shops/vectors", "{'vectors':[{'id':'a','vector':[1,2],'metadata':{'n':1}}]}", other);

    JsonNode answer =
        ok(
            "POST shops/vectors/batch",
            """
            {'operations':[
              {'upsert':[{'id':'a','vector':[1,2],'metadata':{'n':1,'o':{'x':1}}},
                         {'id':'b','vector':[1,2],'if_present':true}], 'if_matches':'n = 7'},
              {'patch':[{'id':'a','at':'o','metadata':{'y':2}},{'id':'b','metadata':{}}], 'if_matches':'n = 1'},
              {'patch_matching':{'filters':'o.y = 2','remove':['o.x'],'vector':null}},
              {'delete_matching':{'$has_vector':true}}]}
            """,
            mine);

    assertThat(answer.findValuesAsText("outcome"))
        .containsExactly("created", "not_found", "updated", "not_found");
    assertThat(answer.findValuesAsText("changed")).containsExactly("1", "1", "1", "0");
    assertThat(metadata(http, "shops/vectors/a", mine)).isEqualTo("{'n':1,'o':{'y':2}}");
    assertThat(metadata(http, "shops/vectors/a", other)).isEqualTo("{'n':1}");
    String patched = answer.at("/operations/1/results/0/version").asText();
    assertThat(ok("GET shops/vectors/a?as_of=" + patched, "", mine).at("/metadata/o/x").asInt())
        .isEqualTo(1);
    assertThat(ok("GET shops/vectors/a/history", "", mine).path("versions")).hasSize(3);
    assertThat(
            ok("GET /v1/operations/" + answer.path("request_id").asText(), "").path("operations"))
        .hasSize(3);
  }

  @Test
  void eachOperationOfABatchNeedsItsPermission() {
    ok("PUT guarded", "{'dimension':2}");
    ok("PUT /v1/roles/scribe", "{'permissions':['records.write']}");
    String key =
        "X-Api-Key: "
            + ok("POST /v1/keys", "{'name':'k','grants':['scribe:guarded']}").path("key").asText();
    String upsert = "{'upsert':[{'id':'a','vector':[1,2]}]";
    Map<String, String> lacking =
        Map.of(
            "},{'delete':[{'id':'a'}]}", "records.delete",
            "},{'patch_matching':{'filters':{},'metadata':{}}}", "records.read",
            ",'if_matches':{}}", "records.read");

    lacking.forEach((rest, permission) ->
        assertThat(
                send(
                        http,
                        "POST guarded/vectors/batch",
                        "{'operations':[" + upsert + rest + "]}",
                        key)
                    .text())
            .contains("permission_denied", permission));

    assertThat(ok("POST guarded/vectors/count", "{}", STRONG).path("count").asInt()).isZero();
    ok("POST guarded/vectors/batch", "{'operations':[" + upsert + "}]}", key);
  }

  @Test
  void replacedMetadataGetsTheVectorOfItsTextAndTheDefaultExpiry() {
    ok(
        "PUT memos",
        "{'embedding':{'provider':'hashing'},'dimension':64,'ttl':{'field':'until','default_s':3600}}");
    ok(
        "POST memos/vectors",
        "{'vectors':[{'id':'a','text':'old','metadata':{'n':1}},{'id':'b','text':'old'},{'id':'like','text':'new'}]}");
    JsonNode old = ok("GET memos/vectors/b", "", STRONG).path("vector");

    ok(
        "POST memos/vectors/batch",
        "{'operations':[{'patch':[{'id':'a','replace':true,'metadata':{'text':'new'}},"
            + "{'id':'b','at':'quote','metadata':{'text':'new'}}]}]}");

    JsonNode replaced = ok("GET memos/vectors/a", "", STRONG);
    assertThat(replaced.path("vector")).isEqualTo(ok("GET memos/vectors/like", "").path("vector"));
    assertThat(replaced.path("metadata").fieldNames())
        .toIterable()
        .containsExactly("text", "until");
    assertThat(ok("GET memos/vectors/b", "").path("vector")).isEqualTo(old);
  }

  @Test
  void zeroVectorsAreTakenOnRequestAndAnIndexTakesAnyValue() {
    ok("PUT loose", "{'dimension':2,'indexes':{'n':'integer'}}");
    String records =
        "{'vectors':[{'id':'zero','vector':[0,0],'metadata':{'n':'text'}},{'id':'one','vector':[1,0],'metadata':{'n':1}}]}";
    check(send(http, "POST loose/vectors", records), 400, "invalid_vector", "vectors[0].vector");

    ok("PATCH loose", "{'allow_zero_vectors':true}");
    ok("POST loose/vectors", records);

    assertThat(ok("POST loose/search", "{'vector':[2,0]}", STRONG).findValues("score"))
        .map(JsonNode::asDouble)
        .containsExactly(1.0, 0.0);
    assertThat(ok("POST loose/search", "{'vector':[0,0]}").findValues("score"))
        .map(JsonNode::asDouble)
        .containsExactly(0.0, 0.0);
    for (String type : List.of("'integer'", "'datetime'", "null", "'keyword'")) {
      ok("PATCH loose", "{'indexes':{'n':" + type + "}}");
      assertThat(
              ok("POST loose/vectors/scroll", "{'filters':{'n':'text'}}", STRONG)
                  .findValuesAsText("id"))
          .containsExactly("zero");
    }
  }

  @Test
  void grpcAndTheJavaClientWriteBatches() throws TextFormat.ParseException {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try (VecraftClient client =
        VecraftClient.builder().endpoint("127.0.0.1:" + server.port()).build()) {
      CollectionSpec spec =
          CollectionSpec.ofDimension(2).metric(Metric.L1).sparseVector("s", false);
      assertThat(client.createCollection("blocks", spec).metric()).isEqualTo(Metric.L1);
      WriteBatch batch =
          new WriteBatch()
              .upsert(
                  List.of(Upsert.of("a", 1f, 2f).with("n", 1), Upsert.of("b", 1f, 2f).with("n", 2)))
              .patch(
                  List.of(Patch.of("a").at("o").set("x", 1), Patch.of("b").replacing()),
                  Filter.eq("n", 1))
              .patchMatching(Filter.eq("n", 1), Patch.withoutId().removePath("n"));
      assertThat(client.write("blocks", batch).operations())
          .map(WriteBatchResult.Operation::skipped)
          .containsExactly(0L, 1L, 0L);

      String request =
          """
          collection: 'blocks'
          operations {upsert {id: 'c' vector: [1, 1]} if_matches: '{}'}
          operations {patch {id: 'a' at: 'o' replace: true metadata_json: '{"y": 1}'}}
          operations {patch_matching {filters: 'n = 2' remove: 'n'}}
          operations {delete {id: 'c'}}
          operations {delete_matching: 'o IS NULL'}
          """;
      assertThat(
              RecordServiceGrpc.newBlockingStub(channel)
                  .writeBatch(TextFormat.parse(request, WriteBatchRequest.class))
                  .getOperationsList())
          .map(result -> result.getChanged())
          .containsExactly(1L, 1L, 1L, 1L, 1L);
      CollectionDescription described =
          CollectionServiceGrpc.newBlockingStub(channel)
              .alterCollection(
                  AlterCollectionRequest.newBuilder()
                      .setName("blocks")
                      .addRemoveVectors("s")
                      .build())
              .getCollection();

      assertThat(List.of(described.getMetric(), described.getActualMetric()))
          .containsExactly("l2", "l1");
      assertThat(described.getVectorsMap()).isEmpty();
      assertThat(metadata(http, "blocks/vectors/a")).isEqualTo("{'o':{'y':1}}");
      assertThat(ok("POST blocks/search", "{'vector':[4,6]}", STRONG).findValues("distance"))
          .map(JsonNode::asDouble)
          .containsExactly(7.0);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aDroppedVectorStaysGoneAfterARestartAndAnEarlierRestoreHasIt() {
    String before;
    try (Standalone first = start("dropping")) {
      var to = new RawHttp(first.port());
      ok(to, "PUT a", "{'vectors':{'v':{'dimension':2}},'annotations':{'k':'kept'}}");
      ok(
          to,
          "POST a/vectors",
          "{'vectors':[{'id':'old','vectors':{'v':[1,2]},'metadata':{'x':{'y':1}}}]}");
      before = ok(to, "PATCH a/vectors/old", "{'remove':['x.y']}").path("hlc").asText();
      ok(to, "PATCH a", "{'vectors':{'v':null}}");
      ok(to, "PATCH a", "{'vectors':{'v':{'dimension':3,'metric':'l1'}},'indexes':{'n':'float'}}");
      ok(
          to,
          "POST a/vectors",
          "{'ack':'applied','vectors':[{'id':'new','vectors':{'v':[1,2,3]}}]}");
    }
    try (Standalone again = start("dropping")) {
      var to = new RawHttp(again.port());
      assertThat(ok(to, "GET a/vectors/old", "", STRONG).has("vectors")).isFalse();
      assertThat(ok(to, "POST a/search", "{'using':'v','vector':[1,2,4]}").findValuesAsText("id"))
          .containsExactly("new");
    }

    DatabaseRestore.of(new Past(archive("dropping"), before, Optional.empty()))
        .write(directory.resolve("undropped"), count -> {});

    try (Standalone restored = start("undropped")) {
      var to = new RawHttp(restored.port());
      assertThat(ok(to, "GET a/vectors/old", "", STRONG).at("/vectors/v")).hasSize(2);
      assertThat(metadata(to, "a/vectors/old")).isEqualTo("{'x':{}}");
      assertThat(ok(to, "GET a", "").at("/annotations/k").asText()).isEqualTo("kept");
    }
  }

  @Test
  void aRestoreHasAliasesAndLargeRecordsAndLeavesExpiryPaused() throws InterruptedException {
    String moment;
    String large = "x".repeat(1_000_000);
    try (Standalone lost = start("lost")) {
      var to = new RawHttp(lost.port());
      ok(to, "PUT a", "{'dimension':2,'schema':{'until':'datetime'},'ttl':{'field':'until'}}");
      ok(to, "POST " + ALIASES, "{'actions':[{'set':'b','collection':'a'}]}");
      ok(
          to,
          "POST b/vectors",
          "{'vectors':[{'id':'large','vector':[1,2],'metadata':{'x':'" + large + "'}}]}");
      ok(to, "PATCH b/vectors/large", "{'metadata':{'n':1}}");
      String due =
          "{'vectors':[{'id':'due','vector':[1,2],'metadata':{'until':'2020-01-01T00:00:00Z'}}]}";
      moment = ok(to, "POST b/vectors", due).path("hlc").asText();
      awaitMetric(to, "vecraft_gateway_expired_records_total 1.0");
    }
    DatabaseRestore restore =
        DatabaseRestore.of(new Past(archive("lost"), moment, Optional.empty()));
    assertThat(restore.pausedExpiry().orElseThrow()).contains("paused in a.", "--ttl paused=false");
    restore.write(directory.resolve("restored"), count -> {});

    try (Standalone restored = start("restored")) {
      var to = new RawHttp(restored.port());
      assertThat(ok(to, "GET b", "").path("ttl").path("paused").asBoolean()).isTrue();
      JsonNode metadata = ok(to, "GET b/vectors/large", "", STRONG).path("metadata");
      assertThat(metadata.path("x").asText().equals(large) && metadata.has("n")).isTrue();
      ok(to, "GET b/vectors/due", "", STRONG);
      ok(to, "PATCH a", "{'ttl':{'paused':false}}");
      awaitMetric(to, "vecraft_gateway_expired_records_total 1.0");
      assertThat(send(to, "GET b/vectors/due", "", STRONG).status()).isEqualTo(404);
    }
  }

  private static void awaitMetric(RawHttp to, String line) throws InterruptedException {
    Deadline deadline = Deadline.afterMillis(60_000);
    while (!to.send("GET", "/metrics", "").text().contains(line)) {
      deadline.check("waiting for " + line);
      Thread.sleep(50);
    }
  }
}
