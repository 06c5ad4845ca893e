package io.vecraft.program.cli.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Brings a shard to another data partition. */
@Command(
    name = "move",
    description =
        "Bring a shard of a collection to another data partition of a cluster; returns when it is"
            + " there. Its writes wait for a moment. The shards that are split from it go and stay"
            + " with it.")
final class JournalMove extends ClientCommand {
  private static final long LOOK_MS = 100;

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  String collection = "";

  @Parameters(index = "1", paramLabel = "SHARD", description = "The shard's number, from 0.")
  int shard;

  @Parameters(index = "2", paramLabel = "PARTITION", description = "The data partition's id.")
  int partition;

  @Option(
      names = "--wait",
      defaultValue = "60",
      paramLabel = "SECONDS",
      description = "How long to wait; the move continues after that. Default: ${DEFAULT-VALUE}.")
  long waitSeconds = 60;

  @Override
  protected int run(RestClient api, Output out) throws InterruptedException {
    JsonNode now = move(api, collection, shard, partition, waitSeconds);
    if (now.has("moving_to")) {
      System.err.printf(
          "vecraft: shard %d of %s is still moving to partition %d; the partitions and a"
              + " control process are needed%n",
          shard, collection, partition);
      return ExitCodes.UNAVAILABLE;
    }
    if (connection.json) {
      out.json(now);
    } else {
      out.line("Shard %d of %s is in partition %d.", shard, collection, partition);
    }
    return ExitCodes.OK;
  }

  /**
   * Wants a shard in a partition and waits; where it is then, with {@code moving_to} if not there.
   */
  static JsonNode move(
      RestClient api, String collection, int shard, int partition, long waitSeconds)
      throws InterruptedException {
    String path = "/v1/collections/" + RestClient.encode(collection);
    Supplier<JsonNode> want =
        () ->
            api.send(
                    RestClient.Call.of("PUT", path + "/shards/" + shard)
                        .body(RestClient.object().put("partition", partition)))
                .body();
    JsonNode now = want.get();
    long until = System.nanoTime() + waitSeconds * 1_000_000_000L;
    while (now.has("moving_to") && System.nanoTime() - until < 0) {
      Thread.sleep(LOOK_MS);
      // A shard that was split is not described, but the repeated request reports its progress.
      JsonNode described =
          api.get(path)
              .path("shard_states")
              .valueStream()
              .filter(state -> state.path("shard").asInt() == shard)
              .findFirst()
              .orElseGet(want);
      // A description may be older than the answer to the wish.
      if (described.path("partition").asInt() == partition) {
        now = described;
      }
    }
    return now;
  }
}
