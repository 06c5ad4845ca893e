package io.vecraft.e2e.everything.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** A service with OpenAI's API that all servers of this process may use. It also answers 429. */
public final class EmbeddingService {
  /** All its models have it, so that no check of a length notices a mix of two. */
  public static final int DIMENSION = 4;

  private static final AtomicLong CALLS = new AtomicLong();

  /** Its threads are daemons, because a daemon starts them. */
  public static final URI URL = start();

  private EmbeddingService() {}

  /** Whole numbers, so that dot products are exact. The first is the number of the model. */
  public static List<Integer> vector(int model, String text) {
    return IntStream.concat(
            IntStream.of(model),
            new SplittableRandom(Objects.hash(model, text)).ints(DIMENSION - 1, -999, 1_000))
        .boxed()
        .toList();
  }

  private static URI start() {
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", EmbeddingService::answer);
      server.createContext("/v1/rerank", EmbeddingService::rerank);
      Uninterruptibles.joinUninterruptibly(Thread.ofPlatform().daemon().start(server::start));
      return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/v1");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode request = Rest.JSON.readTree(exchange.getRequestBody());
      if (CALLS.incrementAndGet() % 7 == 0) {
        exchange.sendResponseHeaders(429, -1);
        return;
      }
      int model = request.path("model").asInt();
      byte[] body =
          Rest.JSON.writeValueAsBytes(
              Map.of(
                  "data",
                  request
                      .path("input")
                      .valueStream()
                      .map(text -> Map.of("embedding", vector(model, text.asText())))
                      .toList()));
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** As a reranker it counts the letters e. */
  public static long relevance(String document) {
    return document.chars().filter(c -> c == 'e').count();
  }

  private static void rerank(HttpExchange exchange) throws IOException {
    try (exchange) {
      ObjectNode answer = Rest.object();
      ArrayNode results = answer.putArray("results");
      for (JsonNode document : Rest.JSON.readTree(exchange.getRequestBody()).get("documents")) {
        results.add(
            Rest.object()
                .put("index", results.size())
                .put("relevance_score", relevance(document.asText())));
      }
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(Rest.JSON.writeValueAsBytes(answer));
    }
  }
}
