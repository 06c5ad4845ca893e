package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.engine.WantedCollection;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Connects to both databases, becomes the collection's one follower, and starts over after
 * failures.
 */
public final class Follower {
  /**
   * What to follow.
   *
   * @param timeout of a write; a successor waits so long after an unclean stop
   */
  public record Settings(
      String collection,
      Source source,
      Mapping mapping,
      WantedCollection wanted,
      Optional<Slot> slot,
      Duration timeout,
      boolean unboundedWal) {}

  /** Shorter than PostgreSQL's search for deadlocks, so that the application's DDL goes first. */
  private static final Duration LOCK_WAIT = Duration.ofMillis(500);

  private static final Duration STREAM_PATIENCE = Duration.ofSeconds(20);

  /** The present state of the primary. */
  private record Server(String system, String timeline, long flushed) {
    static Server of(Sql sql, String system) throws SQLException {
      return sql.list(
              "SELECT left(pg_walfile_name(lsn), 8), lsn FROM pg_current_wal_flush_lsn() lsn",
              row ->
                  new Server(
                      system,
                      Long.toString(Long.parseLong(row.getString(1), 16)),
                      Sql.lsn(row.getString(2))))
          .getFirst();
    }

    /** Whether the LSNs of a position still mean the same commits. */
    boolean continues(Position position) {
      return system.equals(position.text("system"))
          && timeline.equals(position.text("timeline"))
          && Sql.lsn(position.text("resume_lsn")) <= flushed;
    }
  }

  final Position position;
  final FollowMetrics metrics;
  private final RestClient api;
  private final Settings settings;
  private final Consumer<String> notes;
  private final String owner = UUID.randomUUID().toString();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private boolean hasFollowed;
  private boolean renewsSlot;
  private final Senders senders;
  private final Set<String> warned = new HashSet<>();
  private Duration streamPatience = STREAM_PATIENCE;
  private boolean hasSeenOther;

  /**
   * The server whose slot this process has read. That outlasts a restore which loses the position.
   */
  private String followedSystem = "";

  /**
   * Until this time of {@link System#nanoTime}, a write whose outcome is unknown may be applied.
   */
  private volatile long unsettledUntil = System.nanoTime();

  /** The same for the writes of a predecessor. */
  private long takeOverAt = System.nanoTime();

  public Follower(
      RestClient api, Settings settings, FollowMetrics metrics, Consumer<String> notes) {
    this.api = api;
    this.settings = settings;
    this.metrics = metrics;
    this.notes = notes;
    senders = new Senders(settings.source);
    position = new Position(api, settings.collection, this::tryAgain);
  }

  /**
   * Follows until {@link #stop}. A mistake in the set-up ends it at the start; later it is reported
   * and waited out.
   */
  public void run() throws SQLException, InterruptedException {
    while (!isStopping()) {
      try {
        loadPosition();
        requireNotErased();
        connect();
        stopping.await(100, TimeUnit.MILLISECONDS);
      } catch (Position.Lost _) {
        // The next load distinguishes a successor from a restore.
      } catch (CancellationException _) {
        return;
      } catch (SQLException | ApiException | UsageException e) {
        boolean passes =
            e instanceof SQLException failed
                && (hasCopied() || e instanceof Slot.Busy)
                && !String.valueOf(failed.getSQLState()).matches("28...|08004|3D000");
        if (!hasFollowed && !passes) {
          throw e;
        }
        renewsSlot |= e instanceof ChangeStream.Unreadable;
        hasSeenOther = e instanceof Slot.Busy;
        reportLoss(
            e instanceof SQLException failed
                ? "PostgreSQL: " + Causes.message(failed)
                : String.valueOf(e.getMessage()));
        stopping.await(1, TimeUnit.SECONDS);
      }
    }
    if (isOwner()) {
      boolean settled =
          System.nanoTime() - unsettledUntil > 0 && System.nanoTime() - takeOverAt > 0;
      position.update(next ->
          next.put("state", "stopped")
              .remove(
                  settled ? List.of("problem", "lsn", "timeout_s") : List.of("problem", "lsn")));
    }
  }

  /** Ends {@link #run} after its round. */
  public void stop() {
    stopping.countDown();
  }

  boolean isStopping() {
    return stopping.getCount() == 0;
  }

  private boolean isOwner() {
    return position.text("owner").equals(owner);
  }

  private boolean hasCopied() {
    return !position.text("fingerprint").isEmpty();
  }

  void requireNotErased() {
    ErasureNotices.requireNotErased(position, settings.collection);
  }

