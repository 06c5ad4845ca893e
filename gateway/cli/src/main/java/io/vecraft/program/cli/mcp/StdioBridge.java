package io.vecraft.program.cli.mcp;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.mcp.McpFace;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Passes the requests of an MCP client, one a line, to a server, and writes each answer as a line.
 * The server keeps no session, so it needs none of the client's notifications.
 */
final class StdioBridge {
  private static final int REQUESTS_IN_FLIGHT = 8;
  private static final int PARSE_ERROR = -32_700;
  private static final int INVALID_REQUEST = -32_600;
  private static final int INTERNAL_ERROR = -32_603;

  private final Server server;
  private final PrintWriter out;
  private final PrintWriter err;
  private final Semaphore room = new Semaphore(REQUESTS_IN_FLIGHT);

  /** Answers a request. */
  interface Server {
    JsonNode answer(byte[] request) throws IOException, InterruptedException;
  }

  StdioBridge(Server server, PrintWriter out, PrintWriter err) {
    this.server = server;
    this.out = out;
    this.err = err;
  }

  /** Returns when the input has ended and every request is answered. */
  void run(InputStream input) throws IOException, InterruptedException {
    var in = new BufferedInputStream(input);
    var line = new ByteArrayOutputStream();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (boolean more = true; more; line.reset()) {
        more = readLine(in, line);
        byte[] message = line.toByteArray();
        room.acquire();
        threads.execute(() -> {
          try {
            handle(message);
          } finally {
            room.release();
          }
        });
      }
    }
  }

  /** Keeps at most one byte more than a message may have; false at the end of the input. */
  private static boolean readLine(InputStream in, ByteArrayOutputStream line) throws IOException {
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        return false;
      }
      if (line.size() <= McpFace.MESSAGE_BYTES) {
        line.write(b);
      }
    }
    return true;
  }

  private void handle(byte[] line) {
    Envelope message = Envelope.of(line);
    if (line.length > McpFace.MESSAGE_BYTES) {
      fail(
          message.id(),
          INVALID_REQUEST,
          "the message is over the limit of %d bytes; send fewer documents at a time"
              .formatted(McpFace.MESSAGE_BYTES));
      return;
    }
    switch (message.kind()) {
      case NOT_JSON -> fail(message.id(), PARSE_ERROR, "the line is not valid JSON");
      case INVALID -> fail(message.id(), INVALID_REQUEST, "a line is one message of JSON-RPC");
      case REQUEST -> forward(message.id(), line);
      case NEEDS_NO_ANSWER -> {}
    }
  }

  private void forward(JsonNode id, byte[] request) {
    try {
      JsonNode answer = server.answer(request);
      if (answer.has("jsonrpc")) {
        write(answer);
      } else {
        fail(id, INTERNAL_ERROR, "the answer is not one of MCP; check the server's address");
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      fail(id, INTERNAL_ERROR, Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
  }

  private void fail(JsonNode id, int code, String reason) {
    err.println("error: " + reason);
    ObjectNode answer = RestClient.object().put("jsonrpc", "2.0").set("id", id);
    answer.putObject("error").put("code", code).put("message", reason);
    write(answer);
  }

  private synchronized void write(JsonNode message) {
    out.print(message + "\n");
    out.flush();
  }

  /** What a line is, found without a tree of its parameters. */
  private record Envelope(Kind kind, JsonNode id) {
    enum Kind {
      REQUEST,
      NEEDS_NO_ANSWER,
      INVALID,
      NOT_JSON
    }

    static Envelope of(byte[] line) {
      JsonNode id = NullNode.getInstance();
      boolean hasId = false;
      boolean hasMethod = false;
      boolean isResponse = false;
      try (JsonParser in = RestClient.JSON.createParser(line)) {
        if (in.nextToken() != JsonToken.START_OBJECT) {
          return new Envelope(in.hasCurrentToken() ? Kind.INVALID : Kind.NEEDS_NO_ANSWER, id);
        }
        while (in.nextToken() == JsonToken.FIELD_NAME) {
          String name = in.currentName();
          JsonToken value = in.nextToken();
          hasId |= name.equals("id");
          hasMethod |= name.equals("method");
          isResponse |= name.equals("result") || name.equals("error");
          if (name.equals("id")
              && (value == JsonToken.VALUE_STRING || value == JsonToken.VALUE_NUMBER_INT)) {
            id = RestClient.JSON.readTree(in);
          } else {
            in.skipChildren();
          }
        }
        if (in.nextToken() != null) {
          return new Envelope(Kind.INVALID, id);
        }
      } catch (IOException e) {
        return new Envelope(Kind.NOT_JSON, id);
      }
      if (hasMethod ? !hasId : isResponse) {
        return new Envelope(Kind.NEEDS_NO_ANSWER, id);
      }
      return new Envelope(hasMethod && !id.isNull() ? Kind.REQUEST : Kind.INVALID, id);
    }
  }
}
