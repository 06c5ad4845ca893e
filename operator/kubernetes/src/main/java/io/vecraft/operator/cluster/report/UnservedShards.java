package io.vecraft.operator.cluster.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Shards that no replica serves. That is normal for a moment, as in a new collection, so a shard
 * counts only once two polls in a row have found it so.
 *
 * @param now as the last poll has found them, such as {@code shard 0 of docs}
 * @param lasting those that the poll before it had found too
 */
public record UnservedShards(List<String> now, List<String> lasting) {
  public static final UnservedShards NONE = new UnservedShards(List.of(), List.of());

  /** The state after a further response to {@code GET /v1/collections}. */
  public UnservedShards next(JsonNode collections) {
    var found = new ArrayList<String>();
    for (JsonNode collection : collections) {
      for (JsonNode shard : collection.path("shard_states")) {
        if (shard.path("replicas").isEmpty()) {
          found.add(
              "shard %d of %s"
                  .formatted(shard.path("shard").asInt(), collection.path("name").asText()));
        }
      }
    }
    Set<String> before = Set.copyOf(now);
    return new UnservedShards(List.copyOf(found), found.stream().filter(before::contains).toList());
  }

  Optional<String> problem() {
    return lasting.stream()
        .findFirst()
        .map(first ->
            "reads fail: no storage node serves "
                + first
                + (lasting.size() > 1 ? " and " + (lasting.size() - 1) + " more" : ""));
  }
}
