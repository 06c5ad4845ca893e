package io.vecraft.e2e.everything;

import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Calls the server as a careful client does: a request is repeated until its answer is final. */
public final class Api implements AutoCloseable {
  /** Nothing takes this long unless it is stuck, also on a loaded machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** Begins the id of a request that the model does not judge. */
  static final String APART = "apart-";

  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Set<Integer> TEMPORARY = Set.of(429, 503, 504);

  private final Rest rest =
      new Rest(URI.create(""), Optional.empty(), DEADLINE, DEADLINE.multipliedBy(3));
  private final Supplier<URI> endpoint;
  private final AtomicLong requests = new AtomicLong();
  private volatile boolean cancelled;

  Api(Supplier<URI> endpoint) {
    this.endpoint = endpoint;
  }

  /** Parses JSON that is written with single quotes and the placeholders of a format. */
  public static ObjectNode json(String format, Object... values) {
    try {
      return (ObjectNode) Rest.JSON.readTree(format.formatted(values).replace('\'', '"'));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String newRequestId() {
    return "w" + requests.incrementAndGet();
  }

  public Rest.Reply get(String path) {
    return send("GET", path, Map.of("X-Consistency-Level", "strong"), "");
  }

  /** Sends a request that must succeed. */
  public JsonNode ok(String method, String path, Object body) {
    return send(method, path, body).ok();
  }

  /** The same for a feature that has a collection and a model of its own. */
  public JsonNode apart(String path, Object body) {
    return send("POST", path, Map.of("X-Request-Id", APART + newRequestId()), body.toString()).ok();
  }

  public Rest.Reply send(String method, String path, Object body) {
    return send(method, path, Map.of("X-Request-Id", newRequestId()), body.toString());
  }

  public Rest.Reply send(String method, String path, Map<String, String> headers, String body) {
    var last = new AtomicReference<Object>();
    await(
        () -> "%s %s %s %s, last answered by %s".formatted(method, path, headers, body, last),
        () -> {
          try {
            Rest.Reply reply = rest.send(method, endpoint.get() + "/v1" + path, headers, body);
            last.set(reply);
            return isFinal(reply);
          } catch (IOException e) {
            last.set(e);
            return false;
          }
        });
    return (Rest.Reply) last.get();
  }

  /** A batch may leave the outcome of some records open although its status is 200. */
  private static boolean isFinal(Rest.Reply reply) {
    List<String> outcomes = reply.body().findValuesAsText("outcome");
    return !TEMPORARY.contains(reply.status())
        && !outcomes.contains("outcome_unknown")
        && !outcomes.contains("unavailable");
  }

  /** Waits for something that must happen. */
  public void await(Supplier<String> what, BooleanSupplier done) {
    if (!happensWithin(TIMEOUT, done)) {
      fail("waited %s for %s", TIMEOUT, what.get());
    }
  }

  /** Waits for something that need not happen. */
  public boolean happensWithin(Duration limit, BooleanSupplier done) {
    long end = System.nanoTime() + limit.toNanos();
    while (!cancelled) {
      if (done.getAsBoolean()) {
        return true;
      }
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Uninterruptibles.sleepUninterruptibly(PAUSE);
    }
    throw new CancellationException();
  }

  /** Ends all requests and waits, so that the first failure ends every thread of the run. */
  @Override
  public void close() {
    cancelled = true;
    rest.close();
  }
}
