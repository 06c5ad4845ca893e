package io.vecraft.client;

import static io.vecraft.client.MockServer.RECORD;
import static io.vecraft.client.MockServer.failed;
import static io.vecraft.client.MockServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BearerSourceTest {
  private final AtomicReference<String> accepted = new AtomicReference<>("Bearer one");
  private final MockServer server =
      new MockServer(request ->
          request.header("Authorization").orElse("").equals(accepted.get())
              ? ok(RECORD)
              : failed(401, "unauthenticated"));
  private final AtomicLong nowMs = new AtomicLong(1_000_000);

  @TempDir Path directory;

  @AfterEach
  void stop() {
    server.close();
  }

  private static String endingAt(long second) {
    byte[] claims = ("{\"exp\":" + second + "}").getBytes(StandardCharsets.UTF_8);
    return "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims) + ".c2ln";
  }

  @Test
  void aReplacedFileIsReadWhenTheServerRefusesItsFormerToken() throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFFone\r\n");
    try (VecraftClient client = server.builder().tokenFile(file).build()) {
      client.get("c", "a");
      Files.writeString(file, "two\n");
      accepted.set("Bearer two");
      client.get("c", "a");
      assertThat(server.last().header("Authorization")).contains("Bearer two");

      Files.writeString(file, "three");
      accepted.set("Bearer three");
      try (InputStream stream = client.stream(RestRequest.of("GET", "/v1/journal/tail"))) {
        assertThat(stream).hasContent(RECORD);
      }

      accepted.set("Bearer four");
      int before = server.requests().size();
      assertThatThrownBy(() -> client.get("c", "a")).isInstanceOf(AuthenticationException.class);
      assertThat(server.requests()).hasSize(before + 1);
    }
  }

  @Test
  void aCommandRunsOnceForManyCalls() throws IOException {
    Path runs = directory.resolve("runs");
    String command = "echo run >> '" + runs + "' && echo one";
    try (VecraftClient client = server.builder().tokenCommand(command).build()) {
      var first = client.async().get("c", "a");
      client.get("c", "a");
      first.join();
      client.get("c", "a");
    }
    assertThat(Files.readAllLines(runs)).hasSize(1);
  }

  @Test
  void aTokenIsRenewedAMinuteBeforeItEnds() {
    AtomicInteger reads = new AtomicInteger();
    var source =
        new BearerSource(
            () -> endingAt(1_000 + 200L * reads.incrementAndGet()),
            BearerSource.OUTPUT_KEPT,
            nowMs::get);
    assertThat(source.get()).isEqualTo(endingAt(1_200));
    nowMs.set(1_139_999);
    assertThat(source.get()).isEqualTo(endingAt(1_200));
    nowMs.set(1_140_000);
    assertThat(source.get()).isEqualTo(endingAt(1_400));
  }

  @Test
  void aFailingSourceMattersOnlyOnceTheTokenHasEnded() {
    AtomicInteger reads = new AtomicInteger();
    var source =
        new BearerSource(
            () -> {
              if (reads.incrementAndGet() > 1) {
                throw Failure.invalid("token_command", "the provider is down");
              }
              return endingAt(1_200);
            },
            BearerSource.OUTPUT_KEPT,
            nowMs::get);
    source.get();
    nowMs.set(1_199_000);
    assertThat(source.get()).isEqualTo(endingAt(1_200));
    nowMs.set(1_200_000);
    assertThatThrownBy(source::get).hasMessageContaining("the provider is down");
  }

  @Test
  void mistakesAreNamedWithoutTheSecret() {
    Map.of(
            "does not exist", server.builder().tokenFile(directory.resolve("none")),
            "exit code 3", server.builder().tokenCommand("echo hidden; exit 3"),
            "without quotes", server.builder().tokenCommand("echo '\"hidden\"'"),
            "must print one token", server.builder().tokenCommand("yes hidden 2>/dev/null"))
        .forEach((reason, builder) -> {
          try (VecraftClient client = builder.build()) {
            assertThatThrownBy(() -> client.get("c", "a"))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hidden");
          }
        });
    assertThat(server.requests()).isEmpty();
    assertThatThrownBy(() -> server.builder().apiKey("k").tokenCommand("true").build())
        .hasMessageContaining("exclude each other");
  }

  @Test
  void aSettingCountsBeforeTheEnvironmentAndThereAKeyFirst() throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "one");
    for (VecraftClient.Builder builder :
        new VecraftClient.Builder[] {
          new VecraftClient.Builder(Map.of("VECRAFT_API_KEY", "other")).tokenFile(file),
          new VecraftClient.Builder(Map.of("VECRAFT_API_KEY", "one", "VECRAFT_TOKEN_FILE", "none")),
          new VecraftClient.Builder(Map.of("VECRAFT_TOKEN_FILE", file.toString())),
          new VecraftClient.Builder(Map.of("VECRAFT_TOKEN_COMMAND", "echo one"))
        }) {
      try (VecraftClient client = builder.endpoint(server.endpoint()).build()) {
        client.get("c", "a");
      }
    }
    assertThat(server.headers("Authorization")).hasSize(4).containsOnly("Bearer one");
  }
}
