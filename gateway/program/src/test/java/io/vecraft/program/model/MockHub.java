package io.vecraft.program.model;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.common.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Answers as Hugging Face does: ONNX files are redirected to a second server. */
final class MockHub implements AutoCloseable {
  static final String COMMIT = "c".repeat(40);

  private static final Pattern FILE = Pattern.compile("/([^/]+/[^/]+)/resolve/([^/]+)/(.+)");

  final Map<String, Map<String, byte[]>> models = new ConcurrentHashMap<>();
  final List<Request> requests = new CopyOnWriteArrayList<>();

  /** What the second server does with the bytes that it is about to send. */
  volatile Sending sending = bytes -> bytes;

  /** Empty if no token is required. */
  volatile String token = "";

  /** The commit of every branch; no other has files. */
  volatile String commit = COMMIT;

  /** Whether a 404 lacks the headers of Hugging Face, as that of a mirror may. */
  volatile boolean mirror;

  /** The status with which a proxy answers for a path in place of the hub; 0 lets it pass. */
  volatile ToIntFunction<String> proxy = _ -> 0;

  volatile Deadline limitedUntil = Deadline.afterMillis(0);

  private final HttpServer hub = listen();
  private final HttpServer storage = listen();

  interface Sending {
    byte[] change(byte[] bytes) throws InterruptedException;
  }

  record Request(boolean toStorage, String uri, String authorization, String range) {}

  MockHub() throws IOException {}

  private HttpServer listen() throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
    return server;
  }

  String endpoint() {
    return "http://127.0.0.1:" + hub.getAddress().getPort();
  }

  private void answer(HttpExchange x) throws IOException {
    try (x) {
      var request =
          new Request(
              x.getLocalAddress().getPort() == storage.getAddress().getPort(),
              x.getRequestURI().toString(),
              x.getRequestHeaders().getFirst("Authorization"),
              x.getRequestHeaders().getFirst("Range"));
      requests.add(request);
      Matcher file =
          FILE.matcher(URI.create(request.uri.replace("refs%2Fpr%2F4", "main")).getPath());
      byte[] bytes =
          file.matches() ? models.getOrDefault(file.group(1), Map.of()).get(file.group(3)) : null;
      if (request.toStorage) {
        store(x, bytes, request.range);
      } else if (!limitedUntil.passed()) {
        x.getResponseHeaders().set("Retry-After", "2");
        x.sendResponseHeaders(429, -1);
      } else if (proxy.applyAsInt(request.uri) != 0) {
        x.getResponseHeaders().set("Content-Type", "text/html");
        x.sendResponseHeaders(proxy.applyAsInt(request.uri), -1);
      } else if (!token.isEmpty() && !("Bearer " + token).equals(request.authorization)) {
        x.sendResponseHeaders(401, -1);
      } else if (!mirror && !models.containsKey(file.group(1))) {
        x.sendResponseHeaders(401, -1);
      } else if (bytes == null || !List.of("main", commit).contains(file.group(2))) {
        if (!mirror) {
          x.getResponseHeaders().set("X-Error-Code", "EntryNotFound");
          x.getResponseHeaders().set("X-Repo-Commit", file.group(2).replace("main", commit));
        }
        x.sendResponseHeaders(404, -1);
      } else {
        describe(x, bytes, file.group(3).contains(".onnx"));
      }
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  @SuppressWarnings("deprecation") // Git names its files by SHA-1.
  private void describe(HttpExchange x, byte[] bytes, boolean large) throws IOException {
    var headers = x.getResponseHeaders();
    headers.set("X-Repo-Commit", commit);
    if (large) {
      headers.set("X-Linked-Etag", "\"" + Hashing.sha256().hashBytes(bytes) + "\"");
      headers.set("X-Linked-Size", "" + bytes.length);
      headers.set(
          "Location",
          "http://127.0.0.1:" + storage.getAddress().getPort() + x.getRequestURI().getRawPath());
      x.sendResponseHeaders(302, -1);
      return;
    }
    byte[] object = Bytes.concat(("blob " + bytes.length + "\0").getBytes(US_ASCII), bytes);
    headers.set("ETag", "W/\"" + Hashing.sha1().hashBytes(object) + "\"");
    headers.set("Content-Length", "" + bytes.length);
    boolean head = x.getRequestMethod().equals("HEAD");
    x.sendResponseHeaders(200, head ? -1 : bytes.length);
    if (!head) {
      x.getResponseBody().write(bytes);
    }
  }

  private void store(HttpExchange x, byte[] bytes, String range)
      throws IOException, InterruptedException {
    int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    x.sendResponseHeaders(range == null ? 200 : 206, bytes.length - from);
    byte[] sent = sending.change(Arrays.copyOfRange(bytes, from, bytes.length));
    x.getResponseBody().write(sent);
    x.getResponseBody().flush();
    if (from + sent.length < bytes.length) {
      throw new IOException("this makes the server drop the connection");
    }
  }

  @Override
  public void close() {
    hub.stop(0);
    storage.stop(0);
  }
}
