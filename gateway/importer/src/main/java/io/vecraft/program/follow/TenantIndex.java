package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The tenant of each id, for a table whose replica identity lacks it: the stream then names neither
 * the tenant of a deleted row, nor the one that a row has left. It lies next to the position.
 *
 * <p>Invariant: a record has the tenant that is stored here, or is listed, or lies ahead of a scan.
 */
record TenantIndex(Calls calls) {
  /**
   * Stores the tenants of these rows, before their records are written.
   *
   * @param delete first gets the keys that the rows had before
   */
  void update(Map<Key, Row> rows, Consumer<Map<Key, Row>> delete) {
    var ids = new HashMap<String, String>();
    var tenants = new HashMap<String, String>();
    rows.forEach((key, row) -> {
      String entry = "tenant-" + UUID.nameUUIDFromBytes(key.id().getBytes(UTF_8));
      ids.put(entry, key.id());
      if (!row.equals(Row.ABSENT)) {
        tenants.put(entry, Objects.requireNonNull(key.tenant()));
      }
    });
    var left = new HashMap<Key, Row>();
    var gone = new ArrayList<String>();
    calls
        .get(ids.keySet())
        .forEach((entry, record) -> {
          String former = record.at("/metadata/tenant").asText();
          if (!tenants.containsKey(entry)) {
            gone.add(entry);
          }
          if (!tenants.remove(entry, former)) {
            left.put(new Key(former, ids.getOrDefault(entry, "")), Row.ABSENT);
          }
        });
    delete.accept(left);
    calls.delete(gone);
    calls.writeAll(
        "upsert",
        tenants.entrySet().stream()
            .map(one ->
                Position.item(one.getKey(), RestClient.object().put("tenant", one.getValue())))
            .toList());
  }
}
