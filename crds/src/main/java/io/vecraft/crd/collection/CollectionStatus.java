package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Observed state of a collection.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}, {@code Reachable} and {@code Applied}
 * @param name of the collection in the cluster
 * @param id of the collection that this resource created; one with another id does not belong to it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready, Reachable and Applied; with an embedding also Progressing.")
        List<ConditionState> conditions,
    @JsonPropertyDescription("Name of the collection in the cluster.") @Nullable String name,
    @JsonPropertyDescription("Id of the collection in the cluster.") @Nullable Long id)
    implements HasConditions {

  public CollectionStatus(
      long observedGeneration,
      @Nullable List<ConditionState> conditions,
      @Nullable String name,
      @Nullable Long id) {
    this.observedGeneration = observedGeneration;
    this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
    this.name = name;
    this.id = id;
  }

  /** The condition of that type. */
  public Optional<ConditionState> condition(String type) {
    return conditions.stream().filter(c -> c.type().equals(type)).findFirst();
  }
}
