package io.vecraft.operator.cluster.secrets;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A gateway that checks, creates, lists and revokes keys, and has no collections. */
final class FakeKeys implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PATH = "/v1/keys";

  private final HttpServer server;

  // Guarded by this.
  private String first;
  private int made;
  private boolean failsToRevoke;

  /** Names and grants of created keys, by their text; guarded by this. */
  private final Map<String, String> keys = new LinkedHashMap<>();

  /** The keys of all requests; guarded by this. */
  private final List<String> used = new ArrayList<>();

  FakeKeys(String first) throws IOException {
    this.first = first;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  synchronized Map<String, String> keys() {
    return Map.copyOf(keys);
  }

  synchronized List<String> used() {
    return List.copyOf(used);
  }

  synchronized void replaceFirst(String key) {
    first = key;
  }

  synchronized void revoke(String key) {
    keys.remove(key);
  }

  synchronized void failToRevoke(boolean fails) {
    failsToRevoke = fails;
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    JsonNode body = JSON.readTree(exchange.getRequestBody().readAllBytes());
    String key =
        exchange.getRequestHeaders().getFirst("Authorization").substring("Bearer ".length());
    used.add(key);
    String path = exchange.getRequestURI().getPath();
    if (!key.equals(first) && !keys.containsKey(key)) {
      ObjectNode refusal = JSON.createObjectNode();
      refusal.putObject("error").put("code", "unauthenticated").put("message", "the key is wrong");
      answer(exchange, 401, refusal);
    } else if (exchange.getRequestMethod().equals("POST") && path.equals(PATH)) {
      String text = "vk_" + ++made + "_secret";
      keys.put(text, body.path("name").asText() + " " + body.path("grants"));
      answer(exchange, 201, described(text).put("key", text));
    } else if (exchange.getRequestMethod().equals("DELETE") && failsToRevoke) {
      answer(exchange, 503, JSON.createObjectNode());
    } else if (exchange.getRequestMethod().equals("DELETE") && path.startsWith(PATH)) {
      String id = path.substring(PATH.length() + 1);
      keys.keySet().removeIf(text -> id(text).equals(id));
      answer(exchange, 200, JSON.createObjectNode().put("id", id).put("outcome", "revoked"));
    } else {
      ObjectNode lists = JSON.createObjectNode();
      lists.putArray("collections");
      var all = lists.putArray("keys");
      keys.keySet().forEach(text -> all.add(described(text)));
      answer(exchange, 200, lists);
    }
  }

  private ObjectNode described(String text) {
    String name = String.valueOf(keys.get(text));
    return JSON.createObjectNode()
        .put("id", id(text))
        .put("name", name.substring(0, name.lastIndexOf(' ')));
  }

  private static String id(String text) {
    return text.split("_", -1)[1];
  }

  private static void answer(HttpExchange exchange, int status, JsonNode body) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(body);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
