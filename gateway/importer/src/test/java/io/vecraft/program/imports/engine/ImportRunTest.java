package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.imports.ImportOptions;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.RejectedRow;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.FakeServer;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportRunTest {
  private static final int RECORDS = 95;
  private static final String WRITTEN = "{\"results\":[{\"outcome\":\"written\"}]}";

  private final FakeServer server;
  @TempDir Path directory;
  private Path file = Path.of("");

  ImportRunTest() throws IOException {
    server = new FakeServer();
  }

  @BeforeEach
  void prepare() throws IOException {
    file = Files.writeString(directory.resolve("file"), "content");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Shows nothing, and escapes line breaks in ids. */
  private static final class Silent implements ImportDisplay, ImportDisplay.Counter {
    @Override
    public Counter count(String what, long total) {
      return this;
    }

    @Override
    public void note(String line) {}

    @Override
    public String printable(String id) {
      return id.replace("\n", "\\n");
    }

    @Override
    public void add(long count) {}

    @Override
    public void skip(long count) {}

    @Override
    public void close() {}
  }

  /** Records 0 to 94. */
  private static final class Numbers implements RecordSource {
    private int next;

    @Override
    public long total() {
      return RECORDS;
    }

    @Override
    public Place place(long key) {
      return new Place("row", key);
    }

    @Override
    public Optional<ImportRecord> first() {
      return Optional.of(record(0));
    }

    @Override
    public boolean hasNext() {
      return next < RECORDS;
    }

    @Override
    public ImportRecord next() {
      return record(next++);
    }

    private static ImportRecord record(int id) {
      return new ImportRecord(
          new Place("row", id),
          Integer.toString(id),
          false,
          Optional.of(new float[] {id, 0.5f}),
          Optional.empty(),
          ("{\"n\":" + id + "}").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {}
  }

  private ImportState state(boolean restart) throws IOException {
    return ImportState.open(
        directory.resolve("states"),
        "target",
        List.of(file),
        10,
        ImportOptions.defaults(),
        Map::of,
        restart);
  }

  private long run(ImportState state, int concurrency) {
    try (RestClient api = server.api(Duration.ofMillis(50))) {
      return new ImportRun(api, new Silent(), "c", 10, concurrency, Long.MAX_VALUE)
          .run(new Numbers(), state);
    }
  }

  private static List<String> ids(FakeServer.Request request) {
    try {
      List<String> ids = new ArrayList<>();
      for (JsonNode record : RestClient.JSON.readTree(request.body()).path("vectors")) {
        assertThat(vector(record)).containsExactly(record.path("id").asInt(), 0.5f);
        assertThat(record.path("metadata").path("n").asText())
            .isEqualTo(record.path("id").asText());
        ids.add(record.path("id").asText());
      }
      return ids;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static float[] vector(JsonNode record) {
    byte[] bytes = Base64.getDecoder().decode(record.path("vector").textValue());
    float[] vector = new float[bytes.length / Float.BYTES];
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(vector);
    return vector;
  }

  @Test
  void aServerThatTakesNoBase64GetsArraysOfNumbers() throws IOException {
    server.answer(request ->
        read(request).at("/vectors/0/vector").isArray()
            ? FakeServer.ok(WRITTEN)
            : new FakeServer.Reply(
                400,
                "{\"error\":{\"code\":\"invalid_argument\",\"message\":\"an array is required\","
                    + "\"field\":\"vectors[0].vector\",\"request_id\":\"r\"}}"));
    assertThat(run(state(false), 1)).isEqualTo(RECORDS);
    assertThat(server.requests()).as("ten batches and one refusal").hasSize(11);
    assertThat(read(server.requests().getLast()).at("/vectors/4"))
        .hasToString("{\"id\":\"94\",\"vector\":[94.0,0.5],\"metadata\":{\"n\":94}}");
  }

  @Test
  void everyRecordIsSentOnceInBatches() throws IOException {
    server.answer(request -> FakeServer.ok(WRITTEN));
    assertThat(run(state(false), 4)).isEqualTo(RECORDS);
    List<String> all = server.requests().stream().flatMap(r -> ids(r).stream()).toList();
    assertThat(all)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList());
    assertThat(server.requests().stream().map(FakeServer.Request::requestId))
        .doesNotHaveDuplicates();
  }

  @Test
  void anInterruptedRunGoesOnWithTheSameRequestIds() throws IOException {
    AtomicInteger calls = new AtomicInteger();
    server.answer(request ->
        calls.incrementAndGet() > 4
            ? FakeServer.error(503, "unavailable")
            : FakeServer.ok(WRITTEN));
    assertThatThrownBy(() -> run(state(false), 3)).isInstanceOf(ApiException.class);
    server.answer(request -> FakeServer.ok(WRITTEN));
    run(state(false), 3);

    TreeSet<Integer> seen = new TreeSet<>();
    Map<String, String> bodies = new HashMap<>();
    for (FakeServer.Request request : server.requests()) {
      ids(request).forEach(id -> seen.add(Integer.parseInt(id)));
      String before = bodies.putIfAbsent(request.requestId(), request.body());
      assertThat(before == null || before.equals(request.body()))
          .as("one request id, one body")
          .isTrue();
    }
    assertThat(seen).hasSize(RECORDS);
    assertThat(bodies).hasSize(10);
  }

  @Test
  void whatIsAcknowledgedWithoutAGapIsNotSentAgain() throws IOException {
    ImportState before = state(false);
    before.acknowledge(10, 20);
    assertThat(before.acknowledged()).isZero();
    before.acknowledge(0, 10);
    before.acknowledge(30, 40);
    assertThat(before.acknowledged()).isEqualTo(20);
    server.answer(request -> FakeServer.ok(WRITTEN));
    assertThat(run(before, 1)).isEqualTo(RECORDS - 20);
    assertThat(ids(server.requests().getFirst())).startsWith("20");
  }

  @Test
  void aBatchThatReachedOnlySomePartitionsIsSentAgain() throws IOException {
    AtomicInteger calls = new AtomicInteger();
    server.answer(request ->
        calls.incrementAndGet() == 1
            ? FakeServer.ok("{\"results\":[{\"outcome\":\"outcome_unknown\"}]}")
            : FakeServer.ok(WRITTEN));
    run(state(false), 1);
    assertThat(server.requests()).hasSize(11);
    assertThat(server.requests().get(1)).isEqualTo(server.requests().get(0));
  }

  /** Records with ids of their own choice; each place is its position. */
  private static final class Ids implements RecordSource {
    private final List<String> ids;
    private int next;

    Ids(String... ids) {
      this.ids = List.of(ids);
    }

    @Override
    public long total() {
      return ids.size();
    }

    @Override
    public Place place(long key) {
      return new Place("line", key);
    }

    @Override
    public Optional<ImportRecord> first() {
      return Optional.empty();
    }

    @Override
    public boolean hasNext() {
      return next < ids.size();
    }

    @Override
    public ImportRecord next() {
      int place = next++;
      return new ImportRecord(
          new Place("line", place),
          ids.get(place),
          false,
          Optional.of(new float[] {place}),
          Optional.empty(),
          "{}".getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {}
  }

  @Test
  void theLastOfEqualIdsIsWrittenLastWhateverIsSentInParallel() throws IOException {
    Map<String, Integer> stored = new ConcurrentHashMap<>();
    server.answer(request -> {
      JsonNode vectors = read(request).path("vectors");
      if (vectors.findValuesAsText("id").contains("slow")) {
        pause();
      }
      assertThat(vectors.findValuesAsText("id")).doesNotHaveDuplicates();
      vectors.forEach(v -> stored.put(v.path("id").asText(), (int) vector(v)[0]));
      return FakeServer.ok(WRITTEN);
    });
    ImportRun run;
    try (RestClient api = server.api(Duration.ofMillis(50))) {
      run = new ImportRun(api, new Silent(), "c", 2, 4, Long.MAX_VALUE);
      run.run(new Ids("x", "y", "a", "slow", "a", "b", "c", "c", "d"), state(false));
    }
    assertThat(stored).containsEntry("a", 4).containsEntry("c", 7).hasSize(7);
    assertThat(run.duplicates().count()).isEqualTo(2);
    assertThat(run.duplicates().first())
        .containsExactly(new DuplicateIds.Repeated(4, 2), new DuplicateIds.Repeated(7, 6));
  }

  private static JsonNode read(FakeServer.Request request) {
    try {
      return RestClient.JSON.readTree(request.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(100);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aRefusalNamesThePlaceAndTheIdOfItsRecord() throws IOException {
    server.answer(request ->
        new FakeServer.Reply(
            400,
            "{\"error\":{\"code\":\"invalid_argument\",\"message\":\"no year\","
                + "\"field\":\"vectors[1].metadata.year\",\"request_id\":\"r\"}}"));
    try (RestClient api = server.api(Duration.ofMillis(50))) {
      ImportRun run = new ImportRun(api, new Silent(), "c", 10, 4, Long.MAX_VALUE);
      // The first record is replaced by the third, so that the request has two.
      assertThatThrownBy(() -> run.run(new Ids("a", "b\n", "a"), state(false)))
          .hasMessage("line 1 (id b\\n): no year")
          .isInstanceOfSatisfying(
              ApiException.class, e -> assertThat(e.field()).contains("metadata.year"));
      assertThat(run.stored()).isZero();
    }
  }

  @Test
  void aResumedRunListsWhatTheServerRefusedBefore() throws IOException {
    server.answer(request -> {
      List<String> ids = ids(request);
      int bad = Math.max(ids.indexOf("3"), Math.max(ids.indexOf("4"), ids.indexOf("77")));
      return bad < 0
          ? FakeServer.ok(WRITTEN)
          : new FakeServer.Reply(
              400,
              "{\"error\":{\"code\":\"invalid_vector\",\"message\":\"zero\",\"field\":\"vectors[%d].vector\"}}"
                  .formatted(bad));
    });
    ImportState begun = state(false);
    List<RejectedRow> rejected = new ArrayList<>();
    try (RestClient api = server.api(Duration.ofMillis(50))) {
      var first = new ImportRun(api, new Silent(), "c", 10, 1, 20);
      first.skipRefused(_ -> {});
      assertThat(first.run(new Numbers(), begun)).isEqualTo(18);
      begun.save();
      var second = new ImportRun(api, new Silent(), "c", 10, 1, Long.MAX_VALUE);
      second.skipRefused(rejected::add);
      assertThat(second.run(new Numbers(), state(false))).isEqualTo(RECORDS - 21);
      assertThat(second.stored()).isEqualTo(RECORDS - 3);
    }
    assertThat(rejected).map(RejectedRow::place).containsExactly("row 4", "row 3", "row 77");
    assertThat(rejected.getFirst())
        .isEqualTo(new RejectedRow("row 4", Optional.of("4"), "zero (vector)"));
  }

  @Test
  void anImportOfAVersionWithoutTypesIsResumed() throws IOException {
    ImportState begun = state(false);
    Path saved;
    try (var files = Files.list(directory.resolve("states"))) {
      saved = files.findFirst().orElseThrow();
    }
    String content =
        Files.size(file) + "\n" + Files.getLastModifiedTime(file).toMillis() + "\n10\n";
    String options =
        "ImportOptions[idField=id, vectorField=vector, textField=Optional[text], idPrefix=]";
    Files.writeString(
        saved,
        "{\"run\":\"%s\",\"fingerprint\":\"%s\",\"acknowledged\":40}"
            .formatted(begun.run(), ImportState.digest(content + options)));
    ImportState resumed = state(false);
    assertThat(resumed.acknowledged()).isEqualTo(40);
    assertThat(resumed.run()).isEqualTo(begun.run());
  }

  @Test
  void aBatchThatWasSentWithOtherContentIsWrittenAsItIsReadNow() throws IOException {
    server.answer(request ->
        request.requestId().endsWith("-0")
            ? FakeServer.error(409, "request_id_reused")
            : FakeServer.ok(WRITTEN));
    assertThat(run(state(false), 1)).isEqualTo(RECORDS);
    assertThat(server.requests().get(1).requestId())
        .isEqualTo(server.requests().getFirst().requestId() + "-again");
    assertThat(server.requests().get(1).body()).isEqualTo(server.requests().getFirst().body());
  }

  @Test
  void aFinishedARestartedAndAChangedImportAreNewRuns() throws IOException {
    ImportState first = state(false);
    assertThat(state(false).run()).isEqualTo(first.run());
    assertThat(state(true).run()).isNotEqualTo(first.run());
    ImportState second = state(false);
    second.finish();
    ImportState third = state(false);
    assertThat(third.run()).isNotEqualTo(second.run());
    Files.writeString(file, "other content");
    assertThat(state(false).run()).isNotEqualTo(third.run());
  }

  @Test
  void severalFilesResumeOnlyWhileAllAreUnchanged() throws Exception {
    List<Path> parts = List.of(file, Files.writeString(directory.resolve("second"), "a"));
    Callable<String> run =
        () ->
            ImportState.open(
                    directory, "target", parts, 10, ImportOptions.defaults(), Map::of, false)
                .run();
    String first = run.call();
    assertThat(run.call()).isEqualTo(first);
    Files.writeString(parts.getLast(), "ab");
    assertThat(run.call()).isNotEqualTo(first);
  }

  @Test
  void collectionsAreNamedLikeTheirFile() {
    assertThat(ImportFile.collectionName(Path.of("/x/My Data (1).npy"))).isEqualTo("my-data-1-");
    assertThat(ImportFile.collectionName(Path.of("_.npy"))).isEqualTo("imported");
    assertThat(ImportFile.collectionName(Path.of("sift.base.fvecs"))).isEqualTo("sift");
  }
}
