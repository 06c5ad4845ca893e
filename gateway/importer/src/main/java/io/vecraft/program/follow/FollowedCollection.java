package io.vecraft.program.follow;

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
  /** An idle follower writes its position once a minute. */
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

  /** The stored slot, else the chosen one. Changing it would leave the former one behind. */
  static Slot slot(Position position, String collection, Optional<Slot> chosen) {
    if (position.version() == 0) {
      return chosen.orElseGet(() -> Slot.of(collection));
    }
    var stored = new Slot(position.text("slot"));
    if (!chosen.orElse(stored).equals(stored)) {
      throw new UsageException("--slot: " + collection + " uses the slot " + stored.name());
    }
    return stored;
  }

  /**
   * The position, with the first {@code refused_rows}. A follower's silence is a {@code problem}.
   */
  public ObjectNode status() {
    ObjectNode status = fields();
    Instant updated = Instant.parse(position.text("updated"));
    if (!status.has("problem")
        && !position.text("state").equals("stopped")
        && updated.plus(SILENCE_MAX).isBefore(Instant.now())) {
      status.put(
          "problem", "no round has ended since " + updated + "; the follower may not be running");
    }
    status.putArray("refused_rows").addAll(new Refusals(position.calls).first(20));
    return status;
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

  /** Removes the slot, the publication and the state; the records stay. */
  public void drop(Source source, Optional<Slot> chosen) throws SQLException {
    try (Sql sql = source.connect()) {
      requireSameSystem(sql);
      // A first start may have ended between creating the slot and storing the position.
      if (!slot(position, name, chosen).drop(sql) || position.version() != 0) {
        fields();
        position.drop();
      }
    }
  }

  private void requireSameSystem(Sql sql) throws SQLException {
    if (position.version() != 0
        && !sql.text("SELECT system_identifier FROM pg_control_system()")
            .equals(position.text("system"))) {
      throw new UsageException(
          "--source is another PostgreSQL than the one that " + name + " follows");
    }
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
    try (Sql sql = source.connect(Rows.SETTINGS + "; SET lock_timeout = '1min'")) {
      requireSameSystem(sql);
      var rows = new Rows(sql, new Table(sql, mapping), mapping);
      var calls = new Calls(api, name, Calls.Tries.ONE);
      var records = new Records(calls, calls.get(""), mapping);
      var scan = new Scan(rows, records, new Refusals(position.calls), RestClient.object());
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
            left.remove(key);
            if (row.xmin().equals(before.getOrDefault(key, Row.ABSENT).xmin())) {
              unchanged.add(key);
            }
          });
    }
    return unchanged;
  }
}
