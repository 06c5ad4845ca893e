package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Optional;

/** Suggests more shards for an import whose rows would make the server split them. */
final class ShardAdvice {
  /** The default of the server's {@code --split-records}, which its API does not report. */
  private static final long SPLIT_RECORDS = 10_000_000;

  /** The default of the server's {@code --max-shards}. */
  private static final int SHARDS_MAX = 64;

  /** Hashes do not fill the shards exactly evenly. */
  private static final double HEADROOM = 1.02;

  private ShardAdvice() {}

  /**
   * @param collection its description, or the definition with which it will be created
   */
  static Optional<String> of(JsonNode collection, long rows) {
    long records = collection.path("records").asLong() + rows;
    int shards =
        Math.max(collection.path("shards").asInt(1), collection.path("shard_states").size());
    if (records < shards * SPLIT_RECORDS) {
      return Optional.empty();
    }
    long wanted = (long) (records * HEADROOM / SPLIT_RECORDS) + 1;
    return Optional.of(
        String.format(
            Locale.ROOT,
            "The collection may reach %,d records, and by default a shard is split at %,d. An"
                + " import into a new collection with --shards %d saves that work.%s",
            records,
            SPLIT_RECORDS,
            wanted,
            wanted > SHARDS_MAX ? " The server's --max-shards must allow so many." : ""));
  }
}
