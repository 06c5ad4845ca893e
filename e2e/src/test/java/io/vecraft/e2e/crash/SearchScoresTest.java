package io.vecraft.e2e.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.e2e.crash.SearchData.Call;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server's scores are those of a fresh index of the visible records: on one shard and on five,
 * now and in the past, after kills, compactions and a restore. {@code -Dvecraft.scores.rounds=N}
 * sets the number of kills and compactions.
 */
@Tag("last_tier")
class SearchScoresTest {
  private static final int ROUNDS = Integer.getInteger("vecraft.scores.rounds", 4);
  private static final long SEED = Long.getLong("vecraft.seed", 1);
  private static final int REPLICAS = 2;
  private static final int CHANGES = 25;
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  /** The time-travel window of an hour holds what was written before one jump, but not two. */
  private static final Duration JUMP = Duration.ofMinutes(40);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Random random = new Random(SEED);
  private final SearchData model = new SearchData(random);

  /** The records after each change within the window, by its timestamp. */
  private final TreeMap<Long, Map<String, JsonNode>> moments = new TreeMap<>();

  /** The checksums of the moments that have been compared. */
  private final TreeMap<Long, Map<String, String>> checksums = new TreeMap<>();

  /** The clock ends at the present, because a restore refuses an archive from the future. */
  private Duration clockOffset = JUMP.multipliedBy(-(ROUNDS + 1L));

  private long lastJump;
  private int requests;
  private Path data;
  private KilledServer server;
  private Rest rest;

  @Test
  void equalThoseOfAFreshIndexAfterKillsCompactionsAndARestore() throws IOException {
    System.out.printf("Scores: %d rounds, -Dvecraft.seed=%d, in %s%n", ROUNDS, SEED, directory);
    setClock();
    start("data");
    for (var collection : SearchData.SHARDS.entrySet()) {
      String definition = SearchData.definition(collection.getValue()).toString();
      rest.send("PUT", "/v1/collections/" + collection.getKey(), "", definition).ok();
    }
    write();
    jump();
    for (int round = 0; round < ROUNDS; round++) {
      write();
      int logged = Files.readAllLines(KilledServer.log(data)).size();
      jump();
      write();
      if (round % 2 == 0) {
        compact(logged);
        killDuringAWrite();
      } else {
        killDuringAWrite();
        compact(logged);
      }
    }
    restore();
    write();
    assertNoErrors();
  }

  private void write() throws IOException {
    for (int i = 0; i < CHANGES; i++) {
      send(model.change());
    }
    compare("writes");
  }

  /** Sends the requests of a change until each has a final answer, and keeps its moment. */
  private void send(List<Call> calls) {
    long stamp = moments.isEmpty() ? 0 : moments.lastKey();
    for (Call call : calls) {
      Rest.Reply reply = finalAnswer(request(call, requests++));
      assertThat(reply.status()).as("%s", reply).isEqualTo(call.status());
      stamp = Math.max(stamp, reply.body().path("hlc").asLong());
    }
    moments.put(stamp, model.records());
  }

  private Callable<Rest.Reply> request(Call call, int number) {
    return () -> rest.send("POST", call.path(), "request-" + number, call.body().toString());
  }

  private static Rest.Reply finalAnswer(Callable<Rest.Reply> request) {
    return await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(request, SearchScoresTest::isFinal);
  }

  /** A batch may leave the outcome of some records open although its status is 200. */
  private static boolean isFinal(Rest.Reply reply) {
    List<String> outcomes = reply.body().findValuesAsText("outcome");
    return reply.status() != 429
        && reply.status() < 503
        && !outcomes.contains("outcome_unknown")
        && !outcomes.contains("unavailable");
  }

