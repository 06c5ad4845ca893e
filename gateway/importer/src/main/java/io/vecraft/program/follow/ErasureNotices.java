package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The records by which the server reports the erasures in a followed collection. Their keys join
 * the next rounds, which list the rows that still exist, so that no scan copies them again.
 */
final class ErasureNotices {
  /** The field of the position that has the erased tenants, until a scan has listed their rows. */
  static final String TENANTS = "erased_tenants";

  private static final int PAGE = 20;

  private final Position position;
  private final Set<Key> keys = new LinkedHashSet<>();
  private final List<String> taken = new ArrayList<>();
  private String seen = "";

  ErasureNotices(Position position) {
    this.position = position;
  }

  /**
   * Ends the follower if its collection was erased. That notice stays until the state is dropped.
   */
  static void requireNotErased(Position position, String collection) {
    if (!position.erasures().isEmpty() && !read(position, "scope = 'ERASE_COLLECTION'").isEmpty()) {
      String problem =
          "the collection %s was erased. Remove its slot and state with: vecraft follow drop %1$s --source URL"
              .formatted(ShellWords.quoted(collection));
      position.update(next ->
          next.put("state", "stopped").put("problem", problem).remove(List.of("lsn", "as_of")));
      throw new IllegalStateException(problem);
    }
  }

  private static List<JsonNode> read(Position position, String filter) {
    return Scan.scroll(
            position.calls,
            null,
            RestClient.object().put("filters", filter).put("limit", PAGE),
            RestClient.object())
        .toList();
  }

  boolean arePending() {
    return !seen.equals(position.erasures());
  }

  /** The erased keys of the next notices. They stay until the caller removes them. */
  Set<Key> page() {
    if (keys.isEmpty() && arePending()) {
      position.calls.delete(taken);
      taken.clear();
      String signal = position.erasures();
      read(position, "scope IN ('ERASE_RECORDS', 'ERASE_TENANT')").forEach(this::take);
      seen = taken.isEmpty() ? signal : seen;
    }
    return keys;
  }

  private void take(JsonNode record) {
    JsonNode notice = record.path("metadata");
    String tenant = notice.path("tenant").textValue();
    notice.path("ids").forEach(id -> keys.add(new Key(tenant, id.asText())));
    if (notice.path("ids").isEmpty() && notice.path("records").asLong() > 0) {
      position.update(next -> next.withObjectProperty(TENANTS).put(tenant, true));
      position.requestScan();
    }
    taken.add(record.path("id").asText());
  }

  /** Tests whether the record of a key was erased, if it is missing. */
  Predicate<Key> covered() {
    JsonNode tenants = position.fields().path(TENANTS);
    return key -> keys.contains(key) || (key.tenant() != null && tenants.has(key.tenant()));
  }
}
