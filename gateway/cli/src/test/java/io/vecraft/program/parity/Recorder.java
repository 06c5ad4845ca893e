package io.vecraft.program.parity;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A server that refuses every request and notes the fields that it had. */
final class Recorder implements AutoCloseable {
  static final String TEXT = "sample";

  /** An id of dots travels in a body, where others are a part of the path. */
  static final List<String> TEXTS = List.of(TEXT, "..");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Tables tables;
  private final Map<String, String> bodies = new HashMap<>();
  private final Map<String, Field> sent = new TreeMap<>();
  private final Set<String> freeTexts = new HashSet<>();
  private final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

  Recorder(Tables tables) throws IOException {
    this.tables = tables;
    tables.bodies().forEach((route, body) -> bodies.put(route.replaceAll("\\{\\w+}", TEXT), body));
    http.createContext("/", this::note);
    http.start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + http.getAddress().getPort();
  }

  synchronized Map<String, Field> sent() {
    freeTexts.forEach(path -> Field.at(sent, path).values().clear());
    return sent;
  }

  private synchronized void note(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode content = JSON.readTree(exchange.getRequestBody().readAllBytes());
      String method = exchange.getRequestMethod().toLowerCase(Locale.ROOT);
      String body = bodies.get(method + " " + exchange.getRequestURI().getPath());
      if (body != null && content instanceof ObjectNode fields) {
        // These headers stand for the fields of their names.
        String level = exchange.getRequestHeaders().getFirst("X-Consistency-Level");
        if (level != null) {
          fields.put("consistency_level", level);
        }
        String staleness = exchange.getRequestHeaders().getFirst("X-Max-Staleness-Ms");
        if (staleness != null) {
          fields.put("max_staleness_ms", Long.parseLong(staleness));
        }
        add(body, fields);
      }
      exchange.sendResponseHeaders(400, -1);
    }
  }

  private void add(String path, JsonNode value) {
    Field field = Field.at(sent, path);
    String type = value.getNodeType().name().toLowerCase(Locale.ROOT);
    field.types().add(value.isIntegralNumber() ? "integer" : type);
    if (!tables.below(path).isEmpty()) {
      for (JsonNode object : value.isArray() ? value : List.of(value)) {
        for (var inner : object.properties()) {
          if (TEXTS.contains(inner.getKey())) {
            // An object whose names the caller chooses can have any field.
            tables.below(path).keySet().forEach(any -> Field.at(sent, any));
          } else {
            add(path + "." + inner.getKey(), inner.getValue());
          }
        }
      }
    } else if (isEnumeration(path)) {
      for (JsonNode text : value.isContainerNode() ? value : List.of(value)) {
        field.values().add(text.asText());
      }
      if (field.values().contains(TEXT)) {
        freeTexts.add(path);
      }
    }
  }

  private boolean isEnumeration(String path) {
    return tables.fields().containsKey(path)
        && !requireNonNull(tables.fields().get(path)).values().isEmpty();
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
