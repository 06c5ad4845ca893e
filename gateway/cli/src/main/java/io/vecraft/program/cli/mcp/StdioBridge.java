package io.vecraft.program.cli.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.common.Threads;
import io.vecraft.mcp.Envelope;
import io.vecraft.mcp.McpFace;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;

/**
 * Passes the requests of an MCP client, one a line, to a server, and writes each answer as a line.
 * The server keeps no session, so it needs none of the client's notifications.
 */
final class StdioBridge {
  private static final int REQUESTS_IN_FLIGHT = 8;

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
    try (ExecutorService threads = Threads.executor("mcp-request")) {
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
          message,
          Envelope.INVALID_REQUEST,
          "the message is over the limit of %d bytes; send fewer documents at a time"
              .formatted(McpFace.MESSAGE_BYTES));
      return;
    }
    switch (message.kind()) {
      case NOT_JSON -> {
        if (!new String(line, StandardCharsets.UTF_8).isBlank()) {
          fail(message, Envelope.PARSE_ERROR, "the line is not valid JSON");
        }
      }
      case INVALID -> fail(message, Envelope.INVALID_REQUEST, Envelope.NEEDED);
      case REQUEST -> forward(message, line);
      case NEEDS_NO_ANSWER -> {}
    }
  }

  private void forward(Envelope message, byte[] request) {
    String reason = "the answer is not one of MCP; check the server's address";
    try {
      JsonNode answer = server.answer(request);
      if (answer.has("jsonrpc")) {
        write(answer);
        return;
      }
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
    fail(message, Envelope.INTERNAL_ERROR, reason);
  }

  private void fail(Envelope message, int code, String reason) {
    err.println("error: " + reason);
    write(message.error(code, reason));
  }

  private synchronized void write(JsonNode message) {
    out.print(message + "\n");
    out.flush();
  }
}
