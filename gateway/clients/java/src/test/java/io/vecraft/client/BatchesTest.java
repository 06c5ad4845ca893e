package io.vecraft.client;

import static io.vecraft.client.MockServer.failed;
import static io.vecraft.client.MockServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is too large for one request is sent in several. */
class BatchesTest {
  private final MockServer server = new MockServer(BatchesTest::answer);

  @AfterEach
  void stop() {
    server.close();
  }

  /** Takes what is written; refuses a request that has the record {@code bad}. */
  private static MockServer.Reply answer(MockServer.Request request) {
    List<String> ids = ids(request);
    if (ids.contains("bad")) {
      return failed(400, "schema_violation", "vectors[" + ids.indexOf("bad") + "].metadata.n");
    }
    String items =
        ids.stream()
            .map(id -> "{\"id\":\"%s\",\"version\":\"7\",\"outcome\":\"written\"}".formatted(id))
            .collect(Collectors.joining(",", "[", "]"));
    return ok(
        "{\"results\":%s,\"vectors\":%s,\"accepted\":%d,\"hlc\":\"7\",\"consistency_info\":{\"as_of\":\"101\"}}"
            .formatted(items, items, ids.size()));
  }

  private static List<String> ids(MockServer.Request request) {
    List<String> ids = new ArrayList<>();
    JsonNode body = request.json();
    body.path("ids").forEach(id -> ids.add(id.asText()));
    body.path("vectors").forEach(record -> ids.add(record.path("id").asText()));
    return ids;
  }

  private List<Integer> sizes() {
    return server.requests().stream().map(request -> ids(request).size()).toList();
  }

  private static List<Upsert> records(int count) {
    return IntStream.range(0, count).mapToObj(i -> Upsert.of("r" + i, (float) i)).toList();
  }

  @Test
  void upToTheLimitItIsOneRequest() {
    try (VecraftClient client = server.client()) {
      assertThat(client.upsert("c", records(10_000)).items()).hasSize(10_000);
      assertThat(client.upsert("c", List.of()).items()).isEmpty();
      assertThat(sizes()).containsExactly(10_000);
    }
  }

  @Test
  void aboveTheLimitItIsSeveralInOrder() {
    try (VecraftClient client = server.client()) {
      WriteOptions options = WriteOptions.DEFAULT.requestId("load").untilApplied();
      BatchResult done = client.upsert("c", records(10_001), options);
      assertThat(sizes()).containsExactly(2_000, 2_000, 2_000, 2_000, 2_000, 1);
      assertThat(done.items()).extracting(ItemResult::id).startsWith("r0", "r1").endsWith("r10000");
      assertThat(done.requestId()).isEqualTo("load");
      assertThat(server.headers("X-Request-Id"))
          .containsExactly("load", "load-2", "load-3", "load-4", "load-5", "load-6");
      assertThat(server.requests()).allMatch(r -> r.json().path("ack").asText().equals("applied"));
      assertThatThrownBy(() ->
              client.upsert("c", records(10_001), WriteOptions.DEFAULT.requestId("x".repeat(127))))
          .hasMessageContaining("request_id");
    }
  }

  private static MockServer describing(MockServer.Reply collection) {
    return new MockServer(request -> request.method().equals("GET") ? collection : answer(request));
  }

  /** The records of each request; 0 for one that describes the collection. */
  private static List<Integer> sizesAt(MockServer other) {
    return other.requests().stream()
        .map(r -> r.method().equals("GET") ? 0 : ids(r).size())
        .toList();
  }

  /** Each has 200 KiB of text, half of them as a record that was read. */
  private static List<Upsert> texts(int count) {
    String text = "é".repeat(100 << 10);
    return IntStream.range(0, count)
        .mapToObj(i ->
            i % 2 == 0 ? Upsert.ofText("r" + i, text) : Upsert.of("r" + i, 1f).with("text", text))
        .toList();
  }

