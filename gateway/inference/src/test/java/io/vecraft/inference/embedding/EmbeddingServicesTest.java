package io.vecraft.inference.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.inference.embedding.EmbeddingProvider.Embedded;
import io.vecraft.inference.embedding.EmbeddingProvider.Purpose;
import io.vecraft.inference.model.EmbeddingWork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts are embedded with the default settings, whatever limits the service has. */
class EmbeddingServicesTest {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final HttpServer server;
  private final AtomicInteger refusals = new AtomicInteger();

  /** Why a service refuses texts, as the body of its answer. */
  private volatile Function<JsonNode, Optional<String>> refusal = texts -> Optional.empty();

  private volatile int refusalStatus = 400;
  private volatile String model = "";
  private final AtomicInteger calls = new AtomicInteger();

  EmbeddingServicesTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/embeddings", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    calls.incrementAndGet();
    // uvicorn drops the body of a request that offers another protocol.
    boolean upgrade = exchange.getRequestHeaders().containsKey("Upgrade");
    JsonNode texts = MAPPER.readTree(upgrade ? new byte[0] : body).path("input");
    Optional<String> refused = upgrade ? Optional.of("{}") : refusal.apply(texts);
    refused.ifPresent(text -> refusals.incrementAndGet());
    byte[] bytes =
        MAPPER.writeValueAsBytes(MAPPER.readTree(refused.orElseGet(() -> vectors(texts))));
    exchange.sendResponseHeaders(refused.isPresent() ? refusalStatus : 200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  /** A vector with the length of its text. */
  private String vectors(JsonNode texts) {
    ObjectNode answer = MAPPER.createObjectNode().put("model", model);
    var data = answer.putArray("data");
    for (int i = 0; i < texts.size(); i++) {
      data.addObject().put("index", i).putArray("embedding").add(texts.get(i).asText().length());
    }
    return answer.toString();
  }

  private EmbeddingProvider provider() {
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/v1";
    var policy = EmbeddingPolicy.of(List.of(URI.create(url)), Optional.empty(), 30_000, 128);
    return new EmbeddingProviders(policy)
        .provider(
            "{\"provider\":\"openai\",\"url\":\"%s\",\"model\":\"all-minilm\",\"dimension\":1}"
                .formatted(url))
        .orElseThrow();
  }

  private static void embed(EmbeddingProvider provider, List<String> texts) {
    float[][] vectors = provider.embed(texts, Deadline.afterMillis(60_000));
    assertThat(vectors.length).isEqualTo(texts.size());
    for (int i = 0; i < vectors.length; i++) {
      assertThat(vectors[i]).containsExactly(texts.get(i).length());
    }
  }

  @Test
  void textEmbeddingsInferenceTakesFewTextsInACall() {
    refusalStatus = 422;
    refusal =
        texts ->
            Optional.of(
                    "{\"error\":\"batch size %d > maximum allowed batch size 32\",\"error_type\":\"Validation\"}"
                        .formatted(texts.size()))
                .filter(text -> texts.size() > 32);
    EmbeddingProvider provider = provider();
    List<String> texts = IntStream.range(1, 301).mapToObj("x"::repeat).toList();
    embed(provider, texts);
    int learned = refusals.get();
    embed(provider, texts);
    assertThat(refusals).hasValue(learned).hasValue(2);
  }

  @Test
  void openAiLimitsTheTokensOfATextAndOfACall() {
    // The worst case: a token for each byte.
    refusal =
        texts -> {
          int most = 0;
          int all = 0;
          for (JsonNode text : texts) {
            most = Math.max(most, text.asText().length());
            all += text.asText().length();
          }
          return most > 8_192 || all > 300_000
              ? Optional.of(
                  "{\"error\":{\"message\":\"maximum context length is 8192"
                      + " tokens\",\"type\":\"invalid_request_error\"}}")
              : Optional.empty();
        };
    embed(provider(), Collections.nCopies(128, "x".repeat(8_000)));
    assertThat(refusals).hasValue(0);

    EmbeddingProvider provider = provider();
    Embedded made = embedded(provider, "short", "x".repeat(9_000), "last", "x".repeat(1 << 20));
    assertThat(made.cut().orElseThrow().positions()).containsExactly(1, 3);
    assertThat(made.vectors()[0]).containsExactly(5);
    assertThat(made.vectors()[1][0]).isBetween(8_192 / 1.25f, 8_192f);
    assertThat(made.vectors()[2]).containsExactly(4);
    assertThat(made.vectors()[3][0]).isBetween(8_192 / 1.25f, 8_192f);
    assertThat(embedded(provider(), "x".repeat(1 << 20)).vectors()[0]).isEqualTo(made.vectors()[3]);

    // A long text has not made later batches small.
    calls.set(0);
    embed(provider, Collections.nCopies(128, "short"));
    assertThat(calls).hasValue(1);
  }

  private static Embedded embedded(EmbeddingProvider provider, String... texts) {
    return provider.embed(
        List.of(texts),
        Purpose.DOCUMENT,
        new EmbeddingWork(texts.length),
        Deadline.afterMillis(60_000));
  }

  @Test
  void aTextThatIsRefusedForAnotherReasonIsNotCut() {
    refusal =
        texts ->
            Optional.of("{\"error\":\"this word is forbidden\"}")
                .filter(_ -> texts.toString().contains("ugly"));
    var error =
        catchThrowableOfType(
            VecraftException.class,
            () -> embed(provider(), List.of("short", "x".repeat(9_000) + "ugly", "short")));
    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(error.reason()).contains("text 2 of 3").endsWith("this word is forbidden");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 500})
  void aTextIsBlamedOnlyWhileTheServiceTakesAnother(int status) {
    refusalStatus = status;
    EmbeddingProvider provider = provider();
    for (String refused : List.of("odd", "")) {
      refusal =
          texts ->
              Optional.of("{\"error\":\"no tokens are left\"}")
                  .filter(_ -> texts.toString().contains(refused));
      var error =
          catchThrowableOfType(VecraftException.class, () -> embed(provider, List.of("a", "odd")));
      assertThat(error.field().equals(Optional.of("text"))).isEqualTo(!refused.isEmpty());
      assertThat(error.code().httpStatus()).isEqualTo(status == 400 ? 400 : 503);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "429, Request too large for the model on tokens per min",
    "500, input (900 tokens) is too large to process"
  })
  void aBatchThatIsTooLargeIsDividedUntilTheCauseHasEnded(int status, String message) {
    refusalStatus = status;
    refusal = texts -> Optional.of("{\"error\":\"" + message + "\"}").filter(_ -> texts.size() > 1);
    EmbeddingProvider provider = provider();
    embed(provider, List.of("a", "bb"));
    assertThat(refusals).hasValue(1);
    refusal = _ -> Optional.empty();
    embed(provider, Collections.nCopies(32, "a"));
    calls.set(0);
    embed(provider, Collections.nCopies(128, "a"));
    assertThat(calls).hasValue(1);
  }

  @Test
  void anAnswerOfAnotherModelHasAWarning() {
    for (String same : List.of("", "all-minilm:latest", "sentence-transformers/all-MiniLM-L6-v2")) {
      model = same;
      assertThat(embedded(provider(), "cat").warnings()).isEmpty();
    }
    model = "BAAI/bge-small-en";
    assertThat(embedded(provider(), "cat").warnings().getFirst().message())
        .contains("answers with model BAAI/bge-small-en", "names all-minilm");
  }
}
