package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.linecorp.armeria.common.TlsKeyPair;
import io.vecraft.client.ApiKey;
import io.vecraft.client.AuthenticationException;
import io.vecraft.client.BatchResult;
import io.vecraft.client.CollectionInfo;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.ConflictException;
import io.vecraft.client.ConnectionFailedException;
import io.vecraft.client.Consistency;
import io.vecraft.client.ConsistencyLevel;
import io.vecraft.client.FieldType;
import io.vecraft.client.Filter;
import io.vecraft.client.InvalidArgumentException;
import io.vecraft.client.ItemResult;
import io.vecraft.client.NotFoundException;
import io.vecraft.client.Operations;
import io.vecraft.client.Outcome;
import io.vecraft.client.Patch;
import io.vecraft.client.PermissionDeniedException;
import io.vecraft.client.RestRequest;
import io.vecraft.client.RetryPolicy;
import io.vecraft.client.Scroll;
import io.vecraft.client.Search;
import io.vecraft.client.SearchHit;
import io.vecraft.client.SearchResponse;
import io.vecraft.client.Session;
import io.vecraft.client.StoredRecord;
import io.vecraft.client.Transaction;
import io.vecraft.client.UploadOptions;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.client.VersionEntry;
import io.vecraft.client.WriteOptions;
import io.vecraft.client.WriteResult;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with a real server: the scenarios of the Python client. */
class JavaClientTest {
  private static final AtomicInteger NUMBER = new AtomicInteger();

  @TempDir static Path directory;
  private static Standalone server;
  private static VecraftClient client;

  private final String collection = "test-" + NUMBER.incrementAndGet();

  @BeforeAll
  static void start() {
    server = Standalone.start(StandaloneConfig.builder(directory.resolve("a")).port(0).build());
    client = VecraftClient.connect("localhost:" + server.port());
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  @BeforeEach
  void create() {
    CollectionSpec spec = CollectionSpec.ofDimension(4).field("year", FieldType.INTEGER);
    client.createCollection(collection, spec);
  }

  private static List<Upsert> records(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Upsert.of("r" + i, 1, i, i * i, 1.0 / (i + 1)).with("year", 2000 + i))
        .toList();
  }

  @Test
  void writesAndReadsARecord() {
    Session session = client.session();
    WriteResult written = session.insert(collection, Upsert.of("a/b", 1f, 2f, 3f, 4f).with("n", 1));
    StoredRecord read = session.get(collection, "a/b");
    assertThat(read)
        .isEqualTo(
            new StoredRecord("a/b", written.version(), Map.of("n", 1L), new float[] {1, 2, 3, 4}));
    session.patch(collection, Patch.of("a/b").remove("n").set("m", 2));
    assertThat(session.get(collection, "a/b").metadata()).isEqualTo(Map.of("m", 2L));
    session.delete(collection, "a/b");
    var missing =
        catchThrowableOfType(NotFoundException.class, () -> session.get(collection, "a/b"));
    assertThat(missing.code()).isEqualTo("record_not_found");
  }

  @Test
  void theServerMakesIds() {
    Upsert record = Upsert.of(Upsert.NEW_ID, 1f, 2f, 3f, 4f);
    String first = client.insert(collection, record).id();
    String second = client.insert(collection, record).id();
    assertThat(first).isNotEmpty().isNotEqualTo(second);
  }

  @Test
  void aRepeatedRequestWritesOnce() {
    WriteOptions options = WriteOptions.DEFAULT.requestId("once-" + collection);
    Upsert record =
        Upsert.of(Upsert.NEW_ID, 1f, 2f, 3f, 4f).metadata(Map.of("b", 1, "a", 2, "c", 3));
    WriteResult first = client.insert(collection, record, options);
    assertThat(client.insert(collection, record, options))
        .extracting(WriteResult::id, WriteResult::version)
        .containsExactly(first.id(), first.version());
    assertThat(client.count(collection, Filter.ALL, Consistency.STRONG)).isEqualTo(1);
    Upsert other = Upsert.of(Upsert.NEW_ID, 4f, 3f, 2f, 1f);
    var reused =
        catchThrowableOfType(
            ConflictException.class, () -> client.insert(collection, other, options));
    assertThat(reused.code()).isEqualTo("request_id_reused");
  }