  @Test
  void muchTextTakesSeveralRequestsWithPassages() {
    for (String embedding : List.of("embedding", "standby_embedding")) {
      try (MockServer other =
              describing(ok("{\"name\":\"c\",\"%s\":{\"passages\":{}}}".formatted(embedding)));
          VecraftClient client = other.client()) {
        client.upsert("c", texts(5));
        BatchResult done = client.upsert("c", texts(11), WriteOptions.DEFAULT.requestId("load"));
        assertThat(done.items())
            .extracting(ItemResult::id)
            .isEqualTo(texts(11).stream().map(Upsert::id).toList());
        assertThat(sizesAt(other)).containsExactly(5, 0, 5, 5, 1);
        assertThat(other.headers("X-Request-Id")).endsWith("load", "load-2", "load-3");
        client.upload("c", texts(5).stream(), UploadOptions.create().concurrency(1));
        assertThat(sizesAt(other)).endsWith(1, 0, 2, 2, 1);

        List<Upsert> refused = new ArrayList<>(texts(6));
        refused.add(Upsert.ofText("bad", "x"));
        assertThatThrownBy(() -> client.async().upsert("c", refused).join())
            .hasMessageContainingAll("vectors[6]", "5 records were written");
      }
    }
  }

  @Test
  void muchTextStaysInOneRequestUnlessPassagesAreKnown() {
    for (MockServer.Reply collection :
        List.of(
            ok("{\"name\":\"c\",\"embedding\":{}}"),
            failed(403, "permission_denied"),
            failed(404, "collection_not_found"))) {
      try (MockServer other = describing(collection);
          VecraftClient client = other.client()) {
        client.upsert("c", texts(6));
        client.upload("c", texts(6).iterator());
        assertThat(sizesAt(other)).containsExactly(0, 6, 0, 6);
      }
    }
  }

  @Test
  void bytesCountAsWell() {
    var limits = new RecordParts.Limits(10_000, 10_000, 2_000, 1_000);
    try (VecraftClient client = server.builder().limits(limits).build()) {
      List<Upsert> records = records(40).stream().map(r -> r.with("x", "x".repeat(300))).toList();
      assertThat(client.upsert("c", records).items()).hasSize(40);
      assertThat(sizes().stream().mapToInt(size -> size).sum()).isEqualTo(40);
      assertThat(server.requests()).allMatch(request -> request.body().length < 1_050);
    }
  }

  @Test
  void anErrorNamesTheRecordInTheWhole() {
    List<Upsert> records = new ArrayList<>(records(15_000));
    records.set(6_007, Upsert.of("bad", 1f));
    try (VecraftClient client = server.client()) {
      var error =
          catchThrowableOfType(
              InvalidArgumentException.class,
              () -> client.upsert("c", records, WriteOptions.DEFAULT.requestId("load")));
      assertThat(error).hasMessageContaining("6000 records were written before");
      assertThat(error.field()).contains("vectors[6007].metadata.n");
      assertThat(error.requestId()).contains("load");
    }
  }

  @Test
  void anIdMayAppearOnceInAllRequests() {
    List<Upsert> records = new ArrayList<>(records(12_000));
    records.add(Upsert.of("r5", 1f));
    try (VecraftClient client = server.client()) {
      var error = catchThrowableOfType(VecraftException.class, () -> client.upsert("c", records));
      assertThat(error.code()).isEqualTo("duplicate_id");
      assertThat(error.field()).contains("vectors[12000].id");
    }
  }

  @Test
  void manyIdsAreReadOfOneInstantAndDeleted() {
    List<String> ids = records(10_001).stream().map(Upsert::id).toList();
    try (VecraftClient client = server.client()) {
      assertThat(client.getMany("c", ids)).extracting(StoredRecord::id).isEqualTo(ids);
      assertThat(sizes()).containsExactly(2_000, 2_000, 2_000, 2_000, 2_000, 1);
      assertThat(server.requests().stream().map(r -> r.json().path("as_of").asText()))
          .containsExactly("", "101", "101", "101", "101", "101");
      assertThat(client.deleteMany("c", ids).deleted()).isEqualTo(10_001);
      assertThat(server.requests()).hasSize(12);
    }
  }

