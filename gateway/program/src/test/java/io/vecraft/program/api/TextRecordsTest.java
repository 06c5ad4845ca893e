package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.PatchRequest;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.UpsertRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records written by their text: the text is kept, and the vector stays that of the text. */
@ParameterizedClass
@ValueSource(strings = {"plain", "passages", "standby", "switched", "replaced", "waiting"})
class TextRecordsTest {
  private static final String C = "/v1/collections/notes";
  private static final String OLD = "the cat sleeps on the warm windowsill";
  private static final String NEW = "quarterly revenue grew in europe";

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;
  private static boolean waits;

  @Parameter String kind;

  @BeforeAll
  static void start() {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    http = new RawHttp(server.port());
  }

  @BeforeParameterizedClassInvocation
  static void create(String kind) {
    waits = kind.equals("waiting");
    boolean switches = kind.equals("switched") || kind.equals("replaced");
    String hashing = "{\"provider\":\"hashing\",\"dimension\":%d%s}";
    String definition =
        """
        {"embedding": %s, "vectors": {"a": {"dimension": 1}, "b": {"dimension": 1}, "c": {"kind": "sparse"}}}
        """;
    http.send("DELETE", C, "");
    ok(
        http.send(
            "PUT",
            C,
            definition.formatted(
                hashing.formatted(
                    switches ? 32 : 64,
                    kind.equals("passages") || waits ? ",\"passages\":{}" : ""))));
    String other = hashing.formatted(switches ? 64 : 32, "");
    if (switches || kind.equals("standby")) {
      ok(http.send("PATCH", C, "{\"standby_embedding\":" + other + "}"));
    }
    if (switches) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> ok(http.send("PATCH", C, "{\"embedding\":" + other + "}")));
    }
    if (kind.equals("replaced")) {
      ok(http.send("PATCH", C, "{\"standby_embedding\":null}"));
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private boolean hasPassages() {
    return kind.equals("passages") || waits;
  }

  private static JsonNode ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isBetween(200, 201);
    return json(response);
  }

  private static JsonNode post(String path, String body, String... headers) {
    return ok(http.send("POST", path, body, headers));
  }

  private static JsonNode write(String fields) {
    return post(C + "/vectors", "{\"vectors\":[{%s,\"embed_later\":%s}]}".formatted(fields, waits))
        .path("results")
        .get(0);
  }

  private static JsonNode read(String id) {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                post(
                    C + "/vectors/get",
                    "{\"id\":\"%s\",\"consistency_level\":\"strong\"}".formatted(id)),
            record -> !record.has("embed_later"));
  }

  /** The vector of a text, as a new record gets it. */
  private static JsonNode vectorOf(String text) {
    write("\"id\":\"reference\",\"text\":\"%s\"".formatted(text));
    return read("reference").path("vector");
  }

  private static void patch(String route, String id, String text) {
    String metadata = "{\"text\":\"%s\",\"more\":1}".formatted(text);
    switch (route) {
      case "path" ->
          ok(http.send("PATCH", C + "/vectors/" + id, "{\"metadata\":%s}".formatted(metadata)));
      case "body" ->
          post(C + "/vectors/patch", "{\"id\":\"%s\",\"metadata\":%s}".formatted(id, metadata));
      case "transaction" ->
          post(
              "/v1/transactions",
              "{\"operations\":[{\"collection\":\"notes\",\"patch\":{\"id\":\"%s\",\"metadata\":%s}}]}"
                  .formatted(id, metadata));
      case "grpc" -> {
        ManagedChannel channel =
            ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
        Struct changes =
            Struct.newBuilder()
                .putFields("text", Value.newBuilder().setStringValue(text).build())
                .putFields("more", Value.newBuilder().setNumberValue(1).build())
                .build();
        assertThat(
                RecordServiceGrpc.newBlockingStub(channel)
                    .patch(
                        PatchRequest.newBuilder()
                            .setCollection("notes")
                            .setId(id)
                            .setMetadata(changes)
                            .build())
                    .getResult()
                    .getOutcome())
            .isEqualTo("updated");
        channel.shutdownNow();
      }
      default -> throw new IllegalArgumentException(route);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"path", "body", "transaction", "grpc"})
  void aPatchOfTheTextChangesTheVector(String route) {
    write("\"id\":\"%s\",\"text\":\"%s\",\"metadata\":{\"kept\":true}".formatted(route, OLD));
    patch(route, route, NEW);
    JsonNode record = read(route);
    assertThat(record.path("metadata").toString())
        .isEqualTo("{\"kept\":true,\"more\":1,\"text\":\"%s\"}".formatted(NEW));
    assertThat(record.path("vector")).isEqualTo(vectorOf(NEW));
  }

  @Test
  void aPatchOfTheTextKeepsTheNamedVectorsThatItDoesNotChange() {
    write("\"id\":\"named\",\"text\":\"%s\",\"vectors\":{\"a\":[1],\"b\":[2]}".formatted(OLD));
    String patch =
        """
        {"metadata": {"text": "%s"},
         "vectors": {"b": null, "c": {"indices": [9, 4], "values": [1, 2]}}}\
        """;
    ok(http.send("PATCH", C + "/vectors/named", patch.formatted(NEW)));
    JsonNode record = read("named");
    assertThat(record.path("vector")).isEqualTo(vectorOf(NEW));
    assertThat(record.path("vectors").properties())
        .extracting(Map.Entry::getKey)
        .containsExactly("a", "c");
    assertThat(record.at("/vectors/c/indices").toString()).isEqualTo("[4,9]");
  }

  @Test
  void aPatchOfTheTextThatBringsItsVectorIsNotEmbedded() {
    write("\"id\":\"brought\",\"text\":\"%s\"".formatted(OLD));
    String patch = "{\"metadata\":{\"text\":\"%s\"},\"vector\":[7%s]}";
    ok(http.send("PATCH", C + "/vectors/brought", patch.formatted(NEW, ",0".repeat(63))));
    assertThat(read("brought").path("vector").get(0).asInt()).isEqualTo(7);
  }

  @Test
  void theTextIsKeptUnlessTheClientHasAFieldOfThatName() {
    write("\"id\":\"plain\",\"text\":\"%s\"".formatted(OLD));
    assertThat(read("plain").path("metadata").path("text").asText()).isEqualTo(OLD);
    write("\"id\":\"own\",\"text\":\"%s\",\"metadata\":{\"text\":7}".formatted(OLD));
    assertThat(read("own").path("metadata").toString()).isEqualTo("{\"text\":7}");
    post(
        "/v1/transactions",
        "{\"operations\":[{\"collection\":\"notes\",\"upsert\":{\"id\":\"t\",\"text\":\"%s\"}}]}"
            .formatted(OLD));
    assertThat(read("t").path("metadata").path("text").asText()).isEqualTo(OLD);
    String large = "x".repeat(60_000);
    String record = "\"id\":\"large\",\"text\":\"%s\",\"metadata\":{\"a\":\"%s\"}";
    write(record.formatted(large, large));
    assertThat(read("large").path("metadata").has("text")).isTrue();
    String tooLarge = record.formatted(large, "x".repeat(1_000_000));
    if (kind.equals("plain") || kind.equals("standby")) {
      write(tooLarge);
      assertThat(read("large").path("metadata").has("text")).isFalse();
    } else {
      assertThat(http.send("POST", C + "/vectors", "{\"vectors\":[{" + tooLarge + "}]}").text())
          .contains("limit_exceeded");
    }
  }

  @Test
  void aVectorThatIsNotThatOfTheTextStays() {
    String vector = "[1" + ",0".repeat(63) + "]";
    write("\"id\":\"image\",\"vector\":%s,\"metadata\":{\"text\":\"%s\"}".formatted(vector, OLD));
    JsonNode before = read("image").path("vector");
    patch("path", "image", NEW);
    assertThat(read("image").path("vector")).isEqualTo(before);
    assertThat(read("image").path("metadata").path("text").asText()).isEqualTo(NEW);
    patch("path", "image", "");
    patch("path", "image", OLD);
    assertThat(read("image").path("vector")).isEqualTo(before);
  }

  @Test
  void patchesAtTheSameTimeAllCountAndARepeatedOneCountsOnce() {
    write("\"id\":\"busy\",\"text\":\"%s\"".formatted(OLD));
    List<CompletableFuture<Void>> patches =
        IntStream.range(0, 8)
            .mapToObj(i ->
                CompletableFuture.runAsync(() -> {
                  String body =
                      "{\"metadata\":{\"text\":\"text number %d\",\"f%d\":%d}}".formatted(i, i, i);
                  String id = "X-Request-Id: busy-" + kind + i;
                  JsonNode first = ok(http.send("PATCH", C + "/vectors/busy", body, id));
                  JsonNode again = ok(http.send("PATCH", C + "/vectors/busy", body, id));
                  assertThat(again.path("version")).isEqualTo(first.path("version"));
                }))
            .toList();
    patches.forEach(CompletableFuture::join);
    JsonNode record = read("busy");
    assertThat(record.path("metadata").size()).isEqualTo(9);
    assertThat(record.path("vector"))
        .isEqualTo(vectorOf(record.path("metadata").path("text").asText()));
  }

  @Test
  void conditionsHoldForThePatchOfATextToo() {
    String version = write("\"id\":\"v\",\"text\":\"%s\"".formatted(OLD)).path("version").asText();
    String body = "{\"metadata\":{\"text\":\"%s\"},\"if_version\":\"%s\"}".formatted(NEW, version);
    ok(http.send("PATCH", C + "/vectors/v", body));
    assertThat(http.send("PATCH", C + "/vectors/v", body + " ").status()).isEqualTo(409);
    assertThat(http.send("PATCH", C + "/vectors/none", "{\"metadata\":{\"text\":\"a\"}}").status())
        .isEqualTo(404);
  }

  private static String record(String id, JsonNode vector, String text) {
    return "{\"id\":\"%s\",\"vector\":%s,\"metadata\":{\"text\":\"%s\"}}"
        .formatted(id, vector, text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/collections/notes/vectors       | {"vectors":[%s]}
          /v1/collections/notes/vectors/batch | {"operations":[{"upsert":[%s]}]}
          /v1/transactions                    | {"operations":[{"collection":"notes","upsert":%s}]}
          /v1/collections/notes/vectors/patch | %s
          /v1/collections/notes/vectors/batch | {"operations":[{"patch":[%s]}]}
          """)
  void aRecordThatIsReadEditedAndWrittenBackGetsTheVectorOfItsText(String path, String form) {
    write("\"id\":\"edited\",\"text\":\"%s\"".formatted(OLD));
    String body = form.formatted(record("edited", read("edited").path("vector"), NEW));
    String id = "X-Request-Id: " + UUID.randomUUID();
    assertThat(post(path, body, id).has("warnings")).isFalse();
    JsonNode stored = read("edited");
    assertThat(stored.path("vector")).isEqualTo(vectorOf(NEW));
    assertThat(stored.path("vectors").has("")).isFalse();
    // The retry finds another stored vector, and is still the same request.
    post(path, body, id);
    assertThat(read("edited").path("version")).isEqualTo(stored.path("version"));
  }

  @Test
  void aVectorOfAnotherModelStaysWithAWarningThatNamesAndCountsTheRecords() {
    JsonNode other = vectorOf(OLD);
    String body =
        "{\"vectors\":[%s,%s,%s]}"
            .formatted(
                record("right", other, OLD), record("x", other, NEW), record("y", other, NEW));
    JsonNode warnings = post(C + "/vectors", body).path("warnings");
    assertThat(warnings).hasSize(1);
    JsonNode warning = warnings.get(0);
    assertThat(warning.path("code").asText()).isEqualTo("vector_mismatch");
    assertThat(warning.path("field").asText()).isEqualTo("vectors[1].vector");
    assertThat(warning.path("count").asInt()).isEqualTo(2);
    assertThat(warning.path("message").asText())
        .isEqualTo("2 records (first: id \"x\"): " + warning.path("reason").asText());
    assertThat(read("x").path("vector")).isEqualTo(other);

    // It is the caller's own vector, so it also stays when the text is edited.
    post(C + "/vectors", "{\"vectors\":[%s]}".formatted(record("x", other, "a third text")));
    assertThat(read("x").path("vector")).isEqualTo(other);
  }

  @Test
  void aTextInTheMetadataIsEmbeddedUnlessTheRecordStatesItsVectors() {
    write("\"id\":\"inner\",\"metadata\":{\"text\":\"%s\"}".formatted(OLD));
    assertThat(read("inner").path("vector")).isEqualTo(vectorOf(OLD));
    write("\"id\":\"inner\",\"vectors\":{},\"metadata\":{\"text\":\"%s\"}".formatted(OLD));
    assertThat(read("inner").path("vector")).isEmpty();
    String patch = "{\"id\":\"inner\",\"metadata\":{\"text\":\"%s\"}}".formatted(NEW);
    assertThat(post(C + "/vectors/patch", patch).at("/warnings/0/code").asText())
        .isEqualTo("no_vector");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"metadata\":{\"text\":null}",
        "\"metadata\":{\"text\":\" \"}",
        "\"metadata\":{\"text\":[\"a\"]}",
        "\"metadata\":{\"a\":1},\"replace\":true",
        "\"metadata\":{\"a\":1},\"at\":\"text\"",
        "\"remove\":[\"text\"]"
      })
  void aVectorThatOutlivesItsTextGetsAWarning(String change) {
    for (String which : List.of("\"id\":\"orphan\"", "\"filters\":\"kind = 'orphan'\"")) {
      write("\"id\":\"orphan\",\"text\":\"%s\",\"metadata\":{\"kind\":\"orphan\"}".formatted(OLD));
      JsonNode removed = post(C + "/vectors/patch", "{%s,%s}".formatted(which, change));
      assertThat(removed.at("/warnings/0/message").asText())
          .startsWith("1 record (id \"orphan\"): the patch leaves no text");
      if (hasPassages()) {
        assertThat(read("orphan").path("vector")).isEmpty();
      } else {
        assertThat(read("orphan").path("vector")).isEqualTo(vectorOf(OLD));
      }
      assertThat(read("orphan").has("vectors")).isFalse();
      String patch = "{\"id\":\"orphan\",\"metadata\":{\"text\":\"%s\"}}".formatted(NEW);
      assertThat(post(C + "/vectors/patch", patch).has("warnings")).isFalse();
      assertThat(read("orphan").path("vector")).isEqualTo(vectorOf(NEW));
    }
  }

  @Test
  void aCallersVectorStaysWhenItsTextGoesAndAnotherComes() {
    JsonNode own = vectorOf("a text that the record never had");
    String remove = "{\"id\":\"own\",\"remove\":[\"text\"]}";
    post(C + "/vectors", "{\"vectors\":[%s]}".formatted(record("own", own, OLD)));
    post(C + "/vectors/patch", remove);
    patch("path", "own", NEW);
    assertThat(read("own").path("vector")).isEqualTo(own);

    if (kind.equals("standby") || kind.equals("switched")) {
      // With a standby, a record without a text takes no vector.
      return;
    }
    // It may also have replaced a vector that had outlived its text.
    write("\"id\":\"own\",\"text\":\"%s\"".formatted(OLD));
    post(C + "/vectors/patch", remove);
    post(C + "/vectors/patch", "{\"id\":\"own\",\"vector\":%s}".formatted(own));
    patch("path", "own", NEW);
    assertThat(read("own").path("vector")).isEqualTo(own);
  }

  @Test
  void aGivenVectorOfTheModelFollowsItsText() {
    post(C + "/vectors", "{\"vectors\":[%s]}".formatted(record("given", vectorOf(OLD), OLD)));
    patch("path", "given", NEW);
    assertThat(read("given").path("vector")).isEqualTo(vectorOf(NEW));
  }

  @Test
  void anErrorOfGrpcNamesTheFieldOfItsRequest() {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    var request = UpsertRequest.newBuilder().setCollection("notes");
    request.addRecordsBuilder().setId("short").addVector(1);
    assertThatThrownBy(() -> RecordServiceGrpc.newBlockingStub(channel).upsert(request.build()))
        .satisfies(error ->
            assertThat(StatusProto.fromThrowable(error).toString()).contains("records[0].vector"));
    channel.shutdownNow();
  }
}
