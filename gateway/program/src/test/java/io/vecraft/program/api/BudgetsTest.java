package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.ThreadMXBean;
import io.netty.util.ResourceLeakDetector;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.storage.shard.read.MatchingRows;
import io.vecraft.storage.shard.state.PayloadLog;
import io.vecraft.storage.shard.task.TaskRunner;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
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
      server.post(
          name + "/vectors",
          "{'ack':'applied','vectors':[%s]}",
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
    awaitGraphs();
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
    awaitGraphs();
    assertThat(visited("left")).isBetween(10, 50);
  }

  private static int visited(String name) {
    return server.post(name + "/search", "{'vector':[1,2,3,4]}").at("/search_info/visited").asInt();
  }

  private static void awaitGraphs() {
    // Without the native kernel and the optimizing compiler, linking takes minutes on a busy core.
    await()
        .atMost(Duration.ofMinutes(10))
        .until(() -> metric("vecraft_storage_vectors_not_indexed") == 0);
  }

  /** The calls of some methods while the work runs, each with its stack. */
  private static List<RecordedEvent> calls(String methods, Runnable work) throws IOException {
    Path file = directory.resolve("calls.jfr");
    try (var recording = new Recording()) {
      recording
          .enable("jdk.MethodTrace")
          .withStackTrace()
          .withoutThreshold()
          .with("filter", methods);
      recording.start();
      work.run();
      recording.dump(file);
    }
    return RecordingFile.readAllEvents(file);
  }

  private static void patch(String name, int records, int count) {
    server.post(
        name + "/vectors/batch",
        "{'ack':'applied','operations':[{'patch':[%s]}]}",
        IntStream.range(0, records)
            .mapToObj(i -> "{'id':'r%d','metadata':{'count':%d}}".formatted(i, count))
            .collect(Collectors.joining(",")));
  }

  @Test
  void ordersCountsAndFacetsReadOnlyWhatTheyReturnAlsoAfterPatches() throws IOException {
    server.ok("PUT", "shops", "{'dimension':4,'schema':{'shop':'keyword','at':'integer'}}");
    store("shops", 3_000, record -> "'shop':'s%d','at':%d".formatted(record / 100, record));
    IntStream.range(0, 50).forEach(count -> patch("shops", 100, count));
    // Descriptions add up the old versions once, 1,024 rows or more each. Else a timer would do it.
    server.post("shops/vectors/count", "{'consistency_level':'strong'}");
    IntStream.range(0, 8).forEach(_ -> server.ok("GET", "shops", ""));
    String shop = "'filters':{'shop':'s0'}";
    Runnable reads =
        () -> {
          server.post("shops/query", "{'order_by':'-at'}");
          server.post("shops/query", "{'order_by':{'field':'at','each_value':true}}");
          server.post("shops/query", "{'k':0,'facets':['shop']}");
          server.post("shops/vectors/count", "{%s}", shop);
        };
    assertThat(
            calls(
                PayloadLog.class.getName()
                    + "::inPlace;"
                    + MatchingRows.class.getName()
                    + "::accepts",
                reads))
        .hasSizeBetween(20, 200);
    JsonNode search = server.post("shops/search", "{'vector':[1,2,3,4],%s}", shop);
    assertThat(search.at("/search_info/visited").asInt()).isEqualTo(100);
  }

  /** Two binary searches for each value in each segment would take 100,000 comparisons. */
  @Test
  void aLongListIsWalkedBesideTheTerms() throws IOException {
    String values =
        IntStream.range(0, 1_000).mapToObj(n -> "'v" + n + "'").collect(Collectors.joining(","));
    Runnable count =
        () -> server.post("live/vectors/count", "{'filters':{'key':{'$in':[%s]}}}", values);
    assertThat(calls("io.vecraft.index.metadata.MetadataSegment::compareTerm", count))
        .hasSizeBetween(300, 20_000);
  }

  @Test
  void theReplayDoesNotBuildANewIndex() throws IOException {
    server.ok("PUT", "late", "{'dimension':4}");
    store("late", 1_000, record -> "'n':" + record);
    Runnable declare =
        () -> {
          server.ok("PATCH", "late", "{'indexes':{'n':'integer'}}");
          server.post("late/vectors/count", "{}");
          await()
              .atMost(Duration.ofMinutes(2))
              .until(() ->
                  least(BudgetsTest::allocated, "late/vectors/count", "{'filters':{'n':7}}")
                      < 500_000);
        };
    assertThat(calls("io.vecraft.index.metadata.IndexBuild::advance", declare))
        .isNotEmpty()
        .flatMap(call -> call.getStackTrace().getFrames())
        .noneMatch(frame -> frame.getMethod().getType().getName().contains(".replay."));
  }

  @Test
  void aSearchDoesNotPayForEarlierVectors() {
    server.ok("PUT", "again", "{'dimension':4}");
    store("again", 3_000, _ -> "");
    awaitGraphs();
    int before = visited("again");
    for (int version = 0; version < 20; version++) {
      server.upsert(
          "again",
          IntStream.range(0, 100)
              .mapToObj(i ->
                  "{'id':'r%d','vector':[999,%<d,%s,%s]}"
                      .formatted(i, RANDOM.nextFloat(), RANDOM.nextFloat()))
              .collect(Collectors.joining(",")));
    }
    awaitGraphs();
    assertThat(visited("again")).isLessThanOrEqualTo(before * 3 / 2);
  }

  @Test
  void aSmallPatchOfALargeRecordTakesLittleMemory() {
    server.ok("PUT", "large", "{'dimension':4}");
    server.upsert(
        "large",
        IntStream.range(0, 20)
            .mapToObj(i ->
                "{'id':'r%d','vector':[1,2,3,4],'metadata':{'count':0,'text':'%s'}}"
                    .formatted(i, words(3_000)))
            .collect(Collectors.joining(",")));
    // These raise the feature level.
    IntStream.range(0, 5).forEach(count -> patch("large", 20, count));
    long before = usedBytes("large");
    IntStream.range(0, 50).forEach(count -> patch("large", 20, count));
    assertThat((usedBytes("large") - before) / 1_000).isLessThan(1_000);
  }

  private static long usedBytes(String name) {
    return server
        .ok("GET", "/v1/collections?summary=true", "")
        .path("summaries")
        .valueStream()
        .filter(summary -> summary.path("name").asText().equals(name))
        .mapToLong(summary -> summary.at("/shard_totals").required("used_bytes").asLong())
        .sum();
  }

  /** Links are slow here, so that without a limit most of the import would wait for them. */
  @Test
  void anImportYieldsToSearches() {
    server.ok("PUT", "imported", "{'dimension':4,'index':{'ef_construction':400}}");
    store("imported", 2_000, _ -> "");
    awaitGraphs();
    var compared = new IntSummaryStatistics();
    var importing = CompletableFuture.runAsync(() -> store("imported", 12_000, _ -> ""));
    await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(10))
        .until(() -> {
          compared.accept(visited("imported"));
          return importing.isDone();
        });
    importing.join();
    System.out.printf("cost: %s during an import%n", compared);
    assertThat(compared.getMax()).isLessThanOrEqualTo(4_096);
    server.ok("DELETE", "imported", "");
  }

  /** Writing the links with each of these checkpoints would take several times as much. */
  @Test
  void anImportWritesEachByteAboutOnce() throws IOException {
    server.ok("PUT", "written", "{'dimension':4,'index':{'ef_construction':16}}");
    IntStream.range(0, 4).forEach(part -> importPart(part * 10_000, 10_000));
    awaitGraphs();
    server.checkpoint();
    Path file = directory.resolve("writes.jfr");
    int added = 12_000;
    try (var recording = new Recording()) {
      recording.enable("jdk.FileWrite").withoutStackTrace().withoutThreshold();
      recording.start();
      for (int first = 40_000; first < 40_000 + added; first += 2_000) {
        importPart(first, 2_000);
        // However slow the links are, the checkpoint follows a backlog closely.
        await()
            .atMost(Duration.ofMinutes(10))
            .until(() -> metric("vecraft_storage_vectors_not_indexed") < 1_900);
        server.checkpoint();
        awaitGraphs();
      }
      recording.dump(file);
    }
    long bytes =
        RecordingFile.readAllEvents(file).stream()
            .filter(write -> String.valueOf(write.getString("path")).startsWith(directory + "/"))
            .mapToLong(write -> write.getLong("bytesWritten"))
            .sum();
    System.out.printf("cost: %d bytes written for a vector%n", bytes / added);
    assertThat(bytes / added).isBetween(100L, 2_000L);
    server.ok("DELETE", "written", "");
  }

  private static void importPart(int first, int count) {
    server.post(
        "written/vectors",
        "{'ack':'applied','vectors':[%s]}",
        IntStream.range(first, first + count)
            .mapToObj(i ->
                "{'id':'r%d','vector':%s}".formatted(i, RANDOM.ints(4, 1, 999).boxed().toList()))
            .collect(Collectors.joining(",")));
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
