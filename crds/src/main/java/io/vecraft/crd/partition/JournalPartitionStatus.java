package io.vecraft.crd.partition;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Observed state of a partition.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}: it has a leader and accepts writes; {@code Placed}: its replicas
 *     are on the desired journal nodes and on no others
 * @param leader the leading journal node; absent when there is none
 * @param replicas journal nodes with a replica
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JournalPartitionStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready, Placed.") List<ConditionState> conditions,
    @JsonPropertyDescription("Journal node that leads the partition.") @Nullable String leader,
    @JsonPropertyDescription("Journal nodes with a replica.") List<String> replicas)
    implements HasConditions {

  public JournalPartitionStatus(
      long observedGeneration,
      @Nullable List<ConditionState> conditions,
      @Nullable String leader,
      @Nullable List<String> replicas) {
    this.observedGeneration = observedGeneration;
    this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
    this.leader = leader;
    this.replicas = replicas == null ? List.of() : List.copyOf(replicas);
  }

  /** The condition of that type. */
  public Optional<ConditionState> condition(String type) {
    return conditions.stream().filter(c -> c.type().equals(type)).findFirst();
  }
}
