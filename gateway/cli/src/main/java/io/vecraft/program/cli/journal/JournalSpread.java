package io.vecraft.program.cli.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Brings shards to the data partitions that have the fewest. */
@Command(
    name = "spread",
    description =
        "Bring shards of a cluster's collections to the data partitions that have fewest, as after"
            + " \"journal grow\": one after the other, until no partition has two more than"
            + " another.")
final class JournalSpread extends ClientCommand {
  /** The controller may move shards too, which a further plan makes up for. */
  private static final int PLANS_MAX = 3;

  @Option(names = "--dry-run", description = "Only show what would be moved.")
  boolean dryRun;

  @Option(
      names = "--wait",
      defaultValue = "60",
      paramLabel = "SECONDS",
      description = "How long to wait for each shard. Default: ${DEFAULT-VALUE}.")
  long waitSeconds = 60;

  /**
   * A shard and the partition that it is in, or on its way to.
   *
   * @param collection its collection's name
   * @param shard its number
   * @param partition id of the partition
   */
  record Placed(String collection, int shard, int partition) {}

  @Override
  protected int run(RestClient api, Output out) throws InterruptedException {
    List<Integer> partitions =
        new Partitions(api.get("/v1/journal").path("data_partitions").asInt()).data();
    List<Placed> placed = placed(api);
    List<Placed> moves = plan(placed, partitions);
    int moved = 0;
    for (int plans = 0; !moves.isEmpty(); plans++) {
      if (plans == PLANS_MAX) {
        System.err.println(
            "vecraft: the shards are not spread evenly, because others moved too. Until all"
                + " processes are upgraded, shards from one split move together: run it again then");
        return ExitCodes.UNAVAILABLE;
      }
      if (!move(api, out, moves)) {
        return ExitCodes.UNAVAILABLE;
      }
      moved += moves.size();
      moves = dryRun ? List.of() : plan(placed(api), partitions);
    }
    out.line("%d of %d shards %s.", moved, placed.size(), dryRun ? "to move" : "moved");
    return ExitCodes.OK;
  }

  /** Returns whether all have arrived in time. */
  private boolean move(RestClient api, Output out, List<Placed> moves) throws InterruptedException {
    for (Placed to : moves) {
      if (!dryRun) {
        JsonNode now =
            JournalMove.move(api, to.collection(), to.shard(), to.partition(), waitSeconds);
        if (now.has("moving_to")) {
          System.err.printf(
              "vecraft: shard %d of %s is still moving to partition %d%n",
              to.shard(), to.collection(), to.partition());
          return false;
        }
      }
      out.line(
          "shard %d of %s %s partition %d",
          to.shard(), to.collection(), dryRun ? "would go to" : "is in", to.partition());
    }
    return true;
  }

  private static List<Placed> placed(RestClient api) {
    var placed = new ArrayList<Placed>();
    for (JsonNode collection : api.get("/v1/collections").path("collections")) {
      for (JsonNode shard : collection.path("shard_states")) {
        placed.add(
            new Placed(
                collection.path("name").asText(),
                shard.path("shard").asInt(),
                shard.path("moving_to").asInt(shard.path("partition").asInt())));
      }
    }
    return placed;
  }

  /**
   * What to move, with the partition that each goes to: from the partition with most shards to the
   * one with fewest, and of those there a shard whose collection has fewest in the other. Pure.
   */
  static List<Placed> plan(List<Placed> placed, List<Integer> partitions) {
    Map<Integer, List<Placed>> by = new TreeMap<>();
    partitions.forEach(p -> by.put(p, new ArrayList<>()));
    placed.forEach(
        shard -> by.computeIfAbsent(shard.partition(), p -> new ArrayList<>()).add(shard));
    var moves = new ArrayList<Placed>();
    Comparator<Map.Entry<Integer, List<Placed>>> size =
        Comparator.comparingInt(e -> e.getValue().size());
    while (true) {
      List<Placed> most = by.entrySet().stream().max(size).orElseThrow().getValue();
      Map.Entry<Integer, List<Placed>> fewest = by.entrySet().stream().min(size).orElseThrow();
      if (most.size() - fewest.getValue().size() < 2) {
        return moves;
      }
      Placed chosen =
          most.stream()
              .min(
                  Comparator.<Placed>comparingLong(s -> of(s, fewest.getValue()) - of(s, most))
                      .thenComparing(Placed::collection)
                      .thenComparingInt(Placed::shard))
              .orElseThrow();
      most.remove(chosen);
      var moved = new Placed(chosen.collection(), chosen.shard(), fewest.getKey());
      fewest.getValue().add(moved);
      moves.add(moved);
    }
  }

  /** How many of the shards are of the same collection. */
  private static long of(Placed shard, List<Placed> shards) {
    return shards.stream().filter(o -> o.collection().equals(shard.collection())).count();
  }
}
