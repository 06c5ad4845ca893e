package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What other processes than the follower can do with a followed collection. */
public final class FollowedCollection {
  /** An idle follower of cf59bfd4 writes its position once a minute. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

  private final RestClient api;
  private final String name;
  private final Position position;

  public FollowedCollection(RestClient api, String name) {
    this.api = api;
    this.name = name;
    position = new Position(api, name, Calls.Tries.ONE);
    position.load();
  }

  /**
   * The position, with the first {@code refused_rows}. A follower's silence is a {@code problem}.
   */
  public ObjectNode status() throws InterruptedException {
    ObjectNode first = fields();
    boolean isSilent =
        !first.has("problem") && !position.text("state").equals("stopped") && !isAlive();
    ObjectNode status = fields();
    if (isSilent) {
      status.put(
          "problem",
          "the follower has not reported since "
              + position.text("updated")
              + "; it is not running, or cannot reach a database");
    }
    status.putArray("refused_rows").addAll(new Refusals(position.calls, _ -> {}).first(20));
    return status;
  }

  /** Waits for the next {@link Heartbeat}. */
  private boolean isAlive() throws InterruptedException {
    Instant updated = Instant.parse(position.text("updated"));
    if (!position.fields().has("valid_s")) {
      return updated.plus(SILENCE_MAX).isAfter(Instant.now());
    }
    long version = position.version();
    long end = System.nanoTime() + Heartbeat.SILENCE_MAX.toNanos();
    while (position.version() == version && end - System.nanoTime() > 0) {
      Thread.sleep(100);
      position.load();
    }
    return position.version() != version;
  }

  private ObjectNode fields() {
    if (position.version() == 0) {
      // A mistyped name gets the answer of the server.
      api.get(RestClient.path(name));
      throw new ApiException(
          404, "not_found", "the collection " + name + " follows no table", "", "");
    }
    return position.fields();
  }

  public void requestScan() {
    api.get(RestClient.path(name));
    position.prepare();
    position.requestScan();
  }

  /**
   * Removes the slot, the follower's own publication and the state. Returns whether a publication
   * stays.
   */
  public boolean drop(Source source, Optional<Slot> chosen) throws SQLException {
    fields();
    try (Sql sql = source.connect()) {
      boolean stays = claim(sql, chosen).release();
      position.drop();
      return stays;
    }
  }

  private Claim claim(Sql sql, Optional<Slot> chosen) throws SQLException {
    var claim = new Claim(sql, position, name, chosen);
    if (!claim.isStored()) {
      throw new UsageException(
          "--source is another PostgreSQL than the one that " + name + " follows");
    }
    return claim;
  }

  /**
   * Compares all rows with all records, and writes nothing. Returns the number of rows.
   *
   * @param differences gets each id that differs
   */
  public long verify(
      Source source, Duration patience, Consumer<String> differences, Consumer<String> notes)
      throws SQLException {
    Mapping mapping = RestClient.JSON.convertValue(fields().path("options"), Mapping.class);
    try (Sql sql = source.read(Duration.ofMinutes(1))) {
      Slot slot = claim(sql, Optional.empty()).slot;
      var rows = new Rows(sql, new Table(sql, mapping, slot.name()), mapping);
      var calls = new Calls(api, name, Calls.Tries.ONE);
      JsonNode description = calls.get("");
      rows.convertBy(FieldValues.of(description, position));
      var records = new Records(calls, description, mapping);
      var scan =
          new Scan(rows, records, new Refusals(position.calls, _ -> {}), RestClient.object());
      boolean waits = !position.text("state").equals("stopped");
      long compared = 0;
      long noteAt = System.nanoTime();
      while (!scan.hasEnded()) {
        Set<Key> page = scan.page();
        Map<Key, Row> found = rows.read(page);
        page.removeAll(found.keySet());
        // A key with a row and a record comes twice, and is compared once.
        found
            .values()
            .removeIf(row -> !scan.phase().equals(row.equals(Row.ABSENT) ? "records" : "rows"));
        compared += scan.phase().equals("rows") ? found.size() : 0;
        found.keySet().retainAll(Set.copyOf(records.differing(found)));
        if (!found.isEmpty()) {
          waits = waits && catchesUp(sql, patience, notes);
          unchanged(rows, found, records.differing(found))
              .forEach(key -> differences.accept(key.toString()));
        }
        if (System.nanoTime() - noteAt > TimeUnit.SECONDS.toNanos(5)) {
          noteAt = System.nanoTime();
          notes.accept(scan.progress(rows.estimate()));
        }
      }
      return compared;
    }
  }

  private boolean catchesUp(Sql sql, Duration patience, Consumer<String> notes)
      throws SQLException {
    try {
      api.waitForLsn(name, sql.text("SELECT pg_current_wal_insert_lsn()"), patience);
      return true;
    } catch (ApiException e) {
      notes.accept(
          "warning: differences may be changes that are not copied yet: " + e.getMessage());
      return false;
    }
  }

  /** A row that was written meanwhile may rightly differ from what was compared. */
  private static List<Key> unchanged(Rows rows, Map<Key, Row> before, List<Key> keys)
      throws SQLException {
    var unchanged = new ArrayList<Key>();
    for (var left = new LinkedHashSet<>(keys); !left.isEmpty(); ) {
      rows.read(left)
          .forEach((key, row) -> {
            if (left.remove(key) && row.equals(before.get(key))) {
              unchanged.add(key);
            }
          });
    }
    return unchanged;
  }
}
