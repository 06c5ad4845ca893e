package io.vecraft.program.api;

import static io.vecraft.program.api.PassageServer.HASHING;
import static io.vecraft.program.api.PassageServer.paragraph;
import static io.vecraft.program.api.PassageServer.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.VecraftClient;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CollectionServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A collection changes its model, or the address of its service, while it serves. */
class ModelChangeTest {
  private static final String PLAIN = "{'provider':'hashing','dimension':64}";

  /** It has the dimension of the service, so no check of a length notices a mix of the two. */
  private static final String FLAT = "{'provider':'hashing','dimension':2}";

  @TempDir static Path directory;
  private static PassageServer server;

  @BeforeAll
  static void start() throws IOException {
    server = new PassageServer(directory, Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void reset() {
    server.service.answers = _ -> true;
    server.service.refuses = _ -> false;
    server.service.second = 1;
  }

  private static JsonNode change(String name, String field, Object value) {
    return server.send("PATCH", name, "{'%s':%s}".formatted(field, value));
  }

  private static String code(JsonNode answer) {
    return answer.at("/error/code").asText();
  }

  private static JsonNode awaitStandby(String name, String flag) {
    return await()
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .until(() -> server.ok("GET", name, ""), is -> is.path("standby").path(flag).asBoolean());
  }

  private static void begin(String name, String embedding) {
    server.ok("PATCH", name, "{'standby_embedding':%s}".formatted(embedding));
  }

  private static JsonNode exchange(String name) {
    return server.ok(
        "PATCH",
        name,
        "{'embedding':%s}".formatted(awaitStandby(name, "ready").get("standby_embedding")));
  }

  private static List<String> passages(JsonNode hits) {
    return hits.path(0).path("passages").findValuesAsText("text");
  }

  @Test
  void aCollectionGainsPassagesAndKeepsItsVersionsAndItsPast() {
    server.ok(
        "PUT", "gain", "{'embedding':%s,'shards':2,'text_fields':{'text':{}}}".formatted(PLAIN));
    server.write("gain", "a", text("apple", "berry"));
    String past = ",'as_of':" + server.write("gain", "b", text("cedar", "daisy")).get("hlc");
    JsonNode history = server.post("gain/vectors/history", "{'id':'a'}").get("versions");
    JsonNode before = server.near("gain", "berry", "");

    begin("gain", "{'dimension':32,'passages':{'tokens':16}}");
    awaitStandby("gain", "ready");
    JsonNode after = server.near("gain", "berry", ",'standby':true");
    assertThat(passages(after)).containsExactly(paragraph("berry"));
    assertThat(server.near("gain", "berry", "")).isEqualTo(before);
    assertThat(code(change("gain", "standby_embedding", FLAT))).isEqualTo("conflict");

    assertThat(exchange("gain").path("dimension").asInt()).isEqualTo(32);
    server.restart();
    server.create("gain", PLAIN);
    assertThat(server.near("gain", "berry", "")).isEqualTo(after);
    assertThat(server.near("gain", "berry", past)).isEqualTo(before);
    exchange("gain");
    assertThat(server.near("gain", "berry", "")).isEqualTo(before);
    exchange("gain");

    begin("gain", "null");
    // Only the four passages stay in memory.
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .until(() ->
            server
                    .ok("GET", "gain", "")
                    .path("shard_states")
                    .valueStream()
                    .mapToInt(shard ->
                        shard.path("indexed_vectors").asInt()
                            + shard.path("not_indexed_vectors").asInt())
                    .sum()
                == 4);
    assertThat(server.near("gain", "berry", "")).isEqualTo(after);
    assertThat(server.post("gain/vectors/history", "{'id':'a'}").get("versions"))
        .isEqualTo(history);
    assertThat(code(server.send("POST", "gain/search", "{'text':'berry'%s}".formatted(past))))
        .isEqualTo("snapshot_expired");
    assertThat(server.post("gain/search", "{'text':'berry','mode':'text'%s}", past).get("results"))
        .hasSize(1);
    assertThat(server.post("gain/vectors/get", "{'id':'a'%s}", past).findValuesAsText("code"))
        .containsExactly("earlier_embedding");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyWriteReachesBothEmbeddings(boolean switched) {
    String name = "both-" + switched;
    server.create(name, PLAIN);
    List<String> ids =
        List.of("upsert", "patch", "filter", "batch", "transaction", "back", "bare", "mute");
    ids.forEach(id -> server.write(name, id, text("old", id)));
    begin(name, HASHING);
    awaitStandby(name, "ready");
    ObjectNode back = server.read(name, "back");
    if (switched) {
      exchange(name);
    }
    String fresh = "'metadata':{'text':'%s'}".formatted(text("fresh", "green"));
    server.write(name, "upsert", text("fresh", "green"));
    server.post(name + "/vectors/patch", "{'id':'patch',%s}", fresh);
    server.post(name + "/vectors/patch", "{'filters':{'$ids':['filter']},%s}", fresh);
    server.post(name + "/vectors/batch", "{'operations':[{'patch':[{'id':'batch',%s}]}]}", fresh);
    server.post(
        "/v1/transactions",
        "{'operations':[{'collection':'%s','patch':{'id':'transaction',%s}}]}",
        name,
        fresh);
    server.upsert(name, "{'id':'back','vector':%s,%s}".formatted(back.get("vector"), fresh));
    server.post(name + "/vectors/patch", "{'id':'bare','vector':null}");
    server.post(name + "/vectors/patch", "{'id':'mute','metadata':{'text':null}}");
    assertThat(
            server
                .send(
                    "POST",
                    name + "/vectors",
                    "{'vectors':[{'id':'own','vector':%s}]}".formatted(back.get("vector")))
                .toString())
        .contains("needs metadata.text");

    for (int side = 0; side < 2; side++) {
      server.create(name + side, exchange(name).get("embedding").toString());
      server.write(name + side, "r", text("fresh", "green"));
      ObjectNode wanted = server.read(name + side, "r");
      ids.subList(0, 6)
          .forEach(id ->
              assertThat(server.read(name, id).toString())
                  .isEqualTo(wanted.put("id", id).toString()));
      assertThat(server.read(name, "bare").path("vector")).isEmpty();
      assertThat(server.read(name, "mute").path("passages")).isEmpty();
      assertThat(server.read(name, "mute").path("vector").isEmpty()).isEqualTo(switched);
    }
  }

  @Test
  void aRefusedTextIsNamedAndASwitchEmbedsNothing() {
    server.ok("PUT", "refused", "{'embedding':%s,'tenancy':true}".formatted(PLAIN));
    server.send(
        "POST",
        "refused/vectors",
        "{'vectors':[{'id':'a','text':'fine'},{'id':'b','text':'bad'},{'id':'c','text':'good'}]}",
        "X-Tenant: t");
    server.service.refuses = texts -> texts.contains("bad");
    begin("refused", server.byService());

    JsonNode blocked = awaitStandby("refused", "blocked");
    assertThat(blocked.at("/standby/missing").asInt()).isOne();
    assertThat(blocked.at("/standby/error").asText()).startsWith("record t/b cannot be embedded");
    assertThat(code(change("refused", "embedding", blocked.get("standby_embedding"))))
        .isEqualTo("conflict");
    assertThat(
            code(
                server.send(
                    "POST", "refused/search", "{'text':'a','standby':true}", "X-Tenant: t")))
        .isEqualTo("not_ready");

    server.send("POST", "refused/vectors/delete", "{'ids':['b']}", "X-Tenant: t");
    exchange("refused");
    int embedded = server.service.embedded.size();
    exchange("refused");
    // After each refusal, the probe shows that the service takes other texts.
    assertThat(server.service.embedded)
        .filteredOn(text -> !text.equals("test"))
        .containsExactly("fine", "good");
    assertThat(server.service.embedded).hasSize(embedded);
  }

  @ParameterizedTest
  @ValueSource(strings = {"upsert", "transaction", "search"})
  void aRequestIsPreparedAgainIfTheModelChangesWhileItsTextIsEmbedded(String name) {
    server.create(name, server.byService());
    server.write(name, "a", "apple");
    var changed = new AtomicBoolean();
    server.service.answers =
        _ -> {
          if (!changed.getAndSet(true)) {
            begin(name, FLAT);
            exchange(name);
          }
          return true;
        };
    switch (name) {
      case "upsert" -> server.write(name, "b", "apple");
      case "transaction" ->
          server.post(
              "/v1/transactions",
              "{'operations':[{'collection':'transaction','upsert':{'id':'b','text':'apple'}}]}");
      default -> {
        assertThat(server.near(name, "apple", "")).isEqualTo(server.near(name, "apple", ""));
        return;
      }
    }
    for (int side = 0; side < 2; side++) {
      exchange(name);
      assertThat(server.read(name, "b").get("vector"))
          .isEqualTo(server.read(name, "a").get("vector"));
    }
  }

  @Test
  @Tag("ci_tier")
  void aStopDoesNotWaitForTheServiceAndTheNextStartContinues() {
    server.create("stopped", PLAIN);
    server.write("stopped", "a", "stall");
    var asked = new AtomicBoolean();
    server.service.answers = texts -> !texts.contains("stall") || asked.getAndSet(true);
    begin("stopped", server.byService());
    await().atMost(Duration.ofMinutes(2)).untilTrue(asked);
    server.restart();
    exchange("stopped");
    assertThat(server.read("stopped", "a").at("/vector/0").asInt()).isEqualTo("stall".length());
  }

  @Test
  void noCachedResultAndNoPageOfAScrollIsOfTheOtherEmbedding() {
    server.create("cached", FLAT);
    server.upsert("cached", "{'id':'a','text':'apple'},{'id':'b','text':'berries'}");
    begin("cached", server.byService());
    awaitStandby("cached", "ready");
    JsonNode second = server.read("cached", "b").get("vector");
    JsonNode cursor = server.post("cached/vectors/scroll", "{'limit':1}").get("cursor");
    JsonNode serving = server.post("cached/search", "{'vector':[5,1]}").get("results");
    JsonNode standby =
        server.post("cached/search", "{'vector':[5,1],'standby':true}").get("results");
    assertThat(standby).isNotEqualTo(serving);

    long since = exchange("cached").get("embedding_since").asLong();
    JsonNode eventual = server.send("POST", "cached/search", "{'vector':[5,1]}");
    assertThat(eventual.get("results")).isEqualTo(standby);
    assertThat(eventual.at("/consistency_info/as_of").asLong()).isGreaterThanOrEqualTo(since);
    assertThat(
            server
                .post("cached/vectors/scroll", "{'cursor':%s,'include':['vector']}", cursor)
                .at("/vectors/0/vector"))
        .isEqualTo(second);
  }

  @Test
  void anAddressAndAKeyChangeOnlyIfTheServiceGivesTheStoredVectors() throws IOException {
    server.create("moved", server.byService());
    server.write("moved", "a", text("apple", "berry"));
    String url = server.service.url() + "/new";
    server.service.second = -100;
    assertThat(code(change("moved", "embedding", "{'url':'%s'}".formatted(url))))
        .isEqualTo("conflict");
    server.service.second = 1;
    assertThat(
            change(
                    "moved",
                    "embedding",
                    "{'url':'%s'}".formatted(server.service.url().resolve("/v2")))
                .toString())
        .contains("is not allowed");
    assertThat(code(change("moved", "embedding", "{'model':'other'}")))
        .isEqualTo("invalid_argument");

    Path key = Files.writeString(directory.resolve("key"), "made-up");
    server.run(
        0,
        "collection",
        "alter",
        "moved",
        "--embedding={\"url\":\"%s\",\"api_key_ref\":\"file:%s\"}".formatted(url, key));
    server.service.lastCall = "";
    server.write("moved", "b", "cedar");
    assertThat(server.service.lastCall).isEqualTo("/v1/new/embeddings Bearer made-up");
    assertThat(
            change("moved", "embedding", "{'api_key_ref':null}")
                .get("embedding")
                .has("api_key_ref"))
        .isFalse();
  }

  @Test
  @Tag("ci_tier")
  void theCommandsChangeTheModelAndAnUndoEmbedsAgain() throws IOException {
    server.create("undone", FLAT);
    String past = server.write("undone", "a", "apple").get("hlc").asText();
    String first = server.write("undone", "a", "berries").get("request_id").asText();
    String second = server.write("undone", "a", "cedar tree").get("request_id").asText();
    assertThat(server.run(4, "embedding", "switch", "undone")).contains("prepare one first");
    server.run(0, "embedding", "prepare", "undone", server.byService().replace('\'', '"'));
    assertThat(
            server.run(
                0,
                "embedding",
                "compare",
                "undone",
                Files.writeString(directory.resolve("q.txt"), "tree").toString()))
        .contains("share 100%");
    server.run(0, "embedding", "switch", "undone");

    server.run(0, "undo", second);
    assertThat(server.read("undone", "a").at("/vector/0").asInt()).isEqualTo("berries".length());
    server.run(0, "embedding", "drop-standby", "undone");
    server.run(0, "undo", first);
    assertThat(server.read("undone", "a").at("/vector/0").asInt()).isEqualTo("apple".length());
    assertThat(server.run(2, "export", "undone", "--as-of", past)).contains("--no-vectors");
  }

  @Test
  void theSwitchSaysWhatIsLeftToDo() throws IOException {
    Path file =
        Files.writeString(directory.resolve("imported.jsonl"), "{\"id\":\"a\",\"text\":\"apple\"}");
    server.run(0, "import", file.toString());
    server.ok("PUT", "words-alone", "{'text_fields':{'text':{}}}");
    for (String name : List.of("imported", "words-alone")) {
      begin(name, PLAIN);
      awaitStandby(name, "ready");
    }

    assertThat(server.run(0, "embedding", "switch", "imported"))
        .contains("drop-standby", "collection alter imported --annotations vecraft.search_mode=");
    assertThat(server.run(0, "embedding", "switch", "words-alone").strip())
        .isEqualTo("Switched the embedding of collection words-alone.");
  }

  @Test
  @Tag("ci_tier")
  void theJavaClientChangesToALocalModelWithPassages() {
    server.create("java", PLAIN);
    server.write("java", "a", "apple");
    try (VecraftClient client =
        VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build()) {
      client.prepareEmbedding("java", CollectionSpec.ofModel("maker/tiny"));
      awaitStandby("java", "ready");
      assertThat(
              client
                  .prepareEmbedding("java", CollectionSpec.ofModel("maker/tiny"))
                  .standby()
                  .orElseThrow()
                  .ready())
          .isTrue();
      client.switchEmbedding("java");
      assertThat(client.dropStandby("java").standby()).isEmpty();
      client.createCollection("java", CollectionSpec.ofModel("maker/tiny"));
    }
    assertThat(passages(server.near("java", "apple", ""))).containsExactly("apple");
  }

  @Test
  @Tag("ci_tier")
  void theStandbyOfAResourceInheritsNoSetting() {
    String owner = "X-Collection-Owner: team/owned";
    String model = "'provider':'onnx','model':'maker/tiny'";
    server.send("PUT", "owned", "{'embedding':{%s,'query_prefix':'a '}}".formatted(model), owner);

    JsonNode is =
        server.send(
            "PATCH", "owned", "{'standby_embedding':{%s,'passages':true}}".formatted(model), owner);

    assertThat(is.at("/embedding/query_prefix").textValue()).as("%s", is).isEqualTo("a ");
    assertThat(is.at("/standby_embedding/query_prefix").textValue()).isEmpty();
  }

  @Test
  @Tag("ci_tier")
  void grpcPreparesSwitchesAndDrops() {
    server.create("grpc", PLAIN);
    server.write("grpc", "a", "apple");
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var stub = CollectionServiceGrpc.newBlockingStub(channel);
      var change = AlterCollectionRequest.newBuilder().setName("grpc");
      Struct standby =
          stub.alterCollection(
                  change
                      .clone()
                      .setStandbyEmbedding(
                          Struct.newBuilder()
                              .putFields("dimension", Value.newBuilder().setNumberValue(8).build()))
                      .build())
              .getCollection()
              .getStandbyEmbedding();
      awaitStandby("grpc", "ready");
      var switched =
          stub.alterCollection(change.clone().setEmbedding(standby).build()).getCollection();
      assertThat(switched.getDimension()).isEqualTo(8);
      assertThat(switched.getStandby().getReady()).isTrue();
      assertThat(
              stub.alterCollection(change.setRemoveStandbyEmbedding(true).build())
                  .getCollection()
                  .hasStandby())
          .isFalse();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aBatchThatIsPartlyAppliedIsNotReportedAsRefused() {
    server.create("partly", server.byService());
    server.write("partly", "a", "apple");
    var changed = new AtomicBoolean();
    server.service.answers =
        _ -> {
          if (!changed.getAndSet(true)) {
            begin("partly", FLAT);
          }
          return true;
        };
    JsonNode answer =
        server.send(
            "POST",
            "partly/vectors/batch",
            "{'operations':[{'upsert':[{'id':'own','vector':[1,2]}]},{'patch':[{'id':'a','metadata':{'text':'pear'}}]}]}");
    assertThat(server.read("partly", "own").get("vector")).hasSize(2);
    assertThat(answer.at("/error/code").asText()).isEqualTo("outcome_unknown");
  }
}