  private void loadPosition() {
    long known = position.version();
    position.load();
    if (hasFollowed && hasCopied() && !isOwner() && position.version() > known) {
      // This process may have been paused in the middle of a write.
      position.requestScan();
      throw new IllegalStateException("another follower has taken over " + settings.collection);
    }
  }

  private void connect() throws SQLException, InterruptedException {
    try (Sql sql = settings.source.read(LOCK_WAIT)) {
      Prerequisites.requirePrimary(sql);
      Optional<Prepared> prepared;
      try (Sql patient = settings.source.connect()) {
        prepared = prepare(sql, new Claim(patient, position, settings.collection, settings.slot));
      }
      if (prepared.isPresent()) {
        follow(sql, prepared.get());
      }
    }
  }

  private record Prepared(Server server, Slot slot, Rows rows, JsonNode collection) {}

  /** Checks both databases, and then creates what they lack. Empty if it must be repeated. */
  private Optional<Prepared> prepare(Sql sql, Claim claim)
      throws SQLException, InterruptedException {
    if (hasCopied() && !position.wantsScan() && !claim.isStored()) {
      throw new UsageException(
          "--source is another PostgreSQL than the one that %s has followed. If that is intended, run: vecraft follow rescan %1$s"
              .formatted(ShellWords.quoted(settings.collection)));
    }
    var server = Server.of(sql, claim.system);
    if (!server.continues(position) && position.fields().has("as_of")) {
      position.update(next -> next.remove(List.of("lsn", "as_of")));
    }
    if (!claim.system.equals(followedSystem)) {
      claim.requireNoForeignSlot();
    }
    claim.protectApplication(notes);
    var table = new Table(sql, settings.mapping, claim.slot.name());
    Prerequisites.require(sql, table, claim, settings);
    var rows = new Rows(sql, table, settings.mapping);
    senders.require(sql);
    senders.endLast(sql);
    claim.slot.requireFree(sql);
    if (hasSeenOther) {
      // The other follower may only be opening its stream again.
      hasSeenOther = false;
      stopping.await(1, TimeUnit.SECONDS);
      return Optional.empty();
    }
    JsonNode collection = FollowTarget.prepare(api, settings, rows, position);
    claim.prepare(table, settings.mapping, renewsSlot, notes);
    renewsSlot = false;
    return Optional.of(new Prepared(server, claim.slot, rows, collection));
  }

  private void follow(Sql sql, Prepared prepared) throws SQLException, InterruptedException {
    Slot slot = prepared.slot;
    Server server = prepared.server;
    Table table = prepared.rows.table;
    // What is read after the fingerprint is either covered by it, or fails its next check.
    String fingerprint = table.fingerprint(sql, slot.name());
    if (!table.isSameAs(new Table(sql, settings.mapping, slot.name()))) {
      return;
    }
    ObjectNode identity =
        RestClient.object()
            .put("system", server.system)
            .put("timeline", server.timeline)
            .put("fingerprint", fingerprint)
            .put("collection_id", prepared.collection.path("id").asText())
            .set("options", RestClient.JSON.valueToTree(settings.mapping));
    List<String> warnings = Prerequisites.warnings(sql, table, settings.mapping);
    warnings.stream().filter(warned::add).forEach(warning -> note("warning: " + warning));
    if (!warnings.isEmpty()) {
      identity.put("warning", String.join("; ", warnings));
    }
    long start =
        Math.max(
            slot.confirmed(sql),
            server.continues(position) ? Sql.lsn(position.text("resume_lsn")) : 0);
    try (Sql markers = settings.source.connectBriefly();
        var stream =
            new ChangeStream(senders, markers, slot, new KeyDecoder(sql, table), start)
                .start(metrics)) {
      takeOver(identity, start, server);
      try (var _ = new Heartbeat(this, sql, stream)) {
        stopping.await(
            Math.max(takeOverAt - System.nanoTime(), unsettledUntil - System.nanoTime()),
            TimeUnit.NANOSECONDS);
        prepared.rows.convertBy(FieldValues.of(prepared.collection, position));
        var records =
            new Records(
                new Calls(api, settings.collection, whileOwner()),
                prepared.collection,
                settings.mapping);
        new Rounds(this, sql, stream, prepared.rows, records).run();
      }
    }
  }

