package io.vecraft.program.api;

import static io.vecraft.program.api.AuditedServer.ok;
import static io.vecraft.program.api.AuditedServer.verify;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.vecraft.edge.audit.AuditLevel;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.audit.AuditVerifier;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.ArchivedJournal;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalRestore;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.CleanupSettings;
import io.vecraft.proto.journal.AuditBatch;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log over restarts, a restore, a full disk and the years. */
class AuditLifeTest {
  /** They fill a segment of the smallest size. */
  private static final int SEGMENT_EVENTS = 200;

  @TempDir Path directory;

  private static AuditSettings settings(AuditSettings.Mode mode, Optional<Path> heads) {
    return new AuditSettings(Optional.of(AuditLevel.RESULTS), mode, false, heads);
  }

  private ArchiveSettings archive() {
    return new ArchiveSettings(
        directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
  }

  @Test
  void releasedCallsBeginNoLogAndItsFirstQueryHasTheirRefusals() {
    try (var db = new AuditedServer(directory, config -> config)) {
      db.create("docs", "");
      db.search(db.key("read:other").path("key").asText(), "docs", "early");
      db.search("vk_wrong", "docs", "wrong");
      assertThat(db.send(db.adminKey, "GET", "/v1/operations/early", "").status()).isEqualTo(404);
      assertThat(db.admin("GET", "/v1/journal", "").at("/partitions/0/feature_level").asInt())
          .isLessThan(FeatureLevels.ACCESS);
      assertThat(directory.resolve("journal/partition-250")).doesNotExist();

      assertThat(db.events("kind=denied&request_id=early")).hasSize(1);
      assertThat(verify(db.export(), List.of()).problems()).isEmpty();
    }
  }

  @Test
  void theLogSurvivesRestartAndRestoreAndAnEventCutFromACopyIsFound() throws IOException {
    Path heads = directory.resolve("heads");
    for (String request : List.of("first", "second")) {
      try (var db =
          new AuditedServer(
              directory.resolve("data"),
              config ->
                  config
                      .archive(Optional.of(archive()))
                      .audit(settings(AuditSettings.Mode.BUFFERED, Optional.of(heads))))) {
        db.create("docs", "");
        ok(db.search(db.adminKey, "docs", request));
      }
    }
    DatabaseRestore.of(new Past(archive(), "latest", Optional.empty()))
        .write(directory.resolve("restored"), count -> {});

    try (var db = new AuditedServer(directory.resolve("restored"), config -> config)) {
      assertThat(db.admin("GET", "/v1/operations/first", "").at("/reads/0/count").asInt())
          .isEqualTo(2);
      AuditVerifier.Report report = verify(db.export(), Files.readAllLines(heads));
      assertThat(report.problems()).isEmpty();
      assertThat(List.of(report.gateways(), report.heads())).containsExactly(3, 4);
    }

    copyWithout("\"kind\":\"read\"", directory.resolve("cut"));
    try (var db = new AuditedServer(directory.resolve("cut"), config -> config)) {
      assertThat(verify(db.export(), List.of()).problems())
          .hasSize(2)
          .allMatch(problem -> problem.matches(".*event \\d+ of gateway \\w+ is missing"));
    }
  }

  /** Writes a data directory whose checksums are right, without the events that have a text. */
  private void copyWithout(String text, Path data) {
    RecoverablePoint point = RecoverablePoint.find(archive().open().clusters().getFirst());
    ArchivedJournal whole = ArchivedJournal.at(point, point.mark().stamp());
    JournalApi cut =
        new ForwardingJournal(whole) {
          @Override
          public PullResponse pull(PullRequest request) {
            PullResponse.Builder page = super.pull(request).toBuilder();
            if (request.getPartition() == Partitions.AUDIT) {
              page.getRecordsBuilderList().forEach(record -> cut(record, text));
            }
            return page.build();
          }
        };
    JournalRestore.write(
        JournalConfig.defaults(data.resolve("journal")),
        new ClusterIdentity(java.util.UUID.randomUUID(), 1, whole.made()),
        cut,
        whole.end(),
        count -> {});
  }

  private static void cut(Record.Builder record, String text) {
    AuditBatch.Builder batch = record.getOperationsBuilder(0).getAuditBatchBuilder();
    String kept =
        batch
            .getEvents()
            .toStringUtf8()
            .lines()
            .filter(line -> !line.contains(text))
            .collect(Collectors.joining("\n", "", "\n"));
    batch.setEvents(ByteString.copyFromUtf8(kept.isBlank() ? "" : kept));
  }

  /** Long, because a gateway that cannot write its last events waits for seconds when it stops. */
  @Test
  @Tag("ci_tier")
  void whileTheJournalIsFullStrictReadsFailAndOthersLoseTheirEvents() {
    try (var db = new AuditedServer(directory, config -> config)) {
      db.create("docs", ",\"audit\":\"results\"");
      db.events("kind=started");
    }
    Map<EngineLimit, Long> full = Map.of(EngineLimit.DISK_RESERVE_BYTES, 1L << 50);
    try (var db =
        new AuditedServer(
            directory,
            config ->
                config
                    .engineLimits(full)
                    .audit(settings(AuditSettings.Mode.STRICT, Optional.empty())))) {
      RawHttp.Response answer =
          db.send(db.adminKey, "GET", "/v1/collections/docs/vectors/a", "", "X-Timeout-Ms: 2000");
      assertThat(answer.status()).isEqualTo(503);
      assertThat(answer.text()).contains("audit_unavailable").doesNotContain("\"n\"");
    }
    Limits small = Limits.defaults().with(Limit.AUDIT_BUFFER_BYTES, 1 << 16);
    try (var db = new AuditedServer(directory, config -> config.engineLimits(full).limits(small))) {
      for (int i = 0; i < 200; i++) {
        ok(db.search(db.adminKey, "docs", "r" + i));
      }
      assertThat(db.http.send("GET", "/metrics", "").text())
          .containsPattern("\nvecraft_gateway_audit_lost_events_total [1-9]");
      assertThat(db.events("kind=started")).as("the log can still be read").hasSize(1);
    }
  }

  @Test
  void aStrictReadIsDurableWhenItIsAnswered() throws IOException {
    try (var db =
        new AuditedServer(
            directory,
            config -> config.audit(settings(AuditSettings.Mode.STRICT, Optional.empty())))) {
      db.createWithWords("docs", "");
      String key = db.key("read").path("key").asText();
      for (int i = 0; i < 2 * AuditedServer.SHORT_SEARCHES.size(); i++) {
        db.shortSearch(
            key, "docs", AuditedServer.SHORT_SEARCHES.get(i / 2), "X-Request-Id: strict-" + i);
        try (var files = Files.list(directory.resolve("journal/partition-250"))) {
          var stored = new StringBuilder();
          for (Path file : files.toList()) {
            stored.append(ByteString.copyFrom(Files.readAllBytes(file)).toStringUtf8());
          }
          assertThat(stored).contains("strict-" + i);
        }
      }
      assertThat(db.directSearches()).as("searches on threads that must not wait").isZero();
    }
  }

  @Test
  void eventsAreRemovedByAgeAndTheRestIsVerified() {
    var ahead = new AtomicLong();
    String aSegment =
        "{\"vectors\":[%s]}"
            .formatted(String.join(",", Collections.nCopies(SEGMENT_EVENTS, "[0,0]")));
    CleanupSettings usual = CleanupSettings.DEFAULTS;
    var often =
        new CleanupSettings(
            1 << 16, usual.journalPause(), usual.compaction(), Duration.ofMillis(50));
    try (var db =
        new AuditedServer(
            directory,
            config ->
                config
                    .cleanup(often)
                    .time(() -> System.currentTimeMillis() + ahead.get())
                    .engineLimits(Map.of(EngineLimit.AUDIT_KEEP_DAYS, 5L)))) {
      db.create("docs", ",\"audit\":\"reads\"");
      for (int day = 0; day <= 8; day += 2) {
        ahead.set(Duration.ofDays(day).toMillis());
        // A weaker read may take its stamp from before the jump, which then leaves the window.
        db.admin(
            "POST",
            "/v1/collections/docs/search/batch",
            aSegment,
            "X-Consistency-Level: strong",
            "X-Request-Id: day-" + day);
        assertThat(db.events("limit=1000&kind=read&request_id=day-" + day)).hasSize(SEGMENT_EVENTS);
      }

      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> assertThat(db.events("request_id=day-0")).isEmpty());
      assertThat(db.events("limit=1000&kind=read&request_id=day-4")).hasSize(SEGMENT_EVENTS);
      AuditVerifier.Report report = verify(db.export(), List.of());
      assertThat(report.problems()).isEmpty();
      assertThat(report.notes()).anyMatch(note -> note.contains("earlier ones are not checked"));
    }
  }
}
