package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.Deadline;
import io.vecraft.e2e.history.HistoryWorkload;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Collections spread from one partition to four under the history checker, while a process is
 * killed at each step of a detachment. Retries apply once, and a restore of a moment in between
 * agrees.
 *
 * <p>The steps are milliseconds apart, so the controller runs in short slices and is stopped
 * between them.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterSpreadTest {
  private static final Duration PATIENCE = ClusterSetup.TIMEOUT;
  private static final Duration SLICE = Duration.ofMillis(15);
  private static final int PARTITIONS = 4;
  private static final int BATCH = 20;
  private static final String RETRIED = "retried";
  private static final String SETTLE = "settle_shard";
  private static final List<String> STEPS =
      List.of(
          "want_shard_in", "remember_requests", "seal_shard", "rehome_shard", "open_shard", SETTLE);
  private static final List<String> COLLECTIONS =
      Stream.concat(HistoryWorkload.collections().stream(), Stream.of(RETRIED)).toList();

  @TempDir Path directory;

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  /** The first answers of the batches that are retried. */
  private final List<JsonNode> answers = new ArrayList<>();

  private final Map<Integer, Long> nextOffsets = new HashMap<>();

  /** The steps that the controller has logged, by timestamp. */
  private final TreeMap<Long, String> steps = new TreeMap<>(Map.of(0L, ""));

  @Test
  void onePartitionBecomesFourWhileProcessesAreKilled() throws IOException {
    new ClusterSetup()
        .storages(2)
        .replicas(2)
        .dataPartitions(PARTITIONS)
        .environment(List.of("VECRAFT_ARCHIVE=" + directory.resolve("archive")))
        .run(
            directory.resolve("cluster"),
            cluster -> {
              UnderClients.run(cluster, random, 1, rest -> spread(cluster, rest));
              try (Rest rest = ClusterCalls.connect(cluster)) {
                retryAll(rest);
                restore(rest, "end");
              }
            });
  }

  private void spread(LocalCluster cluster, Rest rest) throws IOException {
    var roles =
        new ArrayList<>(List.of("control", "control", "control", "journal", "storage", "gateway"));
    Collections.shuffle(roles, random);
    var victims = new HashMap<String, String>();
    STEPS.forEach(step -> victims.put(step, roles.removeLast()));
    ClusterCalls.send(rest, "PUT", "/v1/collections/" + RETRIED, "{\"dimension\":1}");
    retryAll(rest);
    COLLECTIONS.forEach(name ->
        ClusterCalls.send(
            rest, "PATCH", "/v1/collections/" + name, "{\"shards\":%d}".formatted(PARTITIONS)));
    await().atMost(PATIENCE).until(() -> shards(rest).anyMatch(all -> all.size() == PARTITIONS));

    String control = SmallCluster.processes(cluster, "control").getFirst().name();
    Deadline deadline = Deadline.afterMillis(3 * PATIENCE.toMillis());
    while (!victims.isEmpty()) {
      deadline.check("waiting for the steps " + victims.keySet());
      cluster.signal(control, Signal.STOP);
      try {
        String step = lastStep(rest);
        // A restored node would continue a split, and then have other shards to compare.
        if (victims.containsKey(step)
            && (!step.equals(SETTLE) || shards(rest).allMatch(all -> all.size() == PARTITIONS))) {
          if (step.equals(SETTLE)) {
            assertThat(isSpread(rest)).isFalse();
            retryAll(rest);
            restore(rest, "between");
          }
          System.out.printf("killing a %s process after %s%n", victims.get(step), step);
          ClusterSplitTest.killAndRestart(cluster, victims.remove(step), random);
        } else if (step.equals(SETTLE) && isSpread(rest)) {
          splitFurther(rest);
        }
      } finally {
        cluster.signal(control, Signal.CONT);
      }
      Uninterruptibles.sleepUninterruptibly(SLICE);
    }
    await().atMost(PATIENCE).until(() -> isSpread(rest));
  }

  /** A slice may hold several steps, so some are met only in further detachments. */
  private static void splitFurther(Rest rest) {
    String name = "further-" + shards(rest).count();
    ClusterCalls.send(rest, "PUT", "/v1/collections/" + name, "{\"dimension\":1}");
    write(rest, name, 0);
    ClusterCalls.send(
        rest, "PATCH", "/v1/collections/" + name, "{\"shards\":%d}".formatted(PARTITIONS));
  }

  private static Stream<JsonNode> shards(Rest rest) {
    return ClusterCalls.send(rest, "GET", "/v1/collections", "")
        .path("collections")
        .valueStream()
        .map(collection -> collection.path("shard_states"));
  }

  private static boolean isSpread(Rest rest) {
    return shards(rest)
        .allMatch(all ->
            Set.copyOf(all.findValuesAsText("partition")).size() == PARTITIONS
                && all.findValue("moving_to") == null);
  }

  private String lastStep(Rest rest) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> {
          for (int partition : new Partitions(PARTITIONS).all()) {
            readSteps(rest, partition);
          }
        });
    return steps.lastEntry().getValue();
  }

  private void readSteps(Rest rest, int partition) throws IOException {
    JsonNode page;
    do {
      page =
          rest.get(
                  "/v1/journal/%d/records?from=%d"
                      .formatted(partition, nextOffsets.getOrDefault(partition, 1L)))
              .ok();
      for (JsonNode record : page.path("records")) {
        String kind = record.at("/operations/0/kind").asText();
        if (STEPS.contains(kind) && record.path("principal").asText().startsWith("control/")) {
          steps.put(record.path("hlc").asLong(), kind);
        }
      }
      nextOffsets.put(partition, page.path("next_offset").asLong());
    } while (page.path("next_offset").asLong() <= page.path("last_offset").asLong());
  }

  /** Writes a further batch, and repeats all: a second application would be a conflict. */
  private void retryAll(Rest rest) {
    answers.add(write(rest, RETRIED, answers.size()));
    for (int batch = 0; batch < answers.size(); batch++) {
      assertThat(write(rest, RETRIED, batch)).isEqualTo(answers.get(batch));
      assertThat(answers.get(batch).findValuesAsText("outcome"))
          .hasSize(BATCH)
          .containsOnly("created");
    }
  }

  private static JsonNode write(Rest rest, String collection, int batch) {
    ObjectNode body = Rest.object();
    for (int i = 0; i < BATCH; i++) {
      body.withArrayProperty("vectors")
          .addObject()
          .put("id", batch + "-" + i)
          .put("if_absent", true)
          .putArray("vector")
          .add(1);
    }
    return await()
        .atMost(PATIENCE)
        .until(
            () ->
                rest.send(
                    "POST",
                    "/v1/collections/" + collection + "/vectors",
                    collection + batch,
                    body.toString()),
            reply ->
                reply.status() < 500
                    && Collections.disjoint(
                        reply.body().findValuesAsText("outcome"),
                        List.of("unavailable", "outcome_unknown")))
        .ok()
        .path("results");
  }

  private void restore(Rest rest, String name) throws IOException {
    new ArchivedCluster(rest, directory.resolve("archive"), directory.resolve(name))
        .check(COLLECTIONS);
  }
}
