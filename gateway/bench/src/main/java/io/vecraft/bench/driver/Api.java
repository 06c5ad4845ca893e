package io.vecraft.bench.driver;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** The calls of the REST API that surround a measurement, mostly on {@link Requests#COLLECTION}. */
public final class Api implements AutoCloseable {
  public static final int BATCH = 500;
  public static final int WRITERS = 4;

  /** Too busy, not ready, or past the deadline: a replica with much to replay needs longer. */
  private static final Set<Integer> TRANSIENT = Set.of(429, 503, 504);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port;

  public Api(int port) {
    this.port = port;
  }

  /** Sends a request with further names and values of headers, and returns its answer. */
  public JsonNode call(String method, String path, String body, String... headers) {
    var request = request(path).header("Content-Type", "application/json");
    request.method(method, HttpRequest.BodyPublishers.ofString(body));
    return json(send(headers.length == 0 ? request : request.headers(headers)));
  }

  public JsonNode read(String level, String path, String body) {
    return call("POST", path, body, "X-Consistency-Level", level);
  }

  /** Creates the collection. */
  public void define(String definition, Object... values) {
    call("PUT", Requests.COLLECTION, String.format(Locale.ROOT, definition, values));
  }

  public JsonNode describe() {
    return json(send(request(Requests.COLLECTION)));
  }

  /** Writes the records {@code from} to {@code to - 1} in batches, over several connections. */
  public void write(IntFunction<float[]> vectors, int from, int to) {
    var next = new AtomicInteger(from);
    Waits.inParallel(
        WRITERS,
        _ -> {
          try (var connection = new RestConnection(port)) {
            for (int at = next.getAndAdd(BATCH); at < to; at = next.getAndAdd(BATCH)) {
              connection.send(Requests.write(vectors, at, Math.min(at + BATCH, to)));
            }
          }
        });
  }

  /** The records that a strong read sees. */
  public long count() {
    return read("strong", Requests.VECTORS + "/count", "{}").path("count").asLong();
  }

  public Api awaitCount(long records) {
    Waits.until(() -> count() == records, "the vectors");
    return this;
  }

  /** Returns when all vectors are in the graph. */
  public void awaitGraph() {
    Waits.until(() -> unlinked() == 0, "the graph");
  }

  public long unlinked() {
    return describe().findValues("not_indexed_vectors").stream().mapToLong(JsonNode::asLong).sum();
  }

  /** The value of a metric without labels. */
  public long metric(String name) {
    return send(request("/metrics"))
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  private HttpRequest.Builder request(String path) {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(2));
  }

  private String send(HttpRequest.Builder builder) {
    HttpRequest request = builder.build();
    long began = System.nanoTime();
    try {
      while (true) {
        HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
        int status = answer.statusCode();
        if (status < 400) {
          return answer.body();
        }
        if (!TRANSIENT.contains(status) || System.nanoTime() - began > Waits.LIMIT.toNanos()) {
          throw new IllegalStateException(request + ": " + status + " " + answer.body());
        }
        Thread.sleep(Waits.PAUSE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(request + ": no answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(request + ": interrupted", e);
    }
  }

  private static JsonNode json(String answer) {
    try {
      return Harness.JSON.readTree(answer);
    } catch (IOException e) {
      throw new UncheckedIOException("the server's answer is no JSON", e);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
