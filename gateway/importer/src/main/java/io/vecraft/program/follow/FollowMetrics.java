package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Gauge;
import io.prometheus.client.exporter.common.TextFormat;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

/** The follower's {@code /metrics} and {@code /healthz}. Safe for concurrent use. */
public final class FollowMetrics {
  private final CollectorRegistry registry = new CollectorRegistry();
  private final AtomicReference<String> problem = new AtomicReference<>("starting");
  private final Gauge.Child lag;
  final Gauge.Child retainedBytes;
  final Gauge.Child refusedRows;
  private volatile long currentAt = System.nanoTime();
  private volatile long heartbeatAt = System.nanoTime();

  public FollowMetrics(String collection) {
    BiFunction<String, String, Gauge.Child> gauge =
        (name, help) ->
            Gauge.build(name, help).labelNames("collection").register(registry).labels(collection);
    lag =
        gauge.apply(
            "vecraft_follow_lag_seconds",
            "Age of the newest state of the table that the collection has equalled");
    retainedBytes =
        gauge.apply("vecraft_follow_retained_wal_bytes", "WAL that PostgreSQL keeps for the slot");
    refusedRows = gauge.apply("vecraft_follow_refused_rows", "Rows that Vecraft has refused");
  }

  void noteHeartbeat() {
    heartbeatAt = System.nanoTime();
  }

  boolean hasProblem() {
    return !problem.get().isEmpty();
  }

  void currentAt(long nanoTime) {
    currentAt = nanoTime;
  }

  /** Returns whether it differs from the one before. The empty text is no problem. */
  boolean noteProblem(String now) {
    return !problem.getAndSet(now).equals(now);
  }

  public AutoCloseable serve(InetSocketAddress address) {
    try {
      HttpServer server = HttpServer.create(address, 0);
      server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
      server.createContext(
          "/healthz",
          exchange -> {
            // The problem itself may name a row, and this port asks for no key.
            boolean well =
                !hasProblem() && System.nanoTime() - heartbeatAt < Heartbeat.SILENCE_MAX.toNanos();
            answer(exchange, well ? 200 : 503, well ? "ok\n" : "not following; see the log\n");
          });
      server.createContext(
          "/metrics",
          exchange -> {
            lag.set((System.nanoTime() - currentAt) / 1e9);
            var text = new StringWriter();
            TextFormat.write004(text, registry.metricFamilySamples());
            answer(exchange, 200, text.toString());
          });
      server.start();
      return () -> server.stop(0);
    } catch (IOException e) {
      throw new UsageException("--port: cannot listen at " + address + ": " + e.getMessage());
    }
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", TextFormat.CONTENT_TYPE_004);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
