package io.vecraft.operator.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A gateway that keeps keys with two texts each, and the documents of policies. */
final class FakeAccess implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server;

  // All fields are guarded by this.
  private final Map<String, ObjectNode> keys = new TreeMap<>();
  private final Map<String, String> texts = new HashMap<>();
  private final Map<String, String> previousTexts = new HashMap<>();
  private final Map<String, JsonNode> documents = new HashMap<>();
  private final List<String> writes = new ArrayList<>();
  private Instant now = Instant.parse("2026-12-06T03:00:00Z");
  private int made;
  private int status;
  private String code = "";
  private boolean losesAnswer;

  FakeAccess() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  synchronized Instant now() {
    return now;
  }

  synchronized void passHours(long hours) {
    now = now.plusSeconds(hours * 3_600);
  }

  /** Answers every request with an error; status 0 ends that. */
  synchronized void fail(int withStatus, String withCode) {
    status = withStatus;
    code = withCode;
  }

  /** Carries out the next write, and answers that its outcome is unknown. */
  synchronized void loseNextAnswer() {
    losesAnswer = true;
  }

  synchronized List<String> writes() {
    return List.copyOf(writes);
  }

  synchronized Map<String, ObjectNode> keys() {
    return keys;
  }

  synchronized JsonNode documentOf(String owner) {
    return documents.get(owner);
  }

  synchronized boolean accepts(String text) {
    return keys.entrySet().stream()
        .anyMatch(key ->
            text.equals(texts.get(key.getKey()))
                || text.equals(previousTexts.get(key.getKey()))
                    && now.isBefore(
                        Instant.parse(key.getValue().path("previous_expires").asText())));
  }

  synchronized ObjectNode rotate(String id, long overlapSeconds, boolean keepsPrevious) {
    if (!keepsPrevious) {
      previousTexts.put(id, texts.get(id));
    }
    now = now.plusMillis(1);
    keys.get(id)
        .put("rotated", now.toString())
        .put("previous_expires", now.plusSeconds(overlapSeconds).toString());
    return withNewText(id);
  }

  private ObjectNode withNewText(String id) {
    texts.put(id, "vk_" + id + "_secret" + ++made);
    return keys.get(id).deepCopy().put("key", texts.get(id));
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    JsonNode body = JSON.readTree(exchange.getRequestBody().readAllBytes());
    String method = exchange.getRequestMethod();
    String path = exchange.getRequestURI().getPath();
    if (status != 0) {
      refuse(exchange, status, code);
      return;
    }
    ObjectNode answer = JSON.createObjectNode();
    String id = path.replaceAll("/v1/keys/?|/rotate", "");
    switch (method) {
      case "GET" -> answer.putArray("keys").addAll(keys.values());
      case "PUT" -> {
        documents.put(exchange.getRequestHeaders().getFirst("X-Collection-Owner"), body);
        answer.putArray("changes");
      }
      case "PATCH" -> keys.get(id).<ObjectNode>setAll((ObjectNode) body).removeNulls();
      case "DELETE" -> keys.remove(id);
      default -> {
        if (id.isEmpty()) {
          id = "%016x".formatted(++made);
          keys.put(id, ((ObjectNode) body).put("id", id).put("created", now.toString()));
          answer = withNewText(id);
        } else {
          answer = rotate(id, body.path("overlap_s").asLong(), body.has("keep"));
        }
      }
    }
    if (!method.equals("GET")) {
      writes.add(method + " " + path);
      if (losesAnswer) {
        losesAnswer = false;
        refuse(exchange, 504, "outcome_unknown");
        return;
      }
    }
    answer(exchange, 200, answer);
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    ObjectNode refusal = JSON.createObjectNode();
    refusal.putObject("error").put("code", code).put("message", "the gateway's reason");
    answer(exchange, status, refusal);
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
