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
 * Journal nodes outside the clock group that share the data partitions.
 *
 * @param replicas how many nodes
 * @param volume of each node
 * @param resources of each node
 * @param pods settings of the nodes, in addition to those of the cluster
 */
@ValidationRule(
    value = JournalSpec.VOLUME_RULE,
    message = JournalSpec.VOLUME_MESSAGE,
    fieldPath = ".volume.size",
    optionalOldSelf = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DataNodesSpec(
    @Default("3")
        @Min(DataNodesSpec.PARTITION_REPLICAS)
        @Max(64)
        @JsonPropertyDescription("Data nodes. Surplus ones are drained before they are removed.")
        int replicas,
    @Default("{}") @JsonPropertyDescription("Volume of each data node, 1Gi or more.")
        VolumeSpec volume,
    @JsonPropertyDescription("Requests and limits of each data node.")
        @Nullable ResourceRequirements resources,
    @JsonPropertyDescription("Settings of the data nodes, in addition to spec.pods of the cluster.")
        @Nullable PodSettings pods) {
  /** So many of them have each partition. */
  public static final int PARTITION_REPLICAS = 3;

  public DataNodesSpec {
    replicas = replicas == 0 ? PARTITION_REPLICAS : replicas;
    volume = volume == null ? VolumeSpec.DEFAULT : volume;
  }
}
