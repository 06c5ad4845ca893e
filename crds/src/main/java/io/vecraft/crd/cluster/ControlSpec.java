package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import org.jspecify.annotations.Nullable;

/**
 * The controller: it places the replicas of shards on storage nodes, and recreates lost ones. One
 * of its processes is elected.
 *
 * @param host where it runs
 * @param replicas how many processes of the Deployment
 * @param shardReplicas storage nodes with a replica of each shard, for collections that do not set
 *     {@code replicas}
 * @param graceSeconds how long a storage node may be unavailable before its replicas are recreated
 *     elsewhere
 * @param resources of each process of the Deployment
 * @param pods settings of the controller's Pods, in addition to those of the cluster
 * @param repairs shards that get a replica for a lost one at the same time; absent: 1
 * @param moves shards that move at the same time to share the load; absent: 8
 * @param splitRecords records of a shard at which it is split; absent: ten million
 * @param spread whether the children of splits move to further partitions; absent: they do
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ControlSpec(
    @Default("Deployment")
        @JsonPropertyDescription(
            "Where the controller runs: in a dedicated Deployment, which needs neither the operator"
                + " nor the API server, or in the operator's process.")
        ControlHost host,
    @Default("1")
        @Min(1)
        @Max(3)
        @JsonPropertyDescription("Processes of the controller's Deployment; one is elected.")
        int replicas,
    @Default("2")
        @Min(1)
        @Max(16)
        @JsonPropertyDescription(
            "Replicas of each shard, on different storage nodes, for collections that do not set"
                + " replicas; limited by the number of storage nodes.")
        int shardReplicas,
    @Default("300")
        @Min(10)
        @Max(86_400)
        @JsonPropertyDescription(
            "Seconds that a storage node may be unavailable before its replicas are recreated"
                + " elsewhere.")
        int graceSeconds,
    @JsonPropertyDescription("Requests and limits of each process of the controller's Deployment.")
        @Nullable ResourceRequirements resources,
    @JsonPropertyDescription(
            "Settings of the controller's Pods, in addition to spec.pods of the cluster.")
        @Nullable PodSettings pods,
    @Min(1)
        @Max(64)
        @JsonPropertyDescription(
            "Shards that get a replica for a lost one at the same time; 1 when absent.")
        @Nullable Integer repairs,
    @Min(1)
        @Max(64)
        @JsonPropertyDescription(
            "Shards that move at the same time to share the load; 8 when absent.")
        @Nullable Integer moves,
    @Min(0)
        @Max(1_000_000_000)
        @JsonPropertyDescription(
            "Records of a shard at which it is split, as it is at a quarter of a node's memory;"
                + " 10000000 when absent. With 0, shards are split only on request.")
        @Nullable Integer splitRecords,
    @JsonPropertyDescription(
            "Whether shards that come from splits are spread over the data partitions; true when"
                + " absent.")
        @Nullable Boolean spread) {
  private static final int SHARD_REPLICAS = 2;
  private static final int GRACE_SECONDS = 300;

  /** One process in a Deployment. */
  public static final ControlSpec DEFAULT =
      new ControlSpec(ControlHost.DEPLOYMENT, 1, SHARD_REPLICAS, GRACE_SECONDS, null, null);

  public ControlSpec {
    host = host == null ? ControlHost.DEPLOYMENT : host;
    replicas = replicas == 0 ? 1 : replicas;
    shardReplicas = shardReplicas == 0 ? SHARD_REPLICAS : shardReplicas;
    graceSeconds = graceSeconds == 0 ? GRACE_SECONDS : graceSeconds;
  }

  /** With the controller's own numbers of repairs, moves and records. */
  public ControlSpec(
      ControlHost host,
      int replicas,
      int shardReplicas,
      int graceSeconds,
      @Nullable ResourceRequirements resources,
      @Nullable PodSettings pods) {
    this(host, replicas, shardReplicas, graceSeconds, resources, pods, null, null, null, null);
  }

  /** Whether the children of splits move to further partitions. */
  public boolean spreads() {
    return !Boolean.FALSE.equals(spread);
  }
}
