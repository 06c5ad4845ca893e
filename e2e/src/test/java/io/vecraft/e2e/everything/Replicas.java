package io.vecraft.e2e.everything;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.feature.Checksums;
import io.vecraft.e2e.everything.maintenance.Split;
import io.vecraft.e2e.everything.server.Traces;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/** The replicas of a collection to which nothing happens any more. */
record Replicas(Database database, String name) {
  /**
   * Waits until all splits, moves and repairs have ended and left nothing behind. Replicas that
   * differ fail at once.
   */
  void awaitSettled() {
    var problem = new AtomicReference<Optional<String>>();
    database
        .api()
        .await(() -> "the end of " + problem, () -> problem.updateAndGet(_ -> problem()).isEmpty());
  }

  private Optional<String> problem() {
    JsonNode collection = database.api().get("/collections/" + name).ok();
    if (!Split.isFinished(collection)) {
      return Optional.of("a split in " + collection);
    }
    JsonNode checksums = database.api().get("/collections/" + name + "/checksums").ok();
    Checksums.assertAgree(checksums);
    String files = "/collection-" + collection.get("id");
    var traces = new ArrayList<>(Traces.of(database.server(), files + "/shard-[^/]*"));
    for (JsonNode shard : checksums.path("shards")) {
      if (shard.findValues("checksum").size() != database.server().replicas()) {
        return Optional.of("a repair or a move in " + shard);
      }
      // Quarantined files are kept for inspection as long as their replica exists.
      for (String node : shard.findValuesAsText("node")) {
        var own =
            Pattern.compile(
                "/%s%s/shard-%s(\\.damaged)?(/|$)"
                    .formatted(node.replace("-storage", "/storage"), files, shard.get("shard")));
        traces.removeIf(own.asPredicate());
      }
    }
    return traces.isEmpty() ? Optional.empty() : Optional.of(traces.toString());
  }
}
