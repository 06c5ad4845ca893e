package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names every key, page by page: those of the collection, of the refused rows, and of the table.
 * The collection comes first, because it is empty before the first copy.
 */
final class Scan {
  private static final String PHASE = "phase";
  private static final String SCROLL = "scroll";
  private static final String TENANTS = "tenants";

  private final Rows rows;
  private final Records records;
  private final Refusals refusals;
  private final int pageSize;
  private final Set<Key> page = new LinkedHashSet<>();
  private ObjectNode beforePage;
  private final ObjectNode cursor;

  /** Continues at a {@link #cursor}; an empty object is the beginning. */
  Scan(Rows rows, Records records, Refusals refusals, ObjectNode cursor) {
    this.rows = rows;
    this.records = records;
    this.refusals = refusals;
    this.cursor = cursor;
    beforePage = cursor.deepCopy();
    // Changes wait for the round, and embedding is slow.
    pageSize = records.embeds ? 200 : Rows.KEYS_MAX;
  }

  /** The next keys. They stay until the caller removes them, and may be none before the end. */
  Set<Key> page() throws SQLException {
    if (page.isEmpty()) {
      beforePage = cursor.deepCopy();
      switch (cursor.path(PHASE).asText("records")) {
        case "records" -> readRecordsOrWait();
        case "refused" -> {
          page.addAll(refusals.next(cursor));
          cursor.put(PHASE, cursor.has(SCROLL) ? "refused" : "rows");
        }
        case "rows" -> readRows();
        default -> {}
      }
    }
    return page;
  }

  /** Where the page comes from: {@code records}, {@code refused} or {@code rows}. */
  String phase() {
    return beforePage.path(PHASE).asText("records");
  }

  boolean hasEnded() {
    return page.isEmpty() && cursor.path(PHASE).asText().equals("end");
  }

  /** All keys before it are compared. */
  ObjectNode cursor() {
    return (page.isEmpty() ? cursor : beforePage).deepCopy();
  }

  /** The page stays empty while a tenant is at its rate limit, so that the round copies changes. */
  private void readRecordsOrWait() {
    try {
      readRecords();
    } catch (ApiException e) {
      if (!e.code().equals(Causes.RATE_LIMITED)) {
        throw e;
      }
      page.clear();
      cursor.removeAll().setAll(beforePage);
    }
  }

  private void readRecords() {
    int requests = 0;
    do {
      if (records.hasTenants && !cursor.has(SCROLL)) {
        String after =
            cursor.has(TENANTS)
                ? "&cursor=" + RestClient.encode(cursor.path(TENANTS).asText())
                : "";
        JsonNode answer = records.calls.get("/tenants?limit=1" + after);
        cursor.put("tenant", answer.at("/tenants/0/name").textValue());
        continueAt(answer, cursor, TENANTS);
      }
      String tenant = cursor.path("tenant").textValue();
      if (tenant != null || !records.hasTenants) {
        ObjectNode body =
            RestClient.object()
                .put("limit", Math.min(pageSize, 1_000))
                .putPOJO("include", List.of());
        scroll(records.calls, tenant, body, cursor)
            .forEach(record -> page.add(new Key(tenant, record.path("id").asText())));
      }
      if (!cursor.has(SCROLL) && !cursor.has(TENANTS)) {
        cursor.put(PHASE, "refused");
      }
    } while (!cursor.has(PHASE) && page.size() < pageSize && ++requests < 100);
    count("records");
  }

  private void readRows() throws SQLException {
    Optional<Key> last =
        Optional.ofNullable(cursor.path("id").textValue())
            .map(id -> new Key(cursor.path("tenant").textValue(), id));
    List<Key> keys = rows.keysAfter(last, pageSize);
    page.addAll(keys);
    if (keys.size() < pageSize) {
      cursor.put(PHASE, "end");
    } else {
      cursor.put("tenant", keys.getLast().tenant()).put("id", keys.getLast().id());
    }
    count("rows");
  }

  private void count(String what) {
    cursor.put(what, cursor.path(what).asLong() + page.size());
  }

  /** Reads a page of a scroll and moves the cursor. A scroll that has expired begins again. */
  static Stream<JsonNode> scroll(
      Calls calls, @Nullable String tenant, ObjectNode body, ObjectNode cursor) {
    try {
      JsonNode answer =
          calls.read(
              tenant,
              "scroll",
              cursor.has(SCROLL) ? body.deepCopy().set("cursor", cursor.get(SCROLL)) : body);
      continueAt(answer, cursor, SCROLL);
      return answer.path("vectors").valueStream();
    } catch (ApiException e) {
      if ((e.status() == 400 || e.status() == 410) && cursor.remove(SCROLL) != null) {
        return scroll(calls, tenant, body, cursor);
      }
      throw e;
    }
  }

  private static void continueAt(JsonNode answer, ObjectNode cursor, String field) {
    if (answer.path("cursor").asText("").isEmpty()) {
      cursor.remove(field);
    } else {
      cursor.set(field, answer.get("cursor"));
    }
  }

  /** How far the scan is, for people. */
  String progress(long estimate) {
    if (!cursor.has("rows")) {
      return "%,d records compared"
          .formatted(Math.max(0, cursor.path("records").asLong() - page.size()));
    }
    String total = estimate > 0 ? " of about %,d".formatted(estimate) : "";
    return "%,d%s rows compared".formatted(cursor.path("rows").asLong() - page.size(), total);
  }
}
