package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A collection of one shard whose few large records are overwritten until logs are cut. */
final class LargeCollection {
  private static final String PATH = "/v1/collections/large";
  private static final int BATCH = 16;
  private static final int TEXT_BYTES = 60 << 10;

  private final ClusterLoad load;
  private final int partition;

  /** Creates the collection. */
  LargeCollection(ClusterLoad load) throws IOException {
    this.load = load;
    try (Rest rest = load.rest()) {
      rest.send("PUT", PATH, "", "{\"dimension\":1,\"time_travel_window_s\":1}").ok();
      partition = rest.get(PATH).ok().at("/shard_states/0/partition").asInt();
    }
  }

  void write(int mib) {
    String text = "x".repeat(TEXT_BYTES);
    String batch =
        IntStream.range(0, BATCH)
            .mapToObj(i ->
                "{\"id\":\"r%d\",\"vector\":[1],\"metadata\":{\"text\":\"%s\"}}".formatted(i, text))
            .collect(Collectors.joining(",", "{\"vectors\":[", "]}"));
    try (Rest rest = load.rest()) {
      for (int bytes = 0; bytes < mib << 20; bytes += BATCH * TEXT_BYTES) {
        // Repeated on a busy machine: a batch that is written twice changes nothing.
        await(
            "a batch is written",
            () -> rest.send("POST", PATH + "/vectors", "", batch).status() == 200);
      }
    }
  }

  /** Its partition, as {@code GET /v1/journal} reports it. */
  JsonNode partition() throws IOException {
    try (Rest rest = load.rest()) {
      return rest.get("/v1/journal")
          .ok()
          .path("partitions")
          .valueStream()
          .filter(p -> p.path("id").asInt() == partition)
          .findFirst()
          .orElseThrow();
    }
  }

  /** Waits until a journal node is a replica of its partition. */
  void awaitReplica(String node) {
    await(
        node + " is a replica of the partition",
        () -> partition().path("replicas").valueStream().anyMatch(r -> r.asText().equals(node)));
  }
}
