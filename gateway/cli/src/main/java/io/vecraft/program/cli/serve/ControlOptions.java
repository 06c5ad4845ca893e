package io.vecraft.program.cli.serve;

import io.vecraft.control.Control;
import io.vecraft.control.plan.ReplicaPlan;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.program.role.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of the role control. */
final class ControlOptions {
  private static final int DEFAULT_REPLICAS = 2;
  private static final int DEFAULT_GRACE_S = 300;
  private static final int DEFAULT_INTERVAL_MS = 1_000;
  private static final int DEFAULT_RETENTION_INTERVAL_MS = 30_000;

  enum Switch {
    ON,
    OFF
  }

  @Option(
      names = "--replicas",
      paramLabel = "N",
      defaultValue = "2",
      description =
          "Storage nodes that hold each shard, unless its collection sets another number; where"
              + " there are fewer, all of them. Default: ${DEFAULT-VALUE}.")
  int replicas = DEFAULT_REPLICAS;

  @Option(
      names = "--grace-s",
      paramLabel = "SECONDS",
      defaultValue = "300",
      description =
          "How long a storage node may be away before its replicas are made elsewhere. Default:"
              + " ${DEFAULT-VALUE}.")
  int graceSeconds = DEFAULT_GRACE_S;

  @Option(
      names = "--repairs",
      paramLabel = "N",
      defaultValue = "" + ReplicaPlan.Settings.DEFAULT_REPAIRS,
      description =
          "Shards that get a replica for one that is lost at the same time. Default:"
              + " ${DEFAULT-VALUE}.")
  int repairs = ReplicaPlan.Settings.DEFAULT_REPAIRS;

  @Option(
      names = "--moves",
      paramLabel = "N",
      defaultValue = "" + ReplicaPlan.Settings.DEFAULT_MOVES,
      description =
          "Shards that move at the same time to share the load. Default: ${DEFAULT-VALUE}.")
  int moves = ReplicaPlan.Settings.DEFAULT_MOVES;

  @Option(
      names = "--split-records",
      paramLabel = "N",
      defaultValue = "" + SplitPlan.DEFAULT_RECORDS,
      description =
          "Records of a shard at which it is split, as it is at a quarter of a node's memory; 0:"
              + " shards are split only on request. Default: ${DEFAULT-VALUE}.")
  long splitRecords = SplitPlan.DEFAULT_RECORDS;

  @Option(
      names = "--spread",
      paramLabel = "on|off",
      defaultValue = "on",
      description =
          "Whether shards that come from splits are spread over the data partitions. Default:"
              + " ${DEFAULT-VALUE}.")
  Switch spread = Switch.ON;

  @Option(
      names = "--data-pool",
      paramLabel = "NAME",
      description =
          "Pool of the journal's data nodes. Once it has three, the data partitions that were not"
              + " placed by hand are spread over them. Default: none.")
  Optional<String> dataPool = Optional.empty();

  @Option(
      names = "--interval-ms",
      paramLabel = "MS",
      defaultValue = "1000",
      description = "Pause between two looks at the cluster. Default: ${DEFAULT-VALUE}.")
  int intervalMs = DEFAULT_INTERVAL_MS;

  @Option(
      names = "--retention-interval-ms",
      paramLabel = "MS",
      defaultValue = "30000",
      description =
          "Pause between two reports to the journal nodes of what is still needed: they remove old"
              + " segments then. Default: ${DEFAULT-VALUE}.")
  int retentionIntervalMs = DEFAULT_RETENTION_INTERVAL_MS;

  @Option(
      names = "--comparison-interval-s",
      paramLabel = "SECONDS",
      description =
          "How often the checksums of each shard's replicas are compared, which reads all their"
              + " records; 0 for never. Default: ${DEFAULT-VALUE}.")
  int comparisonIntervalSeconds = (int) Control.Settings.COMPARISON_INTERVAL.toSeconds();

  Control.Settings settings(NodeSettings common) {
    return new Control.Settings(
        new ReplicaPlan.Settings(replicas, repairs, moves),
        Duration.ofSeconds(graceSeconds),
        Duration.ofMillis(intervalMs),
        common.maxClockOffset(),
        Duration.ofMillis(retentionIntervalMs),
        Duration.ofSeconds(comparisonIntervalSeconds),
        splitRecords,
        spread == Switch.ON,
        dataPool);
  }
}