  @Test
  void batchesFiltersCountsAndScrolls() {
    BatchResult done = client.upsert(collection, records(100));
    assertThat(done.items()).hasSize(100).allMatch(item -> item.outcome() == Outcome.WRITTEN);
    assertThat(client.count(collection)).isEqualTo(100);
    assertThat(client.count(collection, Filter.gte("year", 2090))).isEqualTo(10);
    assertThat(client.count(collection, Filter.of("year >= 2090 AND year != 2095"))).isEqualTo(9);
    assertThat(client.scroll(collection, Scroll.ALL.pageSize(7)).map(StoredRecord::id))
        .containsExactlyInAnyOrderElementsOf(records(100).stream().map(Upsert::id).toList());
    assertThat(client.scroll(collection, Scroll.matching("year < 2030").pageSize(7)))
        .hasSize(30)
        .allMatch(record -> record.vector().length == 4 && record.metadata().containsKey("year"));
    assertThat(client.scroll(collection, Scroll.ALL.withoutVectors()).findFirst().orElseThrow())
        .matches(record -> record.vector().length == 0);
    assertThat(client.getMany(collection, List.of("r1", "r2", "nothing"))).hasSize(2);
    assertThat(
            client.search(
                collection, Search.nearest(1, 50, 2500, 1.0 / 51).k(3).filter("year = 2050")))
        .extracting(SearchHit::id)
        .containsExactly("r50");
    assertThat(client.deleteMatching(collection, Filter.lt("year", 2010)).deleted()).isEqualTo(10);
    assertThat(client.deleteMany(collection, List.of("r10", "r11")).deleted()).isEqualTo(2);
    assertThat(client.count(collection)).isEqualTo(88);
  }

  @Test
  void searchesByVectorTextAndId() {
    client.upsert(collection, records(20));
    SearchResponse like = client.search(collection, Search.like("r5").k(2).exact().withVectors());
    assertThat(like.hits().get(0).id()).isEqualTo("r5");
    assertThat(like.hits().get(0).record().vector()).hasSize(4);
    assertThat(like.isExact()).isTrue();
    assertThat(client.search(collection, Search.like("r5").idsOnly()).hits().get(0).metadata())
        .isEmpty();
    String texts = "texts-" + collection;
    assertThat(client.createCollection(texts, CollectionSpec.ofTexts()).dimension()).isPositive();
    client.upsert(
        texts,
        Upsert.ofText("journal", "every write goes through the journal"),
        Upsert.ofText("cat", "the cat sleeps on the warm windowsill"));
    SearchHit hit = client.search(texts, Search.text("writes and the journal").k(1)).hits().get(0);
    assertThat(hit.id()).isEqualTo("journal");
    assertThat(hit.metadata()).containsEntry("text", "every write goes through the journal");
  }

  @Test
  void everyLevelOfConsistency() {
    client.upsert(collection, records(3));
    for (Consistency consistency :
        List.of(
            Consistency.EVENTUAL,
            Consistency.bounded(Duration.ofMillis(500)),
            Consistency.READ_YOUR_WRITES,
            Consistency.STRONG)) {
      SearchResponse found =
          client.search(collection, Search.nearest(1f, 1f, 1f, 1f).consistency(consistency));
      assertThat(found.hits()).as(consistency.toString()).hasSize(3);
      assertThat(found.consistency().requested().name())
          .startsWithIgnoringCase(consistency.toString().replaceFirst(" .*", ""));
    }
    Session session = client.session();
    assertThat(session.search(collection, Search.nearest(1f, 1f, 1f, 1f)).consistency().achieved())
        .isEqualTo(ConsistencyLevel.READ_YOUR_WRITES);
  }

  @Test
  void preconditions() {
    Upsert a = Upsert.of("a", 1f, 2f, 3f, 4f);
    assertThat(client.upsert(collection, a.ifAbsent()).items().get(0).outcome())
        .isEqualTo(Outcome.CREATED);
    assertThat(client.upsert(collection, a.ifAbsent()).conflicts())
        .extracting(ItemResult::id)
        .containsExactly("a");
    long version = client.get(collection, "a").version();
    assertThat(client.upsert(collection, a.ifVersion(version)).items().get(0).outcome())
        .isEqualTo(Outcome.UPDATED);
    assertThatThrownBy(() -> client.deleteIfVersion(collection, "a", version))
        .isInstanceOf(ConflictException.class);
    assertThatThrownBy(() -> client.patch(collection, Patch.of("a").set("n", 1).ifVersion(version)))
        .isInstanceOf(ConflictException.class);
    client.deleteIfVersion(collection, "a", client.get(collection, "a").version());
    assertThat(client.count(collection)).isZero();
  }

