package io.vecraft.program.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A service with OpenAI's API whose vector of a text is its length and 1. */
final class EmbeddingService implements AutoCloseable {
  private final HttpServer server;

  /** The texts that it has answered. */
  final List<String> embedded = new CopyOnWriteArrayList<>();

  /** Whether a call with these texts is answered; if not, its connection stays open and silent. */
  volatile Predicate<List<String>> answers = _ -> true;

  /** Whether a call with these texts is answered with 400. */
  volatile Predicate<List<String>> refuses = _ -> false;

  /** The second number of each vector. */
  volatile int second = 1;

  /** The path and the key of the last call. */
  volatile String lastCall = "";

  EmbeddingService() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/v1");
  }

  /** The body that creates a collection with it. */
  String definition() {
    return "{\"embedding\":{\"provider\":\"openai\",\"model\":\"m\",\"dimension\":2,\"url\":\"%s\"}}"
        .formatted(url());
  }

  private void answer(HttpExchange exchange) throws IOException {
    List<String> texts =
        new JsonMapper()
            .readTree(exchange.getRequestBody())
            .path("input")
            .valueStream()
            .map(JsonNode::asText)
            .toList();
    if (!answers.test(texts)) {
      return;
    }
    lastCall =
        exchange.getRequestURI() + " " + exchange.getRequestHeaders().getFirst("Authorization");
    if (refuses.test(texts)) {
      exchange.sendResponseHeaders(400, -1);
      exchange.close();
      return;
    }
    embedded.addAll(texts);
    byte[] body =
        texts.stream()
            .map(text -> "{\"embedding\":[%d,%d]}".formatted(text.length(), second))
            .collect(Collectors.joining(",", "{\"data\":[", "]}"))
            .getBytes(UTF_8);
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
