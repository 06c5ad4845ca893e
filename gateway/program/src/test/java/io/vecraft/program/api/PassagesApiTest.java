package io.vecraft.program.api;

import static io.vecraft.program.api.PassageServer.HASHING;
import static io.vecraft.program.api.PassageServer.paragraph;
import static io.vecraft.program.api.PassageServer.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.proto.api.GetRequest;
import io.vecraft.proto.api.Record;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.UpsertRequest;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Passages from the write to the hit. */
class PassagesApiTest {
  private static PassageServer db;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    db = new PassageServer(directory, Map.of(EngineLimit.APPEND_BYTES, 200_000L));
  }

  @AfterAll
  static void stop() {
    db.close();
  }

  private static List<String> shown(JsonNode hit) {
    return hit.path("passages").findValuesAsText("text");
  }

  private static List<String> codes(JsonNode answer) {
    return answer.findValuesAsText("code");
  }

  @Test
  void aRecordScoresAsItsBestPassageWhichTheHitLocates() {
    db.ok("PUT", "found", "{'shards':2,'embedding':%s}".formatted(HASHING));
    db.write("found", "a", "😀" + text("apple") + "\\r\\n\\f" + text("river", "stone"));
    db.write("found", "b", text("cloud", "rivers"));
    JsonNode hits = db.near("found", "river", ",'include':[]");
    assertThat(hits.findValuesAsText("id")).containsExactly("a", "b");
    assertThat(hits.at("/0/score").asDouble())
        .isCloseTo(1, within(1e-5))
        .isEqualTo(hits.at("/0/passages/0/score").asDouble());
    assertThat(hits.at("/0/passages").toString().replace('"', '\''))
        .startsWith(
            "[{'text':'%s','start':45,'end':86,'line':2,'page':2,'ranges':[],"
                .formatted(paragraph("river")));
    assertThat(hits.at("/1/passages/0").has("page")).isFalse();
    assertThat(shown(db.near("found", "stone", ",'passages':20").get(0)))
        .hasSize(3)
        .startsWith(paragraph("stone"));
    assertThat(shown(db.near("found", "stone", ",'passages':0").get(0))).isEmpty();
    for (String words :
        List.of("'stnoe'", "'sto','prefix':true", "'rock','synonyms':[['rock','stone']]")) {
      JsonNode best =
          db.post("found/search", "{'mode':'text','text':%s}", words).at("/results/0/passages/0");
      assertThat(best.path("line").asInt()).as(words).isEqualTo(4);
      assertThat(best.get("ranges").toString()).startsWith("[[0,5],[6,11],");
    }
    for (String mode : List.of("text", "hybrid")) {
      JsonNode best =
          db.post("found/search", "{'text':'stones','mode':'%s'}", mode)
              .at("/results/0/passages/0");
      assertThat(best.get("line").asInt()).isEqualTo(4);
      assertThat(best.get("ranges").toString()).startsWith("[[0,5],[6,11],");
      assertThat(best.has("score")).isEqualTo(mode.equals("hybrid"));
    }
    assertThat(
            db.post("found/search/batch", "{'texts':['stone']}")
                .at("/results/0/passages/0/0/line")
                .asInt())
        .isEqualTo(4);
    assertThat(
            db.post("found/vectors/count", "{'filters':{'$has_vector':true}}").get("count").asInt())
        .isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'nearest':{'id':'example'}}",
        "{'recommend':{'positive':['example'],'strategy':'best_score'}}",
        "{'mmr':{'from':{'nearest':{'id':'example'}}}}",
        "{'rescore':{'from':{'text':'apple'},'nearest':{'id':'example'}}}"
      })
  void everyNodeComparesAllPassages(String node) {
    db.create("nodes", HASHING);
    db.write("nodes", "example", text("river"));
    db.write("nodes", "near", "apple " + text("river"));
    db.write("nodes", "same", text("apple", "river"));
    JsonNode hits =
        db.post("nodes/query", "{'query':%s,'include':['vector']}", node).get("results");
    assertThat(hits.findValuesAsText("id")).containsExactly("same", "near");
    assertThat(hits).allMatch(hit -> hit.get("vector").size() == 64 && !hit.has("vectors"));
  }

  @Test
  void theDefinitionIsWrittenOutAndARepetitionMatchesWhatItOmits() {
    String settings = "{'dimension':8,'embedding':{%s'provider':'hashing'}}";
    JsonNode stored =
        db.ok("PUT", "defined", settings.formatted("'passages':{'tokens':99},")).get("embedding");
    assertThat(stored.get("passages").toString()).isEqualTo("{\"tokens\":99,\"revision\":1}");
    db.create("defined", stored.toString());
    db.ok("PUT", "defined", settings.formatted(""));
    db.ok("PUT", "defined", settings.formatted("'passages':true,"));
    assertThat(codes(db.send("PUT", "defined", settings.formatted("'passages':false,"))))
        .containsExactly("collection_exists");
    for (String wrong : List.of("'yes'", "{'tokens':1}", "{'revision':2}", "{'overlap':1}")) {
      assertThat(
              db.send("PUT", "wrong", settings.formatted("'passages':" + wrong + ","))
                  .at("/error/field")
                  .asText())
          .startsWith("embedding.passages");
    }
    db.ok("PUT", "plain", settings.formatted("'passages':false,"));
    assertThat(codes(db.post("plain/search", "{'text':'a','passages':1}")))
        .containsExactly("no_passages");
  }

  @Test
  void aLocalModelReadsEveryPassageWhole() {
    assertThat(
            db.create(
                    "local",
                    "{'provider':'onnx','model':'maker/tiny','document_prefix':'passage ','passages':true}")
                .at("/embedding/passages/tokens")
                .asInt())
        .isEqualTo(16);
    assertThat(
            codes(
                db.write(
                    "local",
                    "long",
                    "dog, 😀ที่!\\r\\n".repeat(100) + "a.".repeat(100) + " cat".repeat(30))))
        .isEmpty();
    db.write("local", "short", "dog ".repeat(13));
    assertThat(db.read("local", "short").get("passages")).hasSize(1);
    assertThat(shown(db.near("local", "cat", "").get(0)).getFirst()).matches("cat( cat)*");
  }

  @Test
  void onlyNewPassagesAreEmbedded() {
    db.create("reused", db.byService());
    db.write("reused", "a", text("one", "two", "three"));
    db.write("reused", "a", text("one", "two", "three"));
    db.write("reused", "a", text("zero", "one", "two", "three"));
    db.post(
        "reused/vectors/patch",
        "{'id':'a','metadata':{'text':'%s'}}",
        text("three", "four", "one"));
    assertThat(db.service.embedded)
        .containsExactlyInAnyOrder(
            text("one"), text("two"), text("three"), text("zero"), text("four"));
    assertThat(db.read("reused", "a").get("passages"))
        .hasSize(3)
        .allMatch(p -> p.at("/vector/0").asInt() == p.get("end").asInt() - p.get("start").asInt());
  }

  @ParameterizedTest
  @ValueSource(strings = {"passages", "vector", "nothing"})
  void aRecordThatIsWrittenBackHasThePassagesOfItsText(String dropped) {
    db.create("back", HASHING);
    db.write("back", "a", text("apple", "river"));
    ObjectNode read = db.read("back", "a");
    ObjectNode sent = read.deepCopy().without(dropped);
    assertThat(codes(db.upsert("back", sent))).isEmpty();
    db.post("back/vectors/patch", "{'id':'a','vector':%s}", read.get("vector"));
    assertThat(db.read("back", "a").toString()).isEqualTo(read.toString());
    db.upsert("back", sent.toString().replace("river", "stone"));
    assertThat(db.near("back", "stone", "").at("/0/passages/0/score").asDouble())
        .isCloseTo(1, within(1e-5));
  }

  @Test
  void givenVectorsAreKeptButNeverPassForTheEmbeddingsOwn() {
    db.create("given", HASHING);
    db.write("given", "a", text("apple", "river"));
    ObjectNode copy = db.read("given", "a").put("id", "copy");
    assertThat(codes(db.upsert("given", copy))).isEmpty();
    assertThat(db.read("given", "copy").toString()).isEqualTo(copy.toString());

    String foreign = copy.put("id", "foreign").toString().replace("river", "stone");
    assertThat(
            db.send(
                    "POST",
                    "given/vectors",
                    "{'vectors':[%s]}".formatted(foreign.replace("stone", "stones")))
                .at("/error/field")
                .asText())
        .isEqualTo("vectors[0].passages");
    assertThat(codes(db.upsert("given", foreign))).containsExactly("vector_mismatch");
    db.write("given", "foreign", text("apple", "stone"));
    assertThat(db.near("given", "stone", "").at("/0/score").asDouble()).isCloseTo(1, within(1e-5));

    assertThat(codes(db.upsert("given", copy.put("id", "own").without("passages"))))
        .containsExactly("vector_mismatch");
    assertThat(db.read("given", "own").toString()).isEqualTo(copy.toString());
    assertThat(shown(db.near("given", "apple", ",'filters':{'$ids':['own']}").get(0))).isEmpty();
    assertThat(codes(db.send("POST", "given/vectors", "{'vectors':[{'vector':[1]}]}")))
        .containsExactly("dimension_mismatch");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          patched/vectors/patch | {'id':'a',%s}
          patched/vectors/patch | {'filters':{},%s}
          patched/vectors/batch | {'operations':[{'patch':[{'id':'a',%s}]}]}
          /v1/transactions      | {'operations':[{'collection':'patched','patch':{'id':'a',%s}}]}
          """)
  void noPatchLeavesPassagesOfAFormerText(String path, String body) {
    db.create("patched", HASHING);
    for (String removal :
        List.of(
            "'metadata':{'text':null}",
            "'metadata':{'text':7}",
            "'remove':['text']",
            "'replace':true,'metadata':{}",
            "'at':'text','metadata':{'a':1}",
            "'vector':null")) {
      db.write("patched", "a", text("apple", "river"));
      db.post(path, body, removal);
      assertThat(db.near("patched", "river", "")).as(removal).isEmpty();
    }
    JsonNode before = db.write("patched", "a", text("apple", "river")).get("hlc");
    db.post(path, body, "'metadata':{'n':1}");
    db.post(path, body, "'metadata':{'text':'%s'}".formatted(text("cloud", "lamp", "stone")));
    db.post(path, body, "'metadata':{'n':2}");
    assertThat(shown(db.near("patched", "stone", "").get(0))).containsExactly(paragraph("stone"));
    JsonNode past =
        db.send(
            "POST",
            "patched/search",
            "{'text':'river','mode':'vector','as_of':%s}".formatted(before));
    assertThat(shown(past.at("/results/0"))).containsExactly(paragraph("river"));
    assertThat(past.at("/results/0/score").asDouble()).isGreaterThan(0.8);
  }

  @Test
  void aTransactionThatPatchesTheTextOfAMissingRecordEnds() {
    db.create("missing", HASHING);
    assertThat(
            codes(
                db.send(
                    "POST",
                    "/v1/transactions",
                    "{'operations':[{'collection':'missing','patch':{'id':'a','metadata':{'text':'a'}}}]}")))
        .containsExactly("conflict");
  }

  @Test
  void aWriteTooLargeForTheJournalEmbedsNothing() {
    db.create("large", db.byService());
    JsonNode refused =
        db.send(
            "POST",
            "large/vectors",
            "{'vectors':[{'text':'short'},{'text':'%s'}]}".formatted("word ".repeat(36_000)));
    assertThat(refused.toString()).contains("limit_exceeded", "--max-passage-bytes");
    assertThat(db.service.embedded).isEmpty();
  }

  @Test
  void aLateWriteStoresNothingAndItsRepetitionContinues() {
    db.create("late", db.byService());
    String text = text("one", "two", "three", "four", "stalls");
    db.service.answers = texts -> !texts.contains(paragraph("stalls"));
    var embedded = new AtomicInteger();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            embedded.addAndGet(
                    db.send(
                            "POST",
                            "late/vectors",
                            "{'vectors':[{'id':'a','text':'%s'}]}".formatted(text),
                            "X-Timeout-Ms: 1000")
                        .at("/error/embedded")
                        .asInt())
                == 4);
    assertThat(db.post("late/vectors/count", "{}").get("count").asInt()).isZero();
    db.service.answers = _ -> true;
    db.service.embedded.clear();
    db.write("late", "a", text);
    assertThat(db.service.embedded).containsExactly(paragraph("stalls"));
    assertThat(db.read("late", "a").get("passages")).hasSize(5);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          moved   | moved/vectors    | {'vectors':[%s]}
          movedtx | /v1/transactions | {'operations':[{'collection':'movedtx','upsert':%s}]}
          """)
  void aWriteFollowsAChangeOfItsCollectionWithoutEmbeddingAgain(
      String name, String path, String body) {
    db.create(name, db.byService());
    var once = new AtomicBoolean();
    db.service.answers =
        _ -> {
          if (!once.getAndSet(true)) {
            db.ok("PATCH", name, "{'shards':2}");
          }
          return true;
        };
    db.post(path, body, "{'id':'a','text':'%s'}".formatted(text("one", "two")));
    assertThat(db.service.embedded).hasSize(2);
    assertThat(db.read(name, "a").get("passages")).hasSize(2);
  }

  @Test
  @Tag("ci_tier")
  void passagesCountTowardsASplitAndSurviveItAndARestart(@TempDir Path directory)
      throws IOException {
    try (var own = new PassageServer(directory, Map.of(EngineLimit.SPLIT_RECORDS, 20L))) {
      own.create("split", HASHING);
      for (int i = 0; i < 8; i++) {
        own.write("split", "r" + i, text("apple", "river" + i, "stone"));
      }
      String before = own.near("split", "river3", ",'passages':3").toString();
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> own.ok("GET", "split", "").get("shard_states").size() > 1);
      own.restart();
      assertThat(own.near("split", "river3", ",'passages':3").toString()).isEqualTo(before);
    }
  }

  @Test
  void grpcHasThePassagesOfRecordsAndHits() {
    db.create("grpc", HASHING);
    db.write("grpc", "b", text("apple", "river"));
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", db.port()).usePlaintext().build();
    try {
      var records = RecordServiceGrpc.newBlockingStub(channel);
      ObjectNode original = db.read("grpc", "b");
      var read =
          records
              .get(GetRequest.newBuilder().setCollection("grpc").addIds("b").build())
              .getRecords(0);
      records.upsert(
          UpsertRequest.newBuilder()
              .setCollection("grpc")
              .addRecords(
                  Record.newBuilder()
                      .setId("a")
                      .setMetadata(read.getMetadata())
                      .addAllVector(read.getVectorList())
                      .addAllPassages(read.getPassagesList()))
              .build());
      assertThat(db.read("grpc", "a").toString()).isEqualTo(original.put("id", "a").toString());
      var hit =
          VectorSearchServiceGrpc.newBlockingStub(channel)
              .search(
                  SearchRequest.newBuilder()
                      .setCollection("grpc")
                      .setText("river")
                      .setPassages(2)
                      .build())
              .getResults(0);
      assertThat(hit.getPassagesList())
          .map(p ->
              List.of(
                  p.getText(),
                  p.getStart(),
                  p.getEnd(),
                  p.getLine(),
                  p.getRangesCount(),
                  p.hasScore()))
          .containsExactly(
              List.of(paragraph("river"), 43, 84, 3, 7, true),
              List.of(paragraph("apple"), 0, 41, 1, 0, true));
    } finally {
      channel.shutdownNow();
    }
  }
}