  @Test
  void aTransactionAppliesAllOrNothing() {
    String other = collection + "-b";
    client.createCollection(other, CollectionSpec.ofDimension(4));
    Upsert b = Upsert.of("b", 1f, 2f, 3f, 4f).ifAbsent();
    BatchResult done =
        client.transact(
            new Transaction()
                .upsert(collection, Upsert.of("a", 1f, 2f, 3f, 4f).with("n", 1))
                .upsert(other, b));
    assertThat(client.get(collection, "a").version()).isEqualTo(done.version());
    assertThat(client.get(other, "b").version()).isEqualTo(done.version());
    assertThatThrownBy(() ->
            client.transact(
                new Transaction().patch(collection, Patch.of("a").set("n", 2)).upsert(other, b)))
        .isInstanceOf(ConflictException.class);
    assertThat(client.get(collection, "a").metadata()).containsEntry("n", 1L);
    client.transact(new Transaction().delete(collection, "a").delete(other, "b", done.version()));
    assertThat(client.count(collection) + client.count(other)).isZero();
  }

  @Test
  void aLongHistoryIsWhole() {
    List<Long> written =
        IntStream.range(0, 103)
            .mapToObj(n -> client.insert(collection, Upsert.of("a", 1, 2, 3, n)).version())
            .toList();
    assertThat(client.history(collection, "a"))
        .extracting(VersionEntry::version)
        .isEqualTo(written.reversed());
    assertThat(client.history(collection, "a", 2)).hasSize(2);
  }

  @Test
  void historyAndThePast() {
    WriteResult first = client.insert(collection, Upsert.of("a", 1f, 2f, 3f, 4f).with("n", 1));
    WriteResult second = client.insert(collection, Upsert.of("a", 4f, 3f, 2f, 1f).with("n", 2));
    client.delete(collection, "a");
    List<VersionEntry> versions = client.history(collection, "a");
    assertThat(versions.subList(1, 3))
        .extracting(VersionEntry::version)
        .containsExactly(second.version(), first.version());
    assertThat(versions.get(1).requestId()).isEqualTo(second.requestId());
    assertThat(versions.get(1).time()).isBeforeOrEqualTo(Instant.now().plusSeconds(60));
    assertThat(client.history(collection, "a", 1)).hasSize(1);
    assertThat(client.get(collection, "a", Consistency.asOf(first.version())).metadata())
        .containsEntry("n", 1L);
    // Everything up to the end of its millisecond, in which more may have been written.
    assertThat(client.get(collection, "a", Consistency.asOf(versions.get(2).time())).metadata())
        .containsKey("n");
    SearchResponse then =
        client.search(
            collection,
            Search.nearest(1f, 2f, 3f, 4f).consistency(Consistency.asOf(second.version())));
    assertThat(then).extracting(SearchHit::metadata).containsExactly(Map.of("n", 2L));
    assertThat(client.operation(second.requestId())).containsKey("operations");
  }

  @Test
  void errorsNameTheField() {
    var wrong =
        catchThrowableOfType(
            InvalidArgumentException.class,
            () -> client.upsert(collection, Upsert.of("a", 1f, 2f, 3f)));
    assertThat(wrong.code()).isEqualTo("dimension_mismatch");
    assertThat(wrong.field()).contains("vectors[0].vector");
    assertThat(wrong.requestId()).isPresent();
    assertThatThrownBy(() -> client.collection("missing")).isInstanceOf(NotFoundException.class);
  }

