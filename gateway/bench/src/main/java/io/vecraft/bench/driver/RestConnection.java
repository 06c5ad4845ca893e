package io.vecraft.bench.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Bytes;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Waits;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Locale;

/**
 * One HTTP/1.1 connection that sends {@link Requests}. It does as little as it can, so that what is
 * measured is the server: on two cores a full client would cost more than the search. It reads only
 * answers with a Content-Length.
 */
public final class RestConnection implements Connection {
  /** The variants of a query that two connections send begin so far apart. */
  private static final int VARIANTS_APART = 617;

  private static final int VARIED_DIGITS = 4;
  private static final String LENGTH = "content-length:";
  private static final String SESSION_TOKEN = "x-session-token:";
  private static final int STATUS_AT = "HTTP/1.1 ".length();

  private final byte[][] searches;

  /** Where the first number of the vector ends in each search. */
  private final int[] numberEnds;

  private final Socket socket;
  private final OutputStream out;
  private final InputStream in;
  private int variant;
  private volatile String lastToken = "";
  private String sessionHeader = "";
  private byte[] body = new byte[1 << 16];
  private int bodyLength;

  /** A connection without prepared searches. */
  public RestConnection(int port) {
    this(port, 0, List.of());
  }

  /**
   * Connects.
   *
   * @param number of this connection, which makes its searches differ from those of others
   * @param searches whose first array is a {@link Requests#vector}; they are copied
   */
  public RestConnection(int port, int number, List<byte[]> searches) {
    this.searches = searches.stream().map(byte[]::clone).toArray(byte[][]::new);
    numberEnds = searches.stream().mapToInt(RestConnection::numberEnd).toArray();
    variant = number * VARIANTS_APART;
    try {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      out = socket.getOutputStream();
      in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int numberEnd(byte[] search) {
    int at = Bytes.indexOf(search, (byte) '[');
    while (search[at] != ',' && search[at] != ']') {
      at++;
    }
    return at;
  }

  /** All searches but the first change the vector negligibly, so that no cache has the answer. */
  @Override
  public void ask(int query) {
    int number = query % searches.length;
    for (int digit = 1, rest = variant;
        variant > 0 && digit <= VARIED_DIGITS;
        digit++, rest /= 10) {
      searches[number][numberEnds[number] - digit] = (byte) ('0' + rest % 10);
    }
    variant++;
    requireSuccess(exchange(searches[number]));
  }

  /** Sends any request, and repeats it while the server is too busy. */
  public void send(byte[] request) {
    int status = exchange(request);
    while (status == 429 || status == 503) {
      Waits.sleep(Waits.PAUSE);
      status = exchange(request);
    }
    requireSuccess(status);
  }

  private void requireSuccess(int status) {
    if (status / 100 != 2) {
      throw new IllegalStateException(status + ": " + new String(body, 0, bodyLength, UTF_8));
    }
  }

  /** From now on each request has the session token of a connection's last answer. */
  public void continueSession(RestConnection of) {
    sessionHeader = "X-Session-Token: " + of.lastToken;
  }

  private int exchange(byte[] request) {
    try {
      out.write(sessionHeader.isEmpty() ? request : Requests.withHeader(request, sessionHeader));
      String status = line();
      bodyLength = -1;
      for (String header = line(); !header.isEmpty(); header = line()) {
        String lower = header.toLowerCase(Locale.ROOT);
        if (lower.startsWith(LENGTH)) {
          bodyLength = Integer.parseInt(lower.substring(LENGTH.length()).trim());
        } else if (lower.startsWith(SESSION_TOKEN)) {
          lastToken = header.substring(SESSION_TOKEN.length()).trim();
        }
      }
      if (body.length < bodyLength) {
        body = new byte[bodyLength];
      }
      if (bodyLength < 0 || in.readNBytes(body, 0, bodyLength) < bodyLength) {
        throw new IOException("the answer has no Content-Length, or is shorter: " + status);
      }
      return Integer.parseInt(status.substring(STATUS_AT, STATUS_AT + 3));
    } catch (IOException e) {
      throw new UncheckedIOException("a request of the measurement failed: " + e.getMessage(), e);
    }
  }

  private String line() throws IOException {
    var line = new StringBuilder(64);
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new EOFException("the server closed the connection");
      }
      if (b != '\r') {
        line.append((char) b);
      }
    }
    return line.toString();
  }

  public JsonNode lastAnswer() {
    try {
      return Harness.JSON.readTree(body, 0, bodyLength);
    } catch (IOException e) {
      throw new UncheckedIOException("the server's answer is no JSON", e);
    }
  }

  @Override
  public List<String> lastIds() {
    return lastAnswer().findValuesAsText("id");
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
