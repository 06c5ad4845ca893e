package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import org.jspecify.annotations.Nullable;

/**
 * The journal nodes; each is a member of the clock group, and has every partition that is not
 * placed elsewhere.
 *
 * @param replicas 1, 3 or 5
 * @param dataPartitions journal partitions for data
 * @param volume of each node
 * @param resources of each node
 * @param pods settings of the journal nodes, in addition to those of the cluster
 * @param dataNodes further nodes for the data partitions; absent: none
 */
@ValidationRule(
    value = "self.replicas in [1, 3, 5]",
    message = "the journal has 1, 3 or 5 replicas: a majority of them must agree on each write",
    fieldPath = ".replicas")
@ValidationRule(
    value = JournalSpec.VOLUME_RULE,
    message = JournalSpec.VOLUME_MESSAGE,
    fieldPath = ".volume.size",
    optionalOldSelf = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JournalSpec(
    @Default("3")
        @JsonPropertyDescription("Journal nodes: 1 (no fault tolerated), 3 or 5. Can only grow.")
        int replicas,
    @Default("2")
        @Min(1)
        @Max(64)
        @JsonPropertyDescription(
            "Journal partitions for data. New collections use all of them. Can only grow.")
        int dataPartitions,
    @Default("{}") @JsonPropertyDescription("Volume of each journal node, 1Gi or more.")
        VolumeSpec volume,
    @JsonPropertyDescription("Requests and limits of each journal node.")
        @Nullable ResourceRequirements resources,
    @JsonPropertyDescription(
            "Settings of the journal nodes, in addition to spec.pods of the cluster.")
        @Nullable PodSettings pods,
    @JsonPropertyDescription(
            "Further journal nodes that share the data partitions, so that writes scale with their"
                + " number; none when absent.")
        @Nullable DataNodesSpec dataNodes) {
  private static final int REPLICAS = 3;
  private static final int PARTITIONS = 2;

  /** Rule for volumes of new journal nodes; an earlier release accepted smaller ones. */
  public static final String VOLUME_RULE =
      "oldSelf.hasValue() || quantity(string(self.volume.size)).compareTo(quantity('1Gi')) >= 0";

  /** What it requires. */
  public static final String VOLUME_MESSAGE = "a journal node needs a volume of 1Gi or more";

  /** The smallest volume that it accepts. */
  public static final Quantity VOLUME_MIN = new Quantity("1Gi");

  /** Three nodes, two partitions for data. */
  public static final JournalSpec DEFAULT =
      new JournalSpec(REPLICAS, PARTITIONS, VolumeSpec.DEFAULT, null, null);

  public JournalSpec {
    replicas = replicas == 0 ? REPLICAS : replicas;
    dataPartitions = dataPartitions == 0 ? PARTITIONS : dataPartitions;
    volume = volume == null ? VolumeSpec.DEFAULT : volume;
  }

  /** Without data nodes. */
  public JournalSpec(
      int replicas,
      int dataPartitions,
      VolumeSpec volume,
      @Nullable ResourceRequirements resources,
      @Nullable PodSettings pods) {
    this(replicas, dataPartitions, volume, resources, pods, null);
  }

  /** The desired number of data nodes; 0 without them. */
  public int dataNodeCount() {
    return dataNodes == null ? 0 : dataNodes.replicas();
  }

  /** False only for clusters that an earlier release accepted. */
  public boolean volumeSuffices() {
    return Quantity.getAmountInBytes(volume.size()).compareTo(Quantity.getAmountInBytes(VOLUME_MIN))
        >= 0;
  }
}