  @Test
  void collections() {
    assertThat(client.collections()).extracting(CollectionInfo::name).contains(collection);
    CollectionSpec spec = CollectionSpec.ofDimension(4).field("year", FieldType.INTEGER);
    assertThat(client.createCollection(collection, spec).dimension()).isEqualTo(4);
    assertThatThrownBy(() -> client.createCollection(collection, CollectionSpec.ofDimension(5)))
        .isInstanceOf(ConflictException.class);
    CollectionSpec changes = CollectionSpec.changes().field("price", FieldType.FLOAT).replicas(1);
    CollectionInfo changed = client.alterCollection(collection, changes);
    assertThat(changed.schema())
        .isEqualTo(Map.of("year", FieldType.INTEGER, "price", FieldType.FLOAT));
    assertThat(changed.details()).containsEntry("replicas", 1L);
    String other = collection + "-new";
    client.createCollection(other, CollectionSpec.ofDimension(7));
    client.swapCollections(collection, other);
    assertThat(client.collection(collection).dimension()).isEqualTo(7);
    assertThat(client.collection(other).dimension()).isEqualTo(4);
    client.compactCollection(other);
    client.dropCollection(other);
    assertThatThrownBy(() -> client.compactCollection(other)).isInstanceOf(NotFoundException.class);
    client.dropCollection(collection);
    assertThatThrownBy(() -> client.collection(collection)).isInstanceOf(NotFoundException.class);
    assertThat(client.cluster()).containsKey("nodes");
  }

  @Test
  void everyReadSeesTheWriteBeforeIt() {
    for (int i = 0; i < 40; i++) {
      String id = "r" + i;
      client.insert(collection, Upsert.of(id, 1, 2, 3, i).with("n", i));
      assertThat(client.get(collection, id).metadata()).containsEntry("n", (long) i);
      if (i % 10 == 0) {
        Search search = Search.nearest(1, 2, 3, i).filter(Filter.eq("n", i));
        assertThat(client.search(collection, search)).extracting(SearchHit::id).containsExactly(id);
        assertThat(client.count(collection)).isEqualTo(i + 1);
        assertThat(client.scroll(collection)).hasSize(i + 1);
        assertThat(client.history(collection, id)).hasSize(1);
      }
    }
  }

  @Test
  void threadsSeeTheWritesOfEachOther() throws Exception {
    for (Operations shared : List.of(client, client.session())) {
      try (var threads = Executors.newFixedThreadPool(8)) {
        List<Future<WriteResult>> writes =
            IntStream.range(0, 40)
                .mapToObj(i ->
                    threads.submit(() -> shared.insert(collection, Upsert.of("t" + i, 1, 2, 3, i))))
                .toList();
        for (Future<WriteResult> write : writes) {
          WriteResult written = write.get();
          assertThat(shared.get(collection, written.id()).version()).isEqualTo(written.version());
        }
      }
    }
  }

  @Test
  void aSessionIsContinuedElsewhere() {
    try (VecraftClient there = VecraftClient.connect("localhost:" + server.port())) {
      Session session = client.session();
      session.insert(collection, Upsert.of("a", 1f, 2f, 3f, 4f));
      Session continued = there.session(session.token().orElseThrow());
      assertThat(continued.get(collection, "a").id()).isEqualTo("a");
    }
  }

  @Test
  void everyIdIsItsOwnRecord() {
    List<String> ids = RecordIdsTest.ids();
    client.upsert(
        collection, ids.stream().map(id -> Upsert.of(id, 1f, 2f, 3f, 4f).with("is", id)).toList());
    for (String id : ids) {
      StoredRecord read = client.get(collection, id);
      assertThat(read.id()).isEqualTo(id);
      assertThat(read.metadata()).isEqualTo(Map.of("is", id));
      Patch patch = Patch.of(id).set("n", 1).ifVersion(read.version());
      long patched = client.patch(collection, patch).version();
      assertThat(client.history(collection, id))
          .extracting(VersionEntry::version)
          .containsExactly(patched, read.version());
      assertThat(client.deleteIfVersion(collection, id, patched).id()).isEqualTo(id);
    }
    assertThat(client.getMany(collection, ids)).isEmpty();
    assertThat(client.collection(collection).dimension()).isEqualTo(4);
  }