  @Test
  void anUploadHasBatchesAndProgress() {
    List<UploadReport> reports = new ArrayList<>();
    AtomicInteger closed = new AtomicInteger();
    UploadOptions options =
        UploadOptions.create().batchRecords(10).requestId("up").onProgress(reports::add);
    try (VecraftClient client = server.client()) {
      Stream<Upsert> records = records(95).stream().onClose(closed::incrementAndGet);
      UploadReport report = client.upload("c", records, options);
      assertThat(report.written()).isEqualTo(95);
      assertThat(report.batches()).isEqualTo(10);
      assertThat(reports).hasSize(10).endsWith(report);
      assertThat(reports).extracting(UploadReport::batches).isSorted();
      assertThat(closed).hasValue(1);
      assertThat(server.headers("X-Request-Id"))
          .containsExactlyInAnyOrderElementsOf(
              IntStream.rangeClosed(1, 10).mapToObj(i -> "up-" + i).toList());
      client.upload("c", records(9).stream(), UploadOptions.create().batchBytes(60));
      assertThat(sizes().subList(10, sizes().size())).containsExactly(3, 3, 3);
    }
  }

  @Test
  void anUploadReadsNoFurtherThanItsBatches() {
    AtomicInteger read = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Stream<Upsert> records =
        IntStream.range(0, 1_000)
            .mapToObj(i -> {
              read.incrementAndGet();
              return Upsert.of("r" + i, 1f);
            });
    AtomicInteger answered = new AtomicInteger();
    UploadOptions options =
        UploadOptions.create()
            .batchRecords(10)
            .concurrency(2)
            .onProgress(report ->
                most.accumulateAndGet(read.get() - 10 * (answered.getAndIncrement()), Math::max));
    try (VecraftClient client = server.client()) {
      assertThat(client.upload("c", records, options).written()).isEqualTo(1_000);
    }
    // Two batches in flight, one that was just answered, one that waits, and a record ahead.
    assertThat(most.get()).isLessThanOrEqualTo(41);
  }

  @Test
  void anErrorWhileABatchIsCountedFailsTheUpload() {
    var fault = new InternalError("planted");
    UploadOptions options =
        UploadOptions.create()
            .onProgress(report -> {
              throw fault;
            });
    try (VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.upload("c", records(3).stream(), options))
          .hasRootCause(fault);
    }
  }

  @Test
  void ofRecordsWithOneIdTheLastIsWrittenLast() {
    Stream<Upsert> records = Stream.of("a", "b", "a", "c", "b", "b").map(id -> Upsert.of(id, 1f));
    try (VecraftClient client = server.client()) {
      assertThat(client.upload("c", records).written()).isEqualTo(6);
    }
    assertThat(server.requests().stream().map(BatchesTest::ids))
        .containsExactly(List.of("a", "b"), List.of("a", "c", "b"), List.of("b"));
  }

  @Test
  void anUploadEndsWithTheFailureOfABatch() {
    List<Upsert> records = new ArrayList<>(records(1_000));
    records.set(25, Upsert.of("bad", 1f));
    UploadOptions options = UploadOptions.create().batchRecords(10).concurrency(1);
    try (VecraftClient client = server.client()) {
      var error =
          catchThrowableOfType(
              InvalidArgumentException.class, () -> client.upload("c", records.stream(), options));
      assertThat(error.field()).contains("vectors[25].metadata.n");
      assertThat(error).hasMessageContaining("20 records were written before");
      assertThat(server.requests()).hasSize(3);
      records.set(25, Upsert.of("", 1f));
      assertThatThrownBy(() -> client.upload("c", records.stream(), options))
          .hasMessageContaining("vectors[25].id");
    }
  }

  @Test
  void aPublisherIsAskedForWhatIsNeeded() {
    try (VecraftClient client = server.client();
        SubmissionPublisher<Upsert> publisher = new SubmissionPublisher<>()) {
      var upload = client.async().upload("c", publisher, UploadOptions.create().batchRecords(70));
      while (!publisher.hasSubscribers()) {
        Thread.onSpinWait();
      }
      records(1_000).forEach(publisher::submit);
      publisher.close();
      assertThat(upload.join().written()).isEqualTo(1_000);
    }
  }

  @Test
  void aFailureOfThePublisherEndsTheUpload() {
    Flow.Publisher<Upsert> broken =
        subscriber -> {
          subscriber.onSubscribe(
              new Flow.Subscription() {
                @Override
                public void request(long n) {}

                @Override
                public void cancel() {}
              });
          subscriber.onError(new IllegalStateException("broken source"));
        };
    try (VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.upload("c", broken, UploadOptions.create()))
          .hasMessageContaining("broken source");
    }
  }
}
