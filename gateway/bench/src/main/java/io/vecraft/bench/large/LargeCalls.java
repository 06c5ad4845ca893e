package io.vecraft.bench.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** The calls of a long measurement. Those that fail are counted and repeated. Thread-safe. */
final class LargeCalls implements AutoCloseable {
  static final String[] STRONG = {"X-Consistency-Level", "strong"};

  private static final int BACK_PRESSURE = 429;
  private static final int FAILURES_SHOWN = 20;
  private static final Duration AFTER_FAILURE = Duration.ofMillis(100);

  /** A status of 0 means that the server has not answered. */
  record Answer(int status, String body) {
    /** A batch can fail in part, and then has such outcomes. */
    boolean succeeded() {
      return status / 100 == 2
          && !body.contains("\"outcome\":\"unavailable\"")
          && !body.contains("\"outcome\":\"outcome_unknown\"");
    }

    JsonNode json() {
      try {
        return Harness.JSON.readTree(body);
      } catch (IOException e) {
        throw new IllegalStateException("the server's answer is no JSON: " + this, e);
      }
    }

    @Override
    public String toString() {
      return status + " " + body.substring(0, Math.min(body.length(), 300));
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Harness harness;
  private final Deployment servers;
  private final Duration timeout;
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong throttled = new AtomicLong();

  /** Odd while the measurement itself keeps the servers from answering. */
  private final AtomicLong outages = new AtomicLong();

  private volatile boolean closed;

  LargeCalls(Harness harness, Deployment servers) {
    this.harness = harness;
    this.servers = servers;
    this.timeout = servers.longestRequest().plusSeconds(10);
  }

  long failed() {
    return failed.get();
  }

  /** The answers 429 to repeated calls, by which a server slows an import down. */
  long throttled() {
    return throttled.get();
  }

  /** Calls that overlap the work are neither timed nor counted as failed. */
  void duringOutage(Runnable work) {
    outages.incrementAndGet();
    try {
      work.run();
    } finally {
      outages.incrementAndGet();
    }
  }

  /** A mark for {@link #undisturbedSince}. */
  long mark() {
    return outages.get();
  }

  boolean undisturbedSince(long mark) {
    return mark % 2 == 0 && outages.get() == mark;
  }

  /** One attempt, whose failure is not counted. The path may be a whole address. */
  Answer attempt(String method, String path, byte[] body, String... headers) {
    if (closed || servers.isGivenUp()) {
      throw new IllegalStateException("the servers have ended");
    }
    var request =
        HttpRequest.newBuilder(URI.create(servers.endpoint()).resolve(path))
            .timeout(timeout)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    try {
      var built = (headers.length == 0 ? request : request.headers(headers)).build();
      HttpResponse<String> answer = http.send(built, HttpResponse.BodyHandlers.ofString());
      return new Answer(answer.statusCode(), answer.body());
    } catch (IOException e) {
      return new Answer(0, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(path + ": interrupted", e);
    }
  }

  /** What an address answers, if it does. */
  Optional<Answer> look(String path) {
    return Optional.of(attempt("GET", path, new byte[0])).filter(Answer::succeeded);
  }

  void countFailure(String path, Answer answer) {
    if (failed.incrementAndGet() <= FAILURES_SHOWN) {
      harness.line("failed call: %s: %s", path, answer);
    }
  }

  JsonNode send(String method, String path, String body, String... headers) {
    return send(method, path, body.getBytes(UTF_8), headers).json();
  }

  /** Repeats a call until it succeeds, unless it is refused as wrong. */
  Answer send(String method, String path, byte[] body, String... headers) {
    long began = System.nanoTime();
    for (boolean counted = false; ; Waits.sleep(AFTER_FAILURE)) {
      long mark = mark();
      Answer answer = attempt(method, path, body, headers);
      if (answer.succeeded()) {
        return answer;
      }
      if (answer.status() == BACK_PRESSURE) {
        if (throttled.incrementAndGet() % 1_000 == 1) {
          harness.progress("throttled: %s", answer);
        }
      } else if (undisturbedSince(mark)) {
        if (answer.status() / 100 == 4) {
          throw new IllegalStateException(path + " is refused: " + answer);
        }
        if (!counted) {
          countFailure(path, answer);
          counted = true;
        }
      }
      if (System.nanoTime() - began > Waits.LIMIT.toNanos()) {
        throw new IllegalStateException(path + " keeps failing: " + answer);
      }
    }
  }

  /** The headers of a write that is applied once, however often it is sent. */
  static String[] newRequestId() {
    return new String[] {"Idempotency-Key", UUID.randomUUID().toString()};
  }

  /** The same for a write that may take as long as the servers allow. */
  String[] newLongRequestId() {
    String millis = Long.toString(servers.longestRequest().toMillis());
    return new String[] {"Idempotency-Key", UUID.randomUUID().toString(), "X-Timeout-Ms", millis};
  }

  @Override
  public void close() {
    closed = true;
    http.shutdownNow();
  }
}
