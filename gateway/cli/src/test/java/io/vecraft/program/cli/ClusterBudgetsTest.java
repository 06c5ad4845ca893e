package io.vecraft.program.cli;

import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.Resources;
import io.vecraft.program.local.ClusterShape;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds requests to a cluster in this process to the counts in cluster-budgets.csv. Background work
 * only adds to a count, so the least of several requests is that of the request itself.
 */
@Isolated
@Tag("etcd")
@Tag("ci_tier")
class ClusterBudgetsTest {
  private static final String COLLECTION = "/v1/collections/c";
  private static final int REPEATS = 30;
  private static final int ROUNDS_MAX = 10;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;

  private record Cost(long calls, long handOffs) {
    Cost least(Cost other) {
      return new Cost(Math.min(calls, other.calls), Math.min(handOffs, other.handOffs));
    }

    boolean isWithin(Cost budget) {
      return least(budget).equals(this);
    }
  }

  /** The recording's clock drifts from the system's, so requests are timed by the recording too. */
  @Name(Request.NAME)
  static final class Request extends Event {
    static final String NAME = "vecraft.Request";

    long threads;
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "separate"})
  void requestsKeepTheirBudgets(String topology) throws IOException, InterruptedException {
    boolean compact = topology.equals("compact");
    int replicas = compact ? 3 : 1;
    List<String[]> budgets =
        Resources.readLines(Resources.getResource("cluster-budgets.csv"), StandardCharsets.UTF_8)
            .stream()
            .filter(line -> line.startsWith(topology))
            .map(line -> line.split(" \\| "))
            .toList();
    var all = new SoftAssertions();
    TrainingCluster.run(
        directory,
        Path.of(System.getenv().getOrDefault("VECRAFT_ETCD", "etcd")),
        new ClusterShape(
            /* journals= */ 3,
            /* storages= */ 1,
            /* queries= */ 1,
            /* gateways= */ 1,
            /* controls= */ 1,
            replicas,
            /* graceSeconds= */ 300,
            /* dataPartitions= */ 1,
            /* firstPort= */ 0,
            /* heap= */ "",
            /* electionTimeoutMs= */ 1_000,
            /* namespaces= */ false,
            /* models= */ List.of(),
            /* qdrantPorts= */ List.of(),
            compact),
        endpoint -> {
          try (RestClient api = filled(endpoint, replicas)) {
            for (String[] row : budgets) {
              var budget = new Cost(Long.parseLong(row[2]), Long.parseLong(row[3]));
              Cost cost = least(api, row[1]);
              for (int round = 1; round < ROUNDS_MAX && !cost.isWithin(budget); round++) {
                cost = cost.least(least(api, row[1]));
              }
              System.out.printf("cost: %s | %s | %s%n", topology, row[1], cost);
              // If none were seen, the recording would have missed them.
              all.assertThat(cost.calls)
                  .as("calls of a %s", row[1])
                  .isBetween(Math.min(1, budget.calls), budget.calls);
              all.assertThat(cost.handOffs)
                  .as("hand-offs of a %s", row[1])
                  .isLessThanOrEqualTo(budget.handOffs);
            }
          }
        });
    assertThat(budgets).isNotEmpty();
    all.assertAll();
  }

  private static RestClient filled(URI endpoint, int replicas) {
    var api = new RestClient(endpoint, Optional.empty(), PATIENCE, PATIENCE);
    api.send(RestClient.Call.of("PUT", COLLECTION).body(RestClient.object().put("dimension", 2)));
    await()
        .atMost(PATIENCE)
        .until(() -> api.get(COLLECTION).at("/shard_states/0/replicas").size() == replicas);
    send(api, "write", 0);
    send(api, "strong search", 0);
    return api;
  }

  /** Each has another vector, so that the result cache answers none. */
  private static void send(RestClient api, String request, long number) {
    var body = RestClient.object();
    if (request.equals("write")) {
      body.putArray("vectors").addObject().put("id", "r").putArray("vector").add(1).add(number);
      api.post(COLLECTION + "/vectors", body);
      return;
    }
    body.put("consistency_level", request.equals("search") ? "eventual" : "strong");
    body.putArray("vector").add(1).add(number);
    JsonNode answer = api.post(COLLECTION + "/search", body);
    assertThat(answer.path("results")).hasSize(1);
  }

  /** Work is handed over by starting a virtual thread, and threads are numbered in turn. */
  private static long nextThread() {
    return Thread.ofVirtual().unstarted(() -> {}).threadId();
  }

  private Cost least(RestClient api, String request) {
    Map<Boolean, List<RecordedEvent>> events;
    try (var recording = new Recording()) {
      recording
          .enable("jdk.MethodTrace")
          .withoutStackTrace()
          .withoutThreshold()
          .with("filter", "io.grpc.internal.ClientCallImpl::start");
      recording.enable(Request.class);
      recording.start();
      for (int i = 0; i < REPEATS; i++) {
        // What follows a write, such as its replay, ends before the next one.
        LockSupport.parkNanos(Duration.ofMillis(request.equals("write") ? 30 : 0).toNanos());
        var sample = new Request();
        sample.begin();
        long before = nextThread();
        send(api, request, before);
        sample.threads = nextThread() - before - 1;
        sample.commit();
      }
      Path file = directory.resolve("calls.jfr");
      recording.dump(file);
      // Replicas begin to pull a write while its answer is on its way.
      events =
          RecordingFile.readAllEvents(file).stream()
              .filter(call -> !call.getThread().getJavaName().startsWith("replay-"))
              .collect(partitioningBy(one -> one.getEventType().getName().equals(Request.NAME)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<RecordedEvent> calls = events.get(false);
    return events.get(true).stream()
        .map(sample ->
            new Cost(
                calls.stream()
                    .map(RecordedEvent::getStartTime)
                    .filter(
                        at -> at.isAfter(sample.getStartTime()) && at.isBefore(sample.getEndTime()))
                    .count(),
                sample.getLong("threads")))
        .reduce(Cost::least)
        .orElseThrow();
  }
}
