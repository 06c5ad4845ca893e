package io.vecraft.e2e.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.Futures;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.clock.Stamp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Clients that write and retry while their database is lost and restored. */
public final class DisasterClients implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(8);
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final String VECTORS = "/v1/collections/docs/vectors";
  private static final String LAG = "vecraft_archive_lag_seconds";
  private static final int ARCHIVED_MIN = 30;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();

  /** The server that clients reach; empty while there is none. */
  private volatile Optional<Rest> server = Optional.empty();

  private volatile boolean ending;
  private List<Future<Void>> writers = List.of();
  private long archivedMillis;

  /** A request that creates records if they are absent: applied twice, it would conflict. */
  private record Write(String requestId, String path, String body, List<String> ids) {
    static Write single(String id) {
      return new Write(id, VECTORS, "{\"vectors\":[%s]}".formatted(record(id)), List.of(id));
    }

    static Write transaction(String id) {
      String body =
          "{\"operations\":[{\"collection\":\"docs\",\"upsert\":%s},{\"collection\":\"docs\",\"upsert\":%s}]}"
              .formatted(record(id), record(id + "-second"));
      return new Write(id, "/v1/transactions", body, List.of(id, id + "-second"));
    }

    private static String record(String id) {
      return "{\"id\":\"%s\",\"vector\":[1,2],\"if_absent\":true}".formatted(id);
    }
  }

  private record Acknowledged(Write write, long stamp, JsonNode results) {}

  /**
   * Starts to write, and returns when some writes are reported as archived.
   *
   * @param archivers serve the metrics of the processes that archive
   */
  public void writeUntilArchived(Rest rest, List<URI> archivers) {
    server = Optional.of(rest);
    send("PUT", "/v1/collections/docs", "create", "{\"dimension\":2,\"shards\":2}").ok();
    writers = Stream.of("a", "b", "c").map(name -> threads.submit(() -> write(name))).toList();
    archivedMillis =
        await()
            .atMost(PATIENCE)
            .pollInterval(PAUSE)
            .until(() -> archivedMillis(archivers), m -> before(m).size() >= ARCHIVED_MIN);
  }

  /** Sends nothing to the lost server any more: another process may get its port. */
  public void disconnect() {
    server = Optional.empty();
  }

  /**
   * Lets the clients finish at the restored database, and checks it.
   *
   * @param restored the moment that it was restored to
   */
  public void check(Rest rest, long restored) {
    assertThat(before(archivedMillis))
        .as("writes that the metrics reported as archived")
        .allMatch(write -> write.stamp() <= restored);
    ending = true;
    server = Optional.of(rest);
    writers.forEach(Futures::getUnchecked);
    for (Acknowledged first : acknowledged) {
      checkRetry(first, restored);
    }
    JsonNode count =
        send("POST", VECTORS + "/count", "", "{\"consistency_level\":\"strong\"}").ok();
    assertThat(count.path("count").asInt())
        .isEqualTo(acknowledged.stream().mapToInt(a -> a.write().ids().size()).sum());
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  /** A write that survived returns its first outcome; one that was lost is applied now. */
  private void checkRetry(Acknowledged first, long restored) {
    List<Long> found = versions(first.write());
    Acknowledged retry = send(first.write());
    if (first.stamp() <= restored || !found.isEmpty()) {
      assertThat(found).hasSameSizeAs(first.write().ids()).containsOnly(first.stamp());
      assertThat(retry).isEqualTo(first);
    } else {
      assertThat(retry.stamp()).isGreaterThan(restored);
      assertThat(versions(first.write()))
          .hasSameSizeAs(first.write().ids())
          .containsOnly(retry.stamp());
    }
  }

  private List<Long> versions(Write write) {
    var body = Rest.object().put("consistency_level", "strong");
    write.ids().forEach(body.putArray("ids")::add);
    return send("POST", VECTORS + "/get", "", body.toString())
        .ok()
        .required("vectors")
        .valueStream()
        .map(record -> record.required("version").asLong())
        .toList();
  }

  private Void write(String name) throws InterruptedException {
    for (int n = 0; !ending; n++) {
      acknowledged.add(send(n % 3 == 0 ? Write.transaction(name + n) : Write.single(name + n)));
      Thread.sleep(PAUSE);
    }
    return null;
  }

  private Acknowledged send(Write write) {
    JsonNode answer = send("POST", write.path(), write.requestId(), write.body()).ok();
    assertThat(answer.toString()).doesNotContain("conflict");
    return new Acknowledged(write, answer.required("hlc").asLong(), answer.required("results"));
  }

  /** Repeats a request until a server gives a final answer. */
  private Rest.Reply send(String method, String path, String requestId, String body) {
    return await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(
            () -> server.orElseThrow().send(method, path, requestId, body),
            reply -> reply.status() != 429 && reply.status() < 503);
  }

  private List<Acknowledged> before(long millis) {
    return acknowledged.stream().filter(write -> Stamp.millis(write.stamp()) < millis).toList();
  }

  /** The time before which all writes can be restored, according to the metrics. */
  private long archivedMillis(List<URI> archivers) throws IOException {
    // The server's clock has reached this when it computes the lag.
    long now = Stamp.millis(acknowledged.stream().mapToLong(Acknowledged::stamp).max().orElse(0));
    var metrics = new StringBuilder();
    for (URI archiver : archivers) {
      try (InputStream in = archiver.resolve("/metrics").toURL().openStream()) {
        metrics.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    // Between two leaders of SYSTEM no process reports the age of the marks.
    return metrics.indexOf(LAG + "{partition=\"1\"") < 0
        ? 0
        : now - largestMillis(metrics.toString(), LAG).orElse(now);
  }

  private static Optional<Long> largestMillis(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name))
        .map(line -> Math.round(1_000 * Double.parseDouble(line.substring(line.lastIndexOf(' ')))))
        .max(Long::compare);
  }
}
