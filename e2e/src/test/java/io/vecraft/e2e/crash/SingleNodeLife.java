package io.vecraft.e2e.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** A single-node server with an archive, the things that happen to it, and what must hold then. */
final class SingleNodeLife implements AutoCloseable {
  enum Step {
    WRITE,
    /** Writes, an orderly stop and a start. */
    STOP,
    /** Writes, SIGKILL and a start. */
    KILL,
    /** The journal loses its oldest records, which the archive has if it is present. */
    CUT,
    /** The same while the server runs without its archive, so that the archive has a gap. */
    CUT_UNARCHIVED,
    /** The directory of the archive vanishes, or returns. */
    MOVE_ARCHIVE,
    SNAPSHOT
  }

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration SNAPSHOT_DEADLINE = Duration.ofSeconds(3);

  /** Longer than the windows of time travel and of deduplication, which keep the journal. */
  private static final Duration JUMP = Duration.ofHours(2);

  private final Random random;
  private final LifeData model;
  private final Path data;
  private final Path clock;
  private final Path archive;
  private final Path away;
  private final Path restored;
  private final Map<String, Map<String, LifeData.Stored>> snapshots = new LinkedHashMap<>();

  /** The life begins in the past, because a restore refuses an archive from the future. */
  private long clockOffsetMs = -Duration.ofDays(365).toMillis();

  private int requestedSnapshots;
  private KilledServer server;
  private URI endpoint;
  private Rest rest;

  /** Whether the running server has acknowledged no write yet. */
  private boolean justStarted;

  SingleNodeLife(Path directory, Random random) throws IOException {
    this.random = random;
    model = new LifeData(random);
    data = Files.createDirectories(directory).resolve("data");
    clock = directory.resolve("clock");
    archive = directory.resolve("archive");
    away = directory.resolve("away");
    restored = directory.resolve("restored");
    Files.writeString(clock, Long.toString(clockOffsetMs));
    start(true);
  }

  /** Creates the collections, some records and a first snapshot. */
  void begin() throws IOException {
    model.create(rest);
    write();
    snapshot();
  }

  void take(Step step) throws IOException {
    switch (step) {
      case WRITE -> write();
      case STOP -> {
        write();
        stop();
        start(true);
      }
      case KILL -> {
        write();
        close();
        start(true);
      }
      case CUT -> {
        if (Files.exists(away)) {
          moveArchive();
        }
        cut();
      }
      case CUT_UNARCHIVED -> {
        stop();
        start(false);
        cut();
        stop();
        start(true);
      }
      case MOVE_ARCHIVE -> moveArchive();
      case SNAPSHOT -> snapshot();
    }
  }

  /**
   * Asserts both rules. After a start the read has no session token, like that of a new client.
   * Otherwise it has the token of the last write, as the clients send it by default.
   */
  void check() throws IOException {
    assertThat(LifeData.read(rest, justStarted ? "" : model.sessionToken()))
        .as("the first default read")
        .isEqualTo(model.expected());
    for (var snapshot : snapshots.entrySet()) {
      assertThat(restore(snapshot.getKey())).as(snapshot.getKey()).isEqualTo(snapshot.getValue());
    }
  }

  private void write() throws IOException {
    justStarted = false;
    for (int left = 1 + random.nextInt(60); left > 0; left--) {
      model.write(rest);
    }
  }

  /** Writes until every data partition has lost a record that was written in this step. */
  private void cut() throws IOException {
    Map<Integer, Long> ends = offsets("last_offset");
    write();
    await("the journal is cut")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          clockOffsetMs += JUMP.toMillis();
          // Replaced at once, because the server reads it at any time.
          Path next = Files.writeString(clock.resolveSibling("next"), Long.toString(clockOffsetMs));
          Files.move(next, clock, StandardCopyOption.ATOMIC_MOVE);
          write();
          Map<Integer, Long> starts = offsets("first_offset");
          return ends.keySet().stream().allMatch(id -> starts.get(id) > ends.get(id) + 1);
        });
  }

  private Map<Integer, Long> offsets(String field) throws IOException {
    var offsets = new LinkedHashMap<Integer, Long>();
    for (var partition : rest.get("/v1/journal").ok().get("partitions")) {
      if (partition.get("role").asText().equalsIgnoreCase("data")) {
        offsets.put(partition.get("id").asInt(), partition.get(field).asLong());
      }
    }
    assertThat(offsets).isNotEmpty();
    return offsets;
  }

  private void moveArchive() throws IOException {
    if (Files.exists(away)) {
      // This fails if the server has begun a new archive in the place of the missing one.
      Files.move(away, archive);
    } else {
      Files.move(archive, away);
    }
  }

  /** Without its archive the server must refuse; with it, it must accept sooner or later. */
  private void snapshot() throws IOException {
    try (var impatient = new Rest(endpoint, Optional.empty(), SNAPSHOT_DEADLINE, TIMEOUT)) {
      if (Files.exists(away)) {
        assertThat(requestSnapshot(impatient)).as("a snapshot without an archive").isFalse();
      } else {
        await("a snapshot").atMost(TIMEOUT).until(() -> requestSnapshot(impatient));
      }
    }
  }

  private boolean requestSnapshot(Rest client) throws IOException {
    String name = "snapshot-" + requestedSnapshots++;
    Rest.Reply reply = client.post("/v1/snapshots", Rest.object().put("name", name));
    if (reply.status() / 100 != 2) {
      System.out.println("  " + name + " is refused: " + reply.body());
      return false;
    }
    snapshots.put(name, model.expected());
    return true;
  }

  private Map<String, LifeData.Stored> restore(String snapshot) throws IOException {
    var from = new ArchiveSettings((Files.exists(away) ? away : archive).toString());
    DatabaseRestore.of(new Past(from, snapshot, Optional.empty())).write(restored, count -> {});
    var config = StandaloneConfig.builder(restored).port(0).build();
    try (Standalone copy = Standalone.start(config);
        var client = new Rest(URI.create("http://127.0.0.1:" + copy.port()))) {
      return LifeData.read(client, "");
    } finally {
      MoreFiles.deleteRecursively(restored, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private void start(boolean archived) throws IOException {
    var arguments = new ArrayList<>(List.of(data.toString(), clock.toString()));
    if (archived) {
      arguments.add(archive.toString());
    }
    server = KilledServer.launch(data, SmallSegmentsServer.class, arguments);
    endpoint = server.awaitReady(data);
    rest = new Rest(endpoint);
    justStarted = true;
  }

  private void stop() {
    rest.close();
    server.terminate();
    await("the server has stopped").atMost(TIMEOUT).until(() -> !server.alive());
  }

  /** SIGKILL. */
  @Override
  public void close() {
    server.kill();
    rest.close();
  }
}
