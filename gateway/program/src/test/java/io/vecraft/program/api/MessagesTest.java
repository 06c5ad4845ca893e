package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages name what the client sent and what to do, and nothing of the program's inside. */
class MessagesTest {
  private static final String C = "/v1/collections/c";

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    http = new RawHttp(server.port());
    String definition = "{\"dimension\":2,\"schema\":{\"when\":\"datetime\"}}";
    assertThat(http.send("PUT", C, definition).status()).isEqualTo(201);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String refused(String path, String body) {
    RawHttp.Response response = http.send("POST", path, body);
    assertThat(response.status()).as(response.text()).isEqualTo(400);
    assertThat(response.text()).doesNotContainPattern("Stream|Feature|Exception|Constraints");
    return response.text();
  }

  private static String repeated(int n, String element) {
    return IntStream.range(0, n)
        .mapToObj(i -> element.replace("N", "" + i))
        .collect(Collectors.joining(",", "[", "]"));
  }

  @Test
  void limitsGiveTheNumberThatWasSent() {
    String records = repeated(10_005, "{\"id\":\"N\",\"vector\":[1,2]}");
    assertThat(refused(C + "/vectors", "{\"vectors\":" + records + "}")).contains("10005 is over");
    String ids = repeated(10_006, "\"N\"");
    assertThat(refused(C + "/vectors/get", "{\"ids\":" + ids + "}")).contains("10006 is over");
    String vector = repeated(4_100, "1");
    assertThat(refused(C + "/search", "{\"vector\":" + vector + "}")).contains("4100 is over");
    String deep = "[".repeat(70) + "]".repeat(70);
    assertThat(refused(C + "/vectors", "{\"vectors\":[{\"metadata\":{\"a\":" + deep + "}}]}"))
        .contains("over the limit of 64", "max-json-depth");
  }

  @Test
  void valuesThatAreNotTakenAreNamedWithTheirRemedy() {
    assertThat(refused(C + "/vectors", "{\"vectors\":[{\"vector\":[NaN,1]}]}"))
        .contains("NaN is not JSON", "write null");
    String record = "{\"vectors\":[{\"vector\":[1,2],\"metadata\":{\"when\":\"%s\"}}]}";
    assertThat(refused(C + "/vectors", record.formatted("2024-03")))
        .contains("a date or time is needed");
    assertThat(refused(C + "/vectors", record.formatted("01.03.2024")))
        .contains("01.03.2024", "2026-01-31T12:00:00Z");
  }

  @Test
  void aCollectionInsideOfARecordDoesNotChangeWhereItIsWritten() {
    String record = "{\"id\":\"x\",\"vector\":[1,2],\"collection\":\"other\"}";
    assertThat(refused(C + "/vectors", "{\"vectors\":[" + record + "]}")).contains("collection");
    String operation = "{\"collection\":\"c\",\"upsert\":" + record + "}";
    assertThat(refused("/v1/transactions", "{\"operations\":[" + operation + "]}"))
        .contains("collection");
  }

  @Test
  void aSearchNamesBothCollectionsThatContradict() {
    assertThat(refused(C + "/search", "{\"vector\":[1,2],\"collection\":\"other\"}"))
        .contains("the body names collection other, the path c");
  }

  @Test
  void anUnknownQueryParameterIsRefusedWithTheKnownOnes() {
    RawHttp.Response response = http.send("DELETE", C + "/vectors/x?version=1", "");
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text()).contains("known are if_version, ack\"");
  }

  @Test
  void anEmbeddingTakesTheDimensionOfItsCollection() {
    String definition = "{\"dimension\":64,\"embedding\":{\"provider\":\"hashing\"}}";
    assertThat(http.send("PUT", "/v1/collections/small", definition).status()).isEqualTo(201);
    assertThat(http.send("PUT", "/v1/collections/small", definition).status()).isEqualTo(200);
  }

  @Test
  void aPortInUseIsNamed(@TempDir Path other) {
    assertThatThrownBy(
            () -> Standalone.start(StandaloneConfig.builder(other).port(server.port()).build()))
        .hasMessageContaining("port " + server.port())
        .hasMessageContaining("is in use")
        .hasMessageContaining("--port");
  }
}
