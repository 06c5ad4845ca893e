package io.vecraft.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * One connection of HTTP/1.1, for one thread at a time. An interrupt of that thread closes it, and
 * any thread may close it to end an exchange.
 */
final class DirectConnection implements AutoCloseable {
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] [1-9][0-9]{2}(?: .*)?");
  private static final int LINE_BYTES_MAX = 1 << 18;
  private static final int HEADERS_MAX = 1_000;

  private final SocketChannel channel = SocketChannel.open();
  private final ByteBuffer unasked = ByteBuffer.allocate(1);
  private Input in = new Input(InputStream.nullInputStream());
  private OutputStream out = OutputStream.nullOutputStream();
  private boolean isKept;
  private long usedAtNanos;

  private static final class Input extends BufferedInputStream {
    Input(InputStream socket) {
      super(socket);
    }

    boolean isDrained() {
      return pos == count;
    }

    /** Fails with the words of the JDK's HTTP client if the server closes without a response. */
    void awaitResponse() throws IOException {
      if (read() < 0) {
        throw new EOFException(
            "the server closed the connection, and the client received no bytes");
      }
      pos--;
    }

    /** A line without its end. */
    String line() throws IOException {
      StringBuilder line = new StringBuilder(64);
      // Bytes that are buffered are taken without the lock of read().
      for (int c; (c = pos < count ? buf[pos++] & 0xff : read()) != '\n'; line.append((char) c)) {
        if (c < 0) {
          throw cut();
        }
        if (line.length() == LINE_BYTES_MAX) {
          throw invalid("a line has more than " + LINE_BYTES_MAX + " bytes");
        }
      }
      return line.toString().trim();
    }

    byte[] bytes(int length) throws IOException {
      byte[] bytes = readNBytes(length);
      if (bytes.length < length) {
        throw cut();
      }
      return bytes;
    }
  }

  DirectConnection() throws IOException {}

  /** Connects, and fails with the exceptions of the JDK's HTTP client. */
  void connect(InetSocketAddress address, String host, Optional<SSLContext> tls)
      throws IOException {
    if (address.isUnresolved()) {
      throw new ConnectException("the host is unknown");
    }
    Socket socket = channel.socket();
    try {
      socket.setTcpNoDelay(true);
      socket.connect(address, (int) Connection.CONNECT_LIMIT.toMillis());
    } catch (SocketTimeoutException e) {
      throw new HttpConnectTimeoutException("HTTP connect timed out");
    } catch (IOException e) {
      throw (ConnectException) new ConnectException(e.getMessage()).initCause(e);
    }
    if (tls.isPresent()) {
      SSLSocket secure =
          (SSLSocket)
              tls.get().getSocketFactory().createSocket(socket, host, address.getPort(), true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      socket = secure;
    }
    in = new Input(socket.getInputStream());
    out = socket.getOutputStream();
  }

  /** Sends a request, whose builder has checked the headers, and reads its whole response. */
  RestResponse exchange(HttpRequest request, byte[] body) throws IOException {
    out.write(bytesOf(request, body));
    in.awaitResponse();
    String first;
    HttpHeaders headers;
    do {
      first = in.line();
      if (!STATUS.matcher(first).matches()) {
        throw invalid("it has no status line");
      }
      headers = headers();
      // Interim responses precede the one that counts.
    } while (first.charAt(9) == '1');
    int status = Integer.parseInt(first, 9, 12, 10);
    isKept = first.startsWith("HTTP/1.1") && !names(headers, "Connection", "close");
    byte[] content = status == 204 || status == 304 ? new byte[0] : body(headers);
    // What follows a response belongs to no request, and must not be taken for the next answer.
    isKept &= in.isDrained();
    usedAtNanos = System.nanoTime();
    return new RestResponse(status, content, headers);
  }

  private static byte[] bytesOf(HttpRequest request, byte[] body) {
    URI uri = request.uri();
    StringBuilder head = new StringBuilder(512);
    head.append(request.method()).append(' ').append(uri.getRawPath());
    if (uri.getRawQuery() != null) {
      head.append('?').append(uri.getRawQuery());
    }
    head.append(" HTTP/1.1\r\nHost: ").append(uri.getHost());
    if (uri.getPort() != -1 && uri.getPort() != defaultPort(uri)) {
      head.append(':').append(uri.getPort());
    }
    head.append("\r\nUser-Agent: vecraft-java\r\n");
    for (Map.Entry<String, List<String>> header : request.headers().map().entrySet()) {
      for (String value : header.getValue()) {
        head.append(header.getKey()).append(": ").append(value).append("\r\n");
      }
    }
    if (body.length > 0 || !request.method().equals("GET")) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    byte[] start = head.append("\r\n").toString().getBytes(ISO_8859_1);
    byte[] whole = Arrays.copyOf(start, start.length + body.length);
    System.arraycopy(body, 0, whole, start.length, body.length);
    return whole;
  }

  static int defaultPort(URI uri) {
    return uri.getScheme().equals("https") ? 443 : 80;
  }

  private HttpHeaders headers() throws IOException {
    Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    int count = 0;
    for (String line = in.line(); !line.isEmpty(); line = in.line()) {
      int colon = line.indexOf(':');
      if (colon < 1 || ++count > HEADERS_MAX) {
        throw invalid(colon < 1 ? "a header has no name" : "it has too many headers");
      }
      headers
          .computeIfAbsent(line.substring(0, colon).trim(), name -> new ArrayList<>(1))
          .add(line.substring(colon + 1));
    }
    return HttpHeaders.of(headers, (name, value) -> true);
  }

  private static boolean names(HttpHeaders headers, String name, String word) {
    for (String value : headers.allValues(name)) {
      if (value.toLowerCase(Locale.ROOT).contains(word)) {
        return true;
      }
    }
    return false;
  }

  private byte[] body(HttpHeaders headers) throws IOException {
    if (names(headers, "Transfer-Encoding", "chunked")) {
      return chunks();
    }
    Optional<String> length = headers.firstValue("Content-Length");
    if (length.isPresent()) {
      return in.bytes(length(length.get(), 10));
    }
    isKept = false;
    return in.readAllBytes();
  }

  private byte[] chunks() throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (int size; (size = length(in.line().split(";", 2)[0].strip(), 16)) > 0; ) {
      body.writeBytes(in.bytes(size));
      if (!in.line().isEmpty()) {
        throw invalid("a chunk is longer than its size");
      }
    }
    // Trailers have the form of headers.
    headers();
    return body.toByteArray();
  }

  private static int length(String text, int radix) throws ProtocolException {
    try {
      int length = Integer.parseInt(text, radix);
      if (length >= 0) {
        return length;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw invalid("a length is not a number below 2 GiB");
  }

  private static ProtocolException invalid(String reason) {
    return new ProtocolException("the response is not valid HTTP: " + reason);
  }

  private static EOFException cut() {
    return new EOFException("the server closed the connection before its response was complete");
  }

  /** Whether another request may follow the last response. */
  boolean isKept() {
    return isKept;
  }

  long idleNanos() {
    return System.nanoTime() - usedAtNanos;
  }

  /** Whether the server has neither closed nor sent anything since the last response. */
  boolean isQuiet() {
    try {
      channel.configureBlocking(false);
      boolean isQuiet = channel.read(unasked.clear()) == 0;
      channel.configureBlocking(true);
      return isQuiet;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // No call depends on the connection any more.
    }
  }
}