  /** However far the write has come, its retry under the same request id completes it. */
  private void killDuringAWrite() throws IOException {
    List<Call> calls = model.change();
    try (var client = Executors.newVirtualThreadPerTaskExecutor()) {
      var _ = client.submit(request(calls.getFirst(), requests));
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(random.nextInt(20)));
      kill();
    }
    start("data");
    send(calls);
    compare("a kill");
  }

  /** Waits until each replica has logged a compaction after so many lines of the log. */
  private void compact(int logged) throws IOException {
    int replicas = REPLICAS * SearchData.SHARDS.values().stream().mapToInt(n -> n).sum();
    await("every replica is compacted")
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          // A replica that has not seen the jump yet finds nothing to remove.
          for (String collection : SearchData.SHARDS.keySet()) {
            rest.send("POST", "/v1/collections/" + collection + "/compact", "", "").ok();
          }
          assertThat(compacted(logged)).hasSize(replicas);
        });
    compare("a compaction");
  }

  private Set<String> compacted(int logged) throws IOException {
    Set<String> replicas = new HashSet<>();
    for (String line : Files.readAllLines(KilledServer.log(data)).stream().skip(logged).toList()) {
      if (line.contains(" is compacted: ") && line.startsWith("{") && line.endsWith("}")) {
        JsonNode event = Rest.JSON.readTree(line);
        String shard = event.required("formattedMessage").asText().replaceFirst(":.*", "");
        replicas.add(event.required("threadName").asText() + ": " + shard);
      }
    }
    return replicas;
  }

  private void restore() throws IOException {
    String snapshot = Rest.object().put("name", "end").toString();
    finalAnswer(() -> rest.send("POST", "/v1/snapshots", "snapshot", snapshot)).ok();
    kill();
    assertNoErrors();
    DatabaseRestore.of(new Past(new ArchiveSettings(archive()), "end", Optional.empty()))
        .write(directory.resolve("restored"), count -> {});
    start("restored");
    compare("the restore");
  }

  /** Compares the present, the oldest and a random moment, and one that was compared before. */
  private void compare(String after) throws IOException {
    System.out.printf("  after %s: %d records%n", after, model.records().size());
    new ScoreComparison(rest, random, model.records(), strong()).run();
    var stamps = new ArrayList<>(List.of(moments.firstKey(), any(moments.keySet())));
    if (!checksums.isEmpty()) {
      stamps.add(any(checksums.keySet()));
    }
    for (long stamp : stamps) {
      ObjectNode read = Rest.object().put("as_of", Long.toString(stamp));
      new ScoreComparison(rest, random, moments.get(stamp), read).run();
      compareChecksums(stamp);
    }
    compareChecksums(moments.lastKey());
  }

  /** The replicas agree with each other, and with what they said of this moment before. */
  private void compareChecksums(long stamp) throws IOException {
    Map<String, String> sums = new HashMap<>();
    for (String collection : SearchData.SHARDS.keySet()) {
      sums.put(
          collection, new Comparison(rest, new Model(), collection, stamp).checksums(REPLICAS));
    }
    assertThat(sums).as("as of %d", stamp).isEqualTo(checksums.computeIfAbsent(stamp, _ -> sums));
  }

  private long any(Set<Long> stamps) {
    return List.copyOf(stamps).get(random.nextInt(stamps.size()));
  }

  private static ObjectNode strong() {
    return Rest.object().put("consistency_level", "strong");
  }

  /** Moves the server's clock ahead, and forgets the moments that leave the window. */
  private void jump() throws IOException {
    moments.headMap(lastJump).clear();
    checksums.headMap(lastJump).clear();
    clockOffset = clockOffset.plus(JUMP);
    long millis = System.currentTimeMillis() + clockOffset.toMillis();
    setClock();
    lastJump =
        await("the clock has jumped")
            .atMost(PATIENCE)
            .until(
                () -> rest.post("/v1/collections/one/vectors/count", strong()).asOf(),
                stamp -> Stamp.millis(stamp) >= millis);
  }

  /** The file is replaced at once, because the server reads it at any time. */
  private void setClock() throws IOException {
    Path next = Files.writeString(directory.resolve("next"), Long.toString(clockOffset.toMillis()));
    Files.move(next, directory.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
  }

  private String archive() {
    return directory.resolve("archive").toString();
  }

  private void start(String name) throws IOException {
    data = directory.resolve(name);
    server =
        KilledServer.launch(
            data,
            List.of(
                "--replicas=" + REPLICAS,
                "--checkpoint-interval-ms=" + RoundPlan.checkpointIntervalMs(random),
                "--archive=" + archive(),
                "--archive-interval-s=1",
                "--archive-window-s=0",
                "--warm-up-s=0",
                "--clock-offset-file=" + directory.resolve("clock")));
    rest = new Rest(server.awaitReady(data), Optional.empty(), PATIENCE, PATIENCE);
  }

  private void assertNoErrors() throws IOException {
    assertThat(KilledServer.complaints(data)).noneMatch(line -> line.startsWith("ERROR"));
  }

  @AfterEach
  void kill() {
    if (server != null) {
      server.kill();
    }
    if (rest != null) {
      rest.close();
    }
  }
}
