package io.vecraft.crd.partition;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Identity and placement of a partition. The operator creates these resources; users set {@code
 * replicas} and {@code storage}.
 *
 * @param cluster name of the VecraftCluster, in the same namespace
 * @param partition its number, which timestamps contain
 * @param role kind of the records in it
 * @param replicas journal nodes with a replica; absent: three with dedicated nodes, else all of the
 *     cluster's
 * @param storage dedicated journal nodes; absent: the cluster's
 */
@ValidationRule(
    value =
        "self.cluster == oldSelf.cluster && self.partition == oldSelf.partition && self.role =="
            + " oldSelf.role",
    message = "cluster, partition and role cannot be changed: the operator creates these resources")
@ValidationRule(
    value = "self.role != 'System' || (!has(self.replicas) && !has(self.storage))",
    message =
        "the System partition is on all journal nodes of the cluster, because they form the clock"
            + " group")
@ValidationRule(
    value =
        "!has(self.storage) || !has(oldSelf.storage) || (has(self.replicas) ? self.replicas : 3) =="
            + " (has(oldSelf.replicas) ? oldSelf.replicas : 3)",
    message =
        "replicas cannot be changed while the partition has dedicated nodes: remove storage first")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JournalPartitionSpec(
    @Required @JsonPropertyDescription("Name of the VecraftCluster, in the same namespace.")
        String cluster,
    @Required
        @Min(0)
        @Max(255)
        @JsonPropertyDescription("Number of the partition, which timestamps contain.")
        int partition,
    @Required @JsonPropertyDescription("Kind of the records in it: Data, Transaction or System.")
        PartitionRole role,
    @Min(1)
        @Max(9)
        @JsonPropertyDescription(
            "Journal nodes with a replica; when absent, 3 with dedicated nodes or data nodes, else"
                + " all of the cluster's. A number keeps the partition off the data nodes.")
        @Nullable Integer replicas,
    @JsonPropertyDescription(
            "Dedicated journal nodes, a StatefulSet for this partition; those of the cluster when"
                + " absent. The partition accepts writes while it moves.")
        @Nullable PartitionStorageSpec storage) {
  private static final int OWN_REPLICAS = 3;

  /** Dedicated journal nodes, where it has some. */
  public Optional<PartitionStorageSpec> ownStorage() {
    return Optional.ofNullable(storage);
  }

  /** Desired number of replicas; 0: one on each of the cluster's journal nodes. */
  public int wantedReplicas() {
    return replicas != null ? replicas : storage == null ? 0 : OWN_REPLICAS;
  }
}