  @Test
  void anUploadIsRepeatedWithoutWritingTwice() {
    UploadOptions options = UploadOptions.create().batchRecords(30).requestId("up-" + collection);
    Supplier<Stream<Upsert>> records =
        () ->
            records(500).stream()
                .map(record -> record.metadata(Map.of("a", 1, "b", 2, "c", List.of(3))));
    assertThat(client.upload(collection, records.get(), options).written()).isEqualTo(500);
    long version = client.get(collection, "r499").version();
    assertThat(client.upload(collection, records.get(), options).written()).isEqualTo(500);
    assertThat(client.get(collection, "r499").version()).isEqualTo(version);
    String copy = collection + "-copy";
    client.createCollection(copy, CollectionSpec.ofDimension(4));
    client.upload(copy, client.scroll(collection).map(Upsert::of));
    assertThat(client.get(copy, "r7").metadata())
        .isEqualTo(client.get(collection, "r7").metadata());
    assertThat(client.count(copy)).isEqualTo(500);
  }

  @Test
  void futures() {
    var async = client.session().async();
    List<CompletableFuture<WriteResult>> writes =
        IntStream.range(0, 20)
            .mapToObj(i -> async.insert(collection, Upsert.of("a" + i, 1, 2, 3, i)))
            .toList();
    writes.forEach(CompletableFuture::join);
    assertThat(async.count(collection).join()).isEqualTo(20);
    assertThat(async.search(collection, Search.like("a3").k(1)).join().hits().get(0).id())
        .isEqualTo("a3");
    assertThat(async.page(collection, Scroll.ALL.pageSize(15)).join().next()).isPresent();
  }

  @Test
  void warningsNameTheFieldOfAFilter() {
    SearchResponse found =
        client.search(collection, Search.nearest(1f, 2f, 3f, 4f).filter(Filter.eq("year", "1965")));
    assertThat(found.warnings()).extracting(w -> w.code()).containsExactly("operand_type");
  }

  @Test
  void theJournalIsAStream() throws Exception {
    client.insert(collection, Upsert.of("a", 1f, 2f, 3f, 4f));
    RestRequest tail =
        RestRequest.of("GET", "/v1/journal/tail")
            .query("collection", collection)
            .query("from", "0");
    try (var lines =
        new BufferedReader(new InputStreamReader(client.stream(tail), StandardCharsets.UTF_8))) {
      assertThat(lines.lines().filter(line -> line.startsWith("data:")).findFirst()).isPresent();
    }
    assertThatThrownBy(() -> client.stream(RestRequest.of("GET", "/v1/nothing")))
        .isInstanceOf(NotFoundException.class);
  }

  private static String pem(String kind, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(kind, Base64.getMimeEncoder().encodeToString(der), kind);
  }

  @Test
  void keysAndTls() throws Exception {
    TlsKeyPair pair = TlsKeyPair.ofSelfSigned("localhost");
    Path key =
        Files.writeString(
            directory.resolve("key"), pem("PRIVATE KEY", pair.privateKey().getEncoded()));
    Path certificate =
        Files.writeString(
            directory.resolve("crt"),
            pem("CERTIFICATE", pair.certificateChain().getFirst().getEncoded()));
    StandaloneConfig config =
        StandaloneConfig.builder(directory.resolve("secure"))
            .port(0)
            .requireKeys(true)
            .tls(Optional.of(new StandaloneConfig.Tls(certificate, key)))
            .build();
    try (Standalone secure = Standalone.start(config)) {
      VecraftClient.Builder builder =
          VecraftClient.builder()
              .endpoint("https://localhost:" + secure.port())
              .retries(RetryPolicy.NONE);
      try (VecraftClient strange = builder.build()) {
        assertThatThrownBy(strange::collections).isInstanceOf(ConnectionFailedException.class);
      }
      String admin = Files.readString(directory.resolve("secure/admin.key"));
      builder.caFile(certificate).apiKey(admin);
      ApiKey reader;
      try (VecraftClient trusting = builder.build()) {
        assertThat(trusting.collections()).isEmpty();
        reader = trusting.createKey("reader", List.of("read:docs"));
        assertThat(trusting.keys()).extracting(ApiKey::name).contains("reader");
      }
      try (VecraftClient own = builder.apiKey(reader.secret().orElseThrow()).build()) {
        assertThatThrownBy(() -> own.createCollection("docs", CollectionSpec.ofDimension(1)))
            .isInstanceOf(PermissionDeniedException.class);
      }
      try (VecraftClient wrong = builder.apiKey("vk_wrong").build()) {
        assertThatThrownBy(wrong::collections).isInstanceOf(AuthenticationException.class);
      }
    }
  }
}
