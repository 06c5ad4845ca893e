package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import org.jspecify.annotations.Nullable;

/**
 * The storage nodes; the controller assigns shards to them.
 *
 * @param replicas how many nodes
 * @param volume of each node, for its checkpoints
 * @param resources of each node; vectors live in memory outside the heap
 * @param pods settings of the storage nodes, in addition to those of the cluster
 * @param maxReplicas up to which the operator adds nodes; absent: it adds none
 */
@ValidationRule(
    value = "!has(self.maxReplicas) || self.maxReplicas >= self.replicas",
    message = "maxReplicas is at least replicas",
    fieldPath = ".maxReplicas")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StorageSpec(
    @Default("2") @Min(1) @Max(64) @JsonPropertyDescription("Storage nodes.") int replicas,
    @Default("{}") @JsonPropertyDescription("Volume of each storage node.") VolumeSpec volume,
    @JsonPropertyDescription("Requests and limits of each storage node.")
        @Nullable ResourceRequirements resources,
    @JsonPropertyDescription(
            "Settings of the storage nodes, in addition to spec.pods of the cluster.")
        @Nullable PodSettings pods,
    @Min(1)
        @Max(256)
        @JsonPropertyDescription(
            "The operator adds nodes up to this number while they are more than 70% full on"
                + " average, and removes none below it. It adds none when absent.")
        @Nullable Integer maxReplicas) {
  private static final int REPLICAS = 2;

  /** Two nodes. */
  public static final StorageSpec DEFAULT =
      new StorageSpec(REPLICAS, VolumeSpec.DEFAULT, null, null);

  public StorageSpec {
    replicas = replicas == 0 ? REPLICAS : replicas;
    volume = volume == null ? VolumeSpec.DEFAULT : volume;
  }

  /** A fixed number of nodes. */
  public StorageSpec(
      int replicas,
      VolumeSpec volume,
      @Nullable ResourceRequirements resources,
      @Nullable PodSettings pods) {
    this(replicas, volume, resources, pods, null);
  }

  /** The same with another number of nodes. */
  public StorageSpec withReplicas(int nodes) {
    return new StorageSpec(nodes, volume, resources, pods, maxReplicas);
  }
}
