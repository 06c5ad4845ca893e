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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  private record Server(String system, String timeline, long flushed) {}

  final Position position;
  final FollowMetrics metrics;
  private final RestClient api;
  private final Settings settings;
  private final Consumer<String> notes;
  private final String owner = UUID.randomUUID().toString();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private boolean hasFollowed;
  private boolean renewsSlot;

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
        connect();
        stopping.await(100, TimeUnit.MILLISECONDS);
      } catch (Position.Lost _) {
        // The next load distinguishes a successor from a restore.
      } catch (CancellationException _) {
        return;
      } catch (SQLException | ApiException | UsageException e) {
        boolean passes =
            e instanceof SQLException failed
                && position.version() != 0
                && !String.valueOf(failed.getSQLState()).matches("28...|08004|3D000");
        if (!hasFollowed && !passes) {
          throw e;
        }
        renewsSlot |= e instanceof ChangeStream.TooLarge;
        report((e instanceof SQLException ? "PostgreSQL: " : "") + e.getMessage());
        stopping.await(1, TimeUnit.SECONDS);
      }
    }
    if (isOwner()) {
      boolean settled =
          System.nanoTime() - unsettledUntil > 0 && System.nanoTime() - takeOverAt > 0;
      position.update(next ->
          next.put("state", "stopped")
              .remove(settled ? List.of("problem", "timeout_s") : List.of("problem")));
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

  private void loadPosition() {
    long known = position.version();
    position.load();
    if (hasFollowed && !isOwner() && position.version() > known) {
      // This process may have been paused in the middle of a write.
      position.requestScan();
      throw new IllegalStateException("another follower has taken over " + settings.collection);
    }
  }

  private void connect() throws SQLException, InterruptedException {
    Source source = settings.source;
    Slot slot = FollowedCollection.slot(position, settings.collection, settings.slot);
    try (Sql sql = source.connect(Rows.SETTINGS)) {
      var table = new Table(sql, settings.mapping);
      Prerequisites.require(sql, table, slot, settings.unboundedWal);
      var rows = new Rows(sql, table, settings.mapping);
      try (Sql replication = source.replicate();
          Sql markers =
              source.connect(
                  "SET synchronous_commit = local; SET default_transaction_read_only = off")) {
        Server server = identify(replication);
        JsonNode collection = FollowTarget.prepare(api, settings, rows, position);
        try (Sql patient = source.connect()) {
          slot.prepare(patient, table, renewsSlot, notes);
        }
        renewsSlot = false;
        // What is read after the fingerprint is either covered by it, or fails its next check.
        String fingerprint = table.fingerprint(sql, slot.name());
        var again = new Table(sql, settings.mapping);
        if (again.oid != table.oid
            || !again.columns.equals(table.columns)
            || !again.primaryKey.equals(table.primaryKey)) {
          return;
        }
        try (var stream = new ChangeStream(replication, markers, table, slot, metrics)) {
          ObjectNode identity =
              RestClient.object()
                  .put("system", server.system)
                  .put("timeline", server.timeline)
                  .put("slot", slot.name())
                  .put("fingerprint", fingerprint)
                  .put("collection_id", collection.path("id").asText());
          takeOver(
              identity.set("options", RestClient.JSON.valueToTree(settings.mapping)),
              slot.confirmed(sql),
              server.flushed);
          var records =
              new Records(
                  new Calls(api, settings.collection, whileOwner()), collection, settings.mapping);
          new Rounds(this, sql, stream, rows, records).run();
        }
      }
    }
  }

  private Server identify(Sql replication) throws SQLException {
    Server server =
        replication
            .list(
                "IDENTIFY_SYSTEM",
                row -> new Server(row.getString(1), row.getString(2), Sql.lsn(row.getString(3))))
            .getFirst();
    if (position.version() != 0
        && !position.wantsScan()
        && !server.system.equals(position.text("system"))) {
      throw new UsageException(
          "--source is another PostgreSQL than the one that %s has followed. If that is intended, run: vecraft follow rescan %1$s"
              .formatted(ShellWords.quoted(settings.collection)));
    }
    return server;
  }

  /** Writes the position as ours, with a scan if the stream cannot continue it. */
  private void takeOver(ObjectNode identity, long confirmed, long flushed)
      throws InterruptedException {
    ObjectNode stored = position.fields();
    Predicate<String> changed = field -> !identity.path(field).equals(stored.path(field));
    long resume = Sql.lsn(position.text("resume_lsn"));
    var reasons = new LinkedHashMap<String, Boolean>();
    reasons.put("this is the first copy", position.version() == 0);
    reasons.put(
        "PostgreSQL has failed over or was restored",
        changed.test("system") || changed.test("timeline") || resume > flushed);
    reasons.put("another collection has the name now", changed.test("collection_id"));
    reasons.put("the options have changed", changed.test("options"));
    // After the reasons above, the published moment says nothing about the table.
    List<String> outdated = reasons.containsValue(true) ? List.of("lsn", "as_of") : List.of();
    reasons.put("the table was altered or truncated", changed.test("fingerprint"));
    reasons.put("the slot is new, or Vecraft was restored", confirmed > resume);
    Optional<String> reason =
        reasons.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).findFirst();
    long waitS = isOwner() ? 0 : stored.path("timeout_s").asLong();
    Consumer<ObjectNode> claim =
        next -> {
          next.setAll(identity);
          next.put("owner", owner)
              .put("timeout_s", settings.timeout.toSeconds())
              .put("resume_lsn", Sql.lsn(confirmed));
          next.put("state", next.has("cursor") ? "scanning" : "following").remove(outdated);
        };
    if (reason.isPresent()) {
      position.beginScan(claim);
      note("Scanning, because " + reason.get() + ".");
    } else {
      position.update(claim);
    }
    hasFollowed = true;
    if (waitS > 0) {
      note(
          "Waiting %d s for the last writes of a follower that did not stop cleanly."
              .formatted(waitS));
      takeOverAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitS);
    }
    stopping.await(
        Math.max(takeOverAt - System.nanoTime(), unsettledUntil - System.nanoTime()),
        TimeUnit.NANOSECONDS);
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
    try {
      if (isOwner() && !position.text("problem").equals(problem)) {
        position.update(next -> next.put("problem", problem));
      }
    } catch (ApiException | Position.Lost _) {
      // The next use of the position meets the same failure.
    }
  }

  void note(String line) {
    notes.accept(line);
  }
}
