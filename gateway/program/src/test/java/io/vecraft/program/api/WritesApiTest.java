package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.Filter;
import io.vecraft.client.PatchResult;
import io.vecraft.client.VecraftClient;
import io.vecraft.common.Deadline;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.AliasAction;
import io.vecraft.proto.api.ChangeAliasesRequest;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.GetCollectionRequest;
import io.vecraft.proto.api.ListAliasesRequest;
import io.vecraft.proto.api.PatchManyRequest;
import io.vecraft.proto.api.RecordServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Aliases, patches by filter, expiry and large metadata, as clients see them. */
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
