package io.vecraft.crd.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;

/**
 * Observed state of a policy.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}: the cluster has exactly what the specification says
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessPolicyStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready.") List<ConditionState> conditions)
    implements HasConditions {

  public AccessPolicyStatus {
    conditions = conditions == null ? List.of() : List.copyOf(conditions);
  }
}
