package io.vecraft.bench.large;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the description of a collection says about its shards; missing if there was no answer. */
record ShardStates(JsonNode description) {
  List<JsonNode> shards() {
    return description.path("shard_states").valueStream().toList();
  }

  Stream<JsonNode> replicas() {
    return shards().stream().flatMap(shard -> shard.path("replicas").valueStream());
  }

  boolean splitting() {
    return shards().stream().anyMatch(shard -> !shard.path("splitting_into").isEmpty());
  }

  boolean compacting() {
    return replicas().anyMatch(replica -> replica.path("compacting").asBoolean());
  }

  /** The sum of a field over all replicas. */
  long sum(String field) {
    return replicas().mapToLong(replica -> replica.path(field).asLong()).sum();
  }

  /** Whether each shard has so many replicas, and no work is left for any of them. */
  boolean settled(int replicas) {
    return !shards().isEmpty()
        && shards().stream().allMatch(shard -> shard.path("replicas").size() == replicas)
        && !splitting()
        && !compacting()
        && sum("not_indexed_vectors") == 0;
  }

  @Override
  public String toString() {
    if (shards().isEmpty()) {
      return "not described";
    }
    String layouts =
        replicas()
            .map(one -> one.path("layout").asText() + "/" + one.path("quantization").asText())
            .distinct()
            .collect(Collectors.joining(" "));
    return "%d (%d replicas, %s, %,d not indexed%s%s)"
        .formatted(
            shards().size(),
            replicas().count(),
            layouts,
            sum("not_indexed_vectors"),
            splitting() ? ", splitting" : "",
            compacting() ? ", compacting" : "");
  }
}