  /** Writes the position as ours, with a scan if the stream cannot continue it. */
  private void takeOver(ObjectNode identity, long start, Server server) {
    ObjectNode stored = position.fields();
    Predicate<String> changed = field -> !identity.path(field).equals(stored.path(field));
    long resume = Sql.lsn(position.text("resume_lsn"));
    var reasons = new LinkedHashMap<String, Boolean>();
    reasons.put("this is the first copy", !hasCopied());
    reasons.put("PostgreSQL has failed over or was restored", !server.continues(position));
    reasons.put("another collection has the name now", changed.test("collection_id"));
    reasons.put("the options have changed", changed.test("options"));
    // After the reasons above, the published moment says nothing about the table.
    List<String> outdated = reasons.containsValue(true) ? List.of("lsn", "as_of") : List.of();
    reasons.put("the table was altered or truncated", changed.test("fingerprint"));
    reasons.put("the slot is new, or Vecraft was restored", start > resume);
    Optional<String> reason =
        reasons.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).findFirst();
    long waitS = isOwner() ? 0 : stored.path("timeout_s").asLong();
    Consumer<ObjectNode> claim =
        next -> {
          next.remove("warning");
          next.setAll(identity);
          if (!hasCopied() || changed.test("options")) {
            next.put("unpacks_json", true);
          }
          if (waitS > 0) {
            next.put(
                "problem", "waiting for the last writes of a follower that did not stop cleanly");
          }
          next.put("owner", owner)
              .put("timeout_s", settings.timeout.toSeconds())
              .put("resume_lsn", Sql.lsn(start))
              .put("valid_s", Heartbeat.VALID_S);
          next.put("state", next.has("cursor") ? "scanning" : "following").remove(outdated);
        };
    if (reason.isPresent()) {
      position.beginScan(claim);
      note("Scanning, because " + reason.get() + ".");
    } else {
      position.update(claim);
    }
    hasFollowed = true;
    followedSystem = server.system;
    if (waitS > 0) {
      note(
          "Waiting %d s for the last writes of a follower that did not stop cleanly."
              .formatted(waitS));
      takeOverAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitS);
    }
  }

  /** Each try ends within the timeout after a moment at which the position was ours. */
  private Calls.Tries whileOwner() {
    return new Calls.Tries() {
      @Override
      public Optional<Duration> time() {
        while (true) {
          Duration left = settings.timeout.minus(position.age(settings.timeout.dividedBy(10)));
          if (left.toMillis() > 0) {
            return Optional.of(left);
          }
        }
      }

      @Override
      public void failed(ApiException failure) {
        if (failure.status() != 429) {
          unsettledUntil = System.nanoTime() + settings.timeout.toNanos();
        }
        tryAgain(failure);
        report(String.valueOf(failure.getMessage()));
        position.confirm();
      }
    };
  }

  private void tryAgain(ApiException failure) {
    if (isStopping()) {
      throw new CancellationException("stopped while Vecraft did not answer");
    }
    warn(String.valueOf(failure.getMessage()));
  }

  private void warn(String problem) {
    if (metrics.noteProblem(problem)) {
      note("warning: " + problem + " (trying again)");
    }
  }

  /** Shows a problem in the log, the health check and the position, until a round succeeds. */
  void report(String problem) {
    warn(problem);
    if (!position.text("problem").equals(problem)) {
      amend(next -> next.put("problem", problem));
    }
  }

  /** The same when PostgreSQL is out of sight. It may fail over, so the LSN is withdrawn. */
  void reportLoss(String problem) {
    report(problem);
    if (position.fields().has("lsn")) {
      amend(next -> next.remove("lsn"));
    }
  }

  /** Changes the position if it is ours, and returns whether that has succeeded. */
  boolean amend(Consumer<ObjectNode> change) {
    synchronized (position) {
      try {
        if (isOwner()) {
          position.update(change);
        }
        return isOwner();
      } catch (ApiException | Position.Lost _) {
        // The next use of the position meets the same failure.
        return false;
      }
    }
  }

  /**
   * Gives up a silent stream. It may be decoding a large transaction, so the next gets more time.
   */
  void noteLateMarker(Duration late, Duration silence) throws SQLException {
    if (late.compareTo(streamPatience) > 0 && silence.compareTo(streamPatience) > 0) {
      streamPatience = streamPatience.multipliedBy(4);
      throw new SQLException("the replication stream is silent, and is opened again");
    }
    if (late.compareTo(Heartbeat.SILENCE_MAX) > 0) {
      report(
          "the replication stream is more than %d s late"
              .formatted(Heartbeat.SILENCE_MAX.toSeconds()));
    }
  }

  /** Notes the end of a round, and returns whether it has ended a problem. */
  boolean noteRound(String problem) {
    streamPatience = STREAM_PATIENCE;
    metrics.noteHeartbeat();
    if (!problem.isEmpty()) {
      warn(problem);
    }
    return metrics.noteProblem(problem);
  }

  void note(String line) {
    notes.accept(line);
  }
}
