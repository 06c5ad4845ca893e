package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.ThreadMXBean;
import io.netty.util.ResourceLeakDetector;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.storage.shard.task.TaskRunner;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds common requests to the counts in budgets.csv, and prints what they take. Background work
 * only adds to a count, so the least of several requests is that of the request itself.
 */
@Isolated
class BudgetsTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final String PASSAGES = "{'provider':'hashing','dimension':64,'passages':true}";
  private static final int REPEATS = 15;
  private static final int SAMPLES = 5;
  private static final int LIVE = 6_000;
  private static final Random RANDOM = new Random(1);

  @TempDir static Path directory;
  private static PassageServer server;
  private static RawHttp http;
  private static int searched;

  @BeforeAll
  static void start() throws IOException {
    // The stack trace that is recorded for every buffer would count as a cost of the request.
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.SIMPLE);
    server = new PassageServer(directory, Map.of(EngineLimit.CACHE_BYTES, 0L));
    http = new RawHttp(server.port());
    server.ok("PUT", "plain", "{'dimension':4,'text_fields':{'text':{}},'schema':{'n':'integer'}}");
    server.upsert(
        "plain",
        IntStream.range(0, 300)
            .mapToObj(i ->
                "{'id':'r%d','vector':[%<d,9,%d,1],'metadata':{'n':%<d,'text':'%s'}}"
                    .formatted(i, i % 7, words(30)))
            .collect(Collectors.joining(",")));
    fill("documents", 10, _ -> 5_000);
    fill("growing", 2 * SAMPLES * 3, i -> i % 2 == 0 ? 3_000 : 30_000);
    server.ok("PUT", "live", "{'dimension':4,'schema':{'key':'keyword','readers':'keyword'}}");
    store("live", LIVE, BudgetsTest::live);
    server.ok("PATCH", "live", "{'schema':{'late':'keyword'}}");
  }

  /** Each condition of {@link #aFilterCostsWhatItMatches} holds in one of 300 records. */
  private static String live(int record) {
    int group = record % 300;
    String readers =
        IntStream.range(0, 64).mapToObj(i -> "'all" + i + "',").collect(Collectors.joining());
    return ("'key':'v%d','late':'v%<d','free':'v%<d','readers':[%s'v%1$d'],"
            + "'at':{'lat':%d,'lon':%1$d.0e-1},'items':[{'c':%1$d,'s':1},{'c':-1,'s':2}]")
        .formatted(group, readers, group % 80);
  }

  private static void store(String name, int records, IntFunction<String> metadata) {
    for (int from = 0; from < records; from += 1_000) {
      server.upsert(
          name,
          IntStream.range(from, from + 1_000)
              .mapToObj(i ->
                  "{'id':'r%d','vector':%s,'metadata':{%s}}"
                      .formatted(i, RANDOM.ints(4, 1, 999).boxed().toList(), metadata.apply(i)))
              .collect(Collectors.joining(",")));
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String words(int count) {
    return RANDOM
        .ints(count, 0, 200)
        .mapToObj(n -> "word" + (char) ('a' + n / 26) + (char) ('a' + n % 26))
        .collect(Collectors.joining(" "));
  }

  private static void fill(String name, int documents, IntUnaryOperator words) {
    server.create(name, PASSAGES);
    server.upsert(
        name,
        IntStream.range(0, documents)
            .mapToObj(i -> "{'id':'d%d','text':'%s'}".formatted(i, words(words.applyAsInt(i))))
            .collect(Collectors.joining(",")));
    settle(name);
  }

  /** Waits for the indexes, without choosing any passage. */
  private static void settle(String name) {
    server.post(name + "/search", "{'text':'wordaa','mode':'text','include':[],'passages':0}");
    // Without the native kernel and the optimizing compiler, linking takes minutes on a busy core.
    await()
        .atMost(Duration.ofMinutes(10))
        .until(() -> metric("vecraft_storage_vectors_not_indexed") == 0);
  }

  private static double metric(String name) {
    return http.send("GET", "/metrics", "")
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private static long allocated() {
    return THREADS.getTotalThreadAllocatedBytes() - THREADS.getCurrentThreadAllocatedBytes();
  }

  /** Work is handed over by starting a virtual thread, and threads are numbered in turn. */
  private static long nextThread() {
    return Thread.ofVirtual().unstarted(() -> {}).threadId();
  }

  private static long cost(LongSupplier counter, String path, String body) {
    long before = counter.getAsLong();
    JsonNode answer = server.send("POST", path, body, "X-Consistency-Level: eventual");
    long cost = counter.getAsLong() - before;
    assertThat(answer.has("error")).as("%s", answer).isFalse();
    assertThat(answer.has("results") && answer.get("results").isEmpty()).as("no hits").isFalse();
    return cost;
  }

  private static long least(LongSupplier counter, String path, String body) {
    return IntStream.range(0, REPEATS)
        .mapToLong(_ -> cost(counter, path, body.replace("WORDS", words(300))))
        .min()
        .orElseThrow();
  }

  @ParameterizedTest(name = "{4} {5}")
  @CsvFileSource(resources = "/budgets.csv", delimiter = '|')
  void aRequestKeepsItsBudget(
      long kibibytes, long rounds, long handOffs, boolean isDirect, String path, String body)
      throws IOException {
    settle(path.substring(0, path.indexOf('/')));
    long bytes = least(BudgetsTest::allocated, path, body);
    double direct = metric(DirectPathTest.DIRECT);
    Path calls = directory.resolve("calls.jfr");
    long threads;
    try (var recording = new Recording()) {
      recording
          .enable("jdk.MethodTrace")
          .withoutStackTrace()
          .withoutThreshold()
          .with("filter", TaskRunner.class.getName() + "::run");
      recording.start();
      threads = least(BudgetsTest::nextThread, path, body) - 1;
      recording.dump(calls);
    }
    long runs =
        RecordingFile.readAllEvents(calls).stream()
                .filter(call -> call.getString("method.descriptor").contains("/ShardTasks;)"))
                .count()
            / REPEATS;
    boolean wasDirect = metric(DirectPathTest.DIRECT) > direct;
    System.out.printf(
        "cost: %d | %d | %d | %s | %s | %s%n", bytes >> 10, runs, threads, wasDirect, path, body);
    assertThat(bytes >> 10).as("KiB").isLessThanOrEqualTo(kibibytes);
    assertThat(runs).as("rounds").isEqualTo(rounds);
    assertThat(threads).as("hand-offs").isLessThanOrEqualTo(handOffs);
    assertThat(wasDirect).as("direct path").isEqualTo(isDirect);
  }

  /** Parsing every record would allocate many times as much. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'late':'v7'",
        "'readers':'v7'",
        "'free':'v7'",
        "'at':{'$geo':{'center':{'lat':7,'lon':0.7},'radius_m':1000}}",
        "'items':{'$elem_match':{'c':7,'s':1}}"
      })
  void aFilterCostsWhatItMatches(String filter) {
    String search = "{'vector':[1,2,3,4],'filters':{%s}}";
    long ofKeyword = least(BudgetsTest::allocated, "live/search", search.formatted("'key':'v7'"));
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() ->
            assertThat(least(BudgetsTest::allocated, "live/search", search.formatted(filter)))
                .isLessThanOrEqualTo(3 * ofKeyword));
    assertThat(server.post("live/vectors/count", "{'filters':{%s}}", filter).path("count").asInt())
        .isEqualTo(LIVE / 300);
  }

  @Test
  void aSearchDoesNotPayForDeletedRecords() {
    server.ok("PUT", "left", "{'dimension':4}");
    store("left", LIVE, record -> "'n':" + record);
    server.post("left/vectors/delete", "{'ack':'applied','filters':{'n':{'$gte':50}}}");
    await()
        .atMost(Duration.ofMinutes(10))
        .until(() -> metric("vecraft_storage_vectors_not_indexed") == 0);
    assertThat(
            server.post("left/search", "{'vector':[1,2,3,4]}").at("/search_info/visited").asInt())
        .isBetween(10, 50);
  }

  /** Each search is the first to choose passages of its document. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'text':'wordab wordcd'",
        "'text':'wordab wordc','prefix':true",
        "'text':'wordab','by_passage':true"
      })
  void tenTimesTheTextTakesAtMostHalfAsMuchAgain(String search) {
    long shorter = Long.MAX_VALUE;
    long longer = Long.MAX_VALUE;
    for (int i = 0; i < SAMPLES; i++) {
      shorter = Math.min(shorter, inNextDocument(search));
      longer = Math.min(longer, inNextDocument(search));
    }
    System.out.printf("cost: %d and %d KiB for %s%n", shorter >> 10, longer >> 10, search);
    assertThat(longer).isLessThanOrEqualTo(shorter * 3 / 2);
  }

  private static long inNextDocument(String search) {
    return cost(
        BudgetsTest::allocated,
        "growing/search",
        "{%s,'include':[],'filters':{'$ids':['d%d']}}".formatted(search, searched++));
  }
}
